using System.Numerics;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>
/// A set of dots in any order, one bit for each, in words of 64 bits. A dot without neighbours takes about 40 bytes, a dense range less
/// than one byte for each dot.
/// </summary>
internal sealed class DotBitmap
{
    private const int WordWireBytesMax = 20;

    // The items of one write have consecutive dots, so a small set is often one word.
    private (int Slot, long Word) _firstPlace;
    private ulong _first;
    private Dictionary<(int Slot, long Word), ulong>? _others;

    /// <summary>The most bytes that <see cref="Write"/> needs.</summary>
    public long WireBytesMax => WordWireBytesMax * (2L + (_others?.Count ?? 0));

    /// <summary>Reads what <see cref="Write"/> wrote, with the current names of the dots. The cursor gets any error.</summary>
    public static async Sliced<DotBitmap> Read(WireCursor input, int[] slots, ReplicaTable table, Slicer slicer)
    {
        var dots = new DotBitmap();
        var head = input.Open();
        var count = head.ReadCount(2 + sizeof(ulong));
        input.Save(ref head);
        for (var i = 0; i < count && input.Error is null; i++)
        {
            var reader = input.Open();
            var added = dots.ReadWord(ref reader, slots, table);
            input.Save(ref reader);
            await slicer.Visit(added * sizeof(long));
        }

        return dots;
    }

    /// <summary>Writes: varint count, each: varint(number of the replica id) varint(first counter / 64) bits(8).</summary>
    public void Write(WireWriter writer, LocalIds ids)
    {
        writer.WriteCount(_first == 0 ? 0 : 1 + (_others?.Count ?? 0));
        if (_first == 0) return;
        foreach (var ((slot, word), bits) in (_others ?? []).Prepend(KeyValuePair.Create(_firstPlace, _first)))
        {
            writer.WriteCount(ids.IndexOf(slot));
            writer.WriteVarint((ulong)word);
            writer.WriteUInt64(bits);
        }
    }

    /// <summary>Adds a dot. Returns false if it is in the set already.</summary>
    public bool Add(int slot, long counter)
    {
        var place = (slot, counter >> 6);
        if (_first == 0) _firstPlace = place;
        ref var word = ref place == _firstPlace ? ref _first : ref CollectionsMarshal.GetValueRefOrAddDefault(_others ??= [], place, out _);
        var before = word;
        word |= 1UL << (int)counter;
        return word != before;
    }

    /// <summary>True if the set contains the dot.</summary>
    public bool Contains(int slot, long counter)
    {
        var place = (slot, counter >> 6);
        var word = place == _firstPlace ? _first : _others?.GetValueOrDefault(place) ?? 0;
        return (word & (1UL << (int)counter)) != 0;
    }

    /// <summary>Returns the number of dots in the word.</summary>
    private int ReadWord(ref WireReader reader, int[] slots, ReplicaTable table)
    {
        var index = reader.ReadInt(slots.Length - 1, "the number of a replica id of this message");
        var word = reader.ReadLong();
        var bits = reader.ReadUInt64();
        if (slots.Length == 0 || word > DotSet.CounterMax >> 6) reader.Fail("valid dots");
        for (var rest = reader.Failed ? 0 : bits; rest != 0; rest &= rest - 1)
        {
            var slot = slots[index];
            var counter = (word << 6) + BitOperations.TrailingZeroCount(rest);
            table.Resolve(ref slot, ref counter);
            Add(slot, counter);
        }

        return BitOperations.PopCount(bits);
    }
}
