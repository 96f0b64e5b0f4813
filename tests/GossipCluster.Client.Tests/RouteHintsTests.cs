using System.Net;
using System.Text;

namespace GossipCluster.Client.Tests;

/// <summary>Three nodes a, b and c, which all name one coordinator.</summary>
public sealed class RouteHintsTests : IDisposable
{
    private static readonly DataKey Plain = new("documents", "orders", "17");
    private static readonly DataKey Atomic = new("atomic", "orders", "17");

    private readonly Nodes _nodes = new();
    private readonly GossipClusterClient _client;

    public RouteHintsTests() => _client = new GossipClusterClient(new GossipClusterClientOptions
    {
        Nodes = [new Uri("http://a"), new Uri("http://b"), new Uri("http://c")],
        Handler = () => _nodes,
    });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _client.Dispose();
        _nodes.Dispose();
    }

    [Fact]
    public async Task Writes_of_a_key_go_to_its_coordinator_and_its_reads_to_all_nodes()
    {
        Assert.Equal("abcabc", await ReadAsync(Plain, times: 6));

        Assert.Equal("bbb", await WriteAsync(Plain, times: 3));
        Assert.Equal("a", await WriteAsync(Plain with { Key = "18" }, times: 1));
    }

    [Fact]
    public async Task All_requests_of_an_atomic_bucket_go_to_its_coordinator()
    {
        Assert.Equal("abbb", await ReadAsync(Atomic, times: 4));

        Assert.Equal("bb", await WriteAsync(Atomic with { Key = "18" }, times: 2));
        Assert.Equal("c", await ReadAsync(Atomic with { Bucket = "others" }, times: 1));
    }

    [Fact]
    public async Task Each_answer_replaces_the_hint()
    {
        await ReadAsync(Plain, times: 3);

        _nodes.Coordinator = "0000000c";

        Assert.Equal("bcc", await WriteAsync(Plain, times: 3));
    }

    [Theory]
    [InlineData("0000000d")]
    [InlineData("http://d")]
    [InlineData("")]
    public async Task A_hint_that_names_none_of_the_addresses_has_no_effect(string coordinator)
    {
        _nodes.Coordinator = coordinator;

        Assert.Equal("abcabc", await WriteAsync(Atomic, times: 6));
    }

    [Theory]
    [InlineData(HttpStatusCode.InsufficientStorage)]
    [InlineData(HttpStatusCode.TooManyRequests)]
    public async Task A_coordinator_that_is_full_gets_only_its_share(HttpStatusCode status)
    {
        await ReadAsync(Atomic, times: 3);
        _nodes.Refusal = status;
        await Assert.ThrowsAsync<GossipClusterException>(() => ReadAsync(Atomic, times: 1));

        _nodes.Refusal = null;

        Assert.Equal("cab", await ReadAsync(Atomic, times: 3));
    }

    [Fact]
    public async Task A_request_moves_on_from_a_dead_coordinator_and_later_ones_avoid_it()
    {
        await ReadAsync(Atomic, times: 3);

        _nodes.Dead = "b";

        Assert.Equal("bacac", await WriteAsync(Atomic, times: 4));
    }

    private Task<string> ReadAsync(DataKey key, int times) => RepeatAsync(times, () => _client.ReadJsonAsync(key, cancel: Cancel));

    private Task<string> WriteAsync(DataKey key, int times) =>
        RepeatAsync(times, () => _client.WriteJsonAsync(key, DocumentOperation.Put([]), cancel: Cancel));

    /// <summary>Returns the nodes that have got the requests.</summary>
    private async Task<string> RepeatAsync(int times, Func<Task> send)
    {
        _nodes.Asked.Clear();
        for (var count = 0; count < times; count++) await send();
        return _nodes.Asked.ToString();
    }

    private sealed class Nodes : HttpMessageHandler
    {
        public StringBuilder Asked { get; } = new();

        public string Coordinator { get; set; } = "0000000b";

        public string? Dead { get; set; }

        public HttpStatusCode? Refusal { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var node = request.RequestUri!.Host;
            var path = request.RequestUri.PathAndQuery;
            if (path.StartsWith("/types/", StringComparison.Ordinal)) Asked.Append(node);
            if (node == Dead) throw new HttpRequestException(HttpRequestError.ConnectionError);

            var scope = path.StartsWith("/types/atomic/", StringComparison.Ordinal) ? "bucket" : "key";
            var response = new HttpResponseMessage(Refusal ?? HttpStatusCode.OK) { Content = new StringContent("""{"value":{}}""") };
            var hint = $"0000000{node} {Coordinator} {scope}";
            if (request.Headers.Contains(RouteHints.Header)) response.Headers.Add(RouteHints.Header, hint);
            return Task.FromResult(response);
        }
    }
}
