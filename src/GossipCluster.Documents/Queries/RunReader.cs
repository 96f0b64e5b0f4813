using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries;

/// <summary>An entry without its bucket, its position, and the <see cref="SortedEntries.Version"/> in which it was read.</summary>
internal readonly record struct PlacedEntry(ReadOnlyMemory<byte> Entry, byte[] Position, long Version);

/// <summary>Reads the runs of one bucket in the order of their positions.</summary>
/// <remarks>
/// A document that lacks an ordering member belongs at the member's default. So each <i>group</i> of entries with the same earlier
/// members is read as two runs: those that have the member, and those that lack it.
/// </remarks>
internal sealed class RunReader(IndexPath path, byte[] bucket)
{
    private static readonly (byte[] Low, byte[] High) Present = ValueSet.Missing.Complement().Ranges[0];

    public IEnumerable<PlacedEntry> Read(SearchedIndex source, IndexRun run) => Read(source, run, path.FixedCount + 1);

    /// <summary>The sources that may have entries in a run. For one value, most partitions have none.</summary>
    public List<SearchedIndex> Among(List<SearchedIndex> sources, IndexRun run)
    {
        if (run.IsOfTimes) sources = sources.FindAll(source => source.Index.MayHaveTimes);
        if (sources.Count <= 1 || run.Positions.IsEmpty || path.Defaults.Skip(1).Any(value => value is not null)) return sources;

        var low = run.EntryAt(bucket, run.Positions.Low);
        var high = run.EntryAt(bucket, run.Positions.High);
        return sources.FindAll(source => source.Entries.HasBetween(low, high));
    }

    private IEnumerable<PlacedEntry> Read(SearchedIndex source, IndexRun run, int firstPart)
    {
        if (run.Positions.IsEmpty) return [];

        for (var part = firstPart; part < path.Shape.Parts.Count; part++)
        {
            if (path.DefaultOf(part) is not null && source.Index.MayLack(part)) return ByGroups(source, run, part);
        }

        return AsStored(source, run);
    }

    private IEnumerable<PlacedEntry> AsStored(SearchedIndex source, IndexRun run)
    {
        var low = run.EntryAt(bucket, run.Positions.Low);
        var high = run.EntryAt(bucket, run.Positions.High);
        foreach (var stored in source.Entries.Between(low, high, path.IsDescending))
        {
            var entry = stored.AsMemory(bucket.Length);
            yield return new PlacedEntry(entry, run.PositionOf(entry.Span), source.Entries.Version);
        }
    }

    private IEnumerable<PlacedEntry> ByGroups(SearchedIndex source, IndexRun run, int part)
    {
        // A cursor can lie inside a group.
        var rest = run.Positions;
        if (GroupOf(rest.Low, part) is { } first) rest = rest with { Low = first };
        if (GroupOf(rest.High, part) is { } last) rest = rest with { High = [.. last, byte.MaxValue] };

        while (AsStored(source, run with { Positions = rest }).FirstOrDefault().Position is { } next)
        {
            var group = GroupOf(next, part)!;
            foreach (var entry in InGroup(source, run, part, group)) yield return entry;
            rest = path.IsDescending ? rest with { High = group } : rest with { Low = [.. group, byte.MaxValue] };
        }
    }

    private IEnumerable<PlacedEntry> InGroup(SearchedIndex source, IndexRun run, int part, byte[] group)
    {
        var member = path.Shape.Parts[part];
        var (low, high) = member.BoundsOf(Present.Low, Present.High);
        var having = run with { Positions = run.Positions.Within([.. group, .. low], [.. group, .. high]) };

        byte[] stored = [.. run.EntryAt([], group), .. member.FieldOf(IndexValue.Missing)];
        byte[] place = [.. group, .. member.FieldOf(path.DefaultOf(part))];
        var lacking = new IndexRun(stored, place, run.Positions.Within(place, [.. place, byte.MaxValue]));
        return Merge(Read(source, having, part + 1), Read(source, lacking, part + 1));
    }

    private IEnumerable<PlacedEntry> Merge(IEnumerable<PlacedEntry> ones, IEnumerable<PlacedEntry> others)
    {
        using var other = others.GetEnumerator();
        var hasOther = other.MoveNext();
        foreach (var one in ones)
        {
            for (; hasOther && path.Order.Compare(other.Current.Position, one.Position) < 0; hasOther = other.MoveNext())
                yield return other.Current;
            yield return one;
        }

        for (; hasOther; hasOther = other.MoveNext()) yield return other.Current;
    }

    /// <summary>The fields of a position before a part; null for a bound that is shorter.</summary>
    private byte[]? GroupOf(byte[] position, int part)
    {
        var length = 0;
        for (var i = path.FixedCount; i < part; i++)
        {
            var field = path.Shape.Parts[i].LengthIn(position.AsSpan(length));
            if (field == 0) return null;
            length += field;
        }

        return position[..length];
    }
}
