namespace GossipCluster.Core.Data.Indexes;

/// <summary>One index of a bucket type.</summary>
/// <param name="Type">The bucket type.</param>
/// <param name="N">Its n_val.</param>
/// <param name="Name">One of <see cref="IndexList.Names"/>.</param>
public sealed record IndexDefinition(string Type, int N, string Name);
