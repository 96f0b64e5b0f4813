namespace GossipCluster.Core.Data.Replicas;

/// <summary>One index of a bucket type.</summary>
/// <param name="Type">The bucket type.</param>
/// <param name="N">Its n_val.</param>
/// <param name="Name">Says what it indexes.</param>
public sealed record IndexDefinition(string Type, int N, string Name)
{
    /// <summary>True if a valid name is that of a unique index.</summary>
    public static bool IsUnique(string name) => name.AsSpan().TrimStart().StartsWith("unique(", StringComparison.Ordinal);
}
