using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class ChosenBackupTests : ClusterTest
{
    private static readonly ClusterPlan Plan = new() { Extra = ["--partitions", "4"] };

    [Theory]
    [InlineData("a", false)]
    [InlineData("aab", true)]
    [InlineData("ababababab", true)]
    [InlineData("abbbbbbb", true)]
    [InlineData("abbbbbbbb", false)]
    public void A_cluster_is_the_default_after_it_has_made_all_backups_for_a_week(string clusterOfEachDay, bool isAmbiguous)
    {
        var backups = clusterOfEachDay.Select((cluster, day) => SampleBackups.ManifestOf(day, parent: null, $"{cluster}"));

        Assert.Equal(isAmbiguous, ChosenBackup.IsAmbiguous([.. backups]));
    }

    [Fact]
    public async Task Keys_come_from_the_own_cluster_and_a_whole_restore_does_not_guess()
    {
        TakesLong();
        using var scratch = new Scratch();
        var path = scratch.PathOf("shared");
        var shop = await BackUpAsync(count: 5);
        var other = await BackUpAsync(count: 9);
        var cluster = (await new BackupFolder(path).ReadAsync(Cancel)).All[0].Cluster;

        await RunAsync(shop, "restore-keys", "counters", "b", "k", "--yes");
        Assert.Contains("several clusters", (await RunAsync(other, "restore")).Error, StringComparison.Ordinal);
        Assert.Contains("not of 'typo'", (await RunAsync(other, "restore", "--cluster", "typo")).Error, StringComparison.Ordinal);
        await RunAsync(other, "restore", "--cluster", cluster);

        Assert.Equal(5, (await shop.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
        Assert.Equal(5, (await other.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);

        async Task<ClusterNode> BackUpAsync(int count)
        {
            var node = (await StartCompleteAsync(1, Plan))[0];
            await node.Client.Counters.IncrementAsync("b", "k", count, cancel: Cancel);
            await RunAsync(node, "create");
            await node.Client.DeleteAsync(new("counters", "b", "k"), cancel: Cancel);
            return node;
        }

        Task<CliResult> RunAsync(ClusterNode node, string verb, params string[] words) =>
            GossipCli.RunAsync(node, ["backup", verb, path, .. words], Cancel);
    }
}
