using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>The commands of <c>gossip backup</c> on real clusters: the rehearsal of docs/operate/backup.md.</summary>
public sealed class BackupTests : ClusterTest
{
    private const int Counters = 300;
    private static readonly DataKey Cart = new("carts", "shop", "ann");
    private static readonly DataKey Profile = new("maps", "users", "ann");
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    [Fact]
    public async Task A_cluster_is_backed_up_under_load_and_restored_into_another_one()
    {
        TakesLong();
        var old = await StartCompleteAsync();
        var client = old.Client;
        await RunAsync(old, ExitCode.Done, "types", "create", "carts", "set", "n_val=2", "priority=3");
        await RunAsync(old, ExitCode.Done, "types", "set", "carts", "w=1", "--bucket", "shop");
        await Parallel.ForEachAsync(Enumerable.Range(1, Counters), Cancel, async (number, cancel) => await client.Counters.IncrementAsync("pages", $"p{number}", number, cancel: cancel));
        await client.WriteJsonAsync(Cart, new Operation(JsonNode.Parse("""{"add_all":["milk","tea"]}""")!), cancel: Cancel);
        await client.WriteJsonAsync(Profile, new Operation(JsonNode.Parse("""{"update":{"visits_counter":2,"name_register":"Ann","new_flag":"enable"}}""")!), cancel: Cancel);
        await client.Hlls.AddAsync("visitors", "today", ["a", "b", "c"], cancel: Cancel);
        await client.Registers.AssignBytesAsync("files", "logo", new byte[] { 255, 0 }, cancel: Cancel);
        await client.Limits.TakeAsync("stock", "tea", 3, initial: 10, cancel: Cancel);
        var position = await PositionAsync(client);

        // Everything acknowledged before the backup is in it, whatever is written meanwhile.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var load = LoadAsync(client, stop.Token);
        var first = await JsonAsync(old, "create", _folder);
        Assert.InRange(first.GetProperty("keys").GetInt32(), Counters + 5, Counters + 6);

        await client.DeleteAsync(new DataKey("counters", "pages", "p1"), cancel: Cancel);
        await client.Counters.IncrementAsync("pages", "p2", 100, cancel: Cancel);
        await client.WriteJsonAsync(Cart, new Operation(JsonNode.Parse("""{"remove":"tea","add":"salt"}""")!), cancel: Cancel);
        await stop.CancelAsync();
        await load;
        var second = await JsonAsync(old, "create", _folder);
        Assert.Equal(first.GetProperty("id").GetString(), second.GetProperty("parent").GetString());
        Assert.InRange(second.GetProperty("keys").GetInt32(), 3, 20);
        Assert.Contains("undamaged", await RunAsync(old, ExitCode.Done, "backup", "verify", _folder), StringComparison.Ordinal);

        // One node with other partitions gets the same data. A watcher of the old cluster is told to begin again.
        var restored = await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "16"] });
        await RunAsync(restored, ExitCode.Done, "backup", "restore", _folder);
        foreach (var key in Enumerable.Range(1, Counters).Select(number => new DataKey("counters", "pages", $"p{number}")).Append(Cart).Append(Profile).Append(new DataKey("hlls", "visitors", "today")))
            Assert.Equal(await TextAsync(client, key), await TextAsync(restored.Client, key));
        Assert.Equal([255, 0], (await restored.Client.Registers.ReadBytesAsync("files", "logo", cancel: Cancel)).Value);
        Assert.Equal(new Taken(false, 7), await restored.Client.Limits.TakeAsync("stock", "tea", 8, initial: 10, cancel: Cancel));
        Assert.Equal("102", await TextAsync(restored.Client, new DataKey("counters", "pages", "p2")));
        Assert.Equal(await PropertiesAsync(client), await PropertiesAsync(restored.Client));
        await foreach (var told in restored.Client.WatchAsync(new DataKey("counters", "pages", null), new WatchOptions { After = position }, Cancel))
        {
            Assert.IsType<WatchEvent.Reset>(told);
            break;
        }

        Assert.Contains("holds data already", await RunAsync(restored, ExitCode.Failed, "backup", "restore", _folder), StringComparison.Ordinal);

        // A key as it was before the second backup. Written back, it keeps what was added since.
        Assert.Equal("ann  [\"milk\",\"tea\"]\n", await RunAsync(old, ExitCode.Done, "backup", "show", _folder, "carts", "shop", "--prefix", "a", "--backup", first.GetProperty("id").GetString()!, "--put"));
        Assert.Equal("""["milk","salt","tea"]""", await TextAsync(client, Cart));
        await RunAsync(old, ExitCode.NotFound, "backup", "show", _folder, "counters", "pages", "p1");
    }

    [Fact]
    public async Task A_restored_bucket_follows_its_type_except_where_it_did_not_before()
    {
        var old = await StartCompleteAsync(1);
        await RunAsync(old, ExitCode.Done, "types", "set", "redis", "decide=all");
        await RunAsync(old, ExitCode.Done, "types", "set", "redis", "multi=any", "--bucket", "1");
        await JsonAsync(old, "create", _folder);
        var restored = await StartCompleteAsync(1);
        await RunAsync(restored, ExitCode.Done, "backup", "restore", _folder);

        await RunAsync(restored, ExitCode.Done, "types", "set", "redis", "decide=auto", "multi=one-key");

        var props = await restored.Client.JsonAsync(HttpMethod.Get, "/types/redis/buckets/1/props", cancel: Cancel);
        Assert.Matches("""^(?!.*"decide").*multi":"any""", props.GetRawText());
    }

    [Fact]
    public async Task The_data_of_Redis_clients_is_restored()
    {
        const string Reads = "GET text; GET \u00ff; GET real; HGETALL hash; LRANGE list 0 -1; SMEMBERS set; ZRANGE scores 0 -1 WITHSCORES; PFCOUNT hll; PERSIST text; PERSIST list";
        var old = await StartCompleteAsync(1, new ClusterPlan { Redis = true });
        using var before = await RedisClient.ConnectAsync(old[0].RedisPort);
        await Eventually.EqualAsync("+OK", _ => before.RunAsync("SET text \u00fe EX 9000000000"), before.Patience, Cancel);
        await before.RunAsync("SET \u00ff 5; INCR \u00ff; INCRBYFLOAT real 1.5; HSET hash \u00ff v; HINCRBY hash n 2; RPUSH list b a b; SADD set \u00ff a; ZADD scores -inf a 2 b; PFADD hll a b c");
        await JsonAsync(old, "create", _folder);

        var restored = await StartCompleteAsync(1, new ClusterPlan { Redis = true });
        await RunAsync(restored, ExitCode.Done, "backup", "restore", _folder);

        using var after = await RedisClient.ConnectAsync(restored[0].RedisPort);
        var expected = await before.RunAsync(Reads);
        Assert.EndsWith(":3; :1; :0", expected, StringComparison.Ordinal);
        Assert.Equal(expected, await after.RunAsync(Reads));
    }

    [Fact]
    public async Task Backup_and_restore_count_the_same_keys_although_deleted_ones_have_left_notes()
    {
        LongTests.Require();
        var old = await StartCompleteAsync(1);
        await old.Client.Counters.IncrementAsync("pages", "kept", cancel: Cancel);
        await old.Client.Counters.IncrementAsync("pages", "deleted", cancel: Cancel);
        await old.Client.DeleteAsync(new DataKey("counters", "pages", "deleted"), cancel: Cancel);

        var created = await JsonAsync(old, "create", _folder);
        var restored = await JsonAsync(await StartCompleteAsync(1), "restore", _folder);

        Assert.Equal((1, 1), (created.GetProperty("keys").GetInt32(), restored.GetProperty("keys").GetInt32()));
    }

    [Fact]
    public async Task Damaged_and_missing_files_are_found_before_anything_is_restored()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1);
        await cluster.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        var id = (await JsonAsync(cluster, "create", _folder)).GetProperty("id").GetString()!;
        Assert.Equal(id, (await JsonAsync(cluster, "list", _folder)).GetProperty("backups")[0].GetProperty("id").GetString());

        // A backup of another cluster in the same folder has no part of this one.
        var other = await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "8"] });
        await other.Client.Counters.IncrementAsync("pages", "other", cancel: Cancel);
        Assert.Equal((1, false), await JsonAsync(other, "create", _folder) is var apart ? (apart.GetProperty("keys").GetInt32(), apart.TryGetProperty("parent", out _)) : default);
        Assert.Equal("other  1\n", await RunAsync(other, ExitCode.Done, "backup", "show", _folder, "counters", "pages"));
        Directory.Delete(Path.Combine(_folder, apart.GetProperty("id").GetString()!), recursive: true);

        var file = Assert.Single(Directory.GetFiles(Path.Combine(_folder, id), "*.gz"));
        var bytes = await File.ReadAllBytesAsync(file, Cancel);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, Cancel);
        Assert.Contains("is damaged", await RunAsync(cluster, ExitCode.WithFailures, "backup", "verify", _folder), StringComparison.Ordinal);
        Assert.Contains("is damaged", await RunAsync(cluster, ExitCode.Failed, "backup", "restore", _folder), StringComparison.Ordinal);
        Assert.False((await JsonAsync(cluster, "create", _folder)).TryGetProperty("parent", out _));
        Directory.Delete(Directory.GetDirectories(_folder).Order(StringComparer.Ordinal).Last(), recursive: true);
        File.Delete(file);
        Assert.Contains("is missing", await RunAsync(cluster, ExitCode.WithFailures, "backup", "verify", _folder), StringComparison.Ordinal);
        Assert.Contains("There is no backup", await RunAsync(cluster, ExitCode.Failed, "backup", "verify", _folder, "--backup", "yesterday"), StringComparison.Ordinal);
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task LoadAsync(GossipClusterClient client, CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested) await client.Counters.IncrementAsync("pages", "busy", cancel: Cancel);
    }

    private static async Task<string> TextAsync(GossipClusterClient client, DataKey key) =>
        await client.ReadJsonAsync(key, cancel: Cancel) is { Exists: true } datum ? datum.Value.GetRawText() : "none";

    private static async Task<string> PropertiesAsync(GossipClusterClient client) =>
        (await client.JsonAsync(HttpMethod.Get, "/types/carts/buckets/shop/props", cancel: Cancel)).GetRawText() + (await client.JsonAsync(HttpMethod.Get, "/types/carts/props", cancel: Cancel)).GetRawText();

    private static async Task<string> PositionAsync(GossipClusterClient client)
    {
        await foreach (var told in client.WatchAsync(new DataKey("counters", "pages", null), cancel: Cancel))
        {
            if (told is WatchEvent.Position { Id: { } id }) return id;
        }

        throw new InvalidOperationException("The watch has ended.");
    }

    private static async Task<string> RunAsync(ProcessCluster cluster, int code, params string[] args)
    {
        using var gossip = new GossipProcess(args, ("GOSSIPCLUSTER_NODE", cluster[0].Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == code, $"gossip {string.Join(' ', args)} ended with exit code {ended.Code}, not {code}: {ended.Output}{ended.Errors}");
        return code == ExitCode.Done ? ended.Output : ended.Output + ended.Errors;
    }

    private static async Task<JsonElement> JsonAsync(ProcessCluster cluster, string command, params string[] args) =>
        JsonElement.Parse(await RunAsync(cluster, ExitCode.Done, ["backup", command, .. args, "--output", "json"]));
}
