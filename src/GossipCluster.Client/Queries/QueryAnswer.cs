using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>What a node answers to one request of a query.</summary>
internal readonly record struct QueryAnswer(JsonElement Json)
{
    /// <inheritdoc cref="QueryPage{T}.Memory"/>
    public IDisposable? Memory { get; init; }

    public string? Next => Json.TryGetProperty("next", out var next) ? next.GetString() : null;

    public bool IsPartial => Json.TryGetProperty("partial", out var flag) && flag.GetBoolean();

    public QueryStats? Stats => Json.TryGetProperty("stats", out var stats)
        ? new(stats.GetProperty("index").GetString()!, stats.GetProperty("entries").GetInt64(), stats.GetProperty("documents").GetInt64())
        : null;

    public IEnumerable<JsonElement> Results => Json.GetProperty("results").EnumerateArray();

    public static string KeyOf(JsonElement result) => result.GetProperty("key").GetString()!;

    public QueryPage<JsonElement> ToPage()
    {
        var results = Json.GetProperty("results");
        var found = new List<Found<JsonElement>>(results.GetArrayLength());
        foreach (var result in results.EnumerateArray()) found.Add(new Found<JsonElement>(KeyOf(result), result.GetProperty("value")));
        return new QueryPage<JsonElement>(found, Next)
        {
            IsPartial = IsPartial,
            IsScanned = Json.TryGetProperty("scan", out _),
            Memory = Memory,
        };
    }
}
