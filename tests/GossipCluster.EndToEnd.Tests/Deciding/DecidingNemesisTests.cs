using System.Diagnostics;
using System.Net.Http.Json;
using GossipCluster.EndToEnd.Tests.Nemesis;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>The faults of <see cref="NemesisTests"/>, with the same settings, under clients that need one winner.</summary>
public sealed class DecidingNemesisTests(ITestOutputHelper output) : ClusterTest
{
    private const int Nodes = 3;
    private const int Rivals = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    [Fact(DisableParallelization = true)]
    public async Task Locks_leases_jobs_and_counters_have_one_winner_under_random_faults()
    {
        var seconds = NemesisTests.Setting("SECONDS");
        TakesLong(inEveryFifth: true);
        var duration = TimeSpan.FromSeconds(seconds ?? NemesisTests.SecondsDefault);
        var plan = NemesisPlan.Of(NemesisTests.Setting("SEED") ?? 1, duration, Nodes);
        output.WriteLine(plan.ToString());
        var cluster = await StartCompleteAsync(Nodes, NemesisTests.Plan with { Extra = ["--partitions", "8"] });
        await DecideAllJobsAsync(cluster);
        using var gate = new LoadGate(Rivals * Rivals);
        var history = new HistoryRecorder();
        using var faults = new FaultRunner(cluster, history, gate);
        var clients = new DecidingClients(() => faults.Nodes, Cancel);
        await WinEachAsync();

        var running = faults.RunAsync(plan, Cancel);
        await Task.WhenAll([running, .. clients.Workloads.SelectMany(workload => Enumerable.Repeat(workload, Rivals)).Select(RepeatAsync)]);

        var recovery = Stopwatch.StartNew();
        await WinEachAsync();
        output.WriteLine($"Every workload has won again {recovery.ElapsedMilliseconds} ms after the faults.");
        output.WriteLine(await clients.CheckAsync(Patience));
        NemesisTests.AssertDiskWasLost(plan, history.ToHistory());

        Task WinEachAsync() => Task.WhenAll(clients.Workloads.Select(win => Eventually.EqualAsync(true, _ => win(), Patience, Cancel)));

        async Task RepeatAsync(Func<Task<bool>> workload)
        {
            while (!running.IsCompleted)
            {
                using (await gate.EnterAsync(Cancel)) await workload();
                await Task.Delay(Pause, Cancel);
            }
        }
    }

    [Fact]
    public async Task The_clients_notice_if_two_nodes_decide_independently()
    {
        TakesLong();
        var plan = new ClusterPlan { Redis = true };
        ClusterNode[] both = [(await StartCompleteAsync(1, plan))[0], (await StartCompleteAsync(1, plan))[0]];
        var clients = new DecidingClients(() => both, Cancel);

        Assert.Contains("has lost its lock", await FailureOfAsync(clients.LockAsync), StringComparison.Ordinal);
        Assert.Contains("is not new", await FailureOfAsync(clients.LeaseAsync), StringComparison.Ordinal);
        Assert.Contains("went back", await FailureOfAsync(clients.CountAsync), StringComparison.Ordinal);

        static async Task<string?> FailureOfAsync(Func<Task<bool>> workload) => (await Record.ExceptionAsync(async () =>
        {
            for (var time = Stopwatch.StartNew(); time.Elapsed < Patience;) await workload();
        }))?.Message;
    }

    private static async Task DecideAllJobsAsync(ProcessCluster cluster)
    {
        const string Path = $"/types/redis/buckets/{DecidingClients.JobDatabase}/props";
        using var http = new HttpClient();

        // The first command creates the bucket type.
        await Eventually.EqualAsync("+OK", _ => RedisClients.SendAsync(cluster[0], "SET first 1"), Patience, Cancel);
        await Eventually.TrueAsync(PutAsync, Patience, Cancel);
        foreach (var node in cluster) await Eventually.EqualAsync(true, _ => KnowsAsync(node), Patience, Cancel);

        async Task<string?> PutAsync(CancellationToken cancel)
        {
            using var answer = await http.PutAsJsonAsync(new Uri(cluster[0].Url, Path), new { props = new { decide = "all" } }, cancel);
            return answer.IsSuccessStatusCode ? null : await answer.Content.ReadAsStringAsync(cancel);
        }

        async Task<bool> KnowsAsync(ClusterNode node) =>
            (await http.GetStringAsync(new Uri(node.Url, Path), Cancel)).Contains("\"decide\":\"all\"", StringComparison.Ordinal);
    }
}
