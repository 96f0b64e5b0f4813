using System.Net.Sockets;
using System.Text;
using GossipCluster.Node.Http.Data;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>Clients that attack or disconnect. The node answers with an error and keeps working: it does not hang, and its memory does not grow.</summary>
public sealed class HostileTests : IAsyncLifetime
{
    private readonly MemoryNode _node = new(MemoryNode.Options with
    {
        BodyBytesMax = 1 << 20,
        BatchBodyBytesMax = 2 << 20,
        BodiesBytesMax = 4 << 20,
        RequestHeadersTimeout = TimeSpan.FromMilliseconds(300),
        RequestLineBytesMax = 8 << 10,
        RequestHeadersBytesMax = 16 << 10,
    });

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        // The node must still work after every test.
        Assert.Equal(204, (await _node.PostAsync(_node.PathOf("counters"), "1")).Status);
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task A_body_above_the_limit_is_413()
    {
        var path = _node.PathOf("registers");

        var announced = await _node.SendAsync("POST", path, new byte[(1 << 20) + 1], "application/json");
        var chunks = await _node.RawAsync(Encoding.Latin1.GetBytes(
            $"POST {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n180000\r\n{new string('x', 0x180000)}\r\n0\r\n\r\n"));

        Assert.Equal(413, announced.Status);
        Assert.StartsWith("HTTP/1.1 413 ", Encoding.Latin1.GetString(chunks), StringComparison.Ordinal);
        Assert.Equal(404, (await _node.GetAsync(path)).Status);
    }

    [Theory]
    [InlineData("/batch", 413)]
    [InlineData("/no/such/path", 404)]
    public async Task A_client_that_sends_far_too_much_gets_its_answer_and_learns_that_the_connection_closes(string path, int status)
    {
        var reply = await _node.SendAsync("POST", path, new byte[2 * MemoryNode.Options.BatchBodyBytesMax], "application/json");

        Assert.Equal(status, reply.Status);
        Assert.Equal("close", reply.Header("Connection"));
    }

    [Fact]
    public async Task An_answer_to_too_many_chunks_says_that_the_connection_closes()
    {
        var chunk = $"180000\r\n{new string('x', 0x180000)}\r\n";
        var head = $"POST {_node.PathOf("registers")} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";

        var answer = await _node.RawAsync($"{head}Transfer-Encoding: chunked\r\n\r\n{chunk}0\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 413 ", answer, StringComparison.Ordinal);
        Assert.Contains("\r\nConnection: close\r\n", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_body_at_the_limit_is_accepted()
    {
        var path = _node.PathOf("registers");
        var text = new string('x', (1 << 20) - 2);

        Assert.Equal(204, (await _node.PostAsync(path, $"\"{text}\"")).Status);
        Assert.Equal($$"""{"type":"register","value":"{{text}}"}""", (await _node.GetAsync(path + "?include_context=false")).Body);
    }

    [Fact]
    public async Task A_body_in_many_small_chunks_is_one_body()
    {
        var path = _node.PathOf("registers");
        var body = $"\"{new string('y', 3000)}\"";
        var chunks = string.Concat(body.Chunk(7).Select(chunk => $"{chunk.Length:x}\r\n{new string(chunk)}\r\n"));

        var answer = await _node.RawAsync($"POST {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n{chunks}0\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 204 ", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_element_above_the_limit_is_413()
    {
        Assert.Equal(204, (await _node.PostAsync(_node.PathOf("sets"), $$"""{"add":"{{new string('x', 65_536)}}"}""")).Status);
        Assert.Equal(413, (await _node.PostAsync(_node.PathOf("sets"), $$"""{"add":"{{new string('x', 65_537)}}"}""")).Status);
    }

    [Fact]
    public async Task Too_many_elements_in_one_operation_are_413()
    {
        foreach (var element in new[] { "\"\"", "\"\\u0061\"" })
        {
            var reply = await _node.PostAsync(_node.PathOf("gsets"), $$"""{"add_all":[{{string.Join(',', Enumerable.Repeat(element, 100_001))}}]}""");

            Assert.Equal(413, reply.Status);
        }
    }

    [Theory]
    [InlineData(30, 204)]
    [InlineData(31, 204)]
    [InlineData(32, 400)]
    [InlineData(33, 400)]
    [InlineData(5000, 400)]
    public async Task Maps_can_be_nested_as_deep_as_the_store_allows(int depth, int status)
    {
        var open = string.Concat(Enumerable.Repeat("{\"update\":{\"m_map\":", depth));

        var reply = await _node.PostAsync(_node.PathOf("maps"), $"{open}{{\"update\":{{\"c_counter\":1}}}}{new string('}', 2 * depth)}");

        Assert.True(reply.Status == status, reply.ToString());
    }

    [Fact]
    public async Task Extreme_nesting_is_400()
    {
        foreach (var piece in new[] { "[", "{\"update\":", "{\"a\":" })
        {
            Assert.Equal(400, (await _node.PostAsync(_node.PathOf("maps"), string.Concat(Enumerable.Repeat(piece, 50_000)))).Status);
            Assert.Equal(400, (await _node.PostAsync("/batch", "{\"operations\":" + string.Concat(Enumerable.Repeat(piece, 50_000)))).Status);
        }
    }

    [Fact]
    public async Task A_long_request_line_is_414_and_long_headers_are_431()
    {
        Assert.StartsWith("HTTP/1.1 414 ", await _node.RawAsync($"GET /{new string('x', 10_000)} HTTP/1.1\r\nHost: localhost\r\n\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 431 ", await _node.RawAsync($"GET / HTTP/1.1\r\nHost: localhost\r\nX: {new string('x', 20_000)}\r\n\r\n"), StringComparison.Ordinal);
        var many = string.Concat(Enumerable.Range(0, 200).Select(i => $"X{i}: 1\r\n"));
        Assert.StartsWith("HTTP/1.1 431 ", await _node.RawAsync($"GET / HTTP/1.1\r\nHost: localhost\r\n{many}\r\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\0\0\0\0\r\n\r\n")]
    [InlineData("GET\r\n\r\n")]
    [InlineData("GET / HTTP/9.9\r\nHost: localhost\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost: localhost\r\nHost: b\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost: localhost\r\nBad Header: x\r\n\r\n")]
    [InlineData("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: -1\r\n\r\n1")]
    [InlineData("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 99999999999999999999\r\n\r\n1")]
    [InlineData("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n1\r\n0\r\n\r\n")]
    [InlineData("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n1")]
    [InlineData("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\nTransfer-Encoding: gzip\r\n\r\n1")]
    public async Task An_invalid_request_gets_4xx_or_501_or_505(string request)
    {
        var answer = await _node.RawAsync(request);

        var (status, _) = HttpNodeExtensions.Parse(answer);
        Assert.True(status is (>= 400 and < 500) or 501 or 505, answer);
    }

    [Fact]
    public async Task A_request_whose_headers_never_end_times_out()
    {
        var answer = await _node.RawAsync("GET / HTTP/1.1\r\nHost: localhost\r\n");

        Assert.True(answer.Length == 0 || answer.StartsWith("HTTP/1.1 408 ", StringComparison.Ordinal), answer);
    }

    [Fact]
    public async Task A_client_that_disconnects_inside_its_body_frees_its_memory()
    {
        var bodies = new List<Socket>();
        for (var i = 0; i < 30; i++)
        {
            var socket = await _node.ConnectAsync();
            bodies.Add(socket);
            await socket.SendAsync(Encoding.Latin1.GetBytes(
                $"POST {_node.PathOf("registers")} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 1000000\r\n\r\n{new string('x', 200_000)}"), TestContext.Current.CancellationToken);
        }

        foreach (var socket in bodies) socket.Dispose();

        // All bodies share a limit of 4 MiB, which must be free again.
        await Eventually(async () => (await _node.PostAsync(_node.PathOf("registers"), $"\"{new string('y', 900_000)}\"")).Status == 204);
        await Eventually(() => Task.FromResult(_node.BodiesBytes == 0));
    }

    [Fact]
    public async Task Large_bodies_above_the_shared_limit_are_503()
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _node.Store.OnWriteAsync = async _ =>
        {
            await release.Task;
            return null;
        };
        var body = $"\"{new string('x', 1_000_000)}\"";

        var held = Enumerable.Range(0, 4).Select(_ => _node.PostAsync(_node.PathOf("registers"), body)).ToList();
        await Eventually(() => Task.FromResult(_node.BodiesBytes > 3_900_000));
        var refused = await _node.PostAsync(_node.PathOf("registers"), body);
        release.SetResult();

        Assert.Equal((503, "1"), (refused.Status, refused.Header("Retry-After")));
        Assert.All(await Task.WhenAll(held), reply => Assert.Equal(204, reply.Status));
        Assert.Equal(0, _node.BodiesBytes);
    }

    [Fact]
    public async Task A_client_that_disconnects_before_its_response_does_no_harm()
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _node.Store.OnWriteAsync = async _ =>
        {
            entered.TrySetResult();
            await release.Task;
            return null;
        };
        using (var socket = await _node.ConnectAsync())
        {
            await socket.SendAsync(Encoding.Latin1.GetBytes($"POST {_node.PathOf("counters")} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 1\r\n\r\n1"), TestContext.Current.CancellationToken);
            await entered.Task;
        }

        release.SetResult();
    }

    [Fact]
    public async Task Requests_in_one_packet_are_answered_in_order()
    {
        var path = _node.PathOf("counters");
        var post = $"POST {path}?returnbody=true HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 1\r\n\r\n1";

        var answer = await _node.RawAsync($"{post}{post}{post}GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");

        Assert.Equal(["1", "2", "3", "3"], answer.Split("\"value\":").Skip(1).Select(part => part[..1]));
    }

    [Fact]
    public async Task Without_free_memory_writes_are_refused_and_reads_and_deletes_still_work()
    {
        var free = 100L << 20;
        await using var node = new MemoryNode(MemoryNode.Options) { Room = new MemoryRoom(() => (free, 200L << 20)) };
        await node.InitializeAsync();
        var path = node.PathOf("sets", "k");
        Assert.Equal(204, (await node.PostAsync(path, """{"add":"a"}""")).Status);

        // Writes can use 50 MiB, and a body needs eight times its size.
        var large = await node.PostAsync("/batch", """{"operations":[]}""".PadRight(7 << 20));
        Assert.Equal(503, large.Status);
        Assert.Contains("not have enough memory", large.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await node.PostAsync("/batch", """{"operations":[]}""".PadRight(3 << 20))).Status);

        free = 49L << 20;
        await Eventually(async () => (await node.PostAsync(path, """{"add":"a"}""")).Body.Contains("not have enough memory", StringComparison.Ordinal));
        Assert.Contains("[\"a\"]", (await node.GetAsync(path)).Body, StringComparison.Ordinal);
        Assert.Equal(204, (await node.PostAsync(path, """{"remove":"a"}""")).Status);
        Assert.Equal(204, (await node.SendAsync("DELETE", path.Replace("datatypes", "keys", StringComparison.Ordinal), null, null)).Status);

        const string Delete = """{"type":"sets","bucket":"b","key":"k","delete":true}""";
        const string Add = """{"type":"sets","bucket":"b","key":"k","op":{"add":"a"}}""";
        Assert.Equal(200, (await node.PostAsync("/batch", $$"""{"operations":[{{Delete}}]}""".PadRight(200_000))).Status);
        Assert.Equal(503, (await node.PostAsync("/batch", $$"""{"operations":[{{Delete}},{{Add}}]}""")).Status);
    }

    [Fact]
    public async Task Headers_of_any_bytes_are_refused_or_ignored()
    {
        foreach (var header in new[] { "Accept: \u00ff/\u00fe;q=x,,;", "Accept: ;;;,,,", "Accept-Encoding: gzip;q=zz", "Accept: */*;q=1e999", "Content-Type: ;", "GossipCluster-Context: \u00e9", "X-Riak-Vclock: !", "Range: bytes=0-1", "Expect: 200-maybe" })
        {
            foreach (var request in new[] { "GET /types/sets/buckets/b/datatypes/k", "DELETE /types/sets/buckets/b/keys/k", "POST /types/sets/buckets/b/datatypes/k" })
            {
                var (status, body) = HttpNodeExtensions.Parse(await _node.RawAsync($"{request} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{header}\r\nContent-Length: 0\r\n\r\n"));
                Assert.True(status < 500, $"{status} {body} {header}");
            }
        }
    }

    private static async Task Eventually(Func<Task<bool>> condition)
    {
        for (var i = 0; i < 500; i++)
        {
            if (await condition()) return;
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }

        Assert.Fail("The condition was not met within ten seconds.");
    }
}
