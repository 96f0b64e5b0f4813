using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Turns keys into stubs. A snapshot writes their rows, so a start finds the same stubs without another record.</summary>
internal sealed class Cooling(PendingChanges pending, CleanupQueues queues, IncomingTransfer incoming, AuditViews views)
{
    private readonly DurableState _durable = pending.Durable;

    private ColdRules Rules => _durable.Cold.Rules;

    /// <summary>The size of the rows that the tables need.</summary>
    public long ColdBytes => _durable.Keys.ColdBytes + incoming.Keys.ColdBytes;

    /// <summary>About the memory that a snapshot would free, if these bucket types are on disk.</summary>
    public long BytesOf(ImmutableArray<string> types) => _durable.Keys.FittingBytes.Of(types) + incoming.Keys.FittingBytes.Of(types);

    /// <summary>Returns the stub for the items of a frozen key; null if they must stay in memory.</summary>
    /// <param name="entry">The key.</param>
    /// <param name="row">The number of its row.</param>
    /// <param name="names">The names of dots when the key was frozen.</param>
    public Stub? StubOf(KeyEntry entry, long row, ReplicaTable names)
    {
        var (key, items) = entry;
        if (key.IsHidden || items.AnyAt([items.RootByte, ItemPath.Alias])) return null;

        // Nodes hand out the rights of such a key outside any request, and cannot wait for a disk then.
        if (TypeDefinition.Of(items.Type).Policy.NeedsCensus) return null;

        var found = new CleanupQueues();
        foreach (ref readonly var item in items) found.NoteItem(key, item.Path, item.Payload, item.ByteCount);
        found.NoteKey(key, items);

        // Most keys that may have leftovers have none. The cleanup knows that, unless the key has changed.
        var isChecked = !queues.Has(key) && IsSame(pending.EntryOf(key), entry);
        if (!isChecked) found.NoteSlice(key, items, items);

        return Rules.Keep(new Stub(row, items.ByteCount, items.RootByte)
        {
            HasValue = ValueReader.Exists(items, names, now: 0),
            HasNotes = found.NoteCount > 0,
            FirstEnd = items.FirstEnd(),
            LastMadeAt = found.NoteCount > 0 ? found.LastMadeAt : 0,
            Hash = ContentHash.Of(key, items, names, Slicer.Unlimited).GetResult(),
        });
    }

    /// <summary>Replaces some keys of a complete snapshot by their stubs, unless they have changed since. One slice of work.</summary>
    /// <returns>False if it must wait, because paused work relies on which keys are in memory.</returns>
    public bool TryCoolSome(SnapshotRows rows)
    {
        if (pending.IsRewriting || pending.IsHolding) return false;

        for (var bytes = 0L; bytes < _durable.Options.LargeKeyBytes && rows.Written.TryDequeue(out var written);)
        {
            var (entry, stub) = written;
            bytes += Slicer.LookupBytes + stub.ItemBytes;
            if (MayCool(_durable.Keys, entry)) Cool(entry.Key, stub);
            else if (MayCool(incoming.Keys, entry)) incoming.Keys.Put(entry.Key, stub.ToKept());
        }

        return true;
    }

    private static bool IsSame(KeyEntry present, KeyEntry frozen) => !present.IsCold && present.Value.IsSameAs(frozen.Value);

    private bool MayCool(KeyTable table, KeyEntry frozen) =>
        table.EntryOf(frozen.Key) is { IsEmpty: false, IsCold: false } present && Rules.MayCool(IsSame(present, frozen));

    /// <summary>The key was written recently, so it is likely to be used again.</summary>
    private void Cool(Key key, Stub stub)
    {
        var items = _durable.TreeOf(key);
        var difference = unchecked(UInt128.Zero - StateHash.Of(key, items, _durable.Table));
        views.NoteCooled(key, difference);
        _durable.HashTree.Add(key.Hash, difference);
        _durable.Keys.Put(key, stub.ToKept());
        _durable.Cold.AddToCache(stub, items);
    }
}
