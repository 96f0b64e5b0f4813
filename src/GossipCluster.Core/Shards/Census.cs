using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>
/// Finds out when a primary has everything that any member had after this node started and the ring last changed. Until then it may not use or confirm
/// rights to limits: its disk may have been replaced, and members with an older ring may still take stock (docs/design.md#0037).
/// </summary>
internal sealed class Census(ShardContext shard, HostedReplicas replicas)
{
    private readonly Dictionary<HostedReplica, Progress> _progress = [];

    /// <summary>False while a member is unreachable, or may be missing from the ring.</summary>
    public bool CanFinish =>
        !shard.IsProvisional && shard.View.Ring.Members.All(member => member.Name == shard.Self || shard.Reachable.Contains(member.Name));

    /// <summary>Continues the census of all replicas that can vote or hold limits.</summary>
    public void Check()
    {
        foreach (var hosted in replicas.All) RingOf(hosted);
    }

    /// <summary>Continues the census of a replica. Returns the version of the ring if it has finished; otherwise null.</summary>
    public long? RingOf(HostedReplica hosted)
    {
        var protocol = hosted.Protocol;
        if (!shard.CanDecide && !shard.View.LimitNVals.Contains(hosted.Address.N)) return null;
        if (shard.IsProvisional || !protocol.IsPrimary || !protocol.Ids.HasIdentity) return null;
        var ring = protocol.Watermarks.RingVersion;
        if (!_progress.TryGetValue(hosted, out var progress) || progress.Ring != ring)
            _progress[hosted] = progress = new Progress(ring) { Round = new CensusRound(shard) };
        if (progress.Round is { } round) Continue(hosted, progress, round);
        return shard.Rules.MayUseRights(progress.Round is null) ? ring : null;
    }

    public void Received(HostedReplica hosted, NodeName from, PeerMessage.StampReply reply)
    {
        if (!_progress.TryGetValue(hosted, out var progress) || reply.Stamp.RingVersion != progress.Ring) return;
        if (progress.Round?.Receive(from, reply.Number, reply.Stamp.Clock) == true) RingOf(hosted);
    }

    private void Continue(HostedReplica hosted, Progress progress, CensusRound round)
    {
        foreach (var node in round.TakeDue()) shard.Effects.Send(node, hosted.Address, new PeerMessage.StampRequest(round.Call));
        if (!round.IsAnswered) return;

        if (progress.RoundsLeft-- > 1) Continue(hosted, progress, progress.Round = new CensusRound(shard) { Clock = round.Clock });
        else if (hosted.Protocol.Commit.Stamp.IsPrimary && hosted.Replica.HasAll(round.Clock)) progress.Round = null;
        else if (round.IsOverdue && CanFinish) _progress.Remove(hosted);
    }

    private sealed record Progress(long Ring)
    {
        /// <summary>Null once the census has finished.</summary>
        public required CensusRound? Round { get; set; }

        /// <summary>During the first round, a hint may move from a node that has not answered to one that has.</summary>
        public long RoundsLeft { get; set; } = 2;
    }
}
