using GossipCluster.Client;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline;

/// <summary>A document as the device had it before a restored cluster overwrote or deleted it.</summary>
public sealed class SavedDocument
{
    internal SavedDocument(OfflineBucket bucket, SavedVersion version, string json)
    {
        Bucket = bucket;
        Id = version.Id;
        Key = version.Key;
        SavedAt = version.SavedAt;
        Json = json;
    }

    /// <summary>The key of the document. After several restores, a key can have several saved documents.</summary>
    public string Key { get; }

    /// <summary>When it was saved, by the clock of the device.</summary>
    public DateTimeOffset SavedAt { get; }

    /// <summary>The text of the document.</summary>
    public string Json { get; }

    internal OfflineBucket Bucket { get; }

    internal long Id { get; }

    /// <summary>Reads the document as a new object.</summary>
    /// <exception cref="System.Text.Json.JsonException">The document does not fit the class.</exception>
    public T Read<T>()
    {
        KeyPrefixAttribute.RequireFor(typeof(T), Key);
        return Bucket.Parse<T>(Key, Json);
    }
}
