using System.Text.Json.Nodes;

namespace GossipCluster.Extensions.Tests.Devices;

/// <summary>Plays conversations against the endpoint and a node. docs/reference/offline-protocol.md explains their form.</summary>
public sealed class ProtocolTests : EndpointTest
{
    // A mark has a random id and origin. These are the written ones, with those of this run.
    private readonly Dictionary<string, string> _marks = [];

    [Theory]
    [InlineData("offline-protocol.md", 13)]
    [InlineData("released-1.txt", 16)]
    [InlineData("released-2.txt", 10)]
    [InlineData("released-3.txt", 6)]
    public async Task Each_request_gets_the_reply_that_is_written(string file, int requestCount)
    {
        await MapAsync(new OfflineEndpointOptions { OnFailedChange = (_, _) => Task.CompletedTask });
        var text = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Devices", file), Cancel);
        var lines = text.ReplaceLineEndings("\n").Replace("\n   ", string.Empty, StringComparison.Ordinal).Split('\n');

        foreach (var (line, next) in lines.Zip(lines.Skip(1)))
        {
            if (WithMarks(line).Split(' ', 4) is ["!", var method, var path, .. var body])
                await AskNodeAsync(method, path, body.SingleOrDefault());
            else if (line.StartsWith('>'))
                await CheckAsync(line[2..], next);
        }

        Assert.Equal(requestCount, lines.Count(line => line.StartsWith('>')));
    }

    [Theory]
    [InlineData("device", "era", "'0000000000000000'")]
    [InlineData("device", "origin", "'00000000000000aa'")]
    [InlineData("device", "have", "[]")]
    [InlineData("device", "failed", "[]")]
    [InlineData("start", "id", "'00000000000000aa'")]
    [InlineData("start", "after", "'0000000000000000'")]
    [InlineData("start", "repeats", "{'id':'00000000000000aa'}")]
    [InlineData("start", "identities", "{}")]
    [InlineData("start", "creates", "{'tea':'000000ab'}")]
    public async Task Version_1_refuses_the_members_of_version_2(string beside, string name, string value)
    {
        await MapAsync();

        Assert.Equal("400 bad-sync", await UploadWithAsync(version: 1, beside, $"'{name}':{value}"));
        Assert.Equal("200", await UploadWithAsync(version: 2, beside, $"'{name}':{value}"));
    }

    [Theory]
    [InlineData("device", "'migrations':1")]
    [InlineData("device", "'open':[]")]
    [InlineData("start", "'replaces':[]")]
    [InlineData("start", "'versions':[{'key':'tea','member':'version','from':-1}]")]
    public async Task Version_2_refuses_the_members_of_version_3(string beside, string member)
    {
        await MapAsync();

        Assert.Equal("400 bad-sync", await UploadWithAsync(version: 2, beside, member));
        Assert.Equal("200", await UploadWithAsync(version: 3, beside, member));
    }

    [Theory]
    [InlineData("device", "'migrations':-1")]
    [InlineData("device", "'open':[null]")]
    [InlineData("start", "'replaces':['00000000000000aa']")]
    [InlineData("start", "'versions':[null]")]
    [InlineData("start", "'versions':[{'key':'tea'}]")]
    public async Task A_malformed_member_of_version_3_is_refused(string beside, string member)
    {
        await MapAsync();

        Assert.Equal("400 bad-sync", await UploadWithAsync(version: 3, beside, member));
    }

    [Theory]
    [InlineData("'identities':{'tea':'AB'}")]
    [InlineData("'identities':{'tea':null}")]
    [InlineData(@"'identities':{'\ud800':'000000ab'}")]
    [InlineData("'creates':{'tea':'000000ab','tea':'000000ac'}")]
    [InlineData("'repeats':{'id':'0000000000000000'}")]
    [InlineData("'repeats':{'id':'00000000000000aa','number':1}")]
    [InlineData("'repeats':{'id':'00000000000000aa','run':'00000000000000aa','number':-1}")]
    public async Task A_malformed_member_of_version_2_is_refused(string member)
    {
        await MapAsync();

        Assert.Equal("400 bad-sync", await UploadWithAsync(version: 2, "start", member));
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

    /// <summary>Messages may change, and are written as "…". A reply may gain members, but none that a version has.</summary>
    private static bool Matches(JsonNode? written, JsonNode? actual) => (written, actual) switch
    {
        (JsonObject one, JsonObject other) => one.Select(member => member.Key)
            .Union(["outcomes", "runs", "refused", "ranges", "sums", "documents", "gone", "too_large"])
            .Union(["era", "origin", "head", "recent", "identity", "kept", "migrations", "resolved"])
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
        foreach (var name in (string[])["mark", "origin"])
        {
            if ((string?)JsonNode.Parse(json)![name] is { } id && (string?)reply.Json[name] is { } real && !_marks.ContainsValue(real))
                _marks.TryAdd(id, real);
        }

        var isSame = written[2..5] == $"{reply.Status}" && Matches(JsonNode.Parse(WithMarks(json)), reply.Json);
        Assert.True(isSame, $"> {request}\n{written}\nbut the reply is\n< {reply.Status} {reply.Json.ToJsonString()}");

        Task<bool> Tick()
        {
            Clock.Advance(TimeSpan.FromSeconds(0.1));
            return Task.FromResult(sending.IsCompleted);
        }
    }

    private async Task<string> UploadWithAsync(int version, string beside, string member)
    {
        var json = Upload(await RegisterAsync(), Sale)
            .Replace("\"version\":1", $"\"version\":{version}")
            .Replace($"\"{beside}\"", $"{member},'{beside}'".Replace('\'', '"'));
        return (await SyncAsync(json)).Summary;
    }

    private string WithMarks(string json) => _marks.Aggregate(json, (text, mark) => text.Replace(mark.Key, mark.Value));
}
