using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Scale;

/// <summary>Grows a cluster to 50 processes on one machine, and measures what it costs. Figures for docs/operate/benchmarks.md.</summary>
/// <remarks>Set <c>GOSSIPCLUSTER_PUBLISHED_NODE</c>, because nodes that are not compiled ahead take too long to start.</remarks>
public sealed class LargeClusterFigures : ClusterTest
{
    private const int Seeds = 3;
    private const int Keys = 100;
    private const int JoinsAtOnce = 4;
    private const int Replaced = 5;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    // Long enough for a join to end, also in Akka.Cluster.
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(20);

    // Four writes a second. Nearly each one opens three connections.
    private static readonly TimeSpan WritePause = TimeSpan.FromSeconds(1);

    // Otherwise the processes spend most of their time in optimising the same code, each for itself.
    private static readonly Dictionary<string, string> LittleJit = new(StringComparer.Ordinal)
    {
        ["DOTNET_TC_CallCounting"] = "0",
        ["DOTNET_TieredPGO"] = "0",
        ["DOTNET_EnableWriteXorExecute"] = "0",
    };

    // With the default intervals, 50 idle nodes take more than one of two cores. Writes and restarts would then never get their share.
    private static readonly Dictionary<string, string> SlowTimers = new(LittleJit, StringComparer.Ordinal)
    {
        ["GOSSIPCLUSTER__LINKS__HEARTBEAT_INTERVAL"] = "2s",
        ["GOSSIPCLUSTER__LINKS__SILENCE_MAX"] = "8s",
        ["GOSSIPCLUSTER__LINKS__RESET_AFTER"] = "12s",
        ["GOSSIPCLUSTER__REPAIR__SYNC_INTERVAL"] = "4s",
    };

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Fifty_processes_at_rest()
    {
        var cluster = await StartSeedsAsync(LittleJit);
        using (var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort))
        {
            foreach (var key in Enumerable.Range(0, Keys)) Assert.Equal("+OK", await redis.RunAsync($"SET key:{key} value"));
        }

        await MeasureAsync(cluster, nodes: 10);
        await MeasureAsync(cluster, nodes: 50);
    }

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Fifty_processes_lose_no_write()
    {
        var cluster = await StartSeedsAsync(SlowTimers);
        await GrowAsync(cluster, nodes: 50 - Replaced);
        await DisturbAsync(cluster);
    }

    private static async Task JoinAsync(ProcessCluster cluster, int count)
    {
        var added = Enumerable.Range(0, count).Select(_ => cluster.Add(Seeds)).ToList();
        foreach (var node in added) await WaitReadyAsync(node);
    }

    /// <summary>A start takes 6 s of CPU time. With the same priority as 50 running nodes, it would need more than a minute.</summary>
    private static async Task WaitReadyAsync(ClusterNode node)
    {
        await node.WaitReadyAsync(Patience, Cancel);
        Platform.LowerPriority(node.ProcessId);
    }

    private static Task SettleAsync(ProcessCluster cluster) => Operator.WaitSettledAsync(cluster, cluster.Count, Patience, Cancel);

    private Task<ProcessCluster> StartSeedsAsync(Dictionary<string, string> environment)
    {
        Platform.RequireLinux("the counters of the kernel");
        var plan = new ClusterPlan { Redis = true, Extra = ["--partitions", "256", "--profile", "large"], Environment = environment };
        return StartCompleteAsync(Seeds, plan);
    }

    private async Task GrowAsync(ProcessCluster cluster, int nodes)
    {
        while (cluster.Count < nodes)
        {
            await JoinAsync(cluster, Math.Min(JoinsAtOnce, nodes - cluster.Count));
            await SettleAsync(cluster);
        }

        Say($"{cluster.Count} nodes have settled");
    }

    /// <summary>Measures the rest at one node fewer, and then the join of the last one.</summary>
    private async Task MeasureAsync(ProcessCluster cluster, int nodes)
    {
        await GrowAsync(cluster, nodes - 1);
        await Task.Delay(Window, Cancel);

        var others = cluster.ToList();
        var before = await MachineUse.DuringAsync(others, () => Task.Delay(Window, Cancel));
        var ready = TimeSpan.Zero;
        var join = await MachineUse.DuringAsync(others, () => Task.WhenAll(Task.Delay(Window, Cancel), TimeJoinAsync()));
        var rest = await MachineUse.DuringAsync(cluster, () => Task.Delay(Window, Cancel));
        var joinCpu = join.CpuSeconds - (before.CpuSeconds * join.Seconds / before.Seconds);
        Say($"{nodes} nodes at rest, for each: {rest.Bytes / rest.Seconds / nodes / 1_000:0.0} kB/s");
        Say($"  {100 * rest.CpuSeconds / rest.Seconds / nodes:0.0} % of a core, {cluster.Average(MachineUse.SocketsOf):0} sockets");
        Say($"  the last node was ready after {ready.TotalSeconds:0.0} s, and cost the others {joinCpu:0.0} s of CPU time");
        Say($"  KEYS *: {await TimesAsync(() => ListAsync(cluster[1]))}");
        Say($"  gossip doctor: {await TimesAsync(() => GossipCli.RunAsync(cluster[1], ["doctor"], Cancel))}");
        Say($"  gossip doctor --quick: {await TimesAsync(() => GossipCli.RunAsync(cluster[1], ["doctor", "--quick"], Cancel))}");

        async Task TimeJoinAsync()
        {
            var watch = Stopwatch.StartNew();
            await JoinAsync(cluster, 1);
            ready = watch.Elapsed;
        }
    }

    private static async Task ListAsync(ClusterNode node)
    {
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        Assert.Equal(Keys, (await redis.RunAsync("KEYS *")).Split("key:").Length - 1);
    }

    /// <summary>The first run includes the time in which each node loads the code.</summary>
    private static async Task<string> TimesAsync(Func<Task> action)
    {
        List<string> times = [];
        for (var run = 0; run < 3; run++)
        {
            var watch = Stopwatch.StartNew();
            await action();
            times.Add(watch.Elapsed.TotalSeconds.ToString("0.0 s", CultureInfo.InvariantCulture));
        }

        return string.Join(", ", times);
    }

    /// <summary>Under load: kills five nodes, adds five, and restarts all in turn. The killed ones go first, which makes 50.</summary>
    private async Task DisturbAsync(ProcessCluster cluster)
    {
        var writers = new SteadyWriters(cluster, WritePause, Cancel);
        var killed = cluster.Skip(Seeds).Where((_, index) => index % 9 == 0).Take(Replaced).ToList();
        await Task.Delay(Window / 4, Cancel);
        writers.Use(cluster.Except(killed));
        await Task.WhenAll(killed.Select(node => node.KillAsync()));
        foreach (var _ in killed) await JoinAsync(cluster, 1);
        Say($"five killed, five added");

        foreach (var node in killed.Union(cluster).ToList())
        {
            writers.Use(cluster.Where(other => other.IsRunning && other != node));
            if (node.IsRunning) await node.StopAsync(Patience);
            await node.RestartAsync();
            await WaitReadyAsync(node);
            Say($"{node.Name} has restarted: {writers.Acknowledged} writes acknowledged, {writers.Failed} failed");
        }

        await writers.StopAsync();
        await SettleAsync(cluster);
        Assert.Empty(await writers.FindLostAsync(cluster[^1], Cancel));
        Say($"all restarted: {writers.Acknowledged} writes acknowledged, none lost, {writers.Failed} failed");

        await Eventually.TrueAsync(AkkaProblemAsync, Patience, Cancel);
        Say($"  all are up in Akka.Cluster");

        List<int> lengths = [];
        foreach (var key in Enumerable.Range(0, 100))
            lengths.Add((await cluster[0].Client.Sets.ReadAsync("steady", $"k{key}", cancel: Cancel)).Context?.ToString()?.Length ?? 0);
        Say($"  contexts have {lengths.Average():0} characters, the longest {lengths.Max()}");

        async Task<string?> AkkaProblemAsync(CancellationToken cancel)
        {
            using var http = new HttpClient();
            var answer = await http.GetFromJsonAsync<JsonElement>(new Uri(cluster[0].Url, "/cluster/members"), cancel);
            var states = answer.GetProperty("members").EnumerateArray().Select(member => member.GetProperty("akka").GetRawText());
            return states.FirstOrDefault(state => state != """{"status":"up","reachable":true}""");
        }
    }

    private void Say(FormattableString line) => TestContext.Current.TestOutputHelper!.WriteLine(
        FormattableString.Invariant($"[{_watch.Elapsed.TotalSeconds,4:0} s] {FormattableString.Invariant(line)}"));
}
