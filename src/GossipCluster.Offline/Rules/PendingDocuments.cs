using GossipCluster.Json.Devices.Replies;

namespace GossipCluster.Offline.Rules;

/// <summary>What a download has brought so far. The device does not show it yet (see <see cref="DownloadProgress"/>).</summary>
/// <remarks>The file has no pending deletes. After a restart, the comparison finds them again.</remarks>
internal sealed class PendingDocuments(ConfirmedTags confirmed)
{
    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private ConfirmedTags? _tags;

    /// <summary>The tags that the confirmed documents will have when the pending ones take their places.</summary>
    public ConfirmedTags Tags => _tags ?? confirmed;

    public IEnumerable<string> Keys => _keys;

    /// <summary>A pending document whose text stays in the file; null for a delete.</summary>
    public TaggedDocument? Find(string key) => Tags.Find(key) is { } entry
        ? new TaggedDocument(key, entry.Tag, entry.IsTooLarge ? null : BucketWrite.StoredText) { Identity = entry.Identity }
        : null;

    /// <summary>Takes a write after the confirmed documents have taken it.</summary>
    public void Remember(BucketWrite write)
    {
        _keys.ExceptWith(write.Published);
        _keys.UnionWith(write.Pending.Keys);
        _tags = _keys.Count == 0 ? null : _tags ?? confirmed.Copy();
        foreach (var (key, document) in write.Documents.Concat(write.Pending)) _tags?.Store(key, document);
    }
}
