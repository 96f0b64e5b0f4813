using System.Text.Json;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>A document within the bucket type of a subscription.</summary>
internal readonly record struct DocumentId(string Bucket, string Key)
{
    /// <summary>False if only a batch can name the document. Web servers refuse a path with the character U+0000.</summary>
    public bool FitsPath => !Bucket.Contains('\0', StringComparison.Ordinal) && !Key.Contains('\0', StringComparison.Ordinal);

    /// <summary>For logs, with control characters escaped.</summary>
    public override string ToString() => $"{JsonEncodedText.Encode(Bucket)}/{JsonEncodedText.Encode(Key)}";
}
