using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>The copies of a write in the other regions, if its quorum is <see cref="WriteQuorum.InAllRegions"/>.</summary>
internal sealed class RegionCopies(Candidates[] regions, WriteQuorum quorum) : RemoteCopies
{
    private readonly Region[] _regions = Array.ConvertAll(regions, nodes => new Region(nodes, quorum));

    public override bool IsMet => Array.TrueForAll(_regions, region => region.IsMet);

    public override WriteOutcome.Unsatisfied? Unmet => Array.Find(_regions, region => region.Unmet is not null)?.Unmet;

    public override bool HasAsked(NodeName node) => Array.Exists(_regions, region => region.HasAsked(node));

    public override void Handle(in WriteInput input)
    {
        foreach (var region in _regions) region.Handle(input);
    }

    public override void Send(List<WriteEffect> effects)
    {
        foreach (var region in _regions) region.Send(effects);
    }

    /// <summary>The copies in one region. Only primaries count. Sets of nodes are bits, as in <see cref="Candidates"/>.</summary>
    private sealed class Region(Candidates nodes, WriteQuorum quorum)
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
}
