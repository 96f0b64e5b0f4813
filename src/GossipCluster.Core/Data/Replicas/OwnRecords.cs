using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Rare records that a replica writes only for itself. Each changes it as a whole, and has a batch of its own.</summary>
internal sealed class OwnRecords(
    DurableState durable, PendingChanges pending, CleanupQueues queues, IncomingTransfer incoming, SettledItems settled, AuditViews views,
    ReplicaFeed feed)
{
    private const byte Version = 1;
    private const byte DropVersion = 2;

    /// <summary>True if the key of some dot is not known, because the log had to remove its entry or a full transfer brought it.</summary>
    public bool CannotAttribute => !durable.Log.Unlogged.IsEmpty;

    public static Record UnconfirmedOf(DotSet dots) => RecordOf(RecordKind.Unconfirmed, dots.Write);

    public static Record NamesOf(ReplicaTable table) => RecordOf(RecordKind.Names, table.Write);

    public static Record IdentityOf(ReplicaId id) => RecordOf(RecordKind.Identity, id.Write);

    public static Record EmptiedAfter(long counter) => RecordOf(RecordKind.Emptied, writer => writer.WriteVarint((ulong)counter + 1));

    /// <summary>All dots that belong to a key; null if some dot of the clock cannot be attributed to a key.</summary>
    public DotSet? DotsOfKey(Key key) => CannotAttribute ? null : durable.LoggedDotsOf(key);

    /// <summary>Sets the id under which the replica assigns dots. The first record after each start: rule 6 (replica ids).</summary>
    public void StageIdentity(ReplicaId id) => StageValid(IdentityOf(id));

    /// <summary>Deletes everything on a fallback that has handed off all its data. Keeps the counter: no dot is used twice.</summary>
    /// <remarks>Every primary must have reported, under the current ring, a clock that includes this one: rule 7 (ring version).</remarks>
    public void StageEmptied() => StageValid(EmptiedAfter(pending.Own.LastDurable));

    /// <summary>Deletes the hints of some keys, including their dots, on a fallback that has no more room.</summary>
    /// <remarks>The caller must have made sure that a write quorum of the primaries has the <see cref="DotsOfKey"/> of each key.</remarks>
    /// <returns>False if some dot cannot be attributed to a key, or if there is nothing to delete. Nothing is staged then.</returns>
    public bool TryStageHintsDropped(IReadOnlyCollection<Key> keys)
    {
        var hints = keys.Select(key => (Key: key, Dots: DotsOfKey(key) ?? DotSet.Empty)).Where(hint => !hint.Dots.IsEmpty).ToList();
        if (hints.Count == 0) return false;
        var writer = new WireWriter(128);
        writer.WriteByte(DropVersion);
        writer.WriteCount(hints.Count);
        foreach (var (key, dots) in hints)
        {
            writer.WritePrefixed(key.Flat);
            dots.Write(writer);
        }

        StageValid(new Record(RecordKind.HintsDropped, writer.ToArray()));
        return true;
    }

    /// <summary>Returns null, or why the record is refused.</summary>
    public WireError? Stage(Record record)
    {
        pending.RequireNothingPending(record.Kind);
        var reader = new WireReader(record.Bytes.Span);
        var apply = record.Kind switch
        {
            RecordKind.Identity => ReadIdentity(ref reader),
            RecordKind.Emptied => ReadEmptied(ref reader),
            RecordKind.HintsDropped => ReadHintsDropped(ref reader),
            RecordKind.LogState => LogState.Read(ref reader, durable),
            RecordKind.Unconfirmed => ReadUnconfirmed(ref reader),
            RecordKind.Names => ReadNames(ref reader),
            RecordKind.Page => StoredKeys.ReadPage(ref reader, incoming),
            RecordKind.Derived => ReadDerived(ref reader),
            _ => null,
        };
        if (apply is null) reader.Fail("a record that changes the whole replica");
        if (!reader.Failed && reader.Remaining > 0) reader.Fail($"the end of a record of kind {record.Kind}");
        if (reader.Failed) return reader.Error;
        pending.Gathering.AddAlone(record, apply!);
        return null;
    }

    private static Record RecordOf(RecordKind kind, Action<WireWriter> write)
    {
        var writer = new WireWriter(32);
        writer.WriteByte(Version);
        write(writer);
        return new Record(kind, writer.ToArray());
    }

    private void StageValid(Record record)
    {
        if (Stage(record) is { } error) throw new InvalidOperationException(error.ToString());
    }

    private Action ReadIdentity(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("a record of version 1");
        var id = ReplicaId.Read(ref reader);
        return () => pending.Own.Assume(id);
    }

    private Action ReadNames(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("a record of version 1");
        if (!durable.Clock.IsEmpty || durable.Table.HasRenamings || incoming.Progress is not null) reader.Fail("names for a new replica");
        var names = ReplicaTable.Read(ref reader);
        return () => pending.Own.Renumber(names);
    }

    /// <summary>If no feature knows the form, the record has no effect. The feature then computes its data from the keys.</summary>
    private Action ReadDerived(ref WireReader reader)
    {
        var form = reader.ReadByte();
        if (Catalog.ReadDerived(form, ref reader, durable) is { } add) return add;

        reader.ReadBytes(reader.Remaining);
        return static () => { };
    }

    private Action ReadUnconfirmed(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("a record of version 1");
        var dots = DotSet.Read(ref reader);
        return () => durable.Log.Unconfirmed.Add(dots);
    }

    private Action ReadEmptied(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("a record of version 1");
        var next = reader.ReadLong();
        if (next is < 1 or > DotSet.CounterMax) reader.Fail("a counter of at least 1");
        return () => Empty(next - 1);
    }

    /// <summary>Reads the keys and dots. Version 1 has exactly one key and no count.</summary>
    private Action ReadHintsDropped(ref WireReader reader)
    {
        var version = reader.ReadByte();
        if (version is not (Version or DropVersion)) reader.Fail("dropped hints of version 1 or 2");
        var count = version == Version ? 1 : reader.ReadCount(3);
        var hints = new List<(Key, DotSet)>();
        for (var i = 0; i < count && !reader.Failed; i++) hints.Add((ItemCodec.ReadKey(ref reader), DotSet.Read(ref reader)));
        return () => DropHints(hints);
    }

    private void Empty(long lastCounter)
    {
        durable.Clear();
        queues.Clear();
        incoming.Clear();
        views.BreakAll();
        feed.Journal?.Clear();
        (settled.UpTo, settled.ExpiredUpTo, settled.PassedUpTo) = (0, 0, 0);
        settled.Agreed = DotSet.Empty;
        pending.Own.Use(lastCounter);
        pending.Own.Floor = Math.Max(pending.Own.Floor, lastCounter);
        pending.FollowDurable();
    }

    private void DropHints(List<(Key Key, DotSet Dots)> hints)
    {
        pending.Own.Floor = pending.Own.LastDurable;

        // Dropped dots may come back, and the journal would count them twice.
        feed.Journal?.Clear();
        foreach (var (key, dropped) in hints)
        {
            var dots = durable.Table.Resolve(dropped);
            views.Keep(key);
            var tree = durable.InMemory(key);
            durable.Put(key, ItemTree.Empty);
            durable.HashTree.Add(key.Hash, unchecked(UInt128.Zero - StateHash.Of(key, tree, durable.Table)));
            durable.Clock.Remove(dots);
            durable.Log.Stable.Remove(dots);
            durable.Log.RemoveKey(key);
        }

        pending.FollowDurable();
    }
}
