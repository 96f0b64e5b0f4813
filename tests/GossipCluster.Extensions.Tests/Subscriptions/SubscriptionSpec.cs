using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Extensions.Tests.Subscriptions;

public sealed class SubscriptionSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_running_worker_gets_the_changes_of_a_split_and_those_after_all_nodes_were_killed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            LinkFaults = true,
            Extra = ["--partitions", "4"],
        });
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

    [Fact]
    public async Task A_worker_with_the_least_permissions_goes_on_from_the_progress_in_a_restored_backup()
    {
        TakesLong();
        var secret = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };
        var node = (await StartCompleteAsync(1, new ClusterPlan { EnvironmentOf = _ => secret, Extra = ["--partitions", "4"] }))[0];
        var backups = $"{node.DataFolder}-backups";
        foreach (var key in (string[])["handled", "deleted"]) await node.Client.Documents.PutAsync("b", key, new Note("1"), cancel: Cancel);
        Assert.Equal(["deleted=1", "handled=1"], await CatchUpAsync(node));
        await node.Client.Documents.PutAsync("b", "waiting", new Note("1"), cancel: Cancel);
        await node.Client.Documents.DeleteAsync("b", "deleted", cancel: Cancel);
        await GossipAsync(node, "backup", "create", backups);

        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);
        await GossipAsync(node, "backup", "restore", backups);

        Assert.Equal(["deleted=", "waiting=1"], await CatchUpAsync(node));
    }

    [Fact]
    public async Task A_worker_that_runs_in_an_empty_cluster_waits_for_a_restore_and_goes_on_from_its_progress()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "4"] }))[0];
        var backups = $"{node.DataFolder}-backups";
        await node.Client.Documents.PutAsync("b", "handled", new Note("1"), cancel: Cancel);
        await using (var old = await Subscriber.StartAsync<Note>(node.Client, _ => Task.CompletedTask)) await old.WaitIdleAsync();
        await node.Client.Documents.PutAsync("b", "waiting", new Note("1"), cancel: Cancel);
        await GossipAsync(node, "backup", "create", backups);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);
        var mirror = new Mirror();
        await using var subscriber = await Subscriber.StartAsync<Note>(node.Client, mirror.HandleAsync);
        await subscriber.WaitIdleAsync();

        await GossipAsync(node, "backup", "restore", backups);

        await mirror.WaitForAsync("b/waiting=1");
        await subscriber.WaitIdleAsync();
        Assert.Equal("waiting", Assert.Single(mirror.Calls).Key);
    }

    [Fact]
    public async Task No_handler_is_called_during_a_restore()
    {
        TakesLong();
        var client = (await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "4"] }))[0].Client;
        await client.JsonAsync(HttpMethod.Put, "/cluster/restore", """{"backup":"first"}""", Cancel);
        await client.Documents.PutAsync("b", "k", new Note("1"), cancel: Cancel);
        var mirror = new Mirror();
        await using var subscriber = await Subscriber.StartAsync<Note>(client, mirror.HandleAsync);

        await Eventually.EqualAsync(true, _ => WaitsAsync(), Patience, Cancel);
        Assert.Empty(mirror.Calls);

        await client.JsonAsync(HttpMethod.Post, "/cluster/restore/complete", cancel: Cancel);
        await mirror.WaitForAsync("b/k=1");

        async Task<bool> WaitsAsync() => (await subscriber.HealthAsync()).Contains("is being restored", StringComparison.Ordinal);
    }

    /// <summary>Returns the calls of the handler.</summary>
    private static async Task<List<string>> CatchUpAsync(ClusterNode node)
    {
        string[] permissions = ["read:documents/b", "write:gossipcluster-subscriptions", "write:registers/gossipcluster-subscriptions"];
        var printed = await GossipAsync(node, ["token", "create", "worker", .. permissions]);
        var token = printed.Split().First(word => word.StartsWith("gct_", StringComparison.Ordinal));
        using var client = new GossipClusterClient(node.Client.Options with { Token = token });
        var mirror = new Mirror();
        await using var subscriber = await Subscriber.StartAsync<Note>(client, mirror.HandleAsync);
        await subscriber.WaitIdleAsync();
        return [.. mirror.Calls.Select(call => $"{call.Key}={call.Value?.Text}").Order(StringComparer.Ordinal)];
    }

    private static async Task<string> GossipAsync(ClusterNode node, params string[] arguments)
    {
        var result = await GossipCli.RunAsync(node, arguments, Cancel);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }
}
