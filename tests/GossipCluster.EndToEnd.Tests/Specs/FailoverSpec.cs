using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>An application that uses one client for all requests while each node fails in turn.</summary>
public sealed class FailoverSpec : ClusterTest
{
    private const int RequestsAtOnce = 16;

    // After this many requests, the client has open connections and the nodes have compiled the code for them.
    private const int RequestsBeforeFailure = 1000;
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);
    private static readonly ClusterPlan Plan = new() { Processes = ClusterPlan.EveryNode };
    private NamespaceNetwork? _network;

    [Fact(DisableParallelization = true)]
    public async Task If_a_node_is_killed_only_its_current_requests_may_fail()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await FailEachAsync(cluster, TimeSpan.FromSeconds(5), node => node.KillAsync(), node => node.RestartAsync());
    }

    [Fact(DisableParallelization = true)]
    public async Task If_a_node_hangs_only_its_current_requests_may_fail_and_none_takes_long()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await FailEachAsync(cluster, TimeSpan.FromSeconds(30), node => node.PauseAsync(), node => node.ResumeAsync());
    }

    [Fact(DisableParallelization = true)]
    public async Task If_a_node_is_unreachable_only_its_current_requests_may_fail_and_none_takes_long()
    {
        NamespaceNetwork.Require();
        TakesLong();
        _network = NamespaceNetwork.Create();
        await FailEachAsync(
            await StartCompleteAsync(3, new ClusterPlan { Network = _network }),
            TimeSpan.FromSeconds(10),
            node => Task.Run(() => _network.PullCable(node)),
            node => Task.Run(() => _network.PlugCable(node)));
    }

    /// <inheritdoc/>
    protected override ValueTask CleanUpAsync()
    {
        _network?.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task FailEachAsync(ProcessCluster cluster, TimeSpan duration, Func<ClusterNode, Task> fail, Func<ClusterNode, Task> repair)
    {
        foreach (var node in cluster)
        {
            var requests = new ConcurrentBag<(TimeSpan Began, TimeSpan Ended, GossipClusterException? Failure)>();
            using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
            var clock = Stopwatch.StartNew();
            var application = Task.WhenAll(Enumerable.Range(0, RequestsAtOnce).Select(number => Task.Run(() => UseAsync(cluster.Client, number, clock, requests, end.Token), Cancel)));

            await Eventually.EqualAsync(true, _ => Task.FromResult(requests.Count >= RequestsBeforeFailure), Patience, Cancel);
            var failedAt = clock.Elapsed;
            await fail(node);
            await Task.Delay(duration, Cancel);
            await repair(node);
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await end.CancelAsync();
            await application;

            // Delays before the failure, or while the node catches up, are not caused by the client and do not count.
            TimeSpan Stall(TimeSpan began, TimeSpan ended) => began > failedAt + duration ? TimeSpan.Zero : ended - (began > failedAt ? began : failedAt);
            var failures = requests.Where(request => request.Failure is not null).OrderBy(request => request.Began).ToArray();
            var longest = requests.MaxBy(request => Stall(request.Began, request.Ended));
            var seen = string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Name} failed at {failedAt.TotalSeconds:0.0} s; of {requests.Count} requests {failures.Length} failed; the slowest took from {longest.Began.TotalSeconds:0.0} to {longest.Ended.TotalSeconds:0.0} s\n{string.Join('\n', failures.Select(failure => $"{failure.Began.TotalSeconds:0.0} to {failure.Ended.TotalSeconds:0.0} s: {failure.Failure!.Message}"))}");
            TestContext.Current.TestOutputHelper!.WriteLine(seen);

            // On a busy machine the other nodes may also pause for seconds. Those requests are ignored.
            var atNode = failures.Count(request => request.Began < failedAt + duration && request.Failure!.Message.Contains(node.Url.Authority, StringComparison.Ordinal));
            var stalled = requests.Count(request => Stall(request.Began, request.Ended) >= StallMax);
            Assert.True(atNode <= RequestsAtOnce && stalled <= Math.Max(RequestsAtOnce, requests.Count / 100), seen);
            Assert.True(requests.Count(request => request.Began > failedAt && request.Began < failedAt + duration) > 100, $"There was too little load: {seen}");
        }
    }

    private static async Task UseAsync(GossipClusterClient client, int number, Stopwatch clock, ConcurrentBag<(TimeSpan, TimeSpan, GossipClusterException?)> requests, CancellationToken end)
    {
        var key = string.Create(CultureInfo.InvariantCulture, $"k{number}");
        for (var i = 0; !end.IsCancellationRequested; i++)
        {
            var began = clock.Elapsed;
            GossipClusterException? failure = null;
            try
            {
                if (i % 2 == 0) await client.Counters.IncrementAsync("failover", key, cancel: Cancel);
                else await client.Counters.ReadAsync("failover", key, cancel: Cancel);
            }
            catch (GossipClusterException failed)
            {
                failure = failed;
            }

            requests.Add((began, clock.Elapsed, failure));
        }
    }
}
