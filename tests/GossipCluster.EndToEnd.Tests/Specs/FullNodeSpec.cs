using System.Globalization;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Nodes that large values, or their peers, have filled.</summary>
public sealed partial class FullNodeSpec : LimitedMemorySpec
{
    private static readonly string Megabyte = new('x', 1_000_000);

    [Fact(
        DisplayName = "A node that its peers have filled starts again, frees the keys that were deleted meanwhile, and takes writes",
        DisableParallelization = true)]
    public async Task A_small_node_among_large_ones()
    {
        TakesLong();
        var plan = new ClusterPlan { EnvironmentOf = name => HeapOf(name == "n3" ? 160 : 640), Redis = true };
        var cluster = await StartCompleteAsync(3, plan);
        var small = cluster[2];
        using var client = await ConnectAsync(cluster[0]);
        for (var key = 0; key < 200; key++) Assert.Equal("+OK", await client.RunAsync(Invariant($"SET key:{key % 160} {Megabyte}")));

        await AssertNeverOutOfMemoryAsync(cluster);
        await small.KillAsync();
        for (var key = 0; key < 130; key++)
        {
            var delete = Invariant($"DEL key:{key}");
            await Eventually.EqualAsync(true, async _ => await client.RunAsync(delete) is ":0" or ":1", Patience, Cancel);
        }

        await small.RestartAsync();

        using var own = await ConnectAsync(small);
        await Eventually.EqualAsync("+OK", _ => own.RunAsync("SET room again"), BarrierTimeout, Cancel);
        await Eventually.EqualAsync(0, _ => ExitCodeAsync(small, "entropy"), BarrierTimeout, Cancel);
        Assert.Equal(":0; :1000000", await own.RunAsync("STRLEN key:0; STRLEN key:159"));
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    [Fact(DisplayName = "A node whose limit was lowered says how much memory it needs, and starts with that")]
    public async Task A_lowered_limit()
    {
        TakesLong();
        var heap = 320;
        var cluster = await StartCompleteAsync(1, new ClusterPlan { EnvironmentOf = _ => HeapOf(heap), Redis = true });
        var node = cluster[0];
        using (var client = await ConnectAsync(node))
        {
            for (var key = 0; key < 150; key++) Assert.Equal("+OK", await client.RunAsync(Invariant($"SET key:{key} {Megabyte}")));
        }

        await node.KillAsync();
        heap = 128;
        await node.RestartAsync();
        using var http = new HttpClient { BaseAddress = node.Url };
        await Eventually.EqualAsync(true, async _ => Needed().IsMatch(await ReadinessAsync()), BarrierTimeout, Cancel);
        heap = int.Parse(Needed().Match(await ReadinessAsync()).Groups["heap"].Value, CultureInfo.InvariantCulture);
        Assert.DoesNotContain("Check the disk", await node.LogAsync(Cancel), StringComparison.Ordinal);
        Assert.InRange(heap, 200, 500);

        await node.KillAsync();
        await node.RestartAsync();

        using var again = await ConnectAsync(node);
        Assert.Equal(":1000000; :1000000; +OK", await again.RunAsync("STRLEN key:0; STRLEN key:149; SET room again"));

        async Task<string> ReadinessAsync()
        {
            try
            {
                using var answer = await http.GetAsync("/health/ready", Cancel);
                return await answer.Content.ReadAsStringAsync(Cancel);
            }
            catch (HttpRequestException)
            {
                return "The node does not listen yet.";
            }
        }
    }

    [Fact(
        DisplayName = "If two of three voters are full, a producer gets OOM, and scripts still finish jobs and release a lock",
        DisableParallelization = true)]
    public async Task A_full_queue()
    {
        TakesLong();
        var plan = new ClusterPlan { EnvironmentOf = name => HeapOf(name == "n1" ? 640 : 128), Redis = true };
        var cluster = await StartCompleteAsync(3, plan);
        using var producer = await ConnectAsync(cluster[0]);
        using var worker = await ConnectAsync(cluster[1]);
        await Eventually.EqualAsync("+OK; +OK", _ => producer.RunAsync("SELECT 16; SET lock mine"), Patience, Cancel);
        var add = Script("redis.call('set',ARGV[1],ARGV[2])", "return(redis.call('rpush','todo',ARGV[1]))");
        var jobs = 0;
        while (await producer.RunAsync(Invariant($"EVAL {add} 0 job:{jobs} {Megabyte[..100_000]}")) is var reply && !IsOom(reply))
        {
            Assert.StartsWith(":", reply, StringComparison.Ordinal);
            jobs++;
        }

        var release = Script("if(redis.call('get','lock')=='mine')then", "return(redis.call('del','lock'))", "end");
        var take = Script("local\tjob=redis.call('rpoplpush','todo','doing')", "redis.call('set','holder',job)", "return(job)");
        var finish = Script("redis.call('del',redis.call('rpop','doing'))", "return(redis.call('incr','done'))");
        Assert.Equal("+OK; :1", await worker.RunAsync($"SELECT 16; EVAL {release} 0"));
        for (var done = 1; done <= jobs / 2; done++)
            Assert.Equal(Invariant($"job:{jobs - done}; :{done}"), await worker.RunAsync($"EVAL {take} 0; EVAL {finish} 0"));

        await Eventually.EqualAsync("+OK", _ => producer.RunAsync("SET room again"), Patience, Cancel);
        await AssertNeverOutOfMemoryAsync(cluster);

        static string Script(params string[] lines) => string.Join('\n', lines);
    }

    [GeneratedRegex(@"it needs about (?<heap>\d+) MiB", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Needed();
}
