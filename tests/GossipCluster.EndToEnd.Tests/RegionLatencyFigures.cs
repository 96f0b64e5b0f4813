using System.Collections.Concurrent;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Measures two regions of three nodes with and without a delay between them, in alternating rounds.</summary>
public sealed class RegionLatencyFigures : DistantRegions
{
    private const int Rounds = 4;
    private const int Keys = 1000;
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<string, ConcurrentBag<double>> _times = new(StringComparer.Ordinal);
    private string _round = string.Empty;

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Requests_and_the_time_until_the_other_region_has_a_write()
    {
        // A connection keeps its delay, so each latency needs a cluster of its own.
        var (near, far) = (await StartRegionsAsync(), await StartRegionsAsync());
        MoveApart(far);
        for (var round = -1; round < Rounds; round++)
        {
            if (round == 0) _times.Clear();
            await RunRoundAsync(near, "no delay");
            await RunRoundAsync(far, "80 ms apart");
        }

        foreach (var (name, times) in _times.OrderBy(entry => entry.Key, StringComparer.Ordinal)) PrintTimes(name, times);
    }

    private Task RunRoundAsync(ProcessCluster cluster, string name)
    {
        _round = name;
        return Task.WhenAll([.. cluster.Select(LoadAsync), FollowWritesAsync(cluster[0], cluster[4])]);
    }

    private async Task LoadAsync(ClusterNode node)
    {
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        for (var time = Stopwatch.StartNew(); time.Elapsed < RoundTime;)
        {
            var key = $"k{Stopwatch.GetTimestamp() % Keys}";
            await TimeAsync("HTTP write", () => node.Client.Counters.IncrementAsync("b", key, cancel: Cancel));
            await TimeAsync("HTTP read", () => node.Client.Counters.ReadAsync("b", key, cancel: Cancel));
            await TimeAsync("SET", async () => Assert.Contains("OK", await redis.RunAsync($"SET {key} v"), StringComparison.Ordinal));
            await TimeAsync("GET", () => redis.RunAsync($"GET {key}"));
            await Task.Delay(Pause, Cancel);
        }
    }

    private async Task FollowWritesAsync(ClusterNode from, ClusterNode to)
    {
        using var writer = await RedisClient.ConnectAsync(from.RedisPort);
        using var reader = await RedisClient.ConnectAsync(to.RedisPort);
        for (var time = Stopwatch.StartNew(); time.Elapsed < RoundTime;)
        {
            var key = $"new{Stopwatch.GetTimestamp()}";
            await writer.RunAsync($"SET {key} arrived");
            await TimeAsync("visible in the other region", async () =>
            {
                while (!(await reader.RunAsync($"GET {key}")).Contains("arrived", StringComparison.Ordinal)) await Task.Delay(2, Cancel);
            });
            await Task.Delay(Pause, Cancel);
        }
    }

    private async Task TimeAsync(string name, Func<Task> request)
    {
        var start = Stopwatch.GetTimestamp();
        await request();
        _times.GetOrAdd($"{name}, {_round}", _ => []).Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
    }
}
