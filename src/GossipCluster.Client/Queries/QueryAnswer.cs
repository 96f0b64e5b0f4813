using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>What a node answers to one request of a query.</summary>
internal readonly record struct QueryAnswer(JsonElement Json)
{
    public string? Next => Json.TryGetProperty("next", out var next) ? next.GetString() : null;

    public bool IsPartial => Json.TryGetProperty("partial", out var flag) && flag.GetBoolean();

    public QueryStats? Stats => Json.TryGetProperty("stats", out var stats)
        ? new(stats.GetProperty("index").GetString()!, stats.GetProperty("entries").GetInt64(), stats.GetProperty("documents").GetInt64())
        : null;

    public QueryPage<JsonElement> ToPage()
    {
        var results = Json.GetProperty("results").EnumerateArray()
            .Select(result => new Found<JsonElement>(result.GetProperty("key").GetString()!, result.GetProperty("value")));
        return new QueryPage<JsonElement>([.. results], Next) { IsPartial = IsPartial };
    }
}
