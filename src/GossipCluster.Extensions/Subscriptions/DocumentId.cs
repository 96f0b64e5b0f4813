using System.Text.Json;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>A document within the bucket type of a subscription.</summary>
internal readonly record struct DocumentId(string Bucket, string Key)
{
    /// <summary>For logs, with control characters escaped.</summary>
    public override string ToString() => $"{JsonEncodedText.Encode(Bucket)}/{JsonEncodedText.Encode(Key)}";
}
