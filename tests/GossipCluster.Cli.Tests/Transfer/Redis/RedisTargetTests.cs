using System.Net;
using System.Text;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>How the import finds the cluster, and what it does if the cluster refuses or the data changes.</summary>
[Collection(ImportNodeTests.Name)]
public sealed class RedisTargetTests(ImportNode node) : RedisImportTest(node)
{
    private const string Full = """{"results":[{"status":503,"error":"This node is short of memory."}]}""";

    [Theory]
    [InlineData(Full, false)]
    [InlineData("""{"results":[{"status":503,"error":"no quorum"}]}""", true)]
    [InlineData(null, true)]
    public async Task The_write_of_a_list_that_fails_is_repeated_without_appending_twice(string? error, bool takesEffect)
    {
        await Source.FillAsync($"RPUSH list {Words(4100, i => $"{i}")}");
        var writes = 0;
        using var relay = InterceptBatches(async forward =>
        {
            if (++writes != 1) return await forward();
            if (takesEffect) await forward();
            return error ?? throw new IOException("The connection breaks.");
        });

        var output = await ImportAllAsync(1);

        Assert.Equal(2, writes);
        Assert.DoesNotContain("changed", output, StringComparison.Ordinal);
        await AssertSameAsync("LRANGE list 0 -1");
    }

    [Fact]
    public async Task Strings_of_every_length_arrive_although_some_writes_fail()
    {
        var names = Words(1100, i => $"k{i}");
        await Source.FillAsync($"MSET {Words(1100, i => $"k{i} {new string('v', i)}")}");
        var sets = 0;
        using var relay = new RedisRelay(Node.RedisPort, async (command, forward) =>
            command.StartsWith("SET", StringComparison.Ordinal) && Interlocked.Increment(ref sets) % 7 == 0
                ? "-TRYAGAIN no copy\r\n"
                : await forward());

        var output = await ImportAllAsync(1100, null, $"--redis={relay.Address}");

        Assert.StartsWith("Copied 1,100 keys: 1,100 new, 0 replaced. Already equal: 0.\nCompared", output, StringComparison.Ordinal);
        await AssertSameAsync($"MGET {names}");
    }

    [Fact]
    public async Task A_full_cluster_ends_the_import_and_the_next_run_completes_it()
    {
        await Source.FillAsync($"RPUSH list {Words(4100, i => $"{i}")}; EXPIREAT list 5000000000");
        await Ours.RunAsync("RPUSH list old");
        var isFull = true;
        using var relay = InterceptBatches(forward => isFull ? Task.FromResult(Full) : forward());
        var patient = Times;
        Times = Times with { Patience = TimeSpan.Zero };

        Assert.Matches("This node is short of memory.*\nexit 1$", await ImportAsync());
        Assert.Equal("*[old]; :-1", await Ours.RunAsync("LRANGE list 0 -1; EXPIRETIME list"));
        Times = patient;
        isFull = false;
        await ImportAllAsync(1);

        await AssertSameAsync("LRANGE list 0 -1; EXPIRETIME list");
    }

    [Fact]
    public async Task A_collection_that_the_cluster_refuses_is_listed_and_the_old_value_stays()
    {
        await Source.FillAsync($"RPUSH list {Words(4100, i => $"{i}")}; SET other 1");
        await Ours.RunAsync("RPUSH list old");
        using var relay = InterceptBatches(_ => Task.FromResult("""{"results":[{"status":413,"error":"The key is too large."}]}"""));

        var output = await ImportAsync();

        Assert.Matches("^Not copied: 'list' in database 0. The cluster refuses it: The key is too large.(?s).*exit 3$", output);
        Assert.Equal("*[old]; 1", await Ours.RunAsync("LRANGE list 0 -1; GET other"));
    }

    [Fact]
    public async Task What_changes_between_the_copy_and_the_comparison_is_copied_again_but_deleted_only_by_the_next_run()
    {
        await Source.FillAsync("MSET same 1 counter 1 gone 1");
        var scans = 0;
        using var relay = new RedisRelay(Source.Port, async (command, forward) =>
        {
            if (command.StartsWith("SCAN", StringComparison.Ordinal) && ++scans == 2)
                await Source.FillAsync("INCR counter; SET new 1; DEL gone");
            return await forward();
        });

        var output = await ImportAsync(relay.Address, "--delete");

        Assert.EndsWith("3 equal, 0 different, 0 not copied.\nexit 3", output, StringComparison.Ordinal);
        Assert.Contains("2 keys changed during the import.", output, StringComparison.Ordinal);
        Assert.Equal("*[1 2 1 1]", await Ours.RunAsync("MGET same counter new gone"));
        Assert.Contains("Deleted 1 key that the source", await ImportAllAsync(3, null, "--delete"), StringComparison.Ordinal);
        await AssertSameAsync("MGET same counter new gone");
    }

    [Fact]
    public async Task A_key_that_never_stops_changing_is_listed()
    {
        await Source.FillAsync("SET hot 1");
        using var relay = new RedisRelay(Source.Port, async (command, forward) =>
        {
            if (command.StartsWith("GET", StringComparison.Ordinal)) await Source.FillAsync("INCR hot");
            return await forward();
        });

        Assert.Matches(
            "^Different: 'hot' in database 0.(?s).*0 equal, 1 different, 0 not copied.\nexit 3$", await ImportAsync(relay.Address));
    }

    [Fact]
    public async Task A_token_for_one_database_is_enough_for_it_and_only_for_it()
    {
        await Source.FillAsync("SET k 0");
        var token = (await GossipCli.RunAsync(Node, ["token", "create", "import", "write:redis/0"], Cancel)).Output.Trim();
        Client = new GossipClusterClient(Node.Client.Options with { Token = token });

        await ImportAllAsync(1);
        await Source.FillAsync("SELECT 1; SET k 1");

        Assert.Matches("NOPERM.*write:redis/1.\nexit 1$", await ImportAsync());
    }

    [Fact]
    public async Task Nothing_is_written_to_a_server_that_is_not_the_cluster()
    {
        await Source.FillAsync("SET k 1");
        using var redis = await RedisServer.StartAsync();
        Answer(HttpStatusCode.OK, $$"""{"address":"0.0.0.0:{{redis.Port}}","cluster":"1","ttl":0}""", token: null);
        Assert.Matches("is not the cluster of .*--redis HOST:PORT.\nexit 1$", await ImportAsync());

        Answer(HttpStatusCode.OK, $$"""{"address":"0.0.0.0:{{Node.RedisPort}}","cluster":"another","ttl":0}""", Node.Token);
        Assert.Matches("is not the cluster of .*--redis HOST:PORT.\nexit 1$", await ImportAsync());

        Assert.Equal([":0", ":0"], await Task.WhenAll(redis.Client.RunAsync("DBSIZE"), Ours.RunAsync("DBSIZE")));
    }

    [Fact]
    public async Task A_node_without_a_Redis_port_is_explained_and_an_option_can_name_the_port()
    {
        await Source.FillAsync("SET k 1");
        Answer(HttpStatusCode.OK, """{"address":null,"cluster":null,"ttl":0}""", Node.Token);
        Assert.Matches("has no port for Redis clients. Start it with --redis.*\nexit 1$", await ImportAsync());

        Answer(HttpStatusCode.NotFound, "{}", Node.Token);
        Assert.Matches("^[0-9.:]+ runs an older version, .*set --redis HOST:PORT.\nexit 1$", await ImportAsync());
        Assert.EndsWith("such as 127.0.0.1:6379.\nexit 2", await ImportAsync(null, "--redis=6379"), StringComparison.Ordinal);

        Client!.Dispose();
        Client = null;
        await ImportAllAsync(1, null, $"--redis=127.0.0.1:{Node.RedisPort}");
    }

    [Fact]
    public async Task Nothing_is_imported_into_a_cluster_that_is_too_old_to_note_a_load()
    {
        await Source.FillAsync("RPUSH list a b");
        await Ours.RunAsync("RPUSH list old");
        Client = new GossipClusterClient(Node.Client.Options with { Handler = () => new WithoutLoads() });

        var output = await ImportAsync();

        Assert.EndsWith("this cluster has nodes of version 0.3 or older. Upgrade them first.\nexit 1", output, StringComparison.Ordinal);
        Assert.Equal("*[old]", await Ours.RunAsync("LRANGE list 0 -1"));
    }

    [Fact]
    public async Task The_writer_takes_a_value_with_more_members_than_a_command_may_have_and_replaces_it()
    {
        using var writer = new KeyWriter(Node.Client, Times, _ => { });
        await using var target = await RedisTarget.ConnectAsync(Node.Client, writer, null, Times, Cancel);
        var members = Enumerable.Range(0, 100_001).Select(i => Encoding.ASCII.GetBytes($"{i}")).ToArray();

        Assert.Null(await target.WriteAsync(new RedisEntry(0, "k"u8.ToArray(), new RedisData.Set(members)), Cancel));
        Assert.Equal(":100001", await Ours.RunAsync("SCARD k"));
        Assert.Null(await target.WriteAsync(new RedisEntry(0, "k"u8.ToArray(), new RedisData.Set(members[..1])), Cancel));
        Assert.Equal("*[0]", await Ours.RunAsync("SMEMBERS k"));
        Assert.Null(await target.WriteAsync(new RedisEntry(0, "k"u8.ToArray(), new RedisData.Text([]), DateTimeOffset.MinValue), Cancel));
        Assert.Equal(":0", await Ours.RunAsync("EXISTS k"));
    }

    [Fact]
    public async Task RESTORE_and_REPLICAOF_name_the_import() => Assert.All(
        (await Ours.RunAsync("RESTORE k 0 x; REPLICAOF NO ONE; SLAVEOF NO ONE")).Split("; "),
        reply => Assert.Matches("^-ERR [A-Z]+ is refused.* gossip import redis", reply));

    /// <summary>Lets the import reach the node's HTTP API through a relay.</summary>
    private HttpRelay InterceptBatches(Func<Func<Task<string>>, Task<string>> intercept)
    {
        var relay = new HttpRelay(
            Node, (request, forward) => request.StartsWith("POST /batch", StringComparison.Ordinal) ? intercept(forward) : forward());
        Client = new GossipClusterClient(Node.Client.Options with { Nodes = [relay.Url] });
        return relay;
    }

    /// <summary>Replaces the node's answer to the question for its port.</summary>
    private void Answer(HttpStatusCode status, string json, string? token)
    {
        Client?.Dispose();
        Client = new GossipClusterClient(Node.Client.Options with { Token = token, Handler = () => new FixedAnswer(status, json) });
    }

    private sealed class WithoutLoads() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == "/cluster/loads"
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound))
                : base.SendAsync(request, cancellationToken);
    }

    private sealed class FixedAnswer(HttpStatusCode status, string json) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(json, Encoding.UTF8, "application/json") });
    }
}
