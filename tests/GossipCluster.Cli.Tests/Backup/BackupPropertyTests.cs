using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Any state, backed up and restored, is equal in everything that a client can see.</summary>
public sealed class BackupPropertyTests : ClusterTest
{
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    [Theory]
    [InlineData(2, 3)]
    public async Task A_restored_cluster_shows_the_same_and_continues_the_same(int seed, int restoredNodes)
    {
        TakesLong();
        var old = (await StartCompleteAsync(1, Plan))[0];
        var writes = new RandomWrites(old, seed, Cancel);
        await writes.CreateTypesAsync();
        await writes.WriteAsync();
        await writes.WriteAsync();
        await BackupAsync(old, "create");
        await writes.WriteAsync();
        await writes.WriteLargeAsync();
        await BackupAsync(old, "create");
        await writes.ChangePropertiesAsync();
        await BackupAsync(old, "create");

        var restored = (await StartCompleteAsync(restoredNodes, Plan with { Extra = ["--partitions", "16"] }))[0];
        await BackupAsync(restored, "restore");

        await AssertSameAsync(old, restored);

        // Further writes show what reads do not, such as the registers of an hll and the initial stock of a limit.
        foreach (var node in (ClusterNode[])[old, restored]) await new RandomWrites(node, seed + 1000, Cancel).WriteAsync();
        await AssertSameAsync(old, restored);
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task AssertSameAsync(ClusterNode old, ClusterNode restored)
    {
        var differences = (await ClientView.OfAsync(old, Cancel)).DifferencesTo(await ClientView.OfAsync(restored, Cancel)).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private async Task BackupAsync(ClusterNode node, string command)
    {
        using var gossip = new GossipProcess(["backup", command, _folder], ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == ExitCode.Done, ended.Errors);
    }
}
