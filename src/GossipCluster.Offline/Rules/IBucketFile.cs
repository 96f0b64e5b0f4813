using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>The data of one bucket on a device. The rules keep all of it in memory, except the texts of confirmed documents.</summary>
internal interface IBucketFile
{
    /// <summary>Everything as one write. The texts of its documents may be empty.</summary>
    BucketWrite Load();

    /// <summary>The text of a confirmed document; null if it is missing or too large.</summary>
    string? TextOf(string key);

    /// <summary>Makes the whole write durable, or throws.</summary>
    void Commit(BucketWrite write);
}

/// <summary>One transaction of the file.</summary>
internal sealed record BucketWrite(BucketState State)
{
    /// <summary>By key. Null deletes the document.</summary>
    public Dictionary<string, TaggedDocument?> Documents { get; } = new(StringComparer.Ordinal);

    /// <summary>By id. Null deletes the change.</summary>
    public SortedDictionary<long, Change?> Changes { get; } = [];
}

/// <summary>The mark as the device knows it. <paramref name="Start"/> is the greatest start of a run that it has seen.</summary>
internal sealed record BucketState(ulong? Mark, long Revision, long? Epoch, long Start, DateTimeOffset? LastSync)
{
    public static readonly BucketState New = new(Mark: null, Revision: 0, Epoch: null, Start: 0, LastSync: null);
}
