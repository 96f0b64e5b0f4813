using System.Text;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>The JSON of a page.</summary>
internal sealed record QueryAnswer(Query Query, QueryReply.Page Page, bool HasStats)
{
    // The text around a key and its value.
    private const int RowBytes = 20;

    public Answer ToJson(int expectedBytes)
    {
        var json = new JsonBuffer(expectedBytes + (Page.Matches.Count * RowBytes));
        json.Raw((byte)'{');
        if (Page.Total is { } total) WriteTotal(json, total);
        else WriteResults(json);

        if (Page.Next is { } next) json.Name("next"u8).String(next);
        if (Page.IsPartial) json.Name("partial"u8).Boolean(true);
        if (HasStats) WriteStats(json);
        return Answer.Json(json.Raw((byte)'}'));
    }

    private void WriteTotal(JsonBuffer json, Total total)
    {
        json.Name("count"u8).Number(total.Count);
        if (Query.Plan?.Search.Sum is not null) json.Name("sum"u8).Raw(Encoding.ASCII.GetBytes(total.Sum));
    }

    private void WriteResults(JsonBuffer json)
    {
        json.Name("results"u8).Raw((byte)'[');
        foreach (var (key, value) in Page.Matches)
        {
            json.Comma().Raw("{\"key\":"u8).String(key.Name);
            if (value is not null) TypeJson.WriteValue(json.Raw(",\"value\":"u8), value, allVersions: false);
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
