using System.Net;

namespace GossipCluster.Client.Tests;

/// <summary>One address with several nodes behind it, as with a load balancer or a Kubernetes service.</summary>
public sealed class SingleAddressTests
{
    private const string Lost = "";
    private const string Done = "HTTP/1.1 204 No Content\r\n\r\n";
    private static readonly string Starting =
        ScriptedServer.Answer("503 Service Unavailable", """{"title":"unavailable","detail":"Starting."}""", "application/problem+json");

    private static readonly string BadGateway = ScriptedServer.Answer("502 Bad Gateway", "<html></html>", "text/html");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_write_is_repeated_with_the_same_idempotency_key()
    {
        await using var server = new ScriptedServer(Starting, Lost, BadGateway, Done) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Equal(4, server.Requests.Count);
        Assert.Single(server.Requests.Select(request => request.Split("Idempotency-Key: ")[1][..36]).Distinct(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_condition_has_failed_only_if_no_earlier_attempt_can_take_effect(bool isLost)
    {
        var failed = ScriptedServer.Answer("412 Precondition Failed", """{"title":"condition-failed"}""", "application/problem+json");
        await using var server = new ScriptedServer(isLost ? Lost : Starting, failed) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        var error = await Assert.ThrowsAsync<GossipClusterException>(
            () => client.Registers.AssignAsync("b", "k", "a", new WriteOptions { IfMatch = "1f", AllRegions = true }, Cancel));

        Assert.Equal((isLost, !isLost), (error.MayHaveBeenApplied, error.IsConditionFailed));
        Assert.All(server.Requests, request => Assert.Matches("(?s)w=decide&regions=all .*If-Match: \"1f\"", request));
    }

    [Fact]
    public async Task A_retry_opens_a_new_connection()
    {
        // The first connection stays open, as that of a node which is starting.
        using var listener = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new GossipClusterClient($"http://{listener.LocalEndpoint}");

        var write = client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        using var first = await AnswerAsync(Starting);
        using var second = await AnswerAsync(Done).WaitAsync(TimeSpan.FromSeconds(30), Cancel);

        await write;

        async Task<IDisposable> AnswerAsync(string answer)
        {
            var peer = await listener.AcceptSocketAsync(Cancel);
            await peer.ReceiveAsync(new byte[8192], Cancel);
            await peer.SendAsync(System.Text.Encoding.UTF8.GetBytes(answer), Cancel);
            return peer;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_request_without_an_idempotency_key_is_not_repeated_if_it_may_have_been_applied(bool isLost)
    {
        await using var server = new ScriptedServer(isLost ? Lost : BadGateway, Done) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        var failed =
            await Assert.ThrowsAsync<GossipClusterException>(() => client.JsonAsync(HttpMethod.Post, "/cluster/tokens", "{}", Cancel));

        Assert.True(failed.MayHaveBeenApplied);
        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task A_write_may_have_been_applied_if_any_attempt_may_have_been()
    {
        await using var server = new ScriptedServer(Lost, Starting, Starting, Starting) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        var failed =
            await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.IncrementAsync("pages", "home", cancel: Cancel));

        Assert.Equal(("unavailable", true), (failed.Title, failed.MayHaveBeenApplied));
    }

    [Fact]
    public async Task A_read_has_never_been_applied()
    {
        await using var server = new ScriptedServer(BadGateway, BadGateway, BadGateway, BadGateway) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.ReadAsync("pages", "home", cancel: Cancel));

        Assert.Equal((HttpStatusCode.BadGateway, false), (failed.Status, failed.MayHaveBeenApplied));
    }
}
