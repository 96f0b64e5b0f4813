using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>The meaning of the name of an index.</summary>
/// <remarks>
/// <code>
/// name := pointer | "$key" | (parts | "(" parts ")" | "unique(" parts ")" ["defaults" object]) ["where" condition]
/// </code>
/// For the parts, see <see cref="PartReader"/>. A <i>tuple</i> is one field for each part. An entry is a bucket, a tuple and a key's name.
/// </remarks>
internal sealed class IndexShape
{
    public const int PartsMax = 8;

    private const int CombinedBytesMax = 2 << 20;

    private IndexShape(string name, IReadOnlyList<IndexPart> parts)
    {
        Name = name;
        Parts = parts;
    }

    /// <summary>The only tuple in the index of keys.</summary>
    public static byte[] TupleOfKeys { get; } = [.. IndexValue.OfKeys, 0];

    /// <summary>Replaces the tuples of a document that has too many.</summary>
    public static byte[] TupleOfLongArrays { get; } = [.. IndexValue.LongArray, 0];

    public string Name { get; }

    /// <summary>None for the index of keys.</summary>
    public IReadOnlyList<IndexPart> Parts { get; }

    public bool IsUnique { get; private init; }

    /// <summary>The index has only the documents that meet this.</summary>
    public Condition Where { get; private init; } = Condition.True;

    /// <summary>What missing members count as. Such an index cannot tell a missing member from its default, so no query uses it.</summary>
    public MemberDefaults? Defaults { get; private init; }

    /// <summary>The member, if the name is just its pointer. Such an index also has losing versions, and both places of a time.</summary>
    public IndexedMember? OnlyMember => Name.StartsWith('/') ? Parts[0].Operand.Member : null;

    public IEnumerable<IndexedMember> Members => Parts.SelectMany(part => part.Operand.Members).Concat(Where.Members);

    /// <summary>True if nodes of 0.6 cannot read its functions or tests.</summary>
    public bool IsComputed => Where.IsComputed || Parts.Any(part => part.Operand.IsComputed);

    /// <summary>An index that nobody builds. Its positions are the order of a scan.</summary>
    public static IndexShape OfOrder(List<IndexPart> parts) => new($"scan({string.Join(',', parts)})", parts);

    /// <exception cref="FormatException">The name is invalid.</exception>
    public static IndexShape Of(string name)
    {
        if (name == IndexList.Keys) return new IndexShape(name, []);
        if (JsonPointer.IsValid(name)) return new IndexShape(name, [new IndexPart(new Operand(new IndexedMember(name)))]);
        if (name.StartsWith('/')) throw new FormatException("in a JSON pointer, '~' is written as '~0'");

        var reader = new PartReader(name);
        var isUnique = reader.TryTake("unique(");
        var isEnclosed = isUnique || reader.TryTake("(");
        var parts = IndexPart.ReadAll(reader);
        if (isEnclosed) reader.Take(")");
        if (parts.Exists(part => part.Operand.Member is null))
            throw new FormatException($"every index ends with the key, so leave out {IndexList.Keys}");

        var defaults = isUnique && reader.TryTake("defaults") ? MemberDefaults.Parse(reader.ReadObject()) : null;
        var where = Condition.True;
        if (reader.TryTake("where")) where = ConditionParser.Parse(reader.Rest, MemberDefaults.None);
        else reader.End();
        return new IndexShape(name, parts) { IsUnique = isUnique, Where = where, Defaults = defaults };
    }

    /// <summary>The tuples of a document; null if there are more than <see cref="MemberItems.ValuesMax"/>.</summary>
    /// <param name="name">The name of its key.</param>
    /// <param name="json">Its JSON.</param>
    /// <param name="isCut">True if a tuple may have only the beginning of a value.</param>
    public List<byte[]>? TuplesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json, out bool isCut)
    {
        isCut = false;
        if (Parts.Count == 0) return [TupleOfKeys];
        if (!Where.Holds(name, json)) return [];

        List<byte[]>? tuples = [[]];
        foreach (var part in Parts)
        {
            var values = OnlyMember is { } member ? MemberItems.StoredValuesIn(member.TextsIn(json)) : ValuesOf(part, name, json);
            isCut |= values.Exists(value => value.Length >= IndexValue.KeptBytesMax);
            tuples = Combine(tuples, values.ConvertAll(value => part.FieldOf(value)));
        }

        return tuples;
    }

    /// <summary>The combinations of whole values that no other document may have; null if there are too many.</summary>
    public List<byte[]>? UniqueValuesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty || !Where.Holds(name, json)) return [];

        List<byte[]>? combinations = [[]];
        foreach (var part in Parts)
        {
            var values = ValuesOf(part, name, json).FindAll(value => value[0] > IndexValue.Null);
            combinations = Combine(combinations, values.ConvertAll<byte[]>(value => [.. value, 0]));
        }

        return combinations;
    }

    /// <summary>The tuple for one of <see cref="UniqueValuesIn"/>.</summary>
    public byte[] TupleOf(ReadOnlySpan<byte> values)
    {
        List<byte> tuple = [];
        foreach (var part in Parts)
        {
            var length = values.IndexOf((byte)0);
            tuple.AddRange(part.FieldOf(values[..length]));
            values = values[(length + 1)..];
        }

        return [.. tuple];
    }

    /// <summary>The bytes of an entry without its bucket that follow some fields. After all fields comes the key's name.</summary>
    public ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> entry, int fieldCount)
    {
        if (Parts.Count == 0) return entry[TupleOfKeys.Length..];

        for (var i = 0; i < fieldCount; i++) entry = entry[Parts[i].LengthIn(entry)..];
        return entry;
    }

    /// <summary>A document that lacks all members gets no defaults. It may be of another class, like the counter of numbers.</summary>
    private List<byte[]> ValuesOf(IndexPart part, ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        var operand = part.Operand;
        var usesDefault = Defaults is not null && !Defaults[operand.Member].IsEmpty && IsMissing(part) && !Parts.All(IsMissing);
        return usesDefault ? [operand.ResultOf(Defaults![operand.Member])] : operand.ValuesIn(name, json);

        bool IsMissing(IndexPart one) => one.Operand.Member!.TextsIn(json) is [{ IsEmpty: true }];
    }

    /// <summary>Appends each field to each start. Returns null if the result would be too large.</summary>
    private static List<byte[]>? Combine(List<byte[]>? starts, List<byte[]> fields)
    {
        if (starts is null || fields.Count > MemberItems.ValuesMax) return null;
        if (starts is [var start] && fields is [var field]) return [[.. start, .. field]];

        var distinct = new SortedSet<byte[]>(fields, IndexPosition.Ascending);
        var bytes = (starts.Sum(one => (long)one.Length) * distinct.Count) + (distinct.Sum(one => (long)one.Length) * starts.Count);
        if ((long)starts.Count * distinct.Count > MemberItems.ValuesMax || bytes > CombinedBytesMax) return null;
        return [.. starts.SelectMany(_ => distinct, (before, next) => (byte[])[.. before, .. next])];
    }
}
