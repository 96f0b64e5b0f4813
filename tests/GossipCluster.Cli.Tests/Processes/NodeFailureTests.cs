using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Processes;

/// <summary>A test cannot pass while one of its nodes has failed unnoticed.</summary>
[PartsMayFail]
public sealed class NodeFailureTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly ClusterPlan Plan = new() { LinkFaults = true, Extra = ["--partitions", "4"] };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_part_that_restarts_fails_the_test(bool isProcess)
    {
        var cluster = ProcessCluster.Start(1, Plan with { Processes = isProcess ? ["n1"] : [] });
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        using var http = new HttpClient();

        using var killed = await http.PostAsync(new Uri(cluster[0].Url, "/testing/failure?actor=pairwise-sync"), content: null, Cancel);
        await Eventually.EqualAsync(true, async token => (await cluster[0].LogAsync(token)).Contains(" error "), Patience, Cancel);

        Assert.StartsWith("A part of n1 failed", await FailureOfAsync(cluster), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_that_ends_by_itself_fails_the_test_even_if_it_is_started_again(bool isRestarted)
    {
        var cluster = ProcessCluster.Start(1, StandIns.Binary);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        Platform.Kill(cluster[0].ProcessId);
        await Eventually.EqualAsync(false, _ => Task.FromResult(cluster[0].IsRunning), Patience, Cancel);
        if (isRestarted) await cluster[0].RestartAsync();

        Assert.StartsWith("n1 ended by itself", await FailureOfAsync(cluster), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_in_this_process_that_cannot_start_fails_the_test()
    {
        var cluster = ProcessCluster.Start(1, new ClusterPlan { Extra = ["--weight", "0"] });

        await Eventually.EqualAsync(false, _ => Task.FromResult(cluster[0].IsRunning), Patience, Cancel);

        Assert.StartsWith("n1 ended by itself, with exit code 2", await FailureOfAsync(cluster), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_in_this_process_cannot_be_killed()
    {
        await using var cluster = ProcessCluster.Start(1, Plan);

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(cluster[0].KillAsync);

        Assert.Contains("ClusterPlan.Processes", refused.Message, StringComparison.Ordinal);
    }

    private static async Task<string> FailureOfAsync(ProcessCluster cluster)
    {
        var folder = Path.GetDirectoryName(cluster[0].DataFolder)!;
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => cluster.DisposeAsync().AsTask());
        Directory.Delete(folder, recursive: true);
        return failure.Message;
    }
}
