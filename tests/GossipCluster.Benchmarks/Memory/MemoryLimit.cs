using System.CommandLine;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Memory;

/// <summary>The commands that run nodes under a hard limit of their heap.</summary>
internal static class MemoryLimit
{
    private const int RedisKeys = 200_000;

    private static readonly Argument<string> Node = new("node") { Description = "The folder of a published node." };
    private static readonly Option<long> Heap = new("--heap") { Description = "The limit in MiB.", DefaultValueFactory = _ => 384 };
    private static readonly Option<long> Keys = new("--keys") { Description = "The most keys.", DefaultValueFactory = _ => long.MaxValue };
    private static readonly Option<int> Nodes = new("--nodes") { DefaultValueFactory = _ => 3 };

    private static readonly Option<string> Data = new("--data")
    {
        Description = $"Of {string.Join(',', KeyLoad.All.Select(load => load.Name))}.",
        DefaultValueFactory = _ => "counters",
    };

    private static readonly Option<string> Steps = new("--steps")
    {
        Description = $"What follows the filling, of {string.Join(',', LimitedCluster.StepNames)}.",
        DefaultValueFactory = _ => "overwrite,backup,refill,compaction",
    };

    public static Task<int> RunAsync(string[] args)
    {
        var capacity = new Command("capacity", "Fills one node, and compares its keys with Redis's.") { Node, Heap, Data };
        capacity.SetAction(CompareAsync);
        var margin = new Command("margin", "Fills a cluster, and reports its memory in ordinary operations.")
        {
            Node, Heap, Data, Keys, Nodes, Steps,
        };
        margin.SetAction(OperateAsync);
        return new RootCommand { capacity, margin }.Parse(args).InvokeAsync();
    }

    private static async Task CompareAsync(ParseResult parsed, CancellationToken cancel)
    {
        foreach (var load in LoadsOf(parsed))
        {
            await using var cluster = new LimitedCluster(parsed.GetValue(Node)!, 1, parsed.GetValue(Heap), load, cancel);
            await cluster.FillAsync(long.MaxValue);
            var ofRedis = (parsed.GetValue(Heap) << 20) / await BytesInRedisAsync(load);
            Console.WriteLine(Invariant($"{load.Name}: {cluster.Keys:N0} keys, Redis {ofRedis:N0}: {cluster.Keys / ofRedis:0.00}"));
        }
    }

    private static async Task OperateAsync(ParseResult parsed, CancellationToken cancel)
    {
        foreach (var load in LoadsOf(parsed))
        {
            var folder = parsed.GetValue(Node)!;
            await using var cluster = new LimitedCluster(folder, parsed.GetValue(Nodes), parsed.GetValue(Heap), load, cancel);
            await cluster.FillAsync(parsed.GetValue(Keys));
            foreach (var step in parsed.GetValue(Steps)!.Split(',')) await cluster.RunAsync(step);
        }
    }

    private static IEnumerable<KeyLoad> LoadsOf(ParseResult parsed) =>
        parsed.GetValue(Data)!.Split(',').Select(name => KeyLoad.All.Single(load => load.Name == name));

    private static async Task<double> BytesInRedisAsync(KeyLoad load)
    {
        using var redis = await RedisServer.StartAsync();
        var before = await UsedAsync();
        await load.RunAsync([redis.Port], RedisKeys, number => number);
        return (await UsedAsync() - before) / RedisKeys;

        async Task<double> UsedAsync()
        {
            var info = await redis.Client.RunAsync("INFO memory");
            var digits = info.Split("used_memory:")[1].TakeWhile(char.IsAsciiDigit);
            return double.Parse(string.Concat(digits), CultureInfo.InvariantCulture);
        }
    }
}
