using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Asks the primaries of the own region for their clocks, until a majority of them has the wanted changes.</summary>
/// <remarks>With it, a decision in another region and the plain commands in this one see each other (docs/design.md#0048).</remarks>
internal sealed class RegionClocks(ShardContext shard, KeyRequest request, DotSet wanted, TimeSpan endsAt)
{
    private readonly Candidates _nodes = request.Hosted.Candidates;

    // The primaries that have the wanted changes, as in Candidates.
    private ulong _done;

    /// <summary>What the primaries that have answered have seen.</summary>
    public DotSet Clock { get; private set; } = DotSet.Empty;

    public bool HasEnded => Open == 0 || Candidates.Count(_done) > Candidates.Count(_nodes.Primaries) / 2 || shard.Now >= endsAt;

    private ulong Open => _nodes.Primaries & ~_nodes.Down & ~_done;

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
        if (replica.Resolve(clock).Dominates(replica.Resolve(wanted))) _done |= _nodes.BitOf(from);
    }
}
