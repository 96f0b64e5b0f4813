using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Something that conditions test and indexes order: a member, a value that is computed from members, or the key.</summary>
/// <param name="Member">Null for the key.</param>
/// <param name="IgnoresCase">True if strings are compared in lower case.</param>
internal sealed record Operand(IndexedMember? Member, bool IgnoresCase = false)
{
    /// <summary>How conditions and indexes name the key.</summary>
    public const string KeyName = "$key";

    public static Operand OfKey { get; } = new(Member: null);

    /// <summary>The value itself, inside a condition on elements.</summary>
    public static Operand OfElement { get; } = new(new IndexedMember(string.Empty));

    public TimeOrder Times { get; init; } = TimeOrder.ByMoment;

    /// <summary>True if even a string that is a time stays as it was written.</summary>
    public bool KeepsSpelling { get; init; }

    /// <summary>True if strings lose the white space at their ends.</summary>
    public bool Trims { get; init; }

    public ValueFunction? Function { get; init; }

    /// <summary>True if nodes of 0.6 cannot read it.</summary>
    public bool IsComputed => Trims || Function is not null;

    public IEnumerable<IndexedMember> Members => Member is null ? [] : [Member, .. Function?.OtherMembers ?? []];

    /// <summary>The order of the members does not matter.</summary>
    public static Operand OfWords(IEnumerable<IndexedMember> members)
    {
        var sorted = members.DistinctBy(one => one.Identity, StringComparer.Ordinal).OrderBy(one => one.Identity, StringComparer.Ordinal);
        return new Operand(sorted.First()) { Function = ValueFunction.WordsWith([.. sorted.Skip(1)]) };
    }

    public bool IsSameAs(Operand other) =>
        Member?.Identity == other.Member?.Identity && IgnoresCase == other.IgnoresCase && Trims == other.Trims
        && Function == other.Function;

    /// <summary>The operand of a document that has the values of this one in all elements of an array; null if there is none.</summary>
    public Operand? Inside(IndexedMember list)
    {
        if (Function is { GivesWords: true }) return OfWords(Members.Select(list.Inside));
        return Function == ValueFunction.Count && Member!.Names.Length == 0 ? null : this with { Member = list.Inside(Member!) };
    }

    /// <summary>Its <see cref="IndexValue"/>s in one document. There is at least one.</summary>
    public List<byte[]> ValuesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        if (Member is null) return [IndexValue.OfPrefix(name)];

        List<byte[]> values = new(1);
        AddValuesAt(Member, json, values);
        if (Function is null) return values;

        foreach (var other in Function.OtherMembers) AddValuesAt(other, json, values);
        return values;
    }

    /// <summary>Adds the values of a member with this text, or those of its elements.</summary>
    public void AddValuesOf(ReadOnlyMemory<byte> text, List<byte[]> values)
    {
        if (!JsonText.IsArray(text.Span) || Function == ValueFunction.Count || JsonText.ElementsOf(text) is not [_, ..] elements)
        {
            AddResultsOf(text, values);
            return;
        }

        foreach (var element in elements) AddResultsOf(element, values);
    }

    /// <summary>The first value that it has for a default.</summary>
    public byte[] ResultOf(ReadOnlyMemory<byte> text)
    {
        List<byte[]> values = new(1);
        AddResultsOf(text, values);
        return values[0];
    }

    /// <summary>Encodes a scalar with which it is compared.</summary>
    public byte[] ValueOf(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty) return IndexValue.Missing;

        var json = JsonText.FirstTokenOf(text);
        var isPlainText = json.TokenType == JsonTokenType.String && (IgnoresCase || KeepsSpelling || IsComputed || Member is null);
        return isPlainText ? PrefixOf(json.GetString()!) : IndexValue.Of(ref json, Times) ?? IndexValue.NoScalar;
    }

    /// <summary>Upper case comes first, because a letter such as the Greek sigma has two lower cases.</summary>
    public byte[] PrefixOf(string text) =>
        IndexValue.OfPrefix(Encoding.UTF8.GetBytes(IgnoresCase ? text.ToUpperInvariant().ToLowerInvariant() : text));

    public override string ToString()
    {
        if (Member is null) return KeyName;

        var text = Member.Names.Length == 0 && (IgnoresCase || IsComputed) ? "\"\"" : PartReader.Spell(Member.Identity);
        if (Trims) text = $"trim({text})";
        if (IgnoresCase) text = $"lower({text})";
        return Function?.Spell(text) ?? text;
    }

    private void AddValuesAt(IndexedMember member, ReadOnlyMemory<byte> json, List<byte[]> values)
    {
        if (member.Names.Length == 0)
        {
            AddResultsOf(json, values);
            return;
        }

        foreach (var text in member.TextsIn(json)) AddValuesOf(text, values);
    }

    private void AddResultsOf(ReadOnlyMemory<byte> text, List<byte[]> values)
    {
        if (Function is null || text.Span is [] or [(byte)'n', ..])
        {
            var isTrimmed = Trims && text.Span is [(byte)'"', ..];
            values.Add(isTrimmed ? PrefixOf(JsonText.FirstTokenOf(text.Span).GetString()!.Trim()) : ValueOf(text.Span));
            return;
        }

        var countBefore = values.Count;
        Function.AddValues(text, Trims, values);
        if (values.Count == countBefore) values.Add(IndexValue.NoScalar);
    }
}
