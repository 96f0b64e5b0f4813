using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>Reads the pages of one query, and keeps what must be said about all of them.</summary>
internal sealed class QueryPages(GossipClusterClient node, string type, string bucket, Dictionary<string, string> parameters)
{
    private string? _index;
    private long _entries;
    private long _documents;

    public bool HasMore { get; private set; } = true;

    /// <summary>True if any page was partial.</summary>
    public bool IsPartial { get; private set; }

    public JsonObject Stats => new() { ["index"] = _index, ["entries"] = _entries, ["documents"] = _documents };

    public string StatsSentence => $"Index: {_index}. Entries read: {_entries}. Documents read: {_documents}.";

    /// <summary>Counts and sums have no limit.</summary>
    public async Task<JsonElement> NextAsync(long? limit, CancellationToken cancel)
    {
        if (limit is not null) parameters["limit"] = $"{limit}";

        var page = await AskAsync(cancel);
        parameters.Remove("skip");
        parameters["after"] = page.TextOf("next");
        HasMore = parameters["after"].Length > 0;
        IsPartial |= page.TryGetProperty("partial", out _);
        if (page.TryGetProperty("stats", out var stats))
        {
            _index = stats.TextOf("index");
            _entries += stats.GetProperty("entries").GetInt64();
            _documents += stats.GetProperty("documents").GetInt64();
        }

        return page;
    }

    private async Task<JsonElement> AskAsync(CancellationToken cancel)
    {
        var query = string.Join('&', parameters.Select(parameter => $"{parameter.Key}={Uri.EscapeDataString(parameter.Value)}"));
        try
        {
            return await node.GetAsync($"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}/query?{query}", cancel);
        }
        catch (GossipClusterException refused) when (MissingIndexOf(refused) is { } index)
        {
            throw new CommandException($"{refused.Sentence} To declare it: {IndexNames.CommandToDeclare(type, index)}");
        }
    }

    /// <summary>An index that the query names may also exist, and only lack the order.</summary>
    private string? MissingIndexOf(GossipClusterException refused)
    {
        if (refused.Title != "no-such-index") return null;
        return refused.MissingIndex ?? (parameters.ContainsKey("order") ? null : parameters.GetValueOrDefault("index"));
    }
}
