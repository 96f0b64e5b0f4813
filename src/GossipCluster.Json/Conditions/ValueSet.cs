using System.Text;
using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Json.Conditions;

/// <summary>A set of <see cref="IndexValue"/>s, as ranges that include their low end, but not their high end.</summary>
internal sealed class ValueSet
{
    // In order. None is empty, and none overlaps another.
    private readonly List<(byte[] Low, byte[] High)> _ranges = [];

    private ValueSet(IEnumerable<(byte[] Low, byte[] High)> ranges)
    {
        foreach (var (low, high) in ranges.OrderBy(range => range.Low, IndexValue.Ascending))
        {
            if (!IsBelow(low, high)) continue;

            if (_ranges is not [.., var last] || !IsBelow(low, last.High)) _ranges.Add((low, high));
            else if (IsBelow(last.High, high)) _ranges[^1] = (last.Low, high);
        }
    }

    public static ValueSet All { get; } = Between(IndexValue.Missing, [IndexValue.Text + 1]);

    public static ValueSet Missing { get; } = Of([IndexValue.Missing]);

    public IReadOnlyList<(byte[] Low, byte[] High)> Ranges => _ranges;

    /// <summary>True if each range has only its low end.</summary>
    public bool IsList => _ranges.TrueForAll(range => range.High.AsSpan() is [.. var start, 1] && start.SequenceEqual(range.Low));

    /// <summary>True if the kept part of a value decides whether the set has it.</summary>
    public bool IsShort => _ranges.TrueForAll(range => Math.Max(range.Low.Length, range.High.Length) <= IndexValue.KeptBytesMax);

    /// <summary>The values of the bound's kind on one side of it.</summary>
    public static ValueSet Beyond(byte[] bound, bool isAbove, bool includesBound)
    {
        var kind = bound[0];
        var edge = isAbove == includesBound ? bound : After(bound);
        return isAbove ? Between(edge, [(byte)(kind + 1)]) : Between([kind], edge);
    }

    /// <summary>No value has the greatest byte.</summary>
    public static ValueSet WithPrefix(byte[] prefix) => Between(prefix, [.. prefix, byte.MaxValue]);

    public static ValueSet OfWord(WantedWord word)
    {
        var value = IndexValue.OfPrefix(Encoding.UTF8.GetBytes(word.Text));
        return word.IsPrefix ? WithPrefix(value) : Of([value]);
    }

    public static ValueSet Between(byte[] low, byte[] high) => new([(low, high)]);

    public static ValueSet Of(IEnumerable<byte[]> values) => new(values.Select(value => (value, After(value))));

    public static ValueSet Union(params IEnumerable<ValueSet> sets) => new(sets.SelectMany(set => set._ranges));

    /// <summary>The least bound that is greater than a value.</summary>
    public static byte[] After(ReadOnlySpan<byte> value) => [.. value, 1];

    public bool Contains(ReadOnlySpan<byte> value)
    {
        var first = 0;
        var last = _ranges.Count - 1;
        while (first <= last)
        {
            var middle = (first + last) / 2;
            if (IsBelow(value, _ranges[middle].Low)) last = middle - 1;
            else if (IsBelow(value, _ranges[middle].High)) return true;
            else first = middle + 1;
        }

        return false;
    }

    public ValueSet Complement()
    {
        var (least, greatest) = All._ranges[0];
        var lows = _ranges.Select(range => range.High).Prepend(least);
        var highs = _ranges.Select(range => range.Low).Append(greatest);
        return new ValueSet(lows.Zip(highs));
    }

    public ValueSet Except(ValueSet other) => Union(Complement(), other).Complement();

    public ValueSet Intersect(ValueSet other) => Except(other.Complement());

    public bool IsSubsetOf(ValueSet other) => Except(other)._ranges.Count == 0;

    /// <summary>The set of the parts that entries keep of these values.</summary>
    public ValueSet Kept() => new(_ranges.Select(range => (IndexValue.Kept(range.Low).ToArray(), KeptHigh(range.High))));

    private static byte[] KeptHigh(byte[] high) => high.Length > IndexValue.KeptBytesMax ? After(IndexValue.Kept(high)) : high;

    private static bool IsBelow(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) => one.SequenceCompareTo(other) < 0;
}
