using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>The total of the documents that have one value.</summary>
/// <param name="Value">Its JSON; null for the documents that lack the member, or have no scalar there.</param>
/// <param name="Total">Their number and sum.</param>
public sealed record GroupTotal(string? Value, Total Total);

/// <summary>What a query groups by, and the JSON that a missing member has; empty if it has none.</summary>
internal sealed record GroupedBy(Operand Operand, ReadOnlyMemory<byte> Default)
{
    /// <summary>A document with an array counts once for each different element.</summary>
    public SortedSet<byte[]> ValuesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        List<byte[]> values = [];
        foreach (var value in Operand.ValuesIn(name, json))
        {
            if (ValueSet.Missing.Contains(value)) Operand.AddValuesOf(Default, values);
            else values.Add(value);
        }

        var scalars = values.Select(value => value[0] < IndexValue.Null ? IndexValue.Missing : value);
        return new SortedSet<byte[]>(scalars, IndexValue.Ascending);
    }
}

/// <summary>Adds up the matches of a scan, as a whole and for each group.</summary>
internal sealed class GroupTotals(GroupedBy? grouped)
{
    public const int CountMax = 1_000;
    public const int ValueBytesMax = 1 << 20;

    private readonly SortedDictionary<byte[], Total> _groups = new(IndexValue.Ascending);
    private long _valueBytes;

    public Total Total { get; private set; }

    /// <summary>If true, the groups are incomplete.</summary>
    public bool AreTooMany { get; private set; }

    public IReadOnlyList<KeyValuePair<byte[], Total>> Groups => [.. _groups];

    public void Add(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json, Total part)
    {
        Total = Total.Plus(part);
        if (grouped is null) return;

        foreach (var value in grouped.ValuesIn(name, json)) AddTo(value, part);
    }

    public void Add(Findings findings)
    {
        Total = Total.Plus(findings.Total);
        foreach (var (value, part) in findings.Groups) AddTo(value, part);
    }

    public List<GroupTotal> ToAnswer() =>
        [.. _groups.Select(group => new GroupTotal(group.Key[0] < IndexValue.Null ? null : IndexValue.ToJson(group.Key), group.Value))];

    private void AddTo(byte[] value, Total part)
    {
        if (!_groups.TryGetValue(value, out var before))
        {
            _valueBytes += value.Length;
            AreTooMany |= _groups.Count == CountMax || _valueBytes > ValueBytesMax;
        }

        if (!AreTooMany) _groups[value] = before.Plus(part);
    }
}
