using System.Net;
using System.Net.Sockets;

namespace GossipCluster.Client.Tests;

public sealed class GossipClusterClientTests
{
    private const string NoContent = "HTTP/1.1 204 No Content\r\nGossipCluster-Context: abc\r\nGossipCluster-Copies: 2\r\n\r\n";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("a/b c", "a%2Fb%20c")]
    [InlineData("..", "..")]
    [InlineData("%2F+?#", "%252F%2B%3F%23")]
    [InlineData("ключ", "%D0%BA%D0%BB%D1%8E%D1%87")]
    public async Task Any_text_can_be_a_key(string key, string segment)
    {
        await using var server = new ScriptedServer(NoContent);
        using var client = new GossipClusterClient(server.Url);

        var written = await client.Counters.IncrementAsync("pages", key, cancel: Cancel);

        Assert.StartsWith($"POST /types/counters/buckets/pages/datatypes/{segment} HTTP/1.1\r\n", server.Requests[0], StringComparison.Ordinal);
        Assert.Equal((key, 2, "abc"), (written.Key, written.Copies, written.Context));
    }

    [Fact]
    public async Task A_write_says_that_its_idempotency_key_was_dropped()
    {
        await using var server = new ScriptedServer("HTTP/1.1 204 No Content\r\nGossipCluster-Idempotency: dropped\r\n\r\n");
        using var client = new GossipClusterClient(server.Url);

        var written = await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.True(written.IdempotencyKeyDropped);
    }

    /// <summary>As when a node is killed at that moment.</summary>
    [Fact]
    public async Task A_connection_that_is_reset_while_it_opens_is_an_error_of_the_client()
    {
        using var killed = new TcpListener(IPAddress.Loopback, 0);
        killed.Start();
        var resets = Task.Run(
            async () =>
            {
                while (!Cancel.IsCancellationRequested)
                {
                    var socket = await killed.AcceptSocketAsync(Cancel);
                    socket.LingerState = new LingerOption(true, 0);
                    socket.Dispose();
                }
            },
            Cancel);
        using var client = new GossipClusterClient(
            new GossipClusterClientOptions { Nodes = [new Uri($"http://{killed.LocalEndpoint}")], SingleAddressAttempts = 1 });
        for (var round = 0; round < 500; round++) await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.IncrementAsync("pages", "home", cancel: Cancel));

        killed.Stop();
        await Assert.ThrowsAnyAsync<Exception>(() => resets);
    }

    [Fact]
    public async Task Options_are_sent_as_query_parameters_and_contexts_as_headers()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("200 OK", """{"type":"set","value":["tea"],"context":"new"}"""),
            ScriptedServer.Answer("200 OK", """{"type":"set","value":["tea"],"context":"newer"}"""));
        using var client = new GossipClusterClient(server.Url);

        var written = await client.Sets.RemoveAsync(
            "carts", "alice", "milk", new WriteOptions { W = Quorum.All, DW = Quorum.One, PW = Quorum.Of(2), Context = "old", ReturnBody = true, Timeout = TimeSpan.FromSeconds(1) }, Cancel);
        var read = await client.Sets.ReadAsync("carts", "alice", new ReadOptions { R = Quorum.Majority, AtLeast = written.Context }, Cancel);

        Assert.StartsWith("POST /types/sets/buckets/carts/datatypes/alice?w=all&dw=one&pw=2&timeout=1000&returnbody=true HTTP/1.1\r\n", server.Requests[0], StringComparison.Ordinal);
        Assert.Contains("GossipCluster-Context: old\r\n", server.Requests[0], StringComparison.Ordinal);
        Assert.EndsWith("""{"remove_all":["milk"]}""", server.Requests[0], StringComparison.Ordinal);
        Assert.StartsWith("GET /types/sets/buckets/carts/datatypes/alice?r=quorum HTTP/1.1\r\n", server.Requests[1], StringComparison.Ordinal);
        Assert.Contains("GossipCluster-Context: new\r\n", server.Requests[1], StringComparison.Ordinal);
        Assert.Equal(["tea"], read.Value!);
        Assert.Equal("newer", read.Context);
    }

    [Fact]
    public async Task Writes_and_deletes_send_the_context_as_a_header()
    {
        await using var server = new ScriptedServer(NoContent, NoContent);
        using var client = new GossipClusterClient(server.Url);

        await client.Flags.SetAsync("features", "dark", enabled: false, new WriteOptions { Context = "old" }, Cancel);
        await client.DeleteAsync(new DataKey("flags", "features", "dark"), "old", Cancel);

        Assert.All(server.Requests, request => Assert.Contains("GossipCluster-Context: old\r\n", request, StringComparison.Ordinal));
        Assert.EndsWith("\r\n\r\n\"disable\"", server.Requests[0], StringComparison.Ordinal);
        Assert.StartsWith("DELETE /types/flags/buckets/features/keys/dark HTTP/1.1\r\n", server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_server_can_generate_the_key()
    {
        await using var server = new ScriptedServer("HTTP/1.1 201 Created\r\nLocation: /types/counters/buckets/pages/keys/x%20y\r\nContent-Length: 0\r\n\r\n");
        using var client = new GossipClusterClient(server.Url);

        Assert.Equal("x y", (await client.Counters.IncrementAsync("pages", key: null, cancel: Cancel)).Key);
    }

    [Fact]
    public async Task Counters_are_exact_beyond_64_bits()
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("200 OK", """{"type":"counter","value":18446744073709551614}"""));
        using var client = new GossipClusterClient(server.Url);

        Assert.Equal((Int128)long.MaxValue * 2, (await client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task Maps_are_read_with_all_their_known_fields()
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer(
            "200 OK", """{"type":"map","value":{"a_b_counter":3,"in_map":{"tags_set":["x"]},"name_register":"Alice","seen_flag":false,"later_graph":{}}}"""));
        using var client = new GossipClusterClient(server.Url);

        var map = (await client.Maps.ReadAsync("users", "alice", cancel: Cancel)).Value!;

        Assert.Equal(3, map.Counters["a_b"]);
        Assert.Equal(["x"], map.Maps["in"].Sets["tags"]);
        Assert.Equal("Alice", map.Registers["name"]);
        Assert.False(map.Flags["seen"]);
    }

    [Fact]
    public async Task A_missing_key_is_a_result_and_an_unknown_bucket_type_is_a_failure()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("404 Not Found", """{"type":"set","error":"notfound"}"""),
            ScriptedServer.Answer("404 Not Found", "Unknown bucket type: sets\n", "text/plain"));
        using var client = new GossipClusterClient(server.Url);

        var missing = await client.Sets.ReadAsync("carts", "alice", cancel: Cancel);
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.Sets.ReadAsync("carts", "alice", cancel: Cancel));

        Assert.False(missing.Exists);
        Assert.Empty(missing.Value!);
        Assert.Equal((Failure.Refused, "404: Unknown bucket type: sets"), (failed.Failure, failed.Message));
    }

    [Fact]
    public async Task A_write_may_have_been_applied_after_a_503_but_not_after_a_412()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("503 Service Unavailable", "PW-value unsatisfied: 2/3\n", "text/plain", "Retry-After: 2\r\n"),
            ScriptedServer.Answer("412 Precondition Failed", "Precondition failed: not present: \"x\"\n", "text/plain"));
        using var client = new GossipClusterClient(server.Url);

        var unavailable = await Assert.ThrowsAsync<GossipClusterException>(() => client.Sets.RemoveAsync("carts", "alice", "x", cancel: Cancel));
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => client.Sets.UpdateAsync("carts", "alice", Operation.Remove("x").Add("y"), cancel: Cancel));

        Assert.Equal((true, TimeSpan.FromSeconds(2)), (unavailable.MayHaveBeenApplied, unavailable.RetryAfter));
        Assert.Equal((false, HttpStatusCode.PreconditionFailed), (refused.MayHaveBeenApplied, refused.Status));
    }

    [Theory]
    [InlineData("quorum-not-reached", true)]
    [InlineData("internal-fault", true)]
    [InlineData("of-a-later-server", true)]
    [InlineData("unavailable", false)]
    [InlineData("context-not-seen", false)]
    [InlineData("no-primary", false)]
    [InlineData("bodies-full", false)]
    public async Task The_title_of_a_503_says_whether_the_write_may_have_been_applied(string title, bool mayHaveBeenApplied)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer(
            "503 Service Unavailable", $$"""{"title":"{{title}}","status":503,"detail":"Not now."}""", "application/problem+json", "Retry-After: 2\r\n"));
        using var client =
            new GossipClusterClient(new GossipClusterClientOptions { Nodes = [new Uri(server.Url)], SingleAddressAttempts = 1 });

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.IncrementAsync("pages", "home", cancel: Cancel));

        Assert.Contains("Accept: application/json, application/problem+json\r\n", server.Requests[0], StringComparison.Ordinal);
        Assert.Equal((Failure.Unavailable, title, "Not now.", "503: Not now."), (failed.Failure, failed.Title, failed.Sentence, failed.Message));
        Assert.Equal((mayHaveBeenApplied, TimeSpan.FromSeconds(2)), (failed.MayHaveBeenApplied, failed.RetryAfter));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_write_whose_coordinator_was_lost_is_repeated_once_with_its_id_on_the_same_node(int losses)
    {
        const string Lost = """{"title":"quorum-not-reached","status":503,"detail":"request timed out","coordinator":"lost"}""";
        var lost = ScriptedServer.Answer("503 Service Unavailable", Lost, "application/problem+json", "Retry-After: 1\r\n");
        await using var server = new ScriptedServer(lost, losses == 2 ? lost : ScriptedServer.Answer("200 OK", "{}", "application/json"));
        await using var other = new ScriptedServer();
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [new(server.Url), new(other.Url)] });

        var failed = await Record.ExceptionAsync(() => client.Counters.IncrementAsync("pages", "home", cancel: Cancel));

        Assert.Equal(losses == 2 ? true : null, (failed as GossipClusterException)?.MayHaveBeenApplied);
        var ids = server.Requests.Select(request => request.Split("Idempotency-Key: ")[1][..36]).ToList();
        Assert.Equal([ids[0], ids[0]], ids);
        Assert.Empty(other.Requests);
    }

    [Fact]
    public async Task A_write_is_also_repeated_if_its_second_node_has_lost_the_coordinator()
    {
        const string Lost = """{"title":"quorum-not-reached","status":503,"detail":"request timed out","coordinator":"lost"}""";
        await using var gateway = new ScriptedServer(ScriptedServer.Answer("504 Gateway Timeout", string.Empty));
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("503 Service Unavailable", Lost, "application/problem+json", "Retry-After: 1\r\n"),
            ScriptedServer.Answer("200 OK", "{}", "application/json"));
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [new(gateway.Url), new(server.Url)] });

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Equal(2, server.Requests.Count);
    }

    [Fact]
    public async Task The_problem_title_distinguishes_a_missing_key_from_an_unknown_bucket_type()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("404 Not Found", """{"title":"not-found","status":404,"detail":"There is no such key.","datatype":"set"}""", "application/problem+json", "GossipCluster-Context: abc\r\n"),
            ScriptedServer.Answer("404 Not Found", """{"title":"unknown-bucket-type","status":404,"detail":"Unknown bucket type: sets"}""", "application/problem+json"));
        using var client = new GossipClusterClient(server.Url);

        var missing = await client.Sets.ReadAsync("carts", "alice", cancel: Cancel);
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.Sets.ReadAsync("carts", "alice", cancel: Cancel));

        Assert.Equal((false, "abc"), (missing.Exists, missing.Context));
        Assert.Equal((Failure.Refused, "unknown-bucket-type"), (failed.Failure, failed.Title));
    }

    [Theory]
    [InlineData("{\"title\":\"unavail")]
    [InlineData("[]")]
    [InlineData("{\"title\":7}")]
    public async Task After_an_invalid_problem_document_the_write_may_have_been_applied(string body)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("503 Service Unavailable", body, "application/problem+json"));
        using var client = new GossipClusterClient(server.Url);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.Counters.IncrementAsync("pages", "home", cancel: Cancel));

        Assert.Equal((null, body, true), (failed.Title, failed.Sentence, failed.MayHaveBeenApplied));
    }

    [Fact]
    public async Task A_write_goes_to_the_next_node_if_one_refuses_the_connection()
    {
        await using var server = new ScriptedServer(NoContent, NoContent);
        using var client = new GossipClusterClient(Unused(), server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Equal(2, server.Requests.Count);
    }

    [Fact]
    public async Task A_write_goes_to_the_next_node_if_a_connection_attempt_times_out()
    {
        await using var server = new ScriptedServer(NoContent);
        using var client = new GossipClusterClient(Unreachable(), server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task A_write_goes_to_the_next_node_if_one_is_still_starting()
    {
        await using var starting = new ScriptedServer(
            ScriptedServer.Answer("503 Service Unavailable", """{"title":"unavailable","status":503,"detail":"The node is starting."}""", "application/problem+json"));
        await using var server = new ScriptedServer(NoContent);
        using var client = new GossipClusterClient(starting.Url, server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task A_write_goes_to_the_next_node_if_one_hangs()
    {
        await using var server = new ScriptedServer(NoContent, NoContent, NoContent);
        using var hanging = new TcpListener(IPAddress.Loopback, 0);
        hanging.Start();
        using var client = new GossipClusterClient($"http://{hanging.LocalEndpoint}", server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel).WaitAsync(TimeSpan.FromSeconds(5), Cancel);
        for (var i = 0; i < 2; i++) await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Equal(3, server.Requests.Count);
    }

    [Fact]
    public async Task A_read_goes_to_the_next_node_if_one_hangs()
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("200 OK", """{"type":"counter","value":5}"""));
        using var hanging = new TcpListener(IPAddress.Loopback, 0);
        hanging.Start();
        using var client = new GossipClusterClient($"http://{hanging.LocalEndpoint}", server.Url);

        Assert.Equal(5, (await client.Counters.ReadAsync("pages", "home", cancel: Cancel).WaitAsync(TimeSpan.FromSeconds(5), Cancel)).Value);
    }

    [Fact]
    public async Task A_write_that_was_sent_but_not_answered_is_repeated_with_its_idempotency_key()
    {
        await using var breaking = new ScriptedServer("");
        await using var next = new ScriptedServer(NoContent);
        using var client = new GossipClusterClient(breaking.Url, next.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        static string KeyOf(string request) => request.Split("\r\n").Single(line => line.StartsWith("Idempotency-Key: ", StringComparison.Ordinal));
        Assert.Equal(KeyOf(Assert.Single(breaking.Requests)), KeyOf(Assert.Single(next.Requests)));
    }

    [Fact]
    public async Task If_the_clock_is_wrong_the_client_takes_the_time_from_the_answer()
    {
        var date = DateTimeOffset.UtcNow.AddHours(2);
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("400 Bad Request", """{"title":"idempotency-key-expired","status":400,"detail":"Too old."}""", "application/problem+json", $"Date: {date:R}\r\n"),
            NoContent);
        using var client = new GossipClusterClient(server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        var second = server.Requests[1].Split("Idempotency-Key: ")[1][..36];
        var madeAt = DateTimeOffset.FromUnixTimeMilliseconds(Convert.ToInt64(second.Replace("-", string.Empty, StringComparison.Ordinal)[..12], 16));
        Assert.InRange(madeAt, date.AddMinutes(-1), date.AddMinutes(1));
    }

    [Fact]
    public async Task If_no_time_suits_the_nodes_the_write_is_sent_without_an_idempotency_key()
    {
        var tooOld = ScriptedServer.Answer("400 Bad Request", """{"title":"idempotency-key-expired","status":400,"detail":"Too old."}""", "application/problem+json", $"Date: {DateTimeOffset.UtcNow.AddHours(2):R}\r\n");
        await using var server = new ScriptedServer(tooOld, tooOld, NoContent);
        using var client = new GossipClusterClient(server.Url);

        await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Equal([true, true, false], server.Requests.Select(request => request.Contains("Idempotency-Key", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_read_that_was_sent_but_not_answered_is_retried_on_the_next_node()
    {
        // Two answers: the HTTP handler retries a read if the connection closes without data.
        await using var breaking = new ScriptedServer("HTTP/1.1 200 OK\r\nContent-Le", "");
        await using var next = new ScriptedServer(ScriptedServer.Answer("200 OK", """{"type":"counter","value":5}"""));
        using var client = new GossipClusterClient(breaking.Url, next.Url);
        breaking.CloseAfterEach = true;

        Assert.Equal(5, (await client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_batch_has_one_result_per_item()
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer(
            "200 OK", """{"results":[{"status":204},{"status":200,"type":"counter","value":1},{"status":412,"error":"no"}]}"""));
        using var client = new GossipClusterClient(server.Url);
        var key = new DataKey("counters", "pages", "home");

        var results = await client.BatchAsync([new BatchItem(key, Operation.Increment()), new BatchItem(key, null), new BatchItem(key, Operation.Increment())], Cancel);

        Assert.EndsWith(
            """{"operations":[{"type":"counters","bucket":"pages","key":"home","op":{"increment":1}},{"type":"counters","bucket":"pages","key":"home","read":true},{"type":"counters","bucket":"pages","key":"home","op":{"increment":1}}]}""",
            WithoutIds(server.Requests[0]),
            StringComparison.Ordinal);
        Assert.Equal(2, server.Requests[0].Split("idempotency_key").Length - 1);
        Assert.Equal([true, true, false], results.Select(result => result.IsDone));
        Assert.Equal(1, results[1].Body.GetProperty("value").GetInt32());
    }

    [Fact]
    public async Task Operations_of_a_batch_whose_idempotency_keys_are_too_old_are_sent_again_without_them()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("200 OK", """{"results":[{"status":204},{"status":400,"error":"Too old.","title":"idempotency-key-expired"}]}"""),
            ScriptedServer.Answer("200 OK", """{"results":[{"status":204}]}"""));
        using var client = new GossipClusterClient(server.Url);

        var results = await client.BatchAsync([new BatchItem(new DataKey("counters", "pages", "a"), Operation.Increment()), new BatchItem(new DataKey("counters", "pages", "b"), Operation.Increment())], Cancel);

        Assert.All(results, result => Assert.True(result.IsDone));
        Assert.EndsWith("""{"operations":[{"type":"counters","bucket":"pages","key":"b","op":{"increment":1}}]}""", server.Requests[1], StringComparison.Ordinal);
    }

    private static string WithoutIds(string batch) => System.Text.RegularExpressions.Regex.Replace(batch, ",\"idempotency_key\":\"[-0-9a-f]{36}\"", string.Empty, System.Text.RegularExpressions.RegexOptions.None, TimeSpan.FromSeconds(1));

    [Fact]
    public async Task A_node_that_refuses_connections_is_not_ready()
    {
        using var client = new GossipClusterClient(Unused());

        var readiness = await client.ReadinessAsync(Cancel);

        Assert.False(readiness.IsReady);
        Assert.Contains("accepts no connection", readiness.Sentence, StringComparison.Ordinal);
    }

    // Bound but not listening: refuses connections and keeps the port.
    private static string Unused()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Bound.Add(socket);
        return $"http://{socket.LocalEndPoint}";
    }

    // The queue of waiting connections is full, so the system ignores new ones, like a machine that is down.
    private static string Unreachable()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen(0);
        Bound.Add(socket);
        for (var i = 0; i < 4; i++)
        {
            var waiting = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            Bound.Add(waiting);
            Assert.Equal(SocketError.WouldBlock, Assert.Throws<SocketException>(() => waiting.Connect(socket.LocalEndPoint!)).SocketErrorCode);
        }

        return $"http://{socket.LocalEndPoint}";
    }

    private static readonly List<Socket> Bound = [];
}
