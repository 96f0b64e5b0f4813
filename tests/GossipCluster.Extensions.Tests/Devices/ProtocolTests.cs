using System.Text.Json.Nodes;

namespace GossipCluster.Extensions.Tests.Devices;

/// <summary>Plays conversations against the endpoint and a node. docs/reference/offline-protocol.md explains their form.</summary>
public sealed class ProtocolTests : EndpointTest
{
    // A mark has a random id. These are the written ones, with those of this run.
    private readonly Dictionary<string, string> _marks = [];

    [Theory]
    [InlineData("offline-protocol.md", 8)]
    [InlineData("released-1.txt", 16)]
    public async Task Each_request_gets_the_reply_that_is_written(string file, int requestCount)
    {
        await MapAsync();
        var text = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Devices", file), Cancel);
        var lines = text.ReplaceLineEndings("\n").Replace("\n   ", string.Empty, StringComparison.Ordinal).Split('\n');

        foreach (var (line, next) in lines.Zip(lines.Skip(1)))
        {
            if (line.Split(' ', 4) is ["!", var method, var path, .. var body]) await AskNodeAsync(method, path, body.SingleOrDefault());
            else if (line.StartsWith('>')) await CheckAsync(line[2..], next);
        }

        Assert.Equal(requestCount, lines.Count(line => line.StartsWith('>')));
    }

    [Fact]
    public async Task A_document_beyond_4_MiB_comes_without_its_value()
    {
        await MapAsync();
        var half = new string('x', 2 << 20);
        await AskNodeAsync("PUT", "documents/k", $$"""{"a":"{{half}}","b":"{{half}}"}""");

        var document = (await SyncAsync(Everything)).Json["ranges"]?[0]!["documents"]![0];

        Assert.Matches("""^{"key":"k","tag":"[0-9a-f]{16}","too_large":true}$""", document?.ToJsonString());
    }

    /// <summary>Messages may change, and are written as "…". A reply may gain members, but none that version 1 has.</summary>
    private static bool Matches(JsonNode? written, JsonNode? actual) => (written, actual) switch
    {
        (JsonObject one, JsonObject other) => one.Select(member => member.Key)
            .Union(["outcomes", "runs", "refused", "ranges", "sums", "documents", "gone", "too_large"])
            .All(name => name == "value" ? one[name]!.ToJsonString() == other[name]?.ToJsonString() : Matches(one[name], other[name])),
        (JsonArray one, JsonArray other) => one.Count == other.Count && one.Zip(other, Matches).All(isSame => isSame),
        (JsonValue one, JsonValue other) when one.ToString() == "…" => other.GetValue<string>().Length > 0,
        _ => JsonNode.DeepEquals(written, actual),
    };

    private async Task CheckAsync(string request, string written)
    {
        // Only this clock ends a wait.
        var sending = SyncAsync(WithMarks(request));
        if (request.Contains("\"wait\":1,", StringComparison.Ordinal)) await SoonAsync(true, Tick);

        var reply = await sending;
        var json = written["< 200 ".Length..];
        if ((string?)JsonNode.Parse(json)!["mark"] is { } mark && (string?)reply.Json["mark"] is { } real && !_marks.ContainsValue(real))
            _marks.TryAdd(mark, real);

        var isSame = written[2..5] == $"{reply.Status}" && Matches(JsonNode.Parse(WithMarks(json)), reply.Json);
        Assert.True(isSame, $"> {request}\n{written}\nbut the reply is\n< {reply.Status} {reply.Json.ToJsonString()}");

        Task<bool> Tick()
        {
            Clock.Advance(TimeSpan.FromSeconds(0.1));
            return Task.FromResult(sending.IsCompleted);
        }
    }

    private string WithMarks(string json) => _marks.Aggregate(json, (text, mark) => text.Replace(mark.Key, mark.Value));
}
