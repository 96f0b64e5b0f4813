namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public GrowOnlySetType GrowOnlySets => new(this, "gsets");
}

/// <summary>Grow-only sets of one bucket type. Reads return the elements sorted by their UTF-8 bytes.</summary>
public class GrowOnlySetType(IGossipCluster client, string bucketType) : BucketType<IReadOnlyList<string>>(client, bucketType, SetType.Parse, [])
{
    /// <summary>Adds elements.</summary>
    public Task<Written<IReadOnlyList<string>>> AddAsync(string bucket, string? key, IEnumerable<string> elements, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, Operation.Add(elements), options, cancel);
}
