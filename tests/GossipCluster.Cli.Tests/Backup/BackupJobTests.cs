using System.Net;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Tests.Backup.Storage;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Regular backups of real nodes to a real S3 server.</summary>
[Collection(nameof(SharedS3))]
public sealed class BackupJobTests(S3Server server) : ClusterTest
{
    private static readonly ClusterPlan Plan = new() { Extra = ["--partitions", "8"] };

    private readonly string _key = ClusterSecret.Create();

    [Fact]
    public async Task A_lost_cluster_returns_from_its_encrypted_backups_although_the_schedule_runs_first()
    {
        var url = (await server.NewAddressAsync()).ToString();
        var old = (await StartCompleteAsync(1, Plan))[0];
        await old.Client.Counters.IncrementAsync("pages", "home", 5, cancel: Cancel);
        using (var schedule = Start(old, _key, "schedule", url, "--cron", "0 3 1 1 *"))
        {
            Assert.Contains("1 key, encrypted", await schedule.LineAsync(Cancel), StringComparison.Ordinal);
        }

        await old.Client.Counters.IncrementAsync("pages", "home", 2, cancel: Cancel);
        await ExpectAsync(ExitCode.Done, "may have changed since", Start(old, _key, "create", url));
        Assert.InRange(await OverdueHoursAsync(old) ?? 0, 365 * 24, 367 * 24);
        await old.StopAsync();

        var fresh = (await StartCompleteAsync(1, Plan))[0];
        await ExpectAsync(ExitCode.Failed, "this cluster is empty", Start(fresh, _key, "create", url, "--keep-full", "1"));
        await ExpectAsync(ExitCode.Failed, "Wrong key", Start(fresh, ClusterSecret.Create(), "restore", url));
        await ExpectAsync(ExitCode.Done, "1 key is restored", Start(fresh, _key, "restore", url));

        Assert.Equal(7, (await fresh.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
        await ExpectAsync(ExitCode.Done, "1 key, encrypted", Start(fresh, _key, "create", url, "--keep-full", "1"));
    }

    [Fact]
    public async Task Only_a_backup_that_can_be_read_back_is_recorded_and_replaces_older_ones()
    {
        var address = await server.NewAddressAsync();
        var node = (await StartCompleteAsync(1, Plan))[0];
        await node.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        var losesFiles = false;
        using var storage = new S3Storage(new S3Objects(address, server.NewClient(InterceptAsync)));
        var folder = new BackupFolder(storage, []);
        await folder.AddAsync(1);
        await folder.AddAsync(2);
        var job = new BackupJob(node.Client, folder, new BackupPolicy(new Retention(Days: 0, FullCount: 1), OverdueHours: 26), _ => { });

        losesFiles = true;
        await Assert.ThrowsAsync<CommandException>(() => job.RunAsync(isFull: false, Cancel));
        Assert.Null(await OverdueHoursAsync(node));
        Assert.True((await node.Client.GetAsync("/cluster/self", Cancel)).TryGetProperty("expected_backup", out _));
        Assert.Equal([1, 2], await folder.SoundDaysAsync());

        losesFiles = false;
        var (backup, _) = await job.RunAsync(isFull: false, Cancel);
        Assert.Equal(26, await OverdueHoursAsync(node));
        Assert.Equal([SampleBackups.IdOf(2), backup.Id], (await storage.ListAsync(Cancel)).Select(stored => stored.Id));
        await ExpectAsync(ExitCode.Failed, "is not encrypted", Start(node, _key, "verify", address.ToString()));

        async Task<HttpResponseMessage> InterceptAsync(HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward)
        {
            var isUpload = request.Method == HttpMethod.Put && request.RequestUri!.AbsolutePath.EndsWith(".gz", StringComparison.Ordinal);
            return losesFiles && isUpload ? new HttpResponseMessage(HttpStatusCode.OK) : await forward();
        }
    }

    private static async Task<int?> OverdueHoursAsync(ClusterNode node) =>
        (await node.Client.GetAsync("/cluster/self", Cancel)).TryGetProperty("last_backup", out var last)
            ? last.GetProperty("overdue_hours").GetInt32()
            : null;

    private static async Task ExpectAsync(int code, string text, GossipProcess started)
    {
        using var gossip = started;
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == code && $"{ended}".Contains(text, StringComparison.Ordinal), $"{ended}");
        Assert.DoesNotMatch($"gcs_|{S3Server.SecretKey}", $"{ended}");
    }

    private GossipProcess Start(ClusterNode node, string key, params string[] words) =>
        new(["backup", .. words], [.. server.Variables, ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri), ("GOSSIPCLUSTER_BACKUP_KEY", key)]);
}
