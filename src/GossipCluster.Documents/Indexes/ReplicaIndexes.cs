using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Documents.Indexes;

/// <summary>Keeps the indexes of one replica in step with its keys.</summary>
internal sealed class ReplicaIndexes(DurableState durable) : IDerivedData
{
    private ReplicaIndex[] _all = [];

    public long Bytes
    {
        get
        {
            var bytes = 0L;
            foreach (var index in _all) bytes += index.Bytes;
            return bytes;
        }
    }

    public static ReplicaIndex[] Of(DurableState durable) => durable.Derived.Find<ReplicaIndexes>()?._all ?? [];

    /// <summary>Replaces the indexes of a replica.</summary>
    public static void Declare(DurableState durable, ReplicaIndex[] indexes)
    {
        if (durable.Derived.Find<ReplicaIndexes>() is { } known) known._all = indexes;
        else if (indexes.Length > 0) durable.Derived = durable.Derived.With(new ReplicaIndexes(durable) { _all = indexes });
    }

    /// <summary>Adds a part of an index from a snapshot. The replica keeps that index until the bucket types are known.</summary>
    public static void Load(DurableState durable, StoredIndex part)
    {
        var index = Array.Find(Of(durable), known => known.Definition == part.Definition);
        if (index is null)
        {
            index = new ReplicaIndex(part.Definition, durable.Table, IndexRules.In(durable.Options));
            Declare(durable, [.. Of(durable), index]);
        }

        index.Load(part);
    }

    public IEnumerable<Record> Freeze(int bytesMax)
    {
        var frozen = _all.Where(index => index.IsBuilt).Select(index => index.Freeze()).ToList();
        return frozen.SelectMany(index => index.ToRecords(bytesMax));
    }

    public void NoteChange(Key key, ItemTree tree)
    {
        ItemTree? before = null;
        foreach (var index in _all)
        {
            if (!index.Follows(key)) continue;
            before ??= durable.TreeOf(key);
            index.Update(key, before.Value, tree);
        }
    }

    /// <summary>An index stays if items have only got new names. But new names can change which increments a note hides.</summary>
    public void NoteRewrite(Rewrite rewrite)
    {
        var hasOtherValues = rewrite.MayChangeValues;

        // Building an index reads all rows, so a replica with cold keys looks closer.
        var mayHaveOtherSums = durable.Keys.ColdCount == 0 || rewrite.HasChangedNotes;
        foreach (var index in _all.Where(index => hasOtherValues || (index.HasSums && mayHaveOtherSums))) index.Reset();
    }

    /// <summary>A declared index stays, however rarely it is used.</summary>
    public void DropIdle(long now, bool isMemoryShort)
    {
    }

    public void Clear()
    {
        foreach (var index in _all) index.Reset();
    }
}
