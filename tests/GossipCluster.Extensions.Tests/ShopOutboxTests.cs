extern alias shop;

using System.Diagnostics;
using System.Net;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Extensions.Tests;

/// <summary>The Shop sample as three processes, each with a node inside.</summary>
public sealed class ShopOutboxTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string[] Users = ["ann", "bob", "eve"];

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-shop").FullName;
    private readonly HttpClient _http = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string MailFolder => Path.Combine(_folder, "gossip-data", "mail");

    [Fact]
    public async Task Confirmations_are_sent_after_their_worker_was_away_while_all_nodes_restarted()
    {
        LongTests.Require();
        using var turn = ClusterTurn.ForProcesses(3);
        using var ports = PortRange.Take();
        string[] shops = [.. Enumerable.Range(ports.First, 3).Select(port => $"http://127.0.0.1:{port}")];

        await RunAndKillAsync(shops, sendsMail: true, async () =>
        {
            await SendAsync(HttpMethod.Put, $"{shops[0]}/products/tea?price=2&stock=1000");
            await OrderAsync(shops[0], Users[0]);
            await HasMailsAsync(count: 1);
        });
        await RunAndKillAsync(shops, sendsMail: false, () => OrderAsync(shops[1], Users[1]));
        Assert.Single(Directory.GetFiles(MailFolder));

        await RunAndKillAsync(shops, sendsMail: true, async () =>
        {
            await HasMailsAsync(count: 2);
            await SendAsync(HttpMethod.Put, $"{shops[2]}/customers/eve?email=BOB@example.org", HttpStatusCode.Conflict);
            await OrderAsync(shops[2], Users[2]);
            await HasMailsAsync(count: 3);
            var open = JsonElement.Parse(await SendAsync(HttpMethod.Get, $"{shops[0]}/orders?state=Open"));
            Assert.Equal(3, open.GetProperty("count").GetInt32());
        });
    }

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task RunAndKillAsync(string[] shops, bool sendsMail, Func<Task> use)
    {
        var program = typeof(shop::Program).Assembly.Location;
        string[] arguments = [program, "three", $"--port={new Uri(shops[0]).Port}", $"--SendsMail={sendsMail}"];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var launcher = Platform.Start(start);
        var log = launcher.StandardOutput.ReadToEndAsync(Cancel);
        try
        {
            foreach (var url in shops) await SendAsync(HttpMethod.Get, $"{url}/products");
            await use();
        }
        finally
        {
            // The output ends when the last instance has ended.
            launcher.Kill(entireProcessTree: true);
            var output = await log;
            TestContext.Current.TestOutputHelper?.WriteLine(output);
        }

        NodeFailures.AssertNoneIn(await log);
    }

    /// <summary>A checkout without an answer may have happened, so it is repeated until the cart is empty.</summary>
    private async Task OrderAsync(string url, string user)
    {
        await SendAsync(HttpMethod.Put, $"{url}/customers/{user}?email={user}@example.org");
        await SendAsync(HttpMethod.Post, $"{url}/carts/{user}/tea");
        await SendAsync(HttpMethod.Post, $"{url}/orders/{user}", HttpStatusCode.Conflict);
    }

    private Task HasMailsAsync(int count)
    {
        var expected = Users.Take(count).Select((user, i) => $"To {user}@example.org: thank you for order {i + 1}.");
        return Eventually.EqualAsync(string.Join('\n', expected), async cancel =>
        {
            var files = Directory.CreateDirectory(MailFolder).GetFiles().OrderBy(file => file.Name, StringComparer.Ordinal);
            return string.Join('\n', await Task.WhenAll(files.Select(file => File.ReadAllTextAsync(file.FullName, cancel))));
        }, Patience, Cancel);
    }

    /// <summary>Repeats a request until it gets the status, and returns that answer.</summary>
    private async Task<string> SendAsync(HttpMethod method, string url, HttpStatusCode status = HttpStatusCode.OK)
    {
        var body = string.Empty;
        await Eventually.EqualAsync(status, async cancel =>
        {
            using var request = new HttpRequestMessage(method, url);
            using var answer = await _http.SendAsync(request, cancel);
            body = await answer.Content.ReadAsStringAsync(cancel);
            return answer.StatusCode;
        }, Patience, Cancel);
        return body;
    }
}
