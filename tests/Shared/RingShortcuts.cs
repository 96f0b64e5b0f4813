using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>Changes of a ring that throw its error. The product reports the error instead.</summary>
internal static class RingShortcuts
{
    extension(Ring ring)
    {
        public Ring With(RingMember member) =>
            ring.TryWith(member, out var next, out var error) ? next : throw new ArgumentException(error.Sentence, nameof(member));

        public Ring Without(NodeName name) =>
            ring.TryWithout(name, out var next, out var error) ? next : throw new ArgumentException(error.Sentence, nameof(name));

        public Ring WithWeight(NodeName name, int weight) => ring.TryWithWeight(name, weight, out var next, out var error)
            ? next
            : throw new ArgumentException(error.Sentence, nameof(weight));
    }
}
