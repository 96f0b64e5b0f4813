using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Causes each incident of docs/incidents on real nodes, and ends it with the steps of its page.</summary>
public sealed class IncidentTests : ClusterTest
{
    private const string Backlog = "of missed changes";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    // The environment of n3 at its next start.
    private readonly Dictionary<string, string> _third = new(StringComparer.Ordinal);

    private ClusterPlan Plan =>
        new() { Processes = ClusterPlan.EveryNode, Extra = ["--seeds-to-form", "3"], EnvironmentOf = name => name == "n3" ? _third : [] };

    [Fact]
    public async Task A_node_is_down_and_later_a_majority_is_lost()
    {
        TakesLong();
        var cluster = await StartAsync(Plan);
        var down = new IncidentPage("node-down", cluster);
        var majority = new IncidentPage("majority-lost", cluster);

        await cluster[2].KillAsync();
        await AddAsync(cluster[0], "milk");
        await down.ShowsAsync(". n3 is down", Backlog);
        await cluster[2].RestartAsync();
        await down.IsOverAsync();

        await Task.WhenAll(cluster[1].KillAsync(), cluster[2].KillAsync());
        await AddAsync(cluster[0], "rice");
        await majority.ShowsAsync("n1 refuses locks and other decisions. n2 and n3 are down", Backlog);
        await Task.WhenAll(cluster[1].RestartAsync(emptyDisk: true), cluster[2].RestartAsync(emptyDisk: true));
        await majority.IsOverAsync();

        await Task.WhenAll(cluster[1].KillAsync(), cluster[2].KillAsync());
        await majority.RunAsync("cluster leave n2");
        await majority.RunAsync("cluster leave n3");
        await majority.RunAsync("lease acquire checks majority --for 1s");
        await HasCartAsync(cluster[0], "milk rice tea");
    }

    [Fact]
    public async Task A_disk_is_lost_and_later_the_network_is_split()
    {
        TakesLong();
        var cluster = await StartAsync(Plan with { LinkFaults = true });
        var disk = new IncidentPage("disk-lost", cluster);
        var split = new IncidentPage("network-split", cluster);
        await FillAsync(cluster[0], megabytes: 30);

        // At this rate, the refill takes longer than the test waits for the doctor.
        _third["GOSSIPCLUSTER__REPAIR__BYTES_PER_SECOND_MIN"] = "64KiB";
        _third["GOSSIPCLUSTER__REPAIR__BYTES_PER_SECOND_MAX"] = "64KiB";
        await cluster[2].KillAsync();
        await cluster[2].RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await disk.ShowsAsync(". Some replicas have not received", "To see how much has arrived");
        _third.Clear();
        await cluster[2].KillAsync();
        await cluster[2].RestartAsync();
        await disk.IsOverAsync();

        await cluster.Links.PartitionAsync([cluster[0], cluster[1]], [cluster[2]]);
        await Task.WhenAll(AddAsync(cluster[0], "milk"), AddAsync(cluster[2], "rice"));
        await split.ShowsAsync("n3 refuses locks", "The network between them is interrupted.", Backlog);
        await split.RunAsync("cluster show");
        await cluster.Links.HealAllAsync();
        await split.IsOverAsync();
        await HasCartAsync(cluster[2], "milk rice tea");
    }

    [Fact]
    public async Task Memory_is_full()
    {
        TakesLong();
        _third["DOTNET_GCHeapHardLimit"] = "0xC000000";
        var cluster = await StartAsync(Plan);
        var page = new IncidentPage("memory-full", cluster);

        await FillAsync(cluster[0], megabytes: 160);
        await page.ShowsAsync("n3 refuses writes. The memory of n3 is full.");
        await page.RunAsync("delete registers pages --prefix old: --dry-run");
        await page.RunAsync("delete registers pages --prefix old: --yes");

        await page.IsOverAsync();
        await AddAsync(cluster[2], "milk");
        await HasCartAsync(cluster[2], "milk tea");
    }

    [Fact]
    public async Task Data_is_deleted_by_mistake()
    {
        TakesLong();
        const string restore = "backup restore-keys /backups/shop sets carts --all --only-missing --backup 20261220T031500Z";
        var cluster = await StartAsync(Plan);
        var page = new IncidentPage("deleted-by-mistake", cluster);
        var folder = $"{cluster[0].DataFolder}-backups";
        await page.RunAsync("backup create /backups/shop", OwnValueOf);

        await WriteAsync(cancel => cluster.Client.DeleteAsync(new DataKey("sets", "carts", "ann"), cancel: cancel));
        await WriteAsync(cancel => cluster.Client.Sets.AddAsync("carts", "bob", "rice", cancel: cancel));
        await page.ShowsNoProblemAsync();
        await page.RunAsync("backup list /backups/shop", OwnValueOf);
        await page.RunAsync($"{restore} --dry-run", OwnValueOf);
        await HasCartAsync(cluster[0], string.Empty);
        await page.RunAsync("backup create /backups/shop", OwnValueOf);
        await page.RunAsync($"{restore} --yes", OwnValueOf);

        await page.IsOverAsync();
        await HasCartAsync(cluster[0], "tea");
        Assert.True((await cluster.Client.Sets.ReadAsync("carts", "bob", cancel: Cancel)).Exists);

        string OwnValueOf(string word) => word switch
        {
            "/backups/shop" => folder,
            "20261220T031500Z" => Path.GetFileName(Directory.GetDirectories(folder, "2*").Order(StringComparer.Ordinal).First()),
            _ => word,
        };
    }

    [Fact]
    public async Task The_cluster_is_lost_and_later_a_device_is_stolen()
    {
        TakesLong();
        const string register = """{"version":1,"device":"till-1-9f3c07b2e41a"}""";
        var cluster = await StartAsync(Plan);
        var lost = new IncidentPage("cluster-lost", cluster);
        var stolen = new IncidentPage("device-stolen", cluster);
        var folder = $"{cluster[0].DataFolder}-backups";
        await WriteAsync(cancel => cluster.Client.CreateAtomicTypeAsync("shops", "document", cancel));
        await WriteAsync(cancel => cluster.Client.JsonAsync(HttpMethod.Post, "/types/shops/buckets/north/sync?user=ann", register, cancel));
        Assert.Equal(0, (await GossipCli.RunAsync(cluster[0], ["backup", "create", folder], Patience, Cancel)).ExitCode);

        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        await Task.WhenAll(cluster.Select(node => node.RestartAsync(emptyDisk: true)));
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await lost.RunAsync("backup verify /backups/shop", OwnValueOf);
        await lost.RunAsync("backup restore /backups/shop", OwnValueOf);
        await lost.IsOverAsync();
        await HasCartAsync(cluster[0], "tea");

        await stolen.RunAsync("devices forget shops north ann till-1-9f3c07b2e41a");
        await stolen.IsOverAsync();

        string OwnValueOf(string word) => word == "/backups/shop" ? folder : word;
    }

    private async Task<ProcessCluster> StartAsync(ClusterPlan plan)
    {
        var cluster = await StartCompleteAsync(3, plan);
        await AddAsync(cluster[0], "tea");
        await Eventually.EqualAsync(0, StatusAsync, Patience, Cancel);
        return cluster;

        async Task<int> StatusAsync(CancellationToken cancel) =>
            (await GossipCli.RunAsync(cluster[0], ["cluster", "status"], cancel)).ExitCode;
    }

    private static async Task FillAsync(ClusterNode node, int megabytes)
    {
        var value = new string('x', 250_000);
        foreach (var key in Enumerable.Range(0, 4 * megabytes))
            await WriteAsync(cancel => node.Client.Registers.AssignAsync("pages", $"old:{key}", value, cancel: cancel));
    }

    private static Task AddAsync(ClusterNode node, string product) =>
        WriteAsync(cancel => node.Client.Sets.AddAsync("carts", "ann", product, cancel: cancel));

    /// <summary>A write can be refused until its node has noticed a fault, so it is repeated.</summary>
    private static Task WriteAsync(Func<CancellationToken, Task> write) => Eventually.TrueAsync(
        async cancel =>
        {
            await write(cancel);
            return null;
        },
        Patience,
        Cancel);

    private static async Task HasCartAsync(ClusterNode node, string products)
    {
        var cart = await node.Client.Sets.ReadAsync("carts", "ann", cancel: Cancel);
        Assert.Equal(products, string.Join(' ', cart.Value ?? []));
    }
}
