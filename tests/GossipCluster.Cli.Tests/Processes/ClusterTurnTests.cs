using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Processes;

public sealed class ClusterTurnTests : IDisposable
{
    private static readonly CancellationToken GivenUp = new(canceled: true);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-test-");

    [Fact]
    public void Tests_run_side_by_side_until_the_permits_are_used_up()
    {
        using var first = Take(ClusterTurn.All - 2, "first");
        using var second = Take(2, "second");

        Assert.Throws<OperationCanceledException>(() => Take(1, "third"));
    }

    [Fact]
    public void A_test_that_needs_more_permits_than_there_are_gets_all_when_the_others_have_ended()
    {
        using (Take(1, "small")) Assert.Throws<OperationCanceledException>(() => Take(ClusterTurn.All + 1, "large"));

        using var large = Take(ClusterTurn.All + 1, "large");

        Assert.Equal(ClusterTurn.All, large.Count);
    }

    [Fact]
    public void A_test_that_has_a_turn_takes_what_is_free_instead_of_waiting()
    {
        using var other = Take(ClusterTurn.All - 3, "other");
        using var first = Take(2, "growing");

        using var more = Take(2, "growing");

        Assert.Equal(1, more.Count);
    }

    [Fact]
    public void On_a_busy_machine_only_one_test_runs()
    {
        using var first = Take(1, "first", isMachineBusy: true);

        Assert.Throws<OperationCanceledException>(() => Take(1, "second", isMachineBusy: true));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Throws where a test would wait.</summary>
    private ClusterTurn Take(int permits, string test, bool isMachineBusy = false) =>
        ClusterTurn.Take(permits, _folder.FullName, test, () => isMachineBusy, GivenUp);
}
