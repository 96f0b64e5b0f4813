using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Lets a decision in its home region and the plain commands in this region see each other (docs/design.md#0048).</summary>
/// <remarks>Before the decision, it collects the clocks of a majority here. After it, it waits until a majority has the result.</remarks>
internal sealed class RegionWait(ShardContext shard, KeyRequest request, CoordinationMessage.Relayed? result)
{
    // The changes were sent before the request or its result, but they may be lost.
    private static readonly TimeSpan CrossingTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly Candidates _nodes = request.Hosted.Candidates;
    private readonly TimeSpan _endsAt = EndOf(request, shard.Now);

    // The primaries that have answered and have the result, as in Candidates.
    private ulong _done;

    /// <summary>Null before the decision.</summary>
    public CoordinationMessage.Relayed? Result => result;

    /// <summary>What the primaries that have answered have seen.</summary>
    public DotSet Clock { get; private set; } = DotSet.Empty;

    public bool HasEnded => Open == 0 || Candidates.Count(_done) > Candidates.Count(_nodes.Primaries) / 2 || shard.Now >= _endsAt;

    private ulong Open => _nodes.Primaries & ~_nodes.Down & ~_done;

    /// <summary>True on the node of a client outside the home.</summary>
    public static bool IsNeeded(KeyRequest request, Electorate voters) =>
        request is { Origin: null, Hosted.Regions.Length: > 1 } && voters.Nodes is [var voter, ..]
        && request.Hosted.Candidates.BitOf(voter) == 0;

    /// <summary>True in the home while the request waits for the changes in the <see cref="Clock"/> of its client's region.</summary>
    public static bool AreChangesCrossing(KeyRequest request, TimeSpan now) =>
        request.Observed is { } clock && !request.Hosted.Replica.HasAll(clock) && now < EndOf(request, request.StartedAt);

    public void Ask()
    {
        var question = new CoordinationMessage.BarrierRequest(request.Number, request.RingVersion);
        foreach (var node in _nodes.NodesOf(Open))
        {
            if (node == shard.Self) Receive(node, request.Hosted.Replica.Clock);
            else shard.Effects.Send(node, request.Hosted.Address, question);
        }
    }

    public void Receive(NodeName from, DotSet clock)
    {
        var replica = request.Hosted.Replica;
        Clock = Clock.Union(clock);
        if (result is null || replica.Resolve(clock).Dominates(replica.Resolve(result.Clock))) _done |= _nodes.BitOf(from);
    }

    private static TimeSpan EndOf(KeyRequest request, TimeSpan start) =>
        start + TimeSpan.FromTicks(Math.Min((request.EndsAt - start).Ticks / 4, CrossingTimeMax.Ticks));
}
