using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Shards;

/// <summary>One end of a range.</summary>
/// <param name="Text">The JSON of a scalar, or else plain text. For the index of keys, it is always plain text.</param>
/// <param name="IsIncluded">True if the value itself is in the range.</param>
public readonly record struct QueryBound(string Text, bool IsIncluded = true);

/// <summary>An index, and a range of its values.</summary>
public sealed class QueryFilter
{
    // Null for the index of keys.
    private readonly IndexedMember? _member;

    // Whole values, or names of keys. The low one is included, and the high one is not.
    private readonly byte[] _low;
    private readonly byte[] _high;

    // Null if this filter orders times by their text.
    private readonly QueryFilter? _byText;

    private QueryFilter(string index, byte[] low, byte[] high, QueryFilter? byText = null)
    {
        _byText = byText;
        Index = index;
        _member = FirstOf(index).Member;
        _low = low;
        _high = high;
    }

    /// <summary>The name of the index.</summary>
    public string Index { get; }

    /// <summary>True for the index of keys and for that of one pointer. Only these name all candidates.</summary>
    public bool HasCandidates => _member is null || Index.StartsWith('/');

    internal TimeOrder Times => _byText is null ? TimeOrder.ByText : TimeOrder.ByMoment;

    /// <summary>The same selection in the order of a cursor from version 0.5.</summary>
    internal QueryFilter ByText => _byText ?? this;

    /// <summary>Selects the strings or keys that begin with a text.</summary>
    public static QueryFilter OfPrefix(string index, string prefix)
    {
        var low = index == IndexList.Keys ? Encoding.UTF8.GetBytes(prefix) : FirstOf(index).PrefixOf(prefix);
        return new QueryFilter(index, low, [.. low, byte.MaxValue]);
    }

    /// <summary>Selects a range. With one bound, it has only values of that bound's kind. Null if the kinds of the bounds differ.</summary>
    public static QueryFilter? OfRange(string index, QueryBound? from, QueryBound? to)
    {
        var operand = FirstOf(index);
        var byText = In(TimeOrder.ByText, other: null);
        return In(TimeOrder.ByMoment, byText);

        QueryFilter? In(TimeOrder order, QueryFilter? other)
        {
            var isOfKeys = index == IndexList.Keys;
            var low = from is { } first ? Encode(first.Text, operand with { Times = order }, isAfter: !first.IsIncluded) : null;
            var high = to is { } last ? Encode(last.Text, operand with { Times = order }, isAfter: last.IsIncluded) : null;
            if (isOfKeys) return new QueryFilter(index, low ?? [], high ?? [byte.MaxValue]);
            if ((low ?? high) is not [var kind, ..]) return new QueryFilter(index, [IndexValue.Null], [IndexValue.Text + 1], other);
            return high is null || high[0] == kind ? new QueryFilter(index, low ?? [kind], high ?? [(byte)(kind + 1)], other) : null;
        }
    }

    /// <summary>Limits a search to this index, and its first member to this range.</summary>
    public Search Narrow(Search search)
    {
        ArgumentNullException.ThrowIfNull(search);
        var first = _member is null ? new FirstValues(ValueOfName(_low), ValueOfName(_high), Times) : new FirstValues(_low, _high, Times);
        return search with { Index = Index, First = first };
    }

    /// <summary>The positions of all matches. If a bound is longer than what entries keep, other keys can be there too.</summary>
    internal PositionRange Positions(bool isDescending)
    {
        if (_member is null) return new PositionRange(PositionOfName(_low), PositionOfName(_high), isDescending);

        var high = _high.Length > IndexValue.KeptBytesMax ? [.. IndexValue.Kept(_high), 1] : _high;
        return new PositionRange(IndexValue.Kept(_low).ToArray(), high, isDescending) { Times = Times };
    }

    /// <summary>The positions at which a key with this value matches. An array can have several.</summary>
    internal IEnumerable<byte[]> PositionsOf(Key key, DataValue value)
    {
        if (_member is null) return Contains(key.NameBytes) ? [PositionOfName(key.NameBytes)] : [];
        if (value is not DocumentValue document) return [];

        var values = new Operand(_member) { Times = Times }.ValuesIn(key.NameBytes, document.Json);
        return values.Where(one => Contains(one)).Select(one => IndexPosition.Of(one, key.NameBytes));
    }

    private bool Contains(ReadOnlySpan<byte> value) => value.SequenceCompareTo(_low) >= 0 && value.SequenceCompareTo(_high) < 0;

    private static Operand FirstOf(string index) => IndexShape.Of(index).Parts is [var first, ..] ? first.Operand : Operand.OfKey;

    private static byte[] ValueOfName(byte[] bound) =>
        bound is [.. var prefix, byte.MaxValue] ? [.. IndexValue.OfPrefix(prefix), byte.MaxValue] : IndexValue.OfPrefix(bound);

    /// <summary>One byte more than the longest name decides how a bound compares with every name.</summary>
    private static byte[] PositionOfName(ReadOnlySpan<byte> name) =>
        IndexPosition.Of(IndexValue.OfKeys, name[..Math.Min(name.Length, Key.NameBytesMax + 1)]);

    /// <summary>Encodes a bound, or the least value after it.</summary>
    private static byte[] Encode(string text, Operand operand, bool isAfter)
    {
        var utf8 = Encoding.UTF8.GetBytes(text);
        if (operand.Member is null) return isAfter ? [.. utf8, 0] : utf8;

        var plain = operand.Times == TimeOrder.ByMoment ? Encoding.UTF8.GetBytes(TimeSpellings.WithPlusSign(text)) : utf8;
        var value = ScalarIn(utf8, operand) ?? (operand.IgnoresCase ? operand.PrefixOf(text) : IndexValue.OfString(plain, operand.Times));
        return isAfter ? [.. value, 1] : value;
    }

    /// <summary>Null if the text is no JSON scalar.</summary>
    private static byte[]? ScalarIn(ReadOnlySpan<byte> text, Operand operand)
    {
        // Most plain text is told apart here, without the cost of an exception.
        var isWord = text.SequenceEqual("true"u8) || text.SequenceEqual("false"u8) || text.SequenceEqual("null"u8);
        var mayBeNumber = text is [.., >= (byte)'0' and <= (byte)'9'] && text.Trim("0123456789+-.eE"u8).IsEmpty;
        if (!isWord && !mayBeNumber && text is not [(byte)'"', .., (byte)'"']) return null;

        try
        {
            var json = JsonText.FirstTokenOf(text);
            return json.BytesConsumed == text.Length ? operand.ValueOf(text) : null;
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
