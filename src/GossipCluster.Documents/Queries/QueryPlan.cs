using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries.Scans;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries;

/// <summary>How one index answers a <see cref="Search"/>: the entries to read, and the tests that remain. Or else a scan.</summary>
/// <remarks>Another node gets the search with the name of the index, and derives the same plan.</remarks>
public sealed class QueryPlan
{
    internal static readonly Form<QueryPlan> Form =
        Search.Form.As(Derive, plan => plan!.Search).Where(plan => plan is not null, "a search that fits its index")!;

    private readonly Condition _condition;
    private readonly List<ValueSet> _keyTests = [];
    private readonly List<(int Part, ValueSet Values)> _fieldTests = [];

    internal QueryPlan(Search search, IndexPath path, Condition condition)
    {
        Search = search;
        Path = path;
        _condition = condition;
        Weight = condition.Weight;
        foreach (var term in condition.Terms)
        {
            if (!path.Shape.Where.Implies(term) && !TryTestEntries(term)) ReadsToTest = true;
        }
    }

    /// <summary>The search, with the name of the index.</summary>
    public Search Search { get; }

    /// <summary>True if the result is a count or a sum.</summary>
    public bool IsTotal => Search.Counts || Search.Sum is not null || Search.Group is not null;

    /// <summary>True if no index fits. The <see cref="Path"/> then only gives the order: see <see cref="Scans.LocalScan"/>.</summary>
    public bool IsScan => Search.Index is null;

    /// <summary>What all nodes must be able to read; null if those of 0.6 can.</summary>
    public Capability? Needs => IsScan || IsComputed ? Capability.FreeQueries : null;

    /// <summary>True if the condition tests nothing.</summary>
    public bool MatchesAll => _condition.Terms.Count == 0;

    internal bool IsComputed { get; init; }

    internal Condition Condition => _condition;

    internal GroupedBy? Grouped { get; init; }

    internal IndexPath Path { get; }

    /// <summary>True if the condition has members that the entries lack.</summary>
    internal bool ReadsToTest { get; }

    /// <summary>True for a count whose path has only matches.</summary>
    internal bool CountsEntries => Search.Counts && Summed is null && !ReadsToTest && _keyTests.Count + _fieldTests.Count == 0;

    internal IndexedMember? Summed { get; init; }

    /// <summary>The sum of a missing member; null if its default is no number.</summary>
    internal Total? SumOfDefault { get; init; }

    /// <inheritdoc cref="Condition.Weight"/>
    internal int Weight { get; }

    /// <summary>The members that it needs to place a document and to add it up.</summary>
    internal IEnumerable<IndexedMember> Members =>
        _condition.Members.Concat(Path.Shape.Members).Concat(Summed is null ? [] : [Summed]).Concat(Grouped?.Operand.Members ?? []);

    /// <summary>Where a document appears; null if it does not match.</summary>
    internal byte[]? PositionOf(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json) =>
        !json.IsEmpty && _condition.Holds(name, json) ? Path.PositionOf(name, json) : null;

    internal bool AllowsKey(ReadOnlySpan<byte> name)
    {
        foreach (var values in _keyTests)
        {
            if (!values.Contains(IndexValue.OfPrefix(name))) return false;
        }

        return true;
    }

    /// <summary>Only for the entry of a key without <see cref="ReplicaIndex.NeedsRead"/>.</summary>
    internal bool AllowsFields(ReadOnlySpan<byte> entry)
    {
        foreach (var (part, values) in _fieldTests)
        {
            if (!values.Contains(Path.Shape.Parts[part].ValueIn(Path.Shape.Skip(entry, part)))) return false;
        }

        return true;
    }

    /// <summary>The part of a matching document in the total; null if the summed member has a value that cannot be added.</summary>
    internal Total? TotalOf(ReadOnlyMemory<byte> json)
    {
        var total = Total.One;
        if (Summed is null) return total;

        foreach (var text in Summed.TextsIn(json))
        {
            if ((text.IsEmpty ? SumOfDefault : Total.OfMember(text)) is not { } sum) return null;
            total = total.Plus(sum);
        }

        return total;
    }

    private static QueryPlan? Derive(Search? search)
    {
        try
        {
            if (search is null) return null;

            var planner = new QueryPlanner(search);
            return search.Index is { } index ? planner.PlanFor(IndexShape.Of(index), isNamed: true) : planner.Scan();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private bool TryTestEntries(Condition term)
    {
        if (term.AsTest is not { } test) return false;
        if (Path.Tests.Contains(test)) return true;

        var part = Path.Shape.Parts.TakeWhile(part => !part.Operand.IsSameAs(test.Operand)).Count();
        if (test.Operand.Member is null) _keyTests.Add(test.Values);
        else if (part < Path.Shape.Parts.Count) _fieldTests.Add((part, test.Values));
        else return false;
        return true;
    }
}
