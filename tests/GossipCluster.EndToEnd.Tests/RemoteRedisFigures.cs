using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>One client uses a node of its own region and a Redis primary in the other region, in alternating rounds.</summary>
public sealed class RemoteRedisFigures : DistantRegions
{
    private const int Rounds = 4;
    private const int Keys = 1000;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(6);
    private static readonly string Value = new('v', 100);

    private readonly List<(string Name, double Milliseconds)> _times = [];

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task A_node_of_the_own_region_beside_a_Redis_primary_in_the_other()
    {
        using var primary = await RedisServer.StartAsync();
        await using var cable = ByteRelay.To("127.0.0.1", primary.Port);
        cable.Delay = RoundTrip / 2;
        var cluster = await StartRegionsAsync();
        MoveApart(cluster);
        using var local = await RedisClient.ConnectAsync(cluster[4].RedisPort);
        using var remote = await RedisClient.ConnectAsync(cable.Port);
        using var home = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        await RunAsync(local, "warm-up", WarmUp);
        await LockAsync(home, "warm-up", WarmUp);
        _times.Clear();

        for (var round = 0; round < Rounds; round++)
        {
            await RunAsync(local, "GossipCluster in the own region", RoundTime);
            await RunAsync(remote, "Redis primary in the other region", RoundTime);
            await LockAsync(home, "in the home region", RoundTime);
            await LockAsync(local, "outside the home region", RoundTime);
        }

        // This shows that the regions of the cluster are as far apart as the Redis primary.
        using var http = new HttpClient();
        using var all = new StringContent("""{"props":{"regions":"all"}}""", null, "application/json");
        (await http.PutAsync(new Uri(cluster[4].Url, "/types/redis/props"), all, Cancel)).EnsureSuccessStatusCode();
        await RunAsync(local, "GossipCluster with regions=all", RoundTime);
        foreach (var times in _times.GroupBy(time => time.Name, time => time.Milliseconds, StringComparer.Ordinal))
            PrintTimes(times.Key, times);
    }

    private async Task RunAsync(RedisClient client, string name, TimeSpan duration)
    {
        for (var (time, key) = (Stopwatch.StartNew(), 0); time.Elapsed < duration; key = (key + 1) % Keys)
        {
            await TimeAsync(client, $"SET, {name}", $"SET k{key} {Value}", "+OK");
            await TimeAsync(client, $"GET, {name}", $"GET k{key}", Value);
        }
    }

    private async Task LockAsync(RedisClient client, string name, TimeSpan duration)
    {
        for (var time = Stopwatch.StartNew(); time.Elapsed < duration;)
            await TimeAsync(client, $"SET NX, {name}", $"SET {Guid.NewGuid():N} {Value} NX", "+OK");
    }

    private async Task TimeAsync(RedisClient client, string label, string command, string expected)
    {
        var start = Stopwatch.GetTimestamp();
        var reply = await client.RunAsync(command);
        _times.Add((label, Stopwatch.GetElapsedTime(start).TotalMilliseconds));
        Assert.Equal(expected, reply);
    }
}
