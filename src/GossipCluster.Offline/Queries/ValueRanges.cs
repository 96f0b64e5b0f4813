using GossipCluster.Client.Queries;

namespace GossipCluster.Offline.Queries;

/// <summary>A set of <see cref="SortValue"/>s, as ranges that include their low end, but not their high end.</summary>
internal sealed class ValueRanges
{
    private static readonly byte[] End = [SortValue.Text + 1];

    private readonly List<(byte[] Low, byte[] High)> _ranges = [];

    private ValueRanges(params IEnumerable<(byte[] Low, byte[] High)> ranges)
    {
        foreach (var (low, high) in ranges.OrderBy(range => range.Low, SortValue.Ascending))
        {
            if (!IsBelow(low, high)) continue;

            if (_ranges is not [.., var last] || IsBelow(last.High, low)) _ranges.Add((low, high));
            else if (IsBelow(last.High, high)) _ranges[^1] = (last.Low, high);
        }
    }

    public static ValueRanges All { get; } = From(SortValue.Missing);

    public static ValueRanges Missing { get; } = Of([SortValue.Missing]);

    public static ValueRanges Texts { get; } = WithPrefix([SortValue.Text]);

    /// <summary>In order. None is empty, and none overlaps another.</summary>
    public IReadOnlyList<(byte[] Low, byte[] High)> Ranges => _ranges;

    /// <summary>True if the kept part of a value decides whether the set has it.</summary>
    public bool IsShort => _ranges.TrueForAll(range => Math.Max(range.Low.Length, range.High.Length) <= SortValue.KeptBytesMax);

    public static ValueRanges Of(IEnumerable<byte[]> values) => new(values.Select(value => (value, SortValue.After(value))));

    public static ValueRanges From(byte[] least) => new((least, End));

    public static ValueRanges UpTo(byte[] greatest) => new((SortValue.Missing, SortValue.After(greatest)));

    /// <summary>UTF-8 never has the greatest byte.</summary>
    public static ValueRanges WithPrefix(byte[] prefix) => new((prefix, [.. prefix, byte.MaxValue]));

    /// <summary>The values of the bound's kind on one side of it.</summary>
    public static ValueRanges Beyond(byte[] bound, Side side)
    {
        var kind = bound[0];
        var edge = side.IsAbove == side.IncludesBound ? bound : SortValue.After(bound);
        return side.IsAbove ? new((edge, [(byte)(kind + 1)])) : new(([kind], edge));
    }

    public static ValueRanges Union(params IEnumerable<ValueRanges> sets) => new(sets.SelectMany(set => set._ranges));

    public bool Contains(byte[] value)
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

    public ValueRanges Complement()
    {
        var lows = _ranges.Select(range => range.High).Prepend(SortValue.Missing);
        var highs = _ranges.Select(range => range.Low).Append(End);
        return new ValueRanges(lows.Zip(highs));
    }

    public ValueRanges Intersect(ValueRanges other) => Union(Complement(), other.Complement()).Complement();

    /// <summary>The kept parts of these values.</summary>
    public ValueRanges Kept() => IsShort ? this : new(_ranges.Select(range => (SortValue.Kept(range.Low), KeptHigh(range.High))));

    private static byte[] KeptHigh(byte[] high) => high.Length > SortValue.KeptBytesMax ? SortValue.After(SortValue.Kept(high)) : high;

    private static bool IsBelow(byte[] one, byte[] other) => SortValue.Compare(one, other) < 0;
}
