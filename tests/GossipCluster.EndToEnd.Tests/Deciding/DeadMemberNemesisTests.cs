using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>One of five members stays dead while the others restart, join and leave.</summary>
/// <remarks>It prints the longest pause of each step, and does not assert it, because it depends on the machine.</remarks>
public sealed class DeadMemberNemesisTests(ITestOutputHelper output) : ClusterTest
{
    // With eight partitions, so many keys are in all of them.
    private const int Keys = 32;
    private const long Stock = 1_000_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    private volatile ClusterNode[] _serving = [];

    [Fact(DisableParallelization = true)]
    public async Task Every_key_decides_and_sells_after_each_step_and_no_lock_has_two_holders()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(5, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            Redis = true,
            Extra = ["--partitions", "8"],
        });
        _serving = [.. cluster];
        await ServeAllKeysAsync();
        _serving = [.. cluster.Take(4)];
        var clients = new DecidingClients(() => _serving, Cancel);

        var steps = RunStepsAsync(cluster);
        Func<Task<bool>>[] rivals = [clients.LockAsync, clients.LockAsync, clients.LeaseAsync, clients.CountAsync];
        await Task.WhenAll([steps, .. rivals.Select(workload => RepeatAsync(workload, steps))]);

        foreach (var workload in rivals) await Eventually.EqualAsync(true, _ => workload(), Patience, Cancel);
        output.WriteLine(await clients.CheckAsync(Patience));
    }

    private async Task RunStepsAsync(ProcessCluster cluster)
    {
        await cluster[4].KillAsync();
        await ReportAsync("n5 is dead");
        foreach (var node in cluster.Take(2)) await RestartAsync(node);

        var joining = cluster.Add();
        await ReportAsync("n6 joins", during: joining.WaitReadyAsync(Patience, Cancel));
        _serving = [.. _serving, joining];

        _serving = [.. _serving.Except([cluster[2]])];
        await ReportAsync("n3 leaves", during: Operator.LeaveAsync(cluster[0], cluster[2].Name, Cancel));
        await RestartAsync(joining);
    }

    /// <summary>Keys that both absent nodes vote on have no majority until the node is back.</summary>
    private async Task RestartAsync(ClusterNode node)
    {
        _serving = [.. _serving.Except([node])];
        await node.KillAsync();
        await node.RestartAsync();
        await node.WaitReadyAsync(Patience, Cancel);
        _serving = [.. _serving, node];
        await ReportAsync($"{node.Name} has restarted");
    }

    private async Task ReportAsync(string step, Task? during = null)
    {
        var longest = TimeSpan.Zero;
        for (var isLast = false; !isLast;)
        {
            isLast = during?.IsCompleted ?? true;
            var pause = await ServeAllKeysAsync();
            if (pause > longest) longest = pause;
        }

        await (during ?? Task.CompletedTask);
        output.WriteLine($"{step}: the longest pause is {longest.TotalSeconds:0.00} s");
    }

    /// <summary>Decides on each key and sells from it. Returns the longest time that one of these took.</summary>
    private async Task<TimeSpan> ServeAllKeysAsync()
    {
        var decisions = Enumerable.Range(0, Keys).Select(key => TimeAsync(key, DecideAsync));
        var sales = Enumerable.Range(0, Keys).Select(key => TimeAsync(key, SellAsync));
        var pauses = await Task.WhenAll(decisions.Concat(sales));
        await Task.Delay(5 * Pause, Cancel);
        return pauses.Max();
    }

    private async Task<TimeSpan> TimeAsync(int key, Func<ClusterNode, int, Task<string?>> attempt)
    {
        var watch = Stopwatch.StartNew();
        await Eventually.TrueAsync(_ => attempt(Random.Shared.GetItems(_serving, 1)[0], key), Patience, Cancel);
        return watch.Elapsed;
    }

    private static async Task<string?> DecideAsync(ClusterNode node, int key) =>
        await RedisClients.SendAsync(node, $"EVAL return(redis.call('set',KEYS[1],'x')) 1 key{key}") is var reply and not "+OK"
            ? $"key{key} through {node.Name}: {reply}"
            : null;

    private async Task<string?> SellAsync(ClusterNode node, int key)
    {
        var taken = await node.Client.Limits.TakeAsync("stock", $"item{key}", 1, Stock, new WriteOptions(), Cancel);
        return taken.Succeeded ? null : $"item{key} through {node.Name}: {taken}";
    }

    private async Task RepeatAsync(Func<Task<bool>> workload, Task steps)
    {
        while (!steps.IsCompleted)
        {
            await workload();
            await Task.Delay(Pause, Cancel);
        }
    }
}
