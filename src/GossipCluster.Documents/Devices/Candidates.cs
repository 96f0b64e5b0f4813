using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Devices;

/// <summary>Walks through the durable keys that may be in a view, over several requests.</summary>
/// <remarks>It can miss a key that changes meanwhile, because such a key is stale anyway.</remarks>
internal sealed class Candidates
{
    private IEnumerator<Key>? _keys;

    /// <summary>The indexes must be built, and the sorted keys complete.</summary>
    public Candidates(BucketDraft bucket, Selection? selection)
    {
        var sources = selection?.Parts.Select(part => KeysOf(bucket, part)).ToList()
            ?? [bucket.Tags.KeysOfType(bucket.Key).Between(bucket.Key, [], [byte.MaxValue])];
        _keys = sources.SelectMany(keys => keys).GetEnumerator();
        Advance();
    }

    /// <summary>Null after the last key.</summary>
    public Key? Current => _keys?.Current;

    public static bool NeedSortedKeys(Selection? selection) => selection?.Parts.Any(IsByKey) ?? true;

    public static bool HaveIndexes(BucketDraft bucket, Selection? selection) =>
        selection?.Parts.All(part => IsByKey(part) || bucket.IndexOf(part.Path.Shape.Name) is { IsBuilt: true }) ?? true;

    public void Advance()
    {
        if (!_keys!.MoveNext()) _keys = null;
    }

    private static bool IsByKey(QueryPlan part) => part.Path.Shape.Parts.Count == 0;

    private static IEnumerable<Key> KeysOf(BucketDraft bucket, QueryPlan part)
    {
        if (IsByKey(part)) return KeysIn(bucket.Tags.KeysOfType(bucket.Key), bucket.Key, part.Path);
        return bucket.IndexOf(part.Path.Shape.Name) is { } index ? KeysIn(index, bucket.Key, part.Path) : [];
    }

    private static IEnumerable<Key> KeysIn(SortedKeys keys, Key bucket, IndexPath path)
    {
        var start = IndexShape.TupleOfKeys.Length;
        return path.Runs.SelectMany(run => keys.Between(bucket, run.Positions.Low.AsSpan(start), run.Positions.High.AsSpan(start)));
    }

    private static IEnumerable<Key> KeysIn(ReplicaIndex index, Key bucket, IndexPath path)
    {
        // If the index is built again meanwhile, these entries still have all keys that have not changed.
        var entries = index.Entries;
        var prefix = ReplicaIndex.PrefixOf(bucket).ToArray();
        var listed =
            from run in path.Runs
            let low = run.EntryAt(prefix, run.Positions.Low)
            from entry in entries.Between(low, run.EntryAt(prefix, run.Positions.High), isDescending: false)
            select bucket.AtomicSibling(path.Shape.Skip(entry.AsSpan(prefix.Length), path.Shape.Parts.Count));
        return listed.Concat(index.LongArraysOf(bucket));
    }
}
