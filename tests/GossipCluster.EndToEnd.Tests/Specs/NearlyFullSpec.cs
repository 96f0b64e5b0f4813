using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Operations on nodes that have taken as many keys as they accept.</summary>
public sealed class NearlyFullSpec : MultiNodeSpec
{
    private const int HeapBytes = 128 << 20;
    private const int Pipeline = 50;

    private static readonly string Value = new('x', 1000);

    [Fact(
        DisplayName = "Full nodes refill a lost disk, and a leave that does not fit waits for deletes. No node runs out of memory",
        DisableParallelization = true)]
    public async Task A_refill_and_a_leave()
    {
        TakesLong();
        var limit = new Dictionary<string, string>(StringComparer.Ordinal) { ["DOTNET_GCHeapHardLimit"] = Invariant($"0x{HeapBytes:x}") };
        var cluster = await StartCompleteAsync(4, new ClusterPlan { Environment = limit, Redis = true });
        using var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET first value"), Patience, Cancel);
        var written = await FillAsync(redis);
        var leaving = cluster[3];

        await leaving.KillAsync();
        await leaving.RestartAsync(emptyDisk: true);
        await WaitUntilHealthyAsync(cluster[0]);

        Assert.Equal(0, (await GossipCli.RunAsync(leaving, ["cluster", "leave", leaving.Name], Patience, Cancel)).ExitCode);
        await Eventually.EqualAsync(true, _ => Task.FromResult(HasLogged(cluster, "Memory is full")), Patience, Cancel);
        var kept = written.Where(key => key % 2 == 0).ToList();
        await DeleteAsync(redis, written.Except(kept));
        await WaitUntilHealthyAsync(cluster[0]);
        await leaving.KillAsync();

        foreach (var keys in kept.Chunk(Pipeline))
        {
            var replies = await RunAsync(redis, keys.Select(key => Invariant($"STRLEN key:{key}")));
            Assert.All(replies, reply => Assert.Equal(":1000", reply));
        }

        Assert.False(HasLogged(cluster, "OutOfMemory"), cluster.Logs());
    }

    /// <summary>Writes until a write is refused. Returns the keys that were acknowledged.</summary>
    private static async Task<List<int>> FillAsync(RedisClient redis)
    {
        var written = new List<int>();
        for (var first = 0; ; first += Pipeline)
        {
            var keys = Enumerable.Range(first, Pipeline).ToArray();
            var replies = await RunAsync(redis, keys.Select(key => Invariant($"SET key:{key} {Value}")));
            written.AddRange(keys.Where(key => replies[key - first] == "+OK"));
            if (replies.Exists(reply => reply.StartsWith("-OOM", StringComparison.Ordinal))) return written;
        }
    }

    private static async Task DeleteAsync(RedisClient redis, IEnumerable<int> keys)
    {
        foreach (var some in keys.Chunk(Pipeline))
            await Eventually.EqualAsync(true, _ => TryDeleteAsync(some), Patience, Cancel);

        async Task<bool> TryDeleteAsync(int[] some) =>
            (await RunAsync(redis, some.Select(key => Invariant($"DEL key:{key}")))).TrueForAll(reply => reply.StartsWith(':'));
    }

    private static async Task<List<string>> RunAsync(RedisClient redis, IEnumerable<string> commands)
    {
        var lines = commands.Select(command => command + "\r\n").ToList();
        await redis.SendAsync(string.Concat(lines));
        var replies = new List<string>();
        while (replies.Count < lines.Count) replies.Add(await redis.ReadAsync());
        return replies;
    }

    private static Task WaitUntilHealthyAsync(ClusterNode node) => Eventually.EqualAsync(
        0, async cancel => (await GossipCli.RunAsync(node, ["cluster", "status"], Patience, cancel)).ExitCode, BarrierTimeout, Cancel);

    private static bool HasLogged(ProcessCluster cluster, string text) =>
        cluster.Logs(linesEach: 10_000).Contains(text, StringComparison.Ordinal);
}
