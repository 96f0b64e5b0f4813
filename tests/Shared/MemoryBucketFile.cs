using GossipCluster.Offline.Rules;

namespace GossipCluster.Tests;

/// <summary>The file of a device, in memory.</summary>
internal sealed class MemoryBucketFile : IBucketFile
{
    private BucketWrite _content = new(BucketState.New);

    public bool IsFull { get; set; }

    public int CommitCount { get; private set; }

    public BucketWrite Load() => _content;

    public string? TextOf(string key) => _content.Documents.GetValueOrDefault(key)?.Json;

    public string PendingTextOf(string key) => _content.Pending[key]!.Json!;

    public string SavedTextOf(long id) => _content.Saved[id]!.Json!;

    public IReadOnlyList<Change> KeptChanges(long firstId, long lastId) =>
        [.. _content.Kept.SkipWhile(row => row.Key < firstId).TakeWhile(row => row.Key <= lastId).Select(row => row.Value!.Change!)];

    public void Commit(BucketWrite write)
    {
        if (IsFull) throw new IOException("The disk is full.");

        CommitCount++;
        _content = _content with { State = write.State };
        Store(write.Documents, _content.Documents);
        foreach (var key in write.Published) Publish(key);
        Store(write.Pending, _content.Pending);
        Store(write.Changes, _content.Changes);
        Store(write.Kept, _content.Kept);
        Store(write.Saved, _content.Saved);
        Store(write.Reports, _content.Reports);
    }

    public MemoryBucketFile Copy()
    {
        var copy = new MemoryBucketFile();
        copy.Commit(_content);
        return copy;
    }

    private static void Store<TKey, TRow>(IDictionary<TKey, TRow> rows, IDictionary<TKey, TRow> table)
    {
        foreach (var (key, row) in rows)
        {
            if (row is null) table.Remove(key);
            else table[key] = row;
        }
    }

    private void Publish(string key)
    {
        _content.Pending.Remove(key, out var pending);
        if (TextOf(key) is BucketWrite.StoredText) _content.Documents[key] = pending;
    }
}
