using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Palettes;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>What backups keep of devices, as a device sees it in the protocol.</summary>
public sealed class RestoredDevicesTests : ClusterTest
{
    private const string MarkLost = "mark-lost";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Scratch _scratch = new();

    private string Folder => _scratch.PathOf("backups");

    private string[] Create => ["backup", "create", Folder];

    private string[] Restore => ["backup", "restore", Folder];

    [Fact]
    public async Task An_encrypted_chain_has_the_last_marks_and_identities_and_counts_only_keys()
    {
        TakesLong();
        string[] key = ["--key-file", _scratch.Save("backup.key", ClusterSecret.Create())];
        var node = await StartAsync();
        var till = await RegisterAsync(node, "north", "till");
        var stolen = await RegisterAsync(node, "north", "stolen");
        await RegisterAsync(node, "catalogue", "till");
        await Parallel.ForAsync(0, 300, Cancel, async (number, _) => await RegisterAsync(node, "empty", $"reader-{number}"));
        await RunAsync(node, "put", "shops", "north", "large", $$"""{"text":"{{new string('x', 5000)}}"}""");
        var full = await RunAsync(node, [.. Create, .. key, "--output", "json"]);
        till = await SellAsync(node, till);
        await RunAsync(node, "devices", "forget", "shops", "north", "stolen", "stolen");
        await RunAsync(node, [.. Create, .. key]);
        var identities = await IdentitiesAsync(node);
        till = await SellAsync(node, till);
        var younger = await SellAsync(node, await RegisterAsync(node, "north", "younger"));

        await RestartAsync(node, emptyDisk: true);
        var restored = await RunAsync(node, [.. Restore, .. key, "--output", "json"]);

        Assert.Equal(1, JsonElement.Parse(full.Output).GetProperty("keys").GetInt32());
        Assert.Equal("""{"keys":2,"expired":0,"devices":301}""", restored.Output.Trim());
        Assert.Equal("new era at 1", await OutcomeAsync(node, till));
        Assert.Equal("new era at 0", await OutcomeAsync(node, younger));
        Assert.Equal(MarkLost, await OutcomeAsync(node, stolen));
        Assert.Equal(300, (await node.Client.GetAsync("/types/shops/buckets/empty/devices", Cancel)).GetProperty("total").GetInt32());
        Assert.Equal(identities, await IdentitiesAsync(node));

        // Single keys of the lost cluster come without marks, so no change that is sent again may count in them.
        await RunAsync(node, "delete", "shops", "north", "totals");
        await RunAsync(node, ["backup", "restore-keys", Folder, "shops", "north", "--all", "--only-missing", "--yes", .. key]);
        var renewed = (await IdentitiesAsync(node)).Except(identities, StringComparer.Ordinal);
        Assert.Matches("^totals .{7}[02468ace]$", Assert.Single(renewed));
    }

    [Fact]
    public async Task Fencing_numbers_grow_across_restores_also_for_leases_that_the_backup_lacks()
    {
        TakesLong();
        var node = await StartAsync();
        await NextFenceAsync("old");
        await RunAsync(node, Create);
        long[] before = [await NextFenceAsync("old"), await NextFenceAsync("young")];
        Assert.Equal([2, 1], before);

        for (var restore = 0; restore < 2; restore++)
        {
            await RestartAsync(node, emptyDisk: true);
            await RunAsync(node, Restore);

            long[] after = [await NextFenceAsync("old"), await NextFenceAsync("young")];
            Assert.All(after.Zip(before), fences => Assert.True(fences.First > fences.Second, $"{fences}"));
            before = [await NextFenceAsync("old"), await NextFenceAsync("young")];
            Assert.Equal([after[0] + 1, after[1] + 1], before);
        }

        async Task<long> NextFenceAsync(string key)
        {
            var lease = await node.Client.Leases.TryAcquireAsync("jobs", key, "test", TimeSpan.FromHours(1), Cancel);
            await node.Client.Leases.ReleaseAsync(lease!, Cancel);
            return lease!.Fence;
        }
    }

    [Fact]
    public async Task No_device_is_served_until_a_killed_restore_has_been_continued_to_its_end()
    {
        TakesLong();
        var node = await StartAsync();
        var till = await SellAsync(node, await RegisterAsync(node, "north", "till"));
        await RunAsync(node, Create);

        // The application runs already, and a new device has registered.
        await RestartAsync(node, emptyDisk: true);
        await node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        var early = await RegisterAsync(node, "north", "early");
        Assert.Equal(MarkLost, await OutcomeAsync(node, till));

        foreach (var step in (string[])["POST /types/shops/buckets/north/devices", "POST /cluster/restore/complete"])
        {
            await InterruptionTests.InterruptAsync(node, Restore, sent => sent.StartsWith(step, StringComparison.Ordinal), kills: true);
            await RestartAsync(node, emptyDisk: false);
            Assert.Contains("being restored", await OutcomeAsync(node, till), StringComparison.Ordinal);
        }

        Assert.Contains("has not ended", (await GossipCli.RunAsync(node, ["doctor"], Cancel)).Output, StringComparison.Ordinal);
        Assert.Contains("The backup knows 1 device.", (await RunAsync(node, Restore)).Error, StringComparison.Ordinal);
        Assert.Equal("new era at 1", await OutcomeAsync(node, till));
        Assert.Equal("same era at 0", await OutcomeAsync(node, early));

        // The same backup gets another era in the next cluster.
        till = await SyncAsync(node, till);
        Assert.Equal(0, till.Reply.GetProperty("epoch").GetInt32());
        await RestartAsync(node, emptyDisk: true);
        await RunAsync(node, Restore);
        Assert.Equal("new era at 1", await OutcomeAsync(node, till));
    }

    [Fact]
    public async Task Restores_into_the_running_cluster_bring_identities_back_and_keep_the_marks()
    {
        TakesLong();
        var node = await StartAsync();
        var till = await SellAsync(node, await RegisterAsync(node, "north", "till"));
        var identities = await IdentitiesAsync(node);
        await RunAsync(node, Create);
        till = await SellAsync(node, till);
        (string[] Command, string Outcome)[] restores =
        [
            (["backup", "show", Folder, "shops", "north", "--put"], "same era at 2"),
            (["backup", "restore-keys", Folder, "shops", "north", "--all", "--only-missing", "--yes"], "same era at 2"),
            (Restore, "bucket-restored"),
        ];

        foreach (var (command, outcome) in restores)
        {
            await RunAsync(node, "delete", "shops", "north", "totals");
            await RunAsync(node, command);

            Assert.Equal(identities, await IdentitiesAsync(node));
            Assert.Equal(outcome, await OutcomeAsync(node, till));
        }
    }

    [Fact]
    public async Task The_first_backup_after_an_upgrade_is_full_and_older_nodes_take_its_documents()
    {
        TakesLong();
        var node = await StartAsync();
        using var older = new HttpRelay(node, async (_, forward) => (await forward())
            .Replace("\"family\":", "\"unknown\":", StringComparison.Ordinal)
            .Replace("\"takes_devices\":true", "\"takes_devices\":false", StringComparison.Ordinal));
        string[] throughOlder = ["--node", older.Url.AbsoluteUri];
        await RunAsync(node, "put", "shops", "north", "tea", "{}");
        await RunAsync(node, [.. Create, .. throughOlder]);
        await RestartAsync(node, emptyDisk: false);
        var till = await SellAsync(node, await RegisterAsync(node, "north", "till"));
        var identities = await IdentitiesAsync(node);

        await RunAsync(node, Create);

        var backups = (await new BackupFolder(Folder).ReadAsync(Cancel)).All;
        Assert.Null(backups[1].Parent);
        await RestartAsync(node, emptyDisk: true);
        await RunAsync(node, Restore);
        Assert.Equal(identities, await IdentitiesAsync(node));

        await RestartAsync(node, emptyDisk: true);
        Assert.Contains("has no marks", (await RunAsync(node, [.. Restore, "--backup", backups[0].Id])).Error, StringComparison.Ordinal);
        Assert.Equal(MarkLost, await OutcomeAsync(node, till));

        await RestartAsync(node, emptyDisk: true);
        var restored = await RunAsync(node, [.. Restore, .. throughOlder, "--output", "json"]);
        Assert.Equal("""{"keys":2,"expired":0,"devices":0}""", restored.Output.Trim());
    }

    [Fact]
    public async Task A_torn_backup_restores_no_marks_but_the_next_one_does_even_without_changes()
    {
        TakesLong();
        var node = await StartAsync();
        var till = await SellAsync(node, await RegisterAsync(node, "north", "till"));
        using var tearing = new HttpRelay(node, async (_, forward) =>
            (await forward()).Replace("{\"leaves\"", "{\"torn\":true,\"leaves\"", StringComparison.Ordinal));
        var torn = await GossipCli.RunAsync(node, [.. Create, "--node", tearing.Url.AbsoluteUri], Cancel);
        Assert.Equal(ExitCode.WithFailures, torn.ExitCode);
        await RunAsync(node, Create);

        var backups = (await new BackupFolder(Folder).ReadAsync(Cancel)).All;
        foreach (var (backup, outcome) in ((BackupManifest, string)[])[(backups[0], MarkLost), (backups[1], "new era at 1")])
        {
            await RestartAsync(node, emptyDisk: true);
            await RunAsync(node, [.. Restore, "--backup", backup.Id]);
            Assert.Equal(outcome, await OutcomeAsync(node, till));
        }
    }

    protected override ValueTask CleanUpAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Task<Device> RegisterAsync(ClusterNode node, string bucket, string name) =>
        SyncAsync(node, new Device(bucket, name, JsonElement.Parse("{}")));

    private static Task<Device> SellAsync(ClusterNode node, Device device) => SyncAsync(node, device, $$$$"""
        {"changes":[{"run":"00000000000000aa","start":1,"number":{{{{device.Revision + 1}}}},
         "operations":[{"key":"totals","op":{"default":{"":{"sold":0}},"increment":{"/sold":1}}}]}]}
        """);

    private static async Task<string[]> IdentitiesAsync(ClusterNode node)
    {
        var reader = new Device("north", "reader", JsonElement.Parse("{}"));
        reader = await SyncAsync(node, reader, """{"ranges":[{"prefix":"","sum":"0000000000000000"}]}""");
        var documents = reader.Reply.GetProperty("ranges")[0].GetProperty("documents").EnumerateArray();
        return [.. documents.Select(one => $"{one.TextOf("key")} {one.GetProperty("identity")}")];
    }

    private static async Task<string?> OutcomeAsync(ClusterNode node, Device device)
    {
        try
        {
            var synced = await SyncAsync(node, device);
            return $"{(synced.Reply.TextOf("era") == device.Reply.TextOf("era") ? "same" : "new")} era at {synced.Revision}";
        }
        catch (GossipClusterException refused)
        {
            return refused.Status == HttpStatusCode.ServiceUnavailable ? refused.Sentence : refused.Title;
        }
    }

    private static async Task<Device> SyncAsync(ClusterNode node, Device device, string members = "{}")
    {
        var request = JsonNode.Parse(members)!;
        request["version"] = 2;
        request["device"] = device.Name;
        foreach (var name in (string[])["mark", "revision", "epoch", "era", "origin"])
        {
            if (device.Reply.TryGetProperty(name, out var stored)) request[name] = JsonValue.Create(stored);
        }

        var path = $"/types/shops/buckets/{device.Bucket}/sync?user={device.Name}";
        return device with { Reply = await node.Client.JsonAsync(HttpMethod.Post, path, request.ToJsonString(), Cancel) };
    }

    private static async Task RestartAsync(ClusterNode node, bool emptyDisk)
    {
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: emptyDisk);
        await node.WaitReadyAsync(Patience, Cancel);
    }

    private static async Task<CliResult> RunAsync(ClusterNode node, params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(node, arguments, Patience, Cancel);
        Assert.True(ended.ExitCode == ExitCode.Done, ended.Output + ended.Error);
        return ended;
    }

    private async Task<ClusterNode> StartAsync()
    {
        var plan = new ClusterPlan { Extra = ["--partitions", "8"] };
        var node = (await StartCompleteAsync(1, plan))[0];
        await node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        return node;
    }

    /// <summary>A device with its last reply. Its user has the same name.</summary>
    private sealed record Device(string Bucket, string Name, JsonElement Reply)
    {
        public long Revision => Reply.GetProperty("revision").GetInt64();
    }
}
