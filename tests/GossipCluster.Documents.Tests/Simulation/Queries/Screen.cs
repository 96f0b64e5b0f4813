using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>The kinds of queries that replicas search for.</summary>
public enum ScreenKind
{
    /// <summary>A range of one member, in the form of 0.5.</summary>
    Range,

    /// <summary>Two values of one member, ordered by another.</summary>
    Pair,

    /// <summary>One member from an index, and a condition on another.</summary>
    Filter,

    /// <summary>Two members of one element.</summary>
    Element,
    Count,
    Sum,

    /// <summary>Alternatives with an index each, in the order of an index that has another member too.</summary>
    Either,

    /// <summary>One member against another, which no index can look up.</summary>
    Compared,

    /// <summary>A word and a prefix, from a computed index that lacks the order.</summary>
    Words,

    /// <summary>The number of elements, from a computed index.</summary>
    Counted,

    /// <summary>The sum of one group.</summary>
    Grouped,

    /// <summary>A scan whose later pages could use an index with another order.</summary>
    Overtaken,
}

/// <summary>A query of documents such as <c>{"a":1,"b":2,"l":[{"id":1,"v":3}]}</c>, with a plain model of its result.</summary>
internal sealed record Screen(ScreenKind Kind, int X, int Y, bool IsDescending)
{
    public static readonly IndexList Indexes = new(["/a", "(/a,/b)", "/l/v"]);

    public static readonly IndexList IndexesOfScans = new(["/a", "(/b,/a)", "/l/v", "count(/l)", "words(/t,/u)"]);

    public static readonly string[] Words = ["tea", "teapot", "rice"];

    public bool IsTotal => Kind is ScreenKind.Count or ScreenKind.Sum or ScreenKind.Grouped;

    public bool IsFree => Kind >= ScreenKind.Either;

    /// <summary>The plans among which a later page chooses, beginning with the best.</summary>
    public IEnumerable<QueryPlan> PlansOf(Query first)
    {
        if (!first.Plan!.IsScan) return [first.Plan];

        var planner = new QueryPlanner(first.Plan.Search);
        return [.. planner.PlansFor(IndexesOfScans), planner.Scan()];
    }

    public long TotalIn(QueryReply.Page page) => Kind switch
    {
        ScreenKind.Grouped => (long)(page.Groups!.SingleOrDefault(group => group.Value == $"{X}")?.Total.Units ?? 0),
        ScreenKind.Sum => (long)page.Total!.Value.Units,
        _ => page.Total!.Value.Count,
    };

    public Query QueryOf(Key bucket, ReadQuorum quorum)
    {
        var filter = Kind == ScreenKind.Range ? QueryFilter.OfRange("/a", new QueryBound($"{X}"), to: null) : null;
        var search = new GossipCluster.Documents.Queries.Search { IsDescending = IsDescending, Defaults = """{"/b":1}""" };
        search = Kind switch
        {
            ScreenKind.Range => filter!.Narrow(search),
            ScreenKind.Pair => search with { Where = $$"""{"/a":{"in":[{{X}},{{Y}}]} }""", Order = "/b" },
            ScreenKind.Filter => search with { Where = $$"""{"/a":{{X}},"not":{"/b":{{Y}} } }""", Index = "/a" },
            ScreenKind.Element => search with { Where = $$"""{"/l":{"any":{"/v":{{X}},"/id":{"from":{{Y}} } } } }""" },
            ScreenKind.Count => search with { Where = $$"""{"/a":{{X}},"/b":{{Y}} }""", Counts = true },
            ScreenKind.Sum => search with { Where = $$"""{"/a":{{X}} }""", Sum = "/b", Index = "/a" },
            ScreenKind.Either => search with { Where = $$"""{"or":[{"/a":{{X}} },{"/l":{"any":{"/v":{{Y}} } } }]}""", Order = "/b" },
            ScreenKind.Compared => search with { Where = """{"/a":{"from":{"member":"/b"}}}""" },
            ScreenKind.Words => search with { Where = $$"""{"words(/t,/u)":{"search":"{{Words[X]}} {{Words[Y]}}"} }""", Order = "/b" },
            ScreenKind.Counted => search with { Where = $$"""{"count(/l)":{{X + 1}} }""" },
            ScreenKind.Grouped => search with { Where = $$"""{"/l/v":{{Y}} }""", Group = "/a", Sum = "/b" },
            _ => search with { Where = $$"""{"/a":{"from":{{X}} } }""" },
        };
        if (IsFree)
        {
            var planner = new QueryPlanner(search with { Budget = 1_000 });
            var plan = Kind == ScreenKind.Counted ? planner.PlansFor(IndexesOfScans)[0] : planner.Scan();
            return new Query(bucket, Filter: null, quorum) { Plan = plan, IsDescending = IsDescending };
        }

        return new Query(bucket, filter, quorum) { Plan = new QueryPlanner(search).PlansFor(Indexes)[0], IsDescending = IsDescending };
    }

    /// <summary>Where a document appears; null if it does not match.</summary>
    public byte[]? PositionOf(Key key, DataValue? value)
    {
        if (DocumentSteps.NodeOf(value) is not { } json || !Matches(json)) return null;
        if (Kind is ScreenKind.Compared or ScreenKind.Overtaken) return IndexPosition.Of(IndexValue.OfKeys, key.NameBytes);
        if (Kind is not (ScreenKind.Range or ScreenKind.Pair or ScreenKind.Either or ScreenKind.Words)) return key.NameBytes.ToArray();

        var first = Kind == ScreenKind.Range ? (int)json["a"]! : SecondOf(json);
        return IndexPosition.Of(IndexValue.OfNumber(Encoding.ASCII.GetBytes($"{first}")), key.NameBytes);
    }

    /// <summary>The part of a matching document in the total.</summary>
    public int AmountOf(DataValue value) => Kind is ScreenKind.Sum or ScreenKind.Grouped ? SecondOf(DocumentSteps.NodeOf(value)!) : 1;

    private static int SecondOf(JsonNode json) => (int?)json["b"] ?? 1;

    private static IEnumerable<string> WordsOf(JsonNode json) => $"{json["t"]} {json["u"]}".ToLowerInvariant().Split(' ');

    private bool HasLine(JsonNode json) => json["l"] is JsonArray lines && lines.Any(line => (int?)line!["v"] == Y);

    private bool Matches(JsonNode json) => (Kind, (int?)json["a"]) switch
    {
        (ScreenKind.Range or ScreenKind.Overtaken, var a) => a >= X,
        (ScreenKind.Either, var a) => a == X || HasLine(json),
        (ScreenKind.Compared, var a) => a >= SecondOf(json),
        (ScreenKind.Words, _) => WordsOf(json).Contains(Words[X], StringComparer.Ordinal)
            && WordsOf(json).Any(word => word.StartsWith(Words[Y], StringComparison.Ordinal)),
        (ScreenKind.Counted, _) => (json["l"] as JsonArray)?.Count == X + 1,
        (ScreenKind.Grouped, var a) => a == X && HasLine(json),
        (ScreenKind.Pair, var a) => a == X || a == Y,
        (ScreenKind.Filter, var a) => a == X && SecondOf(json) != Y,
        (ScreenKind.Element, _) => json["l"] is JsonArray lines && lines.Any(line => (int?)line!["v"] == X && (int?)line["id"] >= Y),
        (ScreenKind.Count, var a) => a == X && SecondOf(json) == Y,
        (_, var a) => a == X,
    };
}
