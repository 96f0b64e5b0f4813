using System.CommandLine;
using System.Diagnostics;
using GossipCluster.Benchmarks.Memory;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Restart;

/// <summary>Measures the start, the full backup and the restore of one node with counters, beside the start of Redis.</summary>
internal sealed class RestartBenchmark(string programs, ClusterNode node, DurableRedis redis, long keys, CancellationToken cancel)
{
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node and command." };
    private static readonly Option<long> Keys = new("--keys") { DefaultValueFactory = _ => 1_000_000 };
    private static readonly Option<int> Starts = new("--starts") { Description = "Their median counts.", DefaultValueFactory = _ => 3 };

    private static readonly KeyLoad Counters = KeyLoad.All.Single(load => load.Name == "counters");
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    // A node counts as busy for up to twenty seconds after its last request.
    private static readonly TimeSpan UntilIdle = TimeSpan.FromSeconds(21);

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("Start, backup and restore of one node, beside the start of Redis.") { Programs, Keys, Starts };
        command.SetAction(async (parsed, cancel) =>
        {
            var programs = Path.GetFullPath(parsed.GetValue(Programs)!);
            var plan = new ClusterPlan { Redis = true, IsPatient = true };
            await using var cluster = ProcessCluster.Start(1, plan, Path.Combine(programs, "GossipCluster.Node.dll"));
            using var redis = new DurableRedis();
            await new RestartBenchmark(programs, cluster[0], redis, parsed.GetValue(Keys), cancel).MeasureAsync(parsed.GetValue(Starts));
        });
        return command.Parse(args).InvokeAsync();
    }

    private static TimeSpan CpuOf(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.TotalProcessorTime;
    }

    private static Cost MedianOf(List<Cost> costs) => costs.OrderBy(cost => cost.Wall).ElementAt(costs.Count / 2);

    private static void Print(string step, Cost cost, Cost ofRedis) => Console.WriteLine(Invariant(
        $"{step,-15} {cost.Wall.TotalSeconds,7:0.00} s {cost.Cpu.TotalSeconds,7:0.00} s of CPU {cost.Wall / ofRedis.Wall,5:0.0} x Redis"));

    private async Task MeasureAsync(int starts)
    {
        redis.Start();
        await FillAsync(redis.Port);
        await FillAsync(node.RedisPort);

        await node.KillAsync();
        var afterLoad = await RestartNodeAsync();
        await Task.Delay(UntilIdle, cancel);

        List<Cost> ours = [];
        List<Cost> theirs = [];
        for (var round = 0; round < starts; round++)
        {
            await node.KillAsync();
            theirs.Add(await RestartRedisAsync());
            ours.Add(await RestartNodeAsync());
        }

        var ofRedis = MedianOf(theirs);
        Print("start of Redis", ofRedis, ofRedis);
        Print("start", MedianOf(ours), ofRedis);
        Print("start if busy", afterLoad, ofRedis);

        var backups = $"{node.DataFolder}-backups";
        await Task.Delay(UntilIdle, cancel);
        Print("full backup", await GossipAsync("create", backups), ofRedis);

        await node.KillAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, cancel);
        Print("restore", await GossipAsync("restore", backups), ofRedis);
        await RequireLastKeyAsync(node.RedisPort);
    }

    private async Task FillAsync(int port)
    {
        await ReadLastKeyAsync(port);
        var written = (await Counters.RunAsync([port], keys, number => number)).GetValueOrDefault("OK");
        if (written != keys) throw new InvalidOperationException($"Only {written} of {keys} keys were written.");
    }

    private async Task<Cost> RestartRedisAsync()
    {
        redis.Kill();
        var watch = Stopwatch.StartNew();
        var processId = redis.Start();
        await RequireLastKeyAsync(redis.Port);
        return new Cost(watch.Elapsed, CpuOf(processId));
    }

    private async Task<Cost> RestartNodeAsync()
    {
        var watch = Stopwatch.StartNew();
        await node.RestartAsync();
        await RequireLastKeyAsync(node.RedisPort);
        return new Cost(watch.Elapsed, CpuOf(node.ProcessId));
    }

    /// <summary>The CPU time is that of the node and the command together.</summary>
    private async Task<Cost> GossipAsync(string verb, string backups)
    {
        string[] arguments = [Path.Combine(programs, "gossip.dll"), "backup", verb, backups, "--node", node.Url.Authority];
        var before = CpuOf(node.ProcessId);
        var watch = Stopwatch.StartNew();
        var start = new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false, RedirectStandardOutput = true };
        using var gossip = Platform.Start(start);
        var ofCommand = await CpuUntilExitAsync(gossip);
        var cost = new Cost(watch.Elapsed, ofCommand + CpuOf(node.ProcessId) - before);

        var output = await gossip.StandardOutput.ReadToEndAsync(cancel);
        var isComplete = gossip.ExitCode == 0 && output.Contains(Invariant($"{keys} keys"), StringComparison.Ordinal);
        return isComplete ? cost : throw new InvalidOperationException($"gossip backup {verb} exited with {gossip.ExitCode}: {output}");
    }

    /// <summary>Linux does not tell the time of a process that has ended.</summary>
    private async Task<TimeSpan> CpuUntilExitAsync(Process process)
    {
        var cpu = TimeSpan.Zero;
        while (!process.HasExited)
        {
            try
            {
                cpu = process.TotalProcessorTime;
            }
            catch (Exception ended) when (ended is InvalidOperationException or System.ComponentModel.Win32Exception)
            {
                await process.WaitForExitAsync(cancel);
            }

            await Task.Delay(PollInterval, cancel);
        }

        return cpu;
    }

    private async Task RequireLastKeyAsync(int port)
    {
        var reply = await ReadLastKeyAsync(port);
        if (reply != "1") throw new InvalidOperationException($"The last counter is {reply}.");
    }

    /// <summary>Asks until the server accepts the connection and answers without an error.</summary>
    private async Task<string> ReadLastKeyAsync(int port)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Patience; await Task.Delay(PollInterval, cancel))
        {
            try
            {
                using var client = await RedisClient.ConnectAsync(port);
                var reply = await client.RunAsync(Invariant($"GET user:{keys - 1}"));
                if (!reply.StartsWith('-') && reply != RedisClient.Closed) return reply;
            }
            catch (IOException)
            {
                // The server does not listen yet.
            }
        }

        throw new TimeoutException($"The server at port {port} serves no key.");
    }

    private readonly record struct Cost(TimeSpan Wall, TimeSpan Cpu);
}
