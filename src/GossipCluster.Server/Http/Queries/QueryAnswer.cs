using System.Text;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>The JSON of a page.</summary>
internal sealed record QueryAnswer(Query Query, QueryReply.Page Page, bool HasStats, bool HasTags)
{
    // The text around a key and its value.
    private const int RowBytes = 20;

    public Answer ToJson(int expectedBytes)
    {
        var json = new JsonBuffer(expectedBytes + (Page.Matches.Count * RowBytes));
        json.Raw((byte)'{');
        if (Page.Total is { } total) WriteTotal(json, total);
        else WriteResults(json);

        if (Page.Groups is { } groups) WriteGroups(json, groups);
        if (Page.Next is { } next) json.Name("next"u8).String(next);
        if (Page.Next is not null && Query.Plan is { IsScan: true }) json.Name("scan"u8).Boolean(true);
        if (Page.IsPartial) json.Name("partial"u8).Boolean(true);
        if (HasStats) WriteStats(json);
        return Answer.Json(json.Raw((byte)'}'));
    }

    private void WriteTotal(JsonBuffer json, Total total)
    {
        json.Name("count"u8).Number(total.Count);
        if (Query.Plan?.Search.Sum is not null) json.Name("sum"u8).Raw(Encoding.ASCII.GetBytes(total.Sum));
    }

    private void WriteGroups(JsonBuffer json, IReadOnlyList<GroupTotal> groups)
    {
        json.Name("groups"u8).Raw((byte)'[');
        foreach (var (value, total) in groups)
        {
            json.Comma().Raw((byte)'{');
            if (value is not null) json.Name("value"u8).Raw(Encoding.UTF8.GetBytes(value));
            WriteTotal(json, total);
            json.Raw((byte)'}');
        }

        json.Raw((byte)']');
    }

    private void WriteResults(JsonBuffer json)
    {
        json.Name("results"u8).Raw((byte)'[');
        foreach (var (key, value) in Page.Matches)
        {
            json.Comma().Raw("{\"key\":"u8).String(key.Name);
            if (value is not null) TypeJson.WriteValue(json.Raw(",\"value\":"u8), value, allVersions: false);
            if (value is not null && HasTags) json.Raw(",\"etag\":"u8).String(Conditions.ETagOf(value).Trim('"'));
            json.Raw((byte)'}');
        }

        json.Raw((byte)']');
    }

    private void WriteStats(JsonBuffer json)
    {
        json.Name("stats"u8).Raw((byte)'{');
        json.Name("index"u8).String(Query.Index);
        json.Name("entries"u8).Number(Page.Cost.Entries);
        json.Name("documents"u8).Number(Page.Cost.Reads);
        json.Raw((byte)'}');
    }
}
