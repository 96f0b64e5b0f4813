namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Identifies a subscription in the cluster. Instances take over from each other if all three parts are equal.</summary>
/// <param name="Name">The name that the application has chosen.</param>
/// <param name="BucketType">The bucket type of the documents.</param>
/// <param name="Bucket">Their bucket; null for all buckets.</param>
internal sealed record SubscriptionId(string Name, string BucketType, string? Bucket)
{
    /// <summary>The bucket type of all records, which nodes create at its first use. It is also the bucket of all leases.</summary>
    public const string Home = "gossipcluster-subscriptions";

    private const int NameLengthMax = 100;

    /// <summary>The bucket of the records, and the key of the lease.</summary>
    public string Stored => StoreKey.Of($"{Name}:{Uri.EscapeDataString(BucketType)}:{Bucket}");

    public static string Owner => $"{Environment.MachineName}/{Environment.ProcessId}";

    public static SubscriptionId Of(string name, string bucketType, string? bucket)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Length > NameLengthMax || !name.All(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_' or '.'))
            throw new ArgumentException($"The name can have up to {NameLengthMax} of the characters A-Z a-z 0-9 - _ .", nameof(name));

        StoreKey.ThrowIfNoName(bucketType);
        if (bucket is not null) StoreKey.ThrowIfNoName(bucket);
        return new SubscriptionId(name, bucketType, bucket);
    }
}
