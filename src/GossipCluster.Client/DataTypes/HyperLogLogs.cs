namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public HllType Hlls => new(this, "hlls");
}

/// <summary>HyperLogLogs of one bucket type: each estimates how many distinct elements were added.</summary>
public class HllType(IGossipCluster client, string bucketType) : BucketType<Int128>(client, bucketType, CounterType.Parse, 0)
{
    /// <summary>Adds elements.</summary>
    public Task<Written<Int128>> AddAsync(string bucket, string? key, IEnumerable<string> elements, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, Operation.Add(elements), options, cancel);
}
