using System.CommandLine;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideValkey;

/// <summary>Measures a consumer group beside Valkey, and commands on large keys beside the same commands on smaller ones.</summary>
internal static class ValkeyBenchmark
{
    private const int RoundCount = 5;
    private const int CommandsInRound = 200;
    private const int AtomicDatabase = 16;

    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(3);

    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<string> Valkey = new("--valkey") { Description = "Measure a consumer group beside this valkey-server." };
    private static readonly Option<bool> Large = new("--large") { Description = "Measure commands on large keys." };
    private static readonly Option<int> WarmUp = new("--warm-up") { Description = "Seconds.", DefaultValueFactory = _ => 40 };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("Consumer groups, bitmaps and places.") { Programs, Valkey, Large, WarmUp };
        command.Validators.Add(given =>
        {
            if (given.GetValue(Valkey) is null && !given.GetValue(Large)) given.AddError("Give --valkey, --large or both.");
        });
        command.SetAction((parsed, _) => MeasureAsync(parsed));
        return command.Parse(args).InvokeAsync();
    }

    private static async Task MeasureAsync(ParseResult parsed)
    {
        var program = Path.GetFullPath(Path.Combine(parsed.GetValue(Programs)!, "GossipCluster.Node.dll"));
        await using var cluster = ProcessCluster.Start(3, new ClusterPlan { IsPatient = true, Redis = true }, program);
        await cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(5));
        var atomic = new Database([.. cluster.Select(node => node.RedisPort)], AtomicDatabase);

        if (parsed.GetValue(Valkey) is { } valkey) await CompareGroupsAsync(atomic, valkey, TimeSpan.FromSeconds(parsed.GetValue(WarmUp)));
        if (!parsed.GetValue(Large)) return;

        Console.WriteLine("| µs of a command | full size | a tenth | ratio (range) |");
        foreach (var key in LargeKey.All) await CompareSizesAsync(key.IsAtomic ? atomic : atomic with { Number = 0 }, key);
    }

    private static async Task CompareGroupsAsync(Database ours, string program, TimeSpan warmUp)
    {
        using var servers = new ValkeyServers();
        await servers.StartAsync(program);
        var valkey = new Database([servers.Port], Number: 0, NeedsWait: true);
        await new GroupLoad(ours, producerCount: 0).RateAsync(warmUp);

        Console.WriteLine("| entries a second | GossipCluster | Valkey | ratio (range) |");
        await CompareAsync("the consumers add", ours, valkey, database => new GroupLoad(database, producerCount: 0).RateAsync(RoundTime));
        await CompareAsync("8 producers add", ours, valkey, database => new GroupLoad(database, producerCount: 8).RateAsync(RoundTime));
    }

    private static async Task CompareSizesAsync(Database database, LargeKey key)
    {
        using var client = await database.ConnectAsync();
        foreach (var pipeline in key.Fill(key.Size).Concat(key.Fill(key.Size / 10))) await database.RunAsync(client, pipeline);
        await CompareAsync(key.Name, key.Size, key.Size / 10, async size =>
        {
            var time = TimeSpan.Zero;
            for (var count = 0; count < CommandsInRound; count++)
            {
                var (before, measured) = key.Next(size);
                await database.RunAsync(client, before);
                var start = Stopwatch.GetTimestamp();
                await database.RunAsync(client, measured);
                time += Stopwatch.GetElapsedTime(start);
            }

            return time.TotalMicroseconds / CommandsInRound;
        });
    }

    /// <summary>Prints the round with the median ratio. The first round only warms up.</summary>
    private static async Task CompareAsync<T>(string name, T subject, T baseline, Func<T, Task<double>> measure)
    {
        List<(double Own, double Baseline)> rounds = [];
        for (var round = 0; round <= RoundCount; round++) rounds.Add((await measure(subject), await measure(baseline)));

        var sorted = rounds.Skip(1).OrderBy(RatioOf).ToList();
        var median = sorted[RoundCount / 2];
        var range = Invariant($"{RatioOf(sorted[0]):0.00} to {RatioOf(sorted[^1]):0.00}");
        Console.WriteLine(Invariant($"| {name} | {median.Own:N0} | {median.Baseline:N0} | {RatioOf(median):0.00} ({range}) |"));

        static double RatioOf((double Own, double Baseline) round) => round.Own / round.Baseline;
    }
}
