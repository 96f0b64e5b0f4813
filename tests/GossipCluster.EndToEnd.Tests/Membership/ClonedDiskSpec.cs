using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Membership;

/// <summary>A copy of a node's disk is started somewhere else, with the same name and secret.</summary>
public sealed class ClonedDiskSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_clone_is_refused_and_changes_nothing_while_its_original_runs(bool hasRunAlone)
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan { Processes = ClusterPlan.EveryNode, Extra = ["--partitions", "8"] });
        await cluster.Client.Counters.IncrementAsync("accounts", "ada", 100, new WriteOptions { W = Quorum.All }, Cancel);
        foreach (var node in cluster) await node.KillAsync();
        await using var clone = cluster[1].Clone();
        if (hasRunAlone) await TryOutAsync(clone);
        foreach (var node in cluster) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await clone.RestartAsync();

        Assert.Equal(3, await clone.ExitCodeAsync(Patience, Cancel));
        Assert.Contains("Another node named n2 runs at", await clone.LogAsync(Cancel), StringComparison.Ordinal);
        foreach (var node in cluster)
        {
            Assert.Equal(100, (await node.Client.Counters.ReadAsync("accounts", "ada", cancel: Cancel)).Value);
            Assert.Equal(2, (await node.Client.MembersAsync(Cancel)).Count);
            Assert.DoesNotContain("took the name", await node.LogAsync(Cancel), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_clone_is_refused_also_where_links_open_on_demand()
    {
        TakesLong();
        var settings = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__LINKS__MESH_MEMBERS_MAX"] = "0" };
        var plan = new ClusterPlan { Processes = ["n2"], Extra = ["--partitions", "8"], Environment = settings };
        var cluster = await StartCompleteAsync(3, plan);
        await cluster[1].KillAsync();
        await using var clone = cluster[1].Clone();
        await cluster[1].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await clone.RestartAsync();

        Assert.Equal(3, await clone.ExitCodeAsync(Patience, Cancel));
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        Assert.DoesNotContain("took the name", await cluster[1].LogAsync(Cancel), StringComparison.Ordinal);
    }

    /// <summary>Changes data and the ring, where the other nodes cannot be reached.</summary>
    private static async Task TryOutAsync(ClusterNode clone)
    {
        await clone.RestartAsync();
        await clone.WaitReadyAsync(Patience, Cancel);
        await clone.Client.Counters.IncrementAsync("accounts", "ada", 1_000, cancel: Cancel);
        await Operator.LeaveAsync(clone, "n1", Cancel);
        await clone.KillAsync();
    }
}
