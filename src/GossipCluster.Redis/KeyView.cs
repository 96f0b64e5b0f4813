using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Redis.Bitmaps;
using GossipCluster.Redis.Streams;

namespace GossipCluster.Redis;

/// <summary>Reads parts of a map as a Redis key, without building its whole value.</summary>
/// <remarks>The content is in fields named <c>value</c>. A string is a register, a counter and a fraction. A hash is a map of such strings.</remarks>
internal sealed class KeyView(ItemTree tree, ReplicaTable table, long now)
{
    public static readonly ReadOnlyMemory<byte> Value = "value"u8.ToArray();

    /// <summary>The fields of a string. Fractional increments go to a sorted set with one member, which is the kernel's counter for such numbers.</summary>
    public static readonly FieldName[] StringFields = [new(DataType.Register, Value), new(DataType.Counter, Value), FieldName.Of(DataType.SortedSet, "fraction")];

    /// <summary>If concurrent writes gave a key several types, the first of these is visible.</summary>
    public static readonly FieldName[] Fields =
        [.. StringFields, new(DataType.Hll, Value), new(DataType.Map, Value), new(DataType.List, Value), new(DataType.Set, Value), new(DataType.SortedSet, Value)];

    /// <summary>The name of the <see cref="HllHash"/> of an imported HyperLogLog. This field alone does not make a key exist.</summary>
    public static readonly FieldName HllHashField = FieldName.Of(DataType.Register, "hash");

    /// <summary>The last id of a stream, whose entries are the elements of the list. It makes a key exist even without entries.</summary>
    public static readonly FieldName StreamField = FieldName.Of(DataType.Register, "stream");

    public static readonly byte Root = ItemPath.RootOf(DataType.Map, canExpire: true);

    private static readonly byte[][] Paths = PathsOf([Root], Fields);

    private static readonly byte[] HllHashPath = PathsOf([Root], [HllHashField])[0];
    private static readonly byte[] StreamPath = PathsOf([Root], [StreamField])[0];

    private int? _first;
    private bool? _isStream;

    public ItemTree Tree => tree;

    public ReplicaTable Table => table;

    /// <summary>In milliseconds since 1970 UTC.</summary>
    public long Now => now;

    /// <summary>Read at once, because a compaction of ids may rename the dots in notes while a command is paused.</summary>
    public KeyNotes? Notes { get; } = KeyNotes.Of(tree, table, now);

    /// <summary>True in an atomic bucket.</summary>
    public bool MayBeStream { get; init; }

    public bool IsStream => MayBeStream && (_isStream ??= HasContent(StreamPath));

    /// <summary>The text of the last id; null unless the key is a stream.</summary>
    public ReadOnlyMemory<byte>? LastStreamId => ReadRegister(StreamPath);

    /// <summary>The type of the key, where a register stands for a string and a list also for a stream; null if it is missing.</summary>
    public DataType? Type => IsStream ? DataType.List
        : (_first ??= FirstUsed()) is var first && first == Fields.Length ? null
        : first < StringFields.Length ? DataType.Register : Fields[first].Type;

    /// <summary>When an existing key expires, in milliseconds since 1970 UTC; null if it does not.</summary>
    public long? End => Notes is not null && ValueReader.EndOf(tree, Notes) is > 0 and < Lifespan.Never and var end ? end : null;

    /// <summary>True if the key has items of bit writes, whether they are part of its value or not.</summary>
    public bool HasBits => HasContent(Chunks.Path);

    /// <summary>True if the key was found missing, although it has items of bit writes that were concurrent with its delete.</summary>
    public bool HasOnlyLateBits => _first == Fields.Length && HasBits;

    /// <summary>The <see cref="KeyVersion"/>, once it was computed.</summary>
    public string? Version { get; set; }

    /// <summary>How elements are counted, if the key is a HyperLogLog.</summary>
    public HllHash HllHash => (ReadRegister(HllHashPath) is { } name ? HllHash.Named(name.Span) : null) ?? HllHash.Own;

    /// <summary>The path of the field <c>value</c> with this type.</summary>
    public static byte[] PathOf(DataType type)
    {
        var index = Fields.Length - 1;
        while (Fields[index].Type != type) index--;
        return Paths[index];
    }

    public static byte[][] PathsOf(ReadOnlySpan<byte> map, FieldName[] fields)
    {
        var (path, paths) = (new ItemPath.Builder(), new byte[fields.Length][]);
        path.Append(map);
        for (var i = 0; i < fields.Length; i++, path.Truncate(map.Length))
        {
            path.EnterField(fields[i]);
            paths[i] = path.Bytes.ToArray();
        }

        return paths;
    }

    /// <summary>The member of a collection to which an item belongs: an element, a position in a list, or a field of a hash. Null for other items.</summary>
    public static ReadOnlyMemory<byte>? MemberOf(DataType type, in ItemView item) =>
        item.Path.StartsWith(PathOf(type)) && IsContent(item) ? MemberAt(type, item.PathMemory) : null;

    /// <summary>The member of a collection to which a path of content belongs; null if it belongs to none.</summary>
    public static ReadOnlyMemory<byte>? MemberAt(DataType type, ReadOnlyMemory<byte> path)
    {
        var collection = PathOf(type);
        if (!path.Span.StartsWith(collection)) return null;
        var rest = path[(collection.Length + 1)..];
        if (type != DataType.Map) return rest;
        if ((DataType)rest.Span[0] is not (DataType.Register or DataType.Counter or DataType.SortedSet)) return null;
        var reader = new WireReader(rest.Span[1..]);
        var length = reader.ReadPrefixed().Length;
        return rest.Slice(1 + reader.Position - length, length);
    }

    public bool Counts(in ItemView item) => Notes?.Has(item) != true;

    /// <summary>By how many positions notes have moved the base of a share; 0 for other items.</summary>
    public long ResetOf(in ItemView item) => Notes is { HasRemoves: true } notes && ItemPath.IsShare(item.Path, item.Payload)
        ? notes.AfterResets(item.Path, Share.Of(item.Payload)).Base.Position - Share.Of(item.Payload).Base.Position
        : 0;

    public bool HasContent(byte[] field) => HasContent(tree.Below(field));

    /// <summary>The fields that have content, without the first ones of <see cref="Fields"/>.</summary>
    public FieldName[] UsedFields(int skipped = 0)
    {
        FieldName[] used = [];
        if (skipped > 0 && IsOneRegister(out _)) return used;
        if (HasBits) used = [BitmapLayout.Field];
        for (var i = skipped; i < Fields.Length; i++)
        {
            if (HasContent(Paths[i])) used = [.. used, Fields[i]];
        }

        if (IsStream) used = [.. used, .. StreamView.UsedFields(this)];
        return HasContent(HllHashPath) ? [.. used, HllHashField] : used;
    }

    /// <summary>True if the value is one version of a string and nothing else, as after SET. Then no other field needs a lookup.</summary>
    public bool IsOneRegister(out ReadOnlyMemory<byte> text)
    {
        text = default;
        var items = tree.GetEnumerator();
        if (!items.MoveNext()) return false;
        var first = items.Current;
        if (!first.Path.StartsWith(Paths[0]) || first.Path[Paths[0].Length] != ItemPath.Value || !Counts(first)) return false;
        text = first.PayloadMemory[^RegisterBuilder.ValueOf(first.Payload).Length..];
        return !items.MoveNext() || !ItemPath.IsOfValue(items.Current.Path);
    }

    /// <summary>The value of the register at a path; null if there is none.</summary>
    public ReadOnlyMemory<byte>? ReadRegister(byte[] field)
    {
        var items = tree.Below(field);
        if (!items.MoveNext()) return null;
        var first = items.Current;

        // Nearly always there is one version, and nothing to compare it with.
        if (!items.MoveNext() && first.Path[field.Length] == ItemPath.Value && Counts(first))
            return first.PayloadMemory[^RegisterBuilder.ValueOf(first.Payload).Length..];
        return (Read(DataType.Register, field) as DataValue.Register)?.Value;
    }

    /// <summary>The value of the field at a path; null if there is none.</summary>
    public DataValue? Read(DataType type, ReadOnlySpan<byte> field) => Build(type, tree.Below(field), field.Length);

    /// <summary>The value that a set, sorted set or list would have with only this member; null if it is no member.</summary>
    public DataValue? ReadMember(DataType type, ReadOnlyMemory<byte> name) => Build(type, ItemsOf(type, name), PathOf(type).Length);

    /// <summary>True if a set or list has this member.</summary>
    public bool Has(DataType type, ReadOnlyMemory<byte> name) => HasContent(ItemsOf(type, name));

    /// <summary>The numbers whose sum is the first score of the sorted set at a path; null if there is none.</summary>
    public List<double>? ReadTerms(ReadOnlySpan<byte> field)
    {
        if (Read(DataType.SortedSet, field) is not DataValue.Scores scores) return null;
        var score = new Score();
        foreach (ref readonly var item in tree.At([.. field, ItemPath.Element, .. scores.Members[0].Name.Span]))
        {
            if (Counts(item)) score.Add(item, Notes);
        }

        return score.Terms();
    }

    /// <summary>Finds a member of a collection in O(log n). Only members of sorted sets have a score other than 0.</summary>
    public ScoredMember? Find(DataType type, ReadOnlyMemory<byte> name) => type switch
    {
        DataType.SortedSet => ReadMember(type, name) is DataValue.Scores scores ? scores.Members[0] with { Name = name } : null,
        DataType.Map => StringPlace.InHash(name).UsedFields(this).Any() ? new ScoredMember(name, 0) : null,
        DataType.Set or DataType.List => Has(type, name) ? new ScoredMember(name, 0) : null,
        _ => throw new UnreachableException($"A {type} has no members."),
    };

    public static bool IsContent(in ItemView item) =>
        item.Path[ItemPath.LastNodeOf(item.Path, out _)] != ItemPath.Presence && !ItemPath.IsNote(item.Path, item.Payload);

    private int FirstUsed()
    {
        if (tree.IsEmpty) return Fields.Length;
        var first = 0;
        while (first < Fields.Length && !HasContent(Paths[first])) first++;

        // A string that only bit writes have made comes after all other types.
        return first == Fields.Length && Chunks.GenerationOver(this, text: null) is not null ? 0 : first;
    }

    private ItemTree.Enumerator ItemsOf(DataType type, ReadOnlyMemory<byte> member) =>
        tree.At((byte[])[.. PathOf(type), ItemPath.Element, .. member.Span]);

    private bool HasContent(ItemTree.Enumerator items)
    {
        foreach (ref readonly var item in items)
        {
            if (Counts(item) && IsContent(item)) return true;
        }

        return false;
    }

    private DataValue? Build(DataType type, ItemTree.Enumerator items, int fieldLength)
    {
        ValueBuilder? value = null;
        foreach (ref readonly var item in items)
        {
            if (!Counts(item) || (type != DataType.Register && !IsContent(item))) continue;
            value ??= TypeDefinition.Of(type).NewValue();
            value.Take(item.Path[fieldLength..], item, table, Notes);
        }

        return ValueReader.ValueOf(value);
    }
}
