using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The whole states of some keys on one replica, for a peer to join: rule 4 (key state). Checked when read.</summary>
/// <remarks>
/// <code>
/// version(1) ids clock(runs) basis(runs) varint entries, each: key(prefixed) dots(runs) items
/// </code>
/// The clock is that of the sender. It shows whether a missing item was removed or never seen. The basis is the clock of the receiver for which the
/// dots were listed. If the receiver no longer has all of the basis, because it was emptied or lost its disk, it must refuse the record: the list may
/// lack dots that it now needs.
/// </remarks>
internal sealed class KeyStates
{
    private const byte Version = 1;

    private KeyStates(DotSet clock, DotSet basis, Entry[] entries)
    {
        Clock = clock;
        Basis = basis;
        Entries = entries;
    }

    public DotSet Clock { get; }

    public DotSet Basis { get; }

    public Entry[] Entries { get; }

    public static bool TryRead(ReadOnlyMemory<byte> input, ReplicaTable table, [NotNullWhen(true)] out KeyStates? states, out WireError error)
    {
        states = null;
        var reader = new WireReader(input.Span);
        var slots = ReadHead(ref reader, table, out var clock, out var basis);
        var entries = new Entry[reader.ReadCount(4)];
        for (var i = 0; i < entries.Length && !reader.Failed; i++)
        {
            var key = ReadKey(ref reader, slots, table, clock, out var dots);
            entries[i] = new Entry(key, dots, ItemCodec.Read(ref reader, input, slots, table));
        }

        if (!reader.Failed && reader.Remaining > 0) reader.Fail("the end of key states");
        error = reader.Error;
        if (reader.Failed) return false;
        states = new KeyStates(clock, basis, entries);
        return true;
    }

    /// <summary>Rule 4 (key state): adds the edits that join the items of a peer into a tree.</summary>
    /// <param name="tree">The items here.</param>
    /// <param name="seen">The clock here.</param>
    /// <param name="peerItems">The live items of the peer.</param>
    /// <param name="peerClock">The clock of the peer. An item here whose dot is in it, and which is not live on the peer, is dead.</param>
    /// <param name="table">The replica ids of the slots.</param>
    /// <param name="edits">Receives the edits, not sorted.</param>
    public static void AddEdits(ItemTree tree, DotSet.Builder seen, ReadOnlySpan<ItemEdit> peerItems, DotSet peerClock, ReplicaTable table, List<ItemEdit> edits)
    {
        HashSet<(int, long)>? liveThere = null;
        foreach (ref readonly var item in tree)
        {
            if (!peerClock.Contains(table[item.Slot], item.Counter)) continue;
            if (liveThere is null)
            {
                liveThere = new HashSet<(int, long)>(peerItems.Length);
                foreach (ref readonly var live in peerItems) liveThere.Add((live.Slot, live.Counter));
            }

            if (!liveThere.Contains((item.Slot, item.Counter))) edits.Add(ItemEdit.Drop(item));
        }

        foreach (ref readonly var item in peerItems)
        {
            if (!seen.Contains(table[item.Slot], item.Counter)) edits.Add(item);
        }
    }

    /// <summary>Reads a record with the state of one key up to its items, and returns their count. <see cref="ItemCodec.ReadOne"/> reads them.</summary>
    public static int ReadHeadOfOne(ref WireReader reader, ReplicaTable table, out int[] slots, out DotSet clock, out Key key)
    {
        slots = ReadHead(ref reader, table, out clock, out _);
        if (reader.ReadCount(4) != 1) reader.Fail("the state of one key");
        key = ReadKey(ref reader, slots, table, clock, out _);
        return reader.ReadCount(4);
    }

    private static int[] ReadHead(ref WireReader reader, ReplicaTable table, out DotSet clock, out DotSet basis)
    {
        if (reader.ReadByte() != Version) reader.Fail("key states of version 1");
        var slots = LocalIds.Read(ref reader, table);
        clock = LocalIds.ReadDots(ref reader, slots, table);
        basis = LocalIds.ReadDots(ref reader, slots, table);
        return slots;
    }

    private static Key ReadKey(ref WireReader reader, int[] slots, ReplicaTable table, DotSet clock, out DotSet dots)
    {
        var key = ItemCodec.ReadKey(ref reader);
        dots = LocalIds.ReadDots(ref reader, slots, table);
        if (!clock.Dominates(dots)) reader.Fail("dots that the sender's clock has");
        return key;
    }

    /// <summary>The state of one key.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Dots">Every dot of the key that the receiver lacks, live or not.</param>
    /// <param name="Items">The live items.</param>
    public readonly record struct Entry(Key Key, DotSet Dots, ItemEdit[] Items);

    /// <summary>Builds one record of key states.</summary>
    internal sealed class Builder(ReplicaTable table, DotSet clock, DotSet basis)
    {
        private readonly WireWriter _body = new(512);
        private readonly LocalIds _ids = new(table);
        private int _count;

        public int Count => _count;

        /// <summary>The size so far without the header, in bytes.</summary>
        public int BodyBytes => _body.Length;

        public void Add(Key key, ItemTree tree, DotSet dots)
        {
            _body.WritePrefixed(key.Flat);
            _ids.WriteDots(_body, dots);
            ItemCodec.Write(_body, tree, _ids);
            _count++;
        }

        /// <summary>Adds a large key in slices, for a reader.</summary>
        public IEnumerable<Pause> Add(Key key, ItemTree tree, Slicer slicer)
        {
            _body.WritePrefixed(key.Flat);
            _ids.WriteDots(_body, DotSet.Empty);
            _count++;
            return ItemCodec.Write(_body, tree, _ids, slicer);
        }

        public Record Build()
        {
            var clocks = new WireWriter(128);
            _ids.WriteDots(clocks, clock);
            _ids.WriteDots(clocks, basis);
            var whole = new WireWriter(_body.Length + clocks.Length + 64);
            whole.WriteByte(Version);
            _ids.Write(whole);
            whole.WriteBytes(clocks.Written);
            whole.WriteCount(_count);
            whole.WriteBytes(_body.Written);
            return new Record(RecordKind.KeyStates, whole.ToArray());
        }
    }
}
