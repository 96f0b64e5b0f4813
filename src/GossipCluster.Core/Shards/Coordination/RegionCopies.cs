using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>
/// The copies of a write in another region, if its quorum is <see cref="WriteQuorum.InAllRegions"/>. Only primaries count.
/// </summary>
/// <remarks>Sets of nodes are bits, as in <see cref="Candidates"/>.</remarks>
internal sealed class RegionCopies(Candidates nodes, WriteQuorum quorum)
{
    private readonly ReachableNodes _reachable = new(nodes);
    private readonly int _needed = Math.Min(Math.Max(quorum.W, quorum.Pw), Candidates.Count(nodes.Primaries));
    private ulong _asked;
    private ulong _acked;
    private ulong _refused;

    public bool IsMet => Candidates.Count(_acked) >= _needed;

    /// <summary>The outcome if too few primaries can still acknowledge; otherwise null.</summary>
    public WriteOutcome.Unsatisfied? Unmet =>
        Candidates.Count(_acked | (nodes.Primaries & _reachable.Nodes & ~_refused)) is var most && most < _needed
            ? new WriteOutcome.Unsatisfied(UnmetQuorum.Region, most, _needed)
            : null;

    public bool HasAsked(NodeName node) => (nodes.BitOf(node) & _asked) != 0;

    public void Handle(in WriteInput input)
    {
        var asked = nodes.BitOf(input.Node) & _asked;
        if (input.Kind == WriteInputKind.ReachabilityChanged) _reachable.See(input.Node, input.Yes);
        else if (input is { Kind: WriteInputKind.Acked, Yes: true }) _acked |= asked;
        else if (input.Kind is WriteInputKind.Acked or WriteInputKind.Refused) _refused |= asked;
    }

    /// <summary>Sends the write to every reachable primary once.</summary>
    public void Send(List<WriteEffect> effects)
    {
        for (var fresh = nodes.Primaries & _reachable.Nodes & ~_asked; fresh != 0; fresh &= fresh - 1)
        {
            _asked |= Candidates.FirstOf(fresh);
            effects.Add(new WriteEffect(WriteEffectKind.Replicate, nodes.First(fresh)));
        }
    }
}
