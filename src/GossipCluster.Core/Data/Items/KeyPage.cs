using System.Runtime.InteropServices;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Small keys with their items, packed into one immutable array. A <i>place</i> numbers them.</summary>
/// <remarks>
/// Objects take several times the bytes of a small key, and similar keys repeat most of their bytes. So a page stores only the bytes in
/// which each key differs from a typical one, its <i>model</i>. The cost is that reads decode packed keys, and that writes to many keys
/// copy pages. Snapshots store a page in this form, so every later release must read it:
/// <code>
/// page := prefixed(index, little-endian) prefixed(entries) varint(count) model...
/// </code>
/// </remarks>
/// <param name="index">For each place, a <see cref="TagOf">tag</see> in the high 16 bits and an offset in the low ones. Sorted.</param>
/// <param name="entries">For each place, the number of a model in one byte, and the difference from it.</param>
/// <param name="models">The models. A page shares them with the pages that replace it.</param>
internal sealed class KeyPage(uint[] index, byte[] entries, KeyModel[] models)
{
    /// <summary>The most bytes of entries. An offset has 16 bits, and the array stays off the large object heap.</summary>
    public const int BytesMax = ushort.MaxValue;

    public static readonly KeyPage Empty = new([], [], [KeyModel.None]);

    public int Count => index.Length;

    /// <summary>The size of all entries.</summary>
    public int ByteCount => entries.Length;

    public ReadOnlySpan<KeyModel> Models => models;

    /// <summary>16 bits of a key's hash that choose neither its partition nor its bucket.</summary>
    public static int TagOf(ulong hash) => (ushort)(hash >> KeyTable.DepthMax);

    /// <summary>Returns the place of a key; -1 if the page does not have it.</summary>
    public int Find(Key key)
    {
        // Tags are spread evenly, so a tag is near its share of the index.
        var tag = TagOf(key.Hash);
        var place = (int)(((long)tag * Count) >> 16);
        while (place > 0 && TagAt(place - 1) >= tag) place--;
        while (place < Count && TagAt(place) < tag) place++;
        for (; place < Count && TagAt(place) == tag; place++)
        {
            var start = ReadKey(place, out var rest, out _);
            if (key.Flat.StartsWith(start) && key.Flat[start.Length..].SequenceEqual(rest)) return place;
        }

        return -1;
    }

    public int TagAt(int place) => (int)(index[place] >> 16);

    /// <summary>The bytes of an entry. They stay valid in a page that has the same model under the same number.</summary>
    public ReadOnlySpan<byte> EntryAt(int place) =>
        entries.AsSpan(OffsetOf(place)..(place + 1 < Count ? OffsetOf(place + 1) : entries.Length));

    public Key KeyAt(int place) => Key.OfParts(ReadKey(place, out var rest, out _), rest);

    /// <summary>The flat form of a key, in the caller's buffer if it fits.</summary>
    public ReadOnlySpan<byte> FlatAt(int place, Span<byte> room)
    {
        var start = ReadKey(place, out var rest, out _);
        var fits = start.TryCopyTo(room) && rest.TryCopyTo(room[start.Length..]);
        return fits ? room[..(start.Length + rest.Length)] : KeyAt(place).Flat;
    }

    /// <summary>Unpacks the items into a new leaf, or the stub.</summary>
    public ItemTree TreeAt(int place)
    {
        ReadKey(place, out _, out var offset);
        return new ItemTree(ModelOf(place).ReadLeaf(entries, offset));
    }

    /// <summary>Unpacks only what may be a stub.</summary>
    public KeySize SizeAt(int place) => LeafBytesAt(place) is var bytes and not Stub.ByteCount ? new(bytes, 0) : KeySize.Of(TreeAt(place));

    /// <summary>Adds the rows of its stubs to a list.</summary>
    public void AddRows(List<long> rows)
    {
        for (var place = 0; place < Count; place++)
        {
            if (LeafBytesAt(place) == Stub.ByteCount && Stub.In(TreeAt(place)) is { } stub) rows.Add(stub.Row);
        }
    }

    public void Write(WireWriter writer)
    {
        var uses = Array.ConvertAll(models, model => new KeyModel.Use(model));
        for (var place = 0; place < Count; place++) uses[entries[OffsetOf(place)]].Add(entries, OffsetOf(place) + 1);

        writer.WritePrefixed(MemoryMarshal.AsBytes(index.AsSpan()));
        writer.WritePrefixed(entries);
        writer.WriteCount(uses.Length);
        foreach (var use in uses) use.Write(writer);
    }

    /// <summary>Reads what this node wrote. It does not decode the entries: the checksum of the snapshot protects them.</summary>
    public static KeyPage Read(ref WireReader reader)
    {
        var index = MemoryMarshal.Cast<byte, uint>(reader.ReadPrefixed()).ToArray();
        var entries = reader.ReadPrefixed(BytesMax).ToArray();
        var models = new KeyModel[reader.ReadInt(KeyPageBuilder.ModelsMax, "a count of models")];
        for (var number = 0; number < models.Length; number++) models[number] = KeyModel.Read(ref reader);

        var page = new KeyPage(index, entries, models);
        if (models.Length == 0 || !page.HasValidIndex()) reader.Fail("a page whose index fits its entries");
        return reader.Failed || page.Count == 0 ? Empty : page;
    }

    private bool HasValidIndex()
    {
        for (var place = 0; place < Count; place++)
        {
            var isInOrder = place == 0 || (OffsetOf(place - 1) < OffsetOf(place) && TagAt(place - 1) <= TagAt(place));
            if (!isInOrder || OffsetOf(place) >= entries.Length || entries[OffsetOf(place)] >= models.Length) return false;
        }

        return true;
    }

    private int LeafBytesAt(int place)
    {
        ReadKey(place, out _, out var offset);
        return (int)ItemView.ReadVarint(entries, ref offset);
    }

    private int OffsetOf(int place) => (ushort)index[place];

    private KeyModel ModelOf(int place) => models[entries[OffsetOf(place)]];

    private ReadOnlySpan<byte> ReadKey(int place, out ReadOnlySpan<byte> rest, out int offsetOfLeaf)
    {
        offsetOfLeaf = OffsetOf(place) + 1;
        return ModelOf(place).ReadKey(entries, ref offsetOfLeaf, out rest);
    }
}
