using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Lets a future voter adopt the records of the old ones, and fetches the changes on which they rest.</summary>
internal sealed class Handovers(VoterReplica replica, PlainWrites plainWrites)
{
    // A pull ignores the repair budget. So a new primary pulls a whole partition only if no majority forms without it.
    private static readonly TimeSpan FirstPullAfter = TimeSpan.FromMilliseconds(300);

    // Longer than a proposer repeats its request.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(10);

    // For each call whose changes had not arrived, when it first came. Each subject has its own reconfiguration.
    private readonly Dictionary<ulong, TimeSpan> _lackedSince = [];

    private TimeSpan Now => replica.Shard.Now;

    /// <summary>Returns true if the replica has adopted the handover.</summary>
    public bool TryTake(NodeName from, ulong call, VotingRecord handover)
    {
        var protocol = replica.Hosted.Protocol;
        if (!protocol.IsPrimary || protocol.Commit.MustDefer) return false;
        if (replica.TryAdopt(handover))
        {
            protocol.Role.NoteHandover();
            plainWrites.NoteData();
            return true;
        }

        // The proposer repeats its request only if it needs this voter.
        if (!_lackedSince.TryGetValue(call, out var since)) NoteLacked(call);
        else if (protocol.Role.HasSynced || Now >= since + FirstPullAfter) Pull(from);
        return false;
    }

    private void NoteLacked(ulong call)
    {
        foreach (var (earlier, since) in _lackedSince)
        {
            if (Now >= since + ForgetAfter) _lackedSince.Remove(earlier);
        }

        _lackedSince.Add(call, Now);
    }

    /// <summary>A replica takes one full transfer at a time, and that may come from another node than the proposer.</summary>
    private void Pull(NodeName from)
    {
        plainWrites.HastenCopy();
        if (RegionQuorums.MayPull(replica.Hosted, replica.Shard.View, from)) replica.Hosted.Pull(from);
    }
}
