using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Runs the examples of endpoints that have no sign-in of their own.</summary>
public sealed class EndpointExampleTests
{
    private const string SyncOnceAsAnn = """
        app.Use((http, next) =>
        {
            http.User = new(new System.Security.Claims.ClaimsIdentity([new System.Security.Claims.Claim("sub", "ann")], "test"));
            return next(http);
        });
        await app.StartAsync();
        using var device = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var body = new StringContent(app.Configuration["request"]!, null, "application/json");
        using var reply = await device.PostAsync($"{app.Urls.Single()}/sync?bucket=jobs", body);
        Console.WriteLine(await reply.Content.ReadAsStringAsync());
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_technician_gets_only_her_jobs_and_the_office_gets_her_failed_change()
    {
        LongTests.Require();
        await using var cluster = new GossipDev();
        await cluster.ReadyAsync(Cancel);
        var node = Invariant($"http://127.0.0.1:{cluster.HttpPort}");
        using var client = new GossipClusterClient(node);
        await client.CreateAtomicTypeAsync("service", "document", Cancel);
        var service = new DocumentType(client, "service");
        await service.Transaction("jobs")
            .Put("job/1", new JsonObject { ["assignee"] = "ann" })
            .Put("job/2", new JsonObject { ["assignee"] = "bob", ["formerAssignees"] = new JsonArray("ann") })
            .Put("part/1", new JsonObject())
            .CommitAsync(cancel: Cancel);

        var selected = await SyncAsync(node, block: 1, """{"version":2,"device":"d","ranges":[{"prefix":"","tags":[]}]}""");
        await SyncAsync(node, block: 2, $$$$$"""
            {"version":3,"device":"d","mark":"{{{{{selected["mark"]}}}}}","era":"{{{{{selected["era"]}}}}}","failed":[
              {"id":"00000000000000a1","error":"e","operations":[]},
              {"id":"00000000000000a2","error":"e","operations":[{"key":"job/2","op":{"set":{"/report":"done"}}}],
               "work":{"repeats":{"id":"00000000000000a2"},"starts":{"job/2":"{}"}}}]}
            """);

        var keys = selected["ranges"]![0]!["documents"]!.AsArray().Select(document => (string?)document!["key"]);
        Assert.Equal(["job/1", "part/1"], keys.Order(StringComparer.Ordinal));
        var stored = await service.ReadAsync<JsonObject>("unclear-work", "ann-00000000000000a1", cancel: Cancel);
        Assert.Equal("""{"error":"e","operations":"[]"}""", stored.Value?.ToJsonString());
        var reassigned = await service.ReadAsync<JsonObject>("jobs", "job/2", cancel: Cancel);
        Assert.Equal("done", (string?)reassigned.Value?["report"]);
    }

    private static async Task<JsonNode> SyncAsync(string node, int block, string request)
    {
        var page = Page.Of("docs/develop/offline-endpoint.md");
        var source = page.BlocksIn("csharp")[block].Replace("app.Run();", SyncOnceAsAnn, StringComparison.Ordinal);
        var folder = Directory.CreateTempSubdirectory("gossip-example-");
        string[] command =
        [
            "dotnet", .. CSharpExample.Build(page, source, Invariant($"endpoint-{block}")), "--urls=http://127.0.0.1:0",
            $"--ConnectionStrings:store=Nodes={node}", "--Logging:LogLevel:Default=Error", $"--request={request}",
        ];
        try
        {
            // ASP.NET Core stores the keys of its tokens there.
            var environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["LOCALAPPDATA"] = folder.FullName };
            return JsonNode.Parse(await Command.SucceedAsync(command, folder.FullName, environment))!;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
