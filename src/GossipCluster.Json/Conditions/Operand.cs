using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Something that conditions test and indexes order: a member, a member in lower case, or the key.</summary>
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

    public bool IsSameAs(Operand other) => Member?.Identity == other.Member?.Identity && IgnoresCase == other.IgnoresCase;

    /// <summary>Its <see cref="IndexValue"/>s in one document. There is at least one.</summary>
    public List<byte[]> ValuesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        if (Member is null) return [IndexValue.OfPrefix(name)];
        if (Member.Names.Length == 0) return [ValueOf(json.Span)];

        List<byte[]> values = new(1);
        foreach (var text in Member.TextsIn(json)) AddValuesOf(text, values);
        return values;
    }

    /// <summary>Adds the value of a text, or those of its elements.</summary>
    public void AddValuesOf(ReadOnlyMemory<byte> text, List<byte[]> values)
    {
        var elements = JsonText.ElementsOf(text);
        if (elements.Count == 0) values.Add(ValueOf(text.Span));
        foreach (var element in elements) values.Add(ValueOf(element.Span));
    }

    public byte[] ValueOf(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty) return IndexValue.Missing;

        var json = JsonText.FirstTokenOf(text);
        var isPlainText = json.TokenType == JsonTokenType.String && (IgnoresCase || Member is null);
        return isPlainText ? PrefixOf(json.GetString()!) : IndexValue.Of(ref json, Times) ?? IndexValue.NoScalar;
    }

    /// <summary>Upper case comes first, because a letter such as the Greek sigma has two lower cases.</summary>
    public byte[] PrefixOf(string text) =>
        IndexValue.OfPrefix(Encoding.UTF8.GetBytes(IgnoresCase ? text.ToUpperInvariant().ToLowerInvariant() : text));

    public override string ToString()
    {
        if (Member is null) return KeyName;

        var pointer = PartReader.Spell(Member.Identity);
        return IgnoresCase ? $"lower({pointer})" : pointer;
    }
}
