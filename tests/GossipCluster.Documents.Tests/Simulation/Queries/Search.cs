using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>A query for a range of integers, or for all keys, with a plain model of its result.</summary>
internal sealed record Search(string Index, long From, long To, bool IsDescending)
{
    public QueryFilter Filter => Index == IndexList.Keys
        ? QueryFilter.OfPrefix(Index, "")
        : QueryFilter.OfRange(Index, new QueryBound($"{From}"), new QueryBound($"{To}"))!;

    /// <summary>Where a document appears; null if it does not match.</summary>
    public byte[]? PositionOf(Key key, DataValue? value)
    {
        if (value is not DocumentValue document) return null;
        if (Index == IndexList.Keys) return IndexPosition.Of(IndexValue.OfKeys, key.NameBytes);

        var member = Index.Split('/').Skip(1).Aggregate(JsonNode.Parse(document.Json.Span), (node, name) => (node as JsonObject)?[name]);
        IEnumerable<JsonNode?> elements = member is JsonArray array ? array : new[] { member };
        var matching = elements.Select(IntegerOf).Where(number => number >= From && number <= To);
        if ((IsDescending ? matching.Max() : matching.Min()) is not { } first) return null;
        return IndexPosition.Of(IndexValue.OfNumber(Encoding.ASCII.GetBytes($"{first}")), key.NameBytes);
    }

    private static long? IntegerOf(JsonNode? node) => node is JsonValue value && value.TryGetValue(out long number) ? number : null;
}
