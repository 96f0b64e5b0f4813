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
}

/// <summary>A query of documents such as <c>{"a":1,"b":2,"l":[{"id":1,"v":3}]}</c>, with a plain model of its result.</summary>
internal sealed record Screen(ScreenKind Kind, int X, int Y, bool IsDescending)
{
    public static readonly IndexList Indexes = new(["/a", "(/a,/b)", "/l/v"]);

    public bool IsTotal => Kind is ScreenKind.Count or ScreenKind.Sum;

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
            _ => search with { Where = $$"""{"/a":{{X}} }""", Sum = "/b", Index = "/a" },
        };
        return new Query(bucket, filter, quorum) { Plan = new QueryPlanner(search).PlansFor(Indexes)[0], IsDescending = IsDescending };
    }

    /// <summary>Where a document appears; null if it does not match.</summary>
    public byte[]? PositionOf(Key key, DataValue? value)
    {
        if (DocumentSteps.NodeOf(value) is not { } json || !Matches(json)) return null;
        if (Kind is not (ScreenKind.Range or ScreenKind.Pair)) return key.NameBytes.ToArray();

        var first = Kind == ScreenKind.Range ? (int)json["a"]! : SecondOf(json);
        return IndexPosition.Of(IndexValue.OfNumber(Encoding.ASCII.GetBytes($"{first}")), key.NameBytes);
    }

    /// <summary>The part of a matching document in the total.</summary>
    public int AmountOf(DataValue value) => Kind == ScreenKind.Sum ? SecondOf(DocumentSteps.NodeOf(value)!) : 1;

    private static int SecondOf(JsonNode json) => (int?)json["b"] ?? 1;

    private bool Matches(JsonNode json) => (Kind, (int?)json["a"]) switch
    {
        (ScreenKind.Range, var a) => a >= X,
        (ScreenKind.Pair, var a) => a == X || a == Y,
        (ScreenKind.Filter, var a) => a == X && SecondOf(json) != Y,
        (ScreenKind.Element, _) => json["l"] is JsonArray lines && lines.Any(line => (int?)line!["v"] == X && (int?)line["id"] >= Y),
        (ScreenKind.Count, var a) => a == X && SecondOf(json) == Y,
        (_, var a) => a == X,
    };
}
