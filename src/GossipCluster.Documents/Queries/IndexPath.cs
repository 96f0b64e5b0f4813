using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries;

/// <summary>Neighboring entries of an index. An entry becomes a position when one prefix is replaced by another.</summary>
internal sealed record IndexRun(byte[] EntryPrefix, byte[] PositionPrefix, PositionRange Positions)
{
    /// <summary>True if its values have the kind of a <see cref="TimeOrder"/>.</summary>
    public bool IsOfTimes { get; init; }

    public byte[] EntryAt(ReadOnlySpan<byte> bucket, byte[] position) =>
        [.. bucket, .. EntryPrefix, .. position.AsSpan(PositionPrefix.Length)];

    public byte[] PositionOf(ReadOnlySpan<byte> entry) => [.. PositionPrefix, .. entry[EntryPrefix.Length..]];
}

/// <summary>The entries of an index that a query reads, and their order.</summary>
/// <remarks>
/// The first members are <i>fixed</i> to listed values, and each combination of them is a run. A <i>position</i> is an entry without the
/// fixed members, so that the runs merge into one order. A document appears at its first position.
/// </remarks>
/// <param name="shape">The index.</param>
/// <param name="lists">The values of the fixed members.</param>
/// <param name="range">The values of the next member, or else of the key; null for all.</param>
internal sealed class IndexPath(IndexShape shape, List<Condition.Test> lists, Condition.Test? range)
{
    /// <summary>The most combinations of listed values and ranges.</summary>
    public const int RunsMax = 2048;

    public IndexShape Shape => shape;

    public int FixedCount => lists.Count;

    /// <summary>The values of the fixed members, which no position shows.</summary>
    public IEnumerable<byte> FixedValues => lists.SelectMany(list => list.Values.Ranges).SelectMany(value => value.Low.Append((byte)0));

    public bool IsDescending { get; init; }

    /// <summary>True if no document can match.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>For each member after the fixed ones, the value at which documents without it appear; null to put them first.</summary>
    public IReadOnlyList<byte[]?> Defaults { get; init; } = [];

    public IComparer<byte[]> Order => IsDescending ? IndexPosition.Descending : IndexPosition.Ascending;

    /// <summary>The tests that all its entries pass.</summary>
    public IEnumerable<Condition.Test> Tests => range is null ? lists : lists.Append(range);

    /// <summary>Greater for a path that probably has fewer entries.</summary>
    public int Narrowing =>
        Tests.Sum(test => test.Values.IsList ? 4 : 2) + (shape.Where.Terms.Count > 0 ? 3 : 0) + (HasOneKeyForEachRun ? 64 : 0);

    public IReadOnlyList<IndexRun> Runs => field ??= IsEmpty ? [] : [.. Starts().SelectMany(RunsAfter).SelectMany(WithTimes)];

    private bool EndsWithKey => FixedCount == shape.Parts.Count;

    private bool HasOneKeyForEachRun => EndsWithKey && (shape.IsUnique || range is { Values.IsList: true });

    private ValueSet Values => range?.Values ?? ValueSet.All;

    private byte[] BeforeName => shape.Parts.Count == 0 ? IndexShape.TupleOfKeys : [];

    public byte[]? DefaultOf(int part) => Defaults.ElementAtOrDefault(part - FixedCount);

    /// <summary>The first position of a document that passes the <see cref="Tests"/>; null if it has none.</summary>
    public byte[]? PositionOf(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json)
    {
        List<byte> position = [.. BeforeName];
        for (var i = FixedCount; i < shape.Parts.Count; i++)
        {
            var part = shape.Parts[i];
            var values = i == FixedCount ? RangedValuesIn(name, json) : part.Operand.ValuesIn(name, json);
            var standard = DefaultOf(i) ?? IndexValue.Missing;
            var fields = values.Select(value => part.FieldOf(ValueSet.Missing.Contains(value) ? standard : value));
            if (fields.Min(Order) is not { } first) return null;
            position.AddRange(first);
        }

        return [.. position, .. name];
    }

    /// <summary>The name of a key that compares with all names as a bound of its <see cref="Operand"/> does with their values.</summary>
    private static byte[] NameAt(byte[] bound) => bound[0] switch
    {
        < IndexValue.Text => [],
        IndexValue.Text => Array.ConvertAll(bound[1..], shifted => (byte)(shifted - 1)),
        _ => [byte.MaxValue],
    };

    private IEnumerable<byte[]> RangedValuesIn(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json) =>
        (range?.Operand ?? shape.Parts[FixedCount].Operand).ValuesIn(name, json).Where(value => Values.Contains(value));

    private List<byte[]> Starts()
    {
        List<byte[]> starts = [[]];
        foreach (var (part, list) in shape.Parts.Zip(lists))
        {
            var values = list.Values.Kept().Ranges;
            starts = [.. starts.SelectMany(_ => values, (start, value) => (byte[])[.. start, .. part.FieldOf(value.Low)])];
        }

        return starts;
    }

    private IEnumerable<IndexRun> RunsAfter(byte[] start)
    {
        if (EndsWithKey)
            return Values.Ranges.Select(names => RunOf(([.. BeforeName, .. NameAt(names.Low)], [.. BeforeName, .. NameAt(names.High)])));

        var part = shape.Parts[FixedCount];
        var standard = DefaultOf(FixedCount);
        var inPlace = standard is null ? Values : Values.Except(ValueSet.Missing);
        var runs = inPlace.Kept().Ranges.Select(values => RunOf(part.BoundsOf(values.Low, values.High)));
        if (standard is null || !Values.Contains(IndexValue.Missing)) return runs;

        var place = part.FieldOf(standard);
        var positions = new PositionRange(place, [.. place, byte.MaxValue], IsDescending);
        return runs.Append(new IndexRun([.. start, .. part.FieldOf(IndexValue.Missing)], place, positions));

        IndexRun RunOf((byte[] Low, byte[] High) bounds) => new(start, [], new PositionRange(bounds.Low, bounds.High, IsDescending));
    }

    /// <summary>An index of one member keeps some times apart from the other strings.</summary>
    private IEnumerable<IndexRun> WithTimes(IndexRun run)
    {
        yield return run;
        if (shape.OnlyMember is null) yield break;

        var kind = (byte)(Tests.FirstOrDefault()?.Operand.Times ?? TimeOrder.ByMoment);
        if (run.EntryPrefix is [IndexValue.Text, .. var text]) yield return run with { EntryPrefix = [kind, .. text], IsOfTimes = true };
        if (run.EntryPrefix.Length > 0) yield break;

        var strings = run.Positions.Within([IndexValue.Text], [IndexValue.Text, byte.MaxValue]);
        if (!strings.IsEmpty) yield return new IndexRun([kind], [IndexValue.Text], strings) { IsOfTimes = true };
    }
}
