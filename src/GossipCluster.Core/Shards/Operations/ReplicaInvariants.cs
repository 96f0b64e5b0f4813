using System.Collections.Immutable;
using GossipCluster.Core.Shards.Invariants;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>The result of the invariant check of one replica.</summary>
/// <param name="N">The n_val of its keys.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Items">Live items that were checked.</param>
/// <param name="PeersAnswered">Other primaries that reported their clocks.</param>
/// <param name="PeersCompared">Of those, primaries with an equal clock, so that items could be compared.</param>
/// <param name="ViolationCount">The number of violations.</param>
/// <param name="Violations">The first violations.</param>
public sealed record ReplicaInvariants(int N, int Partition, long Items, int PeersAnswered, int PeersCompared, long ViolationCount, ImmutableArray<Violation> Violations);
