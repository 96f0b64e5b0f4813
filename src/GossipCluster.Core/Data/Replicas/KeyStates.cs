using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The whole states of some keys on one replica, for a peer to join: rule 4 (key state). Checked when read.</summary>
/// <remarks>
/// <code>
/// version(1) ids clock(runs) basis(runs) varint entries, each: key(prefixed) dots(runs) items [kept dots]
/// </code>
/// The clock is that of the sender. It shows whether a missing item was removed or never seen. The basis is the clock of the receiver for which the
/// dots were listed. If the receiver no longer has all of the basis, because it was emptied or lost its disk, it must refuse the record: the list may
/// lack dots that it now needs, and removed data could return.
/// <para>Only version 2 has kept dots: see <see cref="KeyDifference"/>.</para>
/// </remarks>
public sealed record KeyStates(DotSet Clock, DotSet Basis, KeyStates.Entry[] Entries)
{
    internal const byte VersionWithKeptDots = 2;

    private const byte Version = 1;

    /// <summary>Reads bytes that need not be trusted. Their replica ids get slots in the table.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, ReplicaTable table, [NotNullWhen(true)] out KeyStates? states, out WireError error)
    {
        var input = new WireCursor(bytes);
        states = Read(input, table, Slicer.Unlimited).GetResult();
        error = input.Error ?? default;
        return states is not null;
    }

    /// <summary>Encodes the state of one key for a reader. It lists no dots, so no replica accepts it.</summary>
    internal static Sliced<Record> ForReader(Key key, ItemTree tree, DotSet clock, ReplicaTable table, Slicer slicer)
    {
        var states = new Builder(table, clock, DotSet.Empty);
        states.Add(key, tree, DotSet.Empty);
        return states.Build(slicer);
    }

    /// <summary>Returns null if the input is malformed. The cursor then has the error.</summary>
    internal static async Sliced<KeyStates?> Read(WireCursor input, ReplicaTable table, Slicer slicer)
    {
        var head = input.Open();
        var version = head.ReadByte();
        if (version is not (Version or VersionWithKeptDots)) head.Fail("key states of version 1 or 2");
        var slots = LocalIds.Read(ref head, table);
        var (clock, basis) = (LocalIds.ReadDots(ref head, slots, table), LocalIds.ReadDots(ref head, slots, table));
        var (entries, editor) = (new Entry[head.ReadCount(4)], new KeyEditor());
        input.Save(ref head);
        for (var i = 0; i < entries.Length && input.Error is null; i++)
        {
            var reader = input.Open();
            var (key, dots) = (ItemCodec.ReadKey(ref reader), LocalIds.ReadDots(ref reader, slots, table));
            if (!clock.Dominates(dots)) reader.Fail("dots that the sender's clock has");
            input.Save(ref reader);
            entries[i] = new Entry(key, dots, await ItemCodec.Read(input, slots, table, editor, slicer));
            if (version == VersionWithKeptDots) entries[i] = entries[i] with { Kept = await DotBitmap.Read(input, slots, table, slicer) };
        }

        return input.End("the end of key states") ? new KeyStates(clock, basis, entries) : null;
    }

    /// <summary>Rule 4 (key state): joins the items of a peer into a key.</summary>
    /// <param name="key">Has the items here, and receives the edits.</param>
    /// <param name="seen">The clock here.</param>
    /// <param name="peerItems">The live items of the peer. They may have old names.</param>
    /// <param name="peerClock">The clock of the peer. An item here whose dot is in it, and which is not live on the peer, is dead.</param>
    /// <param name="table">The replica ids of the slots.</param>
    /// <param name="kept">The dots of further live items of the peer, which this replica has seen. The method adds to it.</param>
    /// <returns>False if the peer has an item whose dot is not in its clock.</returns>
    internal static async Sliced<bool> Join(
        KeyEditor key, DotSet.Builder seen, ItemTree peerItems, DotSet peerClock, ReplicaTable table, DotBitmap? kept = null)
    {
        var (own, isCovered) = (key.Apply(), true);
        var liveThere = own.IsEmpty ? null : kept ?? new DotBitmap();
        foreach (var slice in peerItems.Slices(key.Slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                var (slot, counter) = (item.Slot, item.Counter);
                table.Resolve(ref slot, ref counter);
                liveThere?.Add(slot, counter);
                isCovered &= peerClock.Contains(table[slot], counter);
                if (!seen.Contains(table[slot], counter)) key.Add(ItemEdit.Add(item.PathMemory, slot, counter, item.StoredPayload));
            }

            await key.Visit(slice.ByteCount);
        }

        foreach (var slice in own.Slices(key.Slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (peerClock.Contains(table[item.Slot], item.Counter) && !liveThere!.Contains(item.Slot, item.Counter)) key.Add(ItemEdit.Drop(item));
            }

            await key.Visit(slice.ByteCount);
        }

        return isCovered;
    }

    /// <summary>Puts the header before encoded entries.</summary>
    internal static Record RecordOf(byte version, LocalIds ids, DotSet clock, DotSet basis, int count, ReadOnlySpan<byte> entries)
    {
        var clocks = new WireWriter(128);
        ids.WriteDots(clocks, clock);
        ids.WriteDots(clocks, basis);
        var head = new WireWriter(clocks.Length + 64);
        head.WriteByte(version);
        ids.Write(head);
        head.WriteBytes(clocks.Written);
        head.WriteCount(count);
        return new Record(RecordKind.KeyStates, LargeBytes.Join(head.Written, entries));
    }

    /// <summary>The state of one key.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Dots">Every dot of the key that the receiver lacks, live or not.</param>
    /// <param name="Items">The live items.</param>
    public readonly record struct Entry(Key Key, DotSet Dots, ItemTree Items)
    {
        /// <summary>The dots of live items that are left out, because they are in the basis; null if the entry has all items.</summary>
        internal DotBitmap? Kept { get; init; }
    }

    /// <summary>Builds one record of key states.</summary>
    internal sealed class Builder(ReplicaTable table, DotSet clock, DotSet basis)
    {
        private readonly WireWriter _body = new(512);
        private readonly LocalIds _ids = new(table);

        // Keys with more than one leaf are encoded only by Build, which can pause.
        private List<Entry>? _larger;
        private int _largerBytes;

        public int Count { get; private set; }

        /// <summary>The approximate size so far without the header, in bytes.</summary>
        public int BodyBytes => _body.Length + _largerBytes;

        public void Add(Key key, ItemTree tree, DotSet dots)
        {
            Count++;
            if (tree.ByteCount <= ItemTree.LeafBytesMax)
            {
                Write(new Entry(key, dots, tree), Slicer.Unlimited).GetResult();
                return;
            }

            (_larger ??= []).Add(new Entry(key, dots, tree));
            _largerBytes += key.Flat.Length + tree.ByteCount;
        }

        public Record Build() => Build(Slicer.Unlimited).GetResult();

        public async Sliced<Record> Build(Slicer slicer)
        {
            await slicer.Visit(_body.Length);
            foreach (var entry in _larger ?? []) await Write(entry, slicer);
            (_larger, _largerBytes) = (null, 0);
            return RecordOf(Version, _ids, clock, basis, Count, _body.Written);
        }

        private Sliced Write(Entry entry, Slicer slicer)
        {
            _body.WritePrefixed(entry.Key.Flat);
            _ids.WriteDots(_body, entry.Dots);
            return ItemCodec.Write(_body, entry.Items, _ids, slicer);
        }
    }
}
