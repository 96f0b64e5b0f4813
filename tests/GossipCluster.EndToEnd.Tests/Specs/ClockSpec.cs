using System.Globalization;
using System.Net.Http.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>A node whose machine has a wrong clock uses the time of the cluster.</summary>
public sealed class ClockSpec : MultiNodeSpec
{
    [Fact(DisplayName = "Clocks that are hours apart, and a clock that jumps back, change no result")]
    public async Task Clocks_hours_apart()
    {
        OwnClock.Require();
        TakesLong();
        using var ahead = new OwnClock(TimeSpan.FromHours(5));
        using var behind = new OwnClock(TimeSpan.FromHours(-7));
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ["n3"],
            LinkFaults = true,
            EnvironmentOf = name => name switch { "n2" => ahead.Environment, "n3" => behind.Environment, _ => new Dictionary<string, string>(StringComparer.Ordinal) },
        });
        var all = new WriteOptions { W = Quorum.All };

        // A write replaces the value that its client has read, even if the clock of the node is behind.
        for (var round = 0; round < 2; round++)
        {
            foreach (var node in cluster)
            {
                await node.Client.Registers.AssignAsync("b", "k", $"{node.Name}-{round}", all, Cancel);
                await node.Client.Counters.IncrementAsync("b", "k", 1, all, Cancel);
                await node.Client.Sets.AddAsync("b", "k", $"{node.Name}-{round}", all, Cancel);
                foreach (var reader in cluster)
                {
                    Assert.Equal($"{node.Name}-{round}", (await reader.Client.Registers.ReadAsync("b", "k", cancel: Cancel)).Value);
                }
            }

            ahead.Set(TimeSpan.FromHours(-9));
        }

        Assert.Equal(6, (await cluster[0].Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);

        // The node whose clock is behind removes the element, and it stays removed.
        var set = await cluster[2].Client.Sets.ReadAsync("b", "k", cancel: Cancel);
        Assert.Equal(6, set.Value!.Count);
        await cluster[2].Client.Sets.UpdateAsync("b", "k", Operation.Remove(set.Value!), new WriteOptions { Context = set.Context, W = Quorum.All }, Cancel);

        // Handoff and syncs do not depend on system clocks, so a jump while a node is away has no effect.
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[1], 200, 1, Cancel);
        ahead.Set(TimeSpan.FromHours(30));
        behind.Set(TimeSpan.FromHours(3));
        await Healing.IncrementAsync(cluster[1], 200, 1, Cancel);
        ahead.Set(TimeSpan.Zero);
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster)
        {
            await Healing.AssertCountersAsync(node, 200, 2, Cancel);
            Assert.Empty((await node.Client.Sets.ReadAsync("b", "k", cancel: Cancel)).Value!);
        }
    }

    [Fact(DisplayName = "Of two register writes on both sides of a split, the later one wins, although the other side's clock is ahead")]
    public async Task The_later_write_wins()
    {
        OwnClock.Require();
        TakesLong();
        using var ahead = new OwnClock(TimeSpan.FromHours(5));
        var cluster = await StartCompleteAsync(2, new ClusterPlan
        {
            LinkFaults = true,
            Redis = true,
            EnvironmentOf = name => name == "n2" ? ahead.Environment : new Dictionary<string, string>(StringComparer.Ordinal),
        });
        await cluster.Links.CutAsync(cluster[0], cluster[1]);
        await cluster[1].Client.Registers.AssignAsync("b", "k", "first, by a clock that is ahead", cancel: Cancel);
        var firstAt = await TimeOfAsync(cluster[1]);
        await Eventually.TrueAsync(async _ => await TimeOfAsync(cluster[0]) > firstAt ? null : "n1 is behind", Patience, Cancel);
        await cluster[0].Client.Registers.AssignAsync("b", "k", "second", cancel: Cancel);
        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster)
        {
            var read = await node.Client.Registers.ReadAsync("b", "k", new ReadOptions { R = Quorum.One }, Cancel);
            Assert.Equal("second", read.Value);
        }
    }

    [Theory(DisplayName = "A node whose clock jumps by a day, or starts so, does not write, delete or decide by that time")]
    [InlineData(24)]
    [InlineData(-24)]
    public async Task A_jump_does_no_damage(int hours)
    {
        OwnClock.Require();
        TakesLong();
        using var clock = new OwnClock(TimeSpan.Zero);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ["n3"],
            Redis = true,
            Extra = ["--partitions", "8"],
            EnvironmentOf = name => name == "n3" ? clock.Environment : new Dictionary<string, string>(StringComparer.Ordinal),
        });
        using var healthy = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        foreach (var key in Keys) await healthy.RunAsync($"RPUSH jobs{key} a b c; EXPIRE jobs{key} 3600");

        clock.Set(TimeSpan.FromHours(hours));
        await AssertUnharmedAsync(cluster, round: "a");
        await Doctor.FindsAsync(cluster[0], ["clock-skew n3"], Cancel);

        await cluster[2].KillAsync();
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await AssertUnharmedAsync(cluster, round: "b");

        clock.Set(TimeSpan.Zero);
        await Doctor.FindsAsync(cluster[0], [], Cancel);
        foreach (var key in Keys) Assert.Equal(":1", await healthy.RunAsync($"PEXPIRE a{key} 1"));
        foreach (var key in Keys) await Eventually.EqualAsync(":0", _ => healthy.RunAsync($"EXISTS a{key}"), Patience, Cancel);
    }

    [Theory(DisplayName = "If two of three nodes start again and one of their clocks is wrong, both use the right one")]
    [InlineData(24)]
    [InlineData(-24)]
    public async Task A_start_without_a_majority_of_clocks(int hours)
    {
        OwnClock.Require();
        TakesLong();
        using var clock = new OwnClock(TimeSpan.Zero);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ["n2", "n3"],
            Redis = true,
            Extra = ["--partitions", "8"],
            EnvironmentOf = name => name == "n3" ? clock.Environment : new Dictionary<string, string>(StringComparer.Ordinal),
        });
        await Eventually.TrueAsync(_ => Task.FromResult(HasTimeOnDisk(cluster[0]) ? null : "n1 has written no time"), Patience, Cancel);
        await cluster[0].StopAsync();
        await cluster[1].KillAsync();
        await cluster[2].KillAsync();
        clock.Set(TimeSpan.FromHours(hours));

        await cluster[0].RestartAsync();
        await cluster[2].RestartAsync();
        await cluster[0].WaitReadyAsync(Patience, Cancel);
        await cluster[2].WaitReadyAsync(Patience, Cancel);

        await Eventually.TrueAsync(async _ => IsNear(await TimeOfAsync(cluster[2])) ? null : "n3 uses its own clock", Patience, Cancel);
        Assert.True(IsNear(await TimeOfAsync(cluster[0])));
    }

    [Fact(DisplayName = "A node that starts alone with a fast clock accepts idempotency keys once it has met the others")]
    public async Task A_start_alone()
    {
        OwnClock.Require();
        TakesLong();
        using var clock = new OwnClock(TimeSpan.Zero);
        var cluster = await StartCompleteAsync(2, new ClusterPlan
        {
            Processes = ["n2"],
            LinkFaults = true,
            Extra = ["--partitions", "8"],
            EnvironmentOf = name => name == "n2" ? clock.Environment : new Dictionary<string, string>(StringComparer.Ordinal),
        });
        await cluster.Links.CutAsync(cluster[0], cluster[1]);
        await cluster[1].KillAsync();
        clock.Set(TimeSpan.FromDays(1));
        await cluster[1].RestartAsync();
        await cluster[1].WaitReadyAsync(Patience, Cancel);
        await cluster[1].Client.Counters.IncrementAsync("b", "k", 1, cancel: Cancel);

        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        using var http = new HttpClient { BaseAddress = cluster[1].Url };
        http.DefaultRequestHeaders.Add("Idempotency-Key", Guid.CreateVersion7().ToString());
        using var answer = await http.PostAsJsonAsync("/types/counters/buckets/b/datatypes/k", 1, Cancel);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }

    [Fact(DisplayName = "A single node follows its clock, and keys that it wrote before the clock was set back can expire")]
    public async Task A_single_node()
    {
        OwnClock.Require();
        TakesLong();
        using var clock = new OwnClock(TimeSpan.FromDays(1));
        var cluster = await StartCompleteAsync(1, new ClusterPlan { Redis = true, EnvironmentOf = _ => clock.Environment });
        using var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await redis.RunAsync("SET k v");

        clock.Set(TimeSpan.Zero);
        await Eventually.TrueAsync(async _ => IsNear(await TimeOfAsync(cluster[0])) ? null : "the node is ahead", Patience, Cancel);

        Assert.Equal(":1", await redis.RunAsync("PEXPIRE k 1"));
        await Eventually.EqualAsync(":0", _ => redis.RunAsync("EXISTS k"), Patience, Cancel);
        await cluster.Client.Counters.IncrementAsync("b", "k", 1, cancel: Cancel);
        Assert.Equal(1, (await cluster.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    /// <summary>Enough keys that n3 decides for some of them.</summary>
    private static IEnumerable<int> Keys => Enumerable.Range(0, 20);

    private static async Task AssertUnharmedAsync(ProcessCluster cluster, string round)
    {
        using var healthy = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        using var wrong = await RedisClient.ConnectAsync(cluster[2].RedisPort);
        foreach (var key in Keys)
        {
            Assert.Equal("+OK", await wrong.RunAsync($"SET {round}{key} v"));
            Assert.Equal("+OK", await healthy.RunAsync($"SET lock-{round}{key} me NX EX 600"));
            var left = await healthy.RunAsync($"TTL lock-{round}{key}");
            Assert.InRange(int.Parse(left[1..], CultureInfo.InvariantCulture), 1, 602);
            Assert.Equal(round, await healthy.RunAsync($"LPOP jobs{key}"));
        }

        // The client dates its idempotency keys by the answers of the node.
        await cluster[2].Client.Counters.IncrementAsync("b", round, 1, cancel: Cancel);
        using var http = new HttpClient();
        using var answer = await http.GetAsync(new Uri(cluster[2].Url, "/ping"), Cancel);
        Assert.True(IsNear(answer.Headers.Date!.Value), $"Date: {answer.Headers.Date}");
    }

    private static bool HasTimeOnDisk(ClusterNode node) => Directory.EnumerateFiles(node.DataFolder, "*-wal", SearchOption.AllDirectories)
        .Any(log => File.ReadAllBytes(log).AsSpan().IndexOf("confirmed-time"u8) >= 0);

    private static bool IsNear(DateTimeOffset time) => (time - DateTimeOffset.UtcNow).Duration() < TimeSpan.FromHours(1);

    private static async Task<DateTimeOffset> TimeOfAsync(ClusterNode node)
    {
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        var parts = (await redis.RunAsync("TIME")).Trim('*', '[', ']').Split(' ');
        var numbers = Array.ConvertAll(parts, part => long.Parse(part, CultureInfo.InvariantCulture));
        return DateTimeOffset.FromUnixTimeSeconds(numbers[0]).AddMicroseconds(numbers[1]);
    }
}
