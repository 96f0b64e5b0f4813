using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Extensions.Tests.Subscriptions;

public sealed class SubscriptionSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_running_worker_gets_the_changes_of_a_split_and_those_after_all_nodes_were_killed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { LinkFaults = true, Extra = ["--partitions", "4"] });
        var mirror = new Mirror();
        foreach (var bucket in "abc")
            await cluster[1].Client.Documents.PutAsync($"{bucket}", "k", new Note("1"), new() { PW = Quorum.All }, Cancel);
        await using var subscriber = await Subscriber.StartAsync<Note>(cluster[1].Client, mirror.HandleAsync, bucket: null);
        await subscriber.WaitIdleAsync();

        await cluster.IsolateFirstAsync(Patience, Cancel);
        await cluster[0].Client.Documents.DeleteAsync("a", "k", cancel: Cancel);
        await cluster[0].Client.Documents.PutAsync("d", "k", new Note("small side"), cancel: Cancel);
        await cluster[2].Client.Documents.PutAsync("b", "k", new Note("large side"), cancel: Cancel);
        await mirror.WaitForAsync("a/k=1", "b/k=large side", "c/k=1");

        foreach (var node in cluster) await node.KillAsync();
        foreach (var node in cluster) await node.RestartAsync();
        foreach (var node in cluster) await node.WaitReadyAsync(Patience, Cancel);
        await cluster.Links.HealAllAsync();
        await subscriber.WaitIdleAsync();

        await mirror.WaitForAsync("b/k=large side", "c/k=1", "d/k=small side");
        Assert.Single(mirror.Calls, call => call.Bucket == "c");
    }
}
