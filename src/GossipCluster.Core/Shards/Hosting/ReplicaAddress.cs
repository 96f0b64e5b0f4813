namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Identifies a replica of a node: one partition, for the bucket types with one n_val.</summary>
/// <param name="N">The n_val, 1 to 16. Keys with different n_vals have different primaries and therefore belong to different
/// replicas.</param>
/// <param name="Partition">0 to Q - 1.</param>
public readonly record struct ReplicaAddress(int N, int Partition)
{
    /// <summary>The greatest possible n_val.</summary>
    public const int NMax = 16;

    /// <inheritdoc/>
    public override string ToString() => $"{N}-{Partition}";
}
