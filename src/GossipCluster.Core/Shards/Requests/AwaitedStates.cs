using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Spares a peer from sending a long value, if its digest differs only because a write is on its way.</summary>
/// <remarks>Once the own replica has the clock of the peer's answer, the own state includes the peer's: rule 2 (clock = effect).</remarks>
internal sealed class AwaitedStates(ShardContext shard)
{
    // A smaller state costs less than the wait.
    private const int StateBytesMin = 8 << 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(50);

    private readonly List<Wait> _waits = [];

    /// <summary>Returns false if the peer must send its state.</summary>
    public bool TryAdd(RunningRead read, NodeName peer)
    {
        if (read.NeedsStates || read.HasAnswerFromBehind || !read.Regions.Route.IsOwn || !IsUpToDate(read)) return false;

        var entry = read.Hosted.Replica.Durable.EntryOf(read.Key);
        if (entry.ByteCount < StateBytesMin || !TypeDefinition.Of(entry.Type).Policy.ReadsAwaitWrites) return false;

        // Equal clocks with different digests mean damage, which no write explains.
        if (read.FirstClockOf(peer) is not { } theirs || read.FirstClockOf(shard.Self) is not { } own || own.Equals(theirs)) return false;

        if (!theirs.Dominates(own)) read.Hosted.Protocol.Sync.Offer(peer);
        _waits.Add(new Wait(read, peer, theirs, shard.Now + Patience));
        return true;
    }

    /// <summary>Removes a wait that is over; null if there is none. <c>IsIncluded</c> is true if the own state can answer.</summary>
    public (RunningRead Read, NodeName Peer, bool IsIncluded)? TakeEnded()
    {
        for (var index = 0; index < _waits.Count; index++)
        {
            var (read, peer, clock, endsAt) = _waits[index];
            var isIncluded = IsUpToDate(read) && read.Hosted.HasAll(clock);
            if (!isIncluded && shard.Now < endsAt) continue;

            _waits.RemoveAt(index);
            return (read, peer, isIncluded);
        }

        return null;
    }

    private bool IsUpToDate(RunningRead read) => !shard.Rules.IsBehind(read.Hosted.Protocol, read.RingVersion);

    private readonly record struct Wait(RunningRead Read, NodeName Peer, DotSet Clock, TimeSpan EndsAt);
}
