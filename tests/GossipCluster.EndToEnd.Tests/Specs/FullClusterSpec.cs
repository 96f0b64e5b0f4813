using System.Collections.Concurrent;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>A cluster that clients have filled. GOSSIPCLUSTER_HEAP_MIB sets the memory of each node.</summary>
public sealed class FullClusterSpec : LimitedMemorySpec
{
    private const int Pipeline = 20;

    private static readonly int[] Weights = [50, 75, 100, 150, 200];
    private static readonly TimeSpan LongPatience = TimeSpan.FromMinutes(10);

    private static readonly int HeapMiB =
        int.Parse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_HEAP_MIB") ?? "160", CultureInfo.InvariantCulture);

    private readonly ConcurrentDictionary<int, string> _setReplies = [];
    private int _lastKey;

    private IEnumerable<int> Acknowledged => _setReplies.Where(set => set.Value == "+OK").Select(set => set.Key);

    [Fact(
        DisplayName = "Five full nodes of unequal weights restart, one is replaced, and deletes make room. No write is lost",
        DisableParallelization = true)]
    public async Task Restarts_a_replacement_and_deletes()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(Weights.Length, new ClusterPlan
        {
            Environment = HeapOf(HeapMiB),
            ExtraOf = name => ["--weight", Invariant($"{Weights[name[1] - '1']}")],
            Redis = true,
            IsPatient = true,
        });

        await Task.WhenAll(cluster.Select(FillAsync));
        await NoteAsync("filled", cluster);
        foreach (var node in cluster)
        {
            await AssertNeverOutOfMemoryAsync([node]);
            await node.KillAsync();
            await node.RestartAsync();
            await node.WaitReadyAsync(LongPatience, Cancel);
        }

        await NoteAsync("restarted", cluster);
        await AssertNeverOutOfMemoryAsync(cluster);
        var replaced = cluster[3];
        await replaced.KillAsync();
        await replaced.RestartAsync(emptyDisk: true);
        await replaced.WaitReadyAsync(LongPatience, Cancel);
        await Eventually.EqualAsync(true, _ => IsRefillingAsync(replaced), LongPatience, Cancel);
        await NoteAsync("replaced", cluster);

        // While one primary of a key is empty and another is full, a delete takes effect but cannot be confirmed.
        using var client = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        var oddKeys = Enumerable.Sequence(1, _lastKey - 1, 2);
        var deleteReplies = await RunUntilAsync(client, oddKeys, key => $"DEL key:{key}", reply => reply is ":0" or ":1");
        await NoteAsync("deleted", cluster);

        foreach (var node in cluster)
        {
            using var writer = await ConnectAsync(node);
            await RunUntilAsync(writer, Enumerable.Range(0, 200), key => $"SET {node.Name}:{key} again", reply => reply == "+OK");
        }

        await Eventually.EqualAsync(0, _ => ExitCodeAsync(cluster[0], "cluster", "status"), LongPatience, Cancel);
        await NoteAsync("healed", cluster);
        foreach (var keys in Acknowledged.Where(key => key % 2 == 0).Chunk(Pipeline))
            Assert.Equal(keys.Select(ValueOf), await RunAllAsync(client, keys.Select(key => Invariant($"GET key:{key}"))));

        await AssertDeletedAsync(client, deleteReplies);
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    /// <summary>Most values have a 16,000th of the memory, and some 1 MB. Deleted and kept keys have the same sizes.</summary>
    private static string ValueOf(int key) => Invariant($"{key}").PadRight(key / 2 % 200 == 199 ? 1_000_000 : 64 * HeapMiB, 'x');

    /// <summary>Sends all commands, and repeats those with another reply than the wanted one. Returns the last reply of each key.</summary>
    private static async Task<Dictionary<int, string>> RunUntilAsync(
        RedisClient client, IEnumerable<int> keys, Func<int, FormattableString> command, Func<string, bool> isDone)
    {
        var left = keys.ToList();
        Dictionary<int, string> lastReplies = [];
        await Eventually.EqualAsync(string.Empty, _ => TryAsync(), LongPatience, Cancel);
        return lastReplies;

        async Task<string> TryAsync()
        {
            foreach (var some in left.Chunk(10 * Pipeline))
            {
                var replies = await RunAllAsync(client, some.Select(key => Invariant(command(key))));
                foreach (var (key, reply) in some.Zip(replies)) lastReplies[key] = reply;
            }

            left.RemoveAll(key => isDone(lastReplies[key]));
            return left.Select(key => lastReplies[key]).FirstOrDefault(string.Empty);
        }
    }

    /// <summary>True once half of the memory is in use again, so that the deletes meet transfers that are under way.</summary>
    private static async Task<bool> IsRefillingAsync(ClusterNode node) => await PercentAsync(node) > 50;

    private static async Task<long> PercentAsync(ClusterNode node)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        return 100 * long.Parse(await InfoAsync(client, "used_memory"), CultureInfo.InvariantCulture) / ((long)HeapMiB << 20);
    }

    /// <summary>A key stays only if its delete has not seen it.</summary>
    /// <remarks>A delete can miss a write that was not acknowledged, or that only a slow primary has. It then replies 0.</remarks>
    private async Task AssertDeletedAsync(RedisClient client, Dictionary<int, string> deleteReplies)
    {
        List<int> remaining = [];
        foreach (var keys in deleteReplies.Keys.Chunk(10 * Pipeline))
        {
            var replies = await RunAllAsync(client, keys.Select(key => Invariant($"EXISTS key:{key}")));
            remaining.AddRange(keys.Where((_, place) => replies[place] != ":0"));
        }

        foreach (var key in remaining)
            TestContext.Current.TestOutputHelper?.WriteLine(Invariant($"key:{key} stays: {_setReplies[key]}, then {deleteReplies[key]}"));

        Assert.DoesNotContain(remaining, key => deleteReplies[key] != ":0");
        Assert.DoesNotContain(remaining, key => IsOom(_setReplies[key]));
        Assert.InRange(remaining.Intersect(Acknowledged).Count(), 0, deleteReplies.Count / 100);
    }

    private async Task NoteAsync(string step, ProcessCluster cluster)
    {
        var percents = string.Join(' ', await Task.WhenAll(cluster.Select(PercentAsync)));
        TestContext.Current.TestOutputHelper?.WriteLine(
            Invariant($"{TimeProvider.System.GetUtcNow():T} {step}: {Acknowledged.Count()} keys, memory {percents} %"));
    }

    /// <summary>Writes through a node until it has refused most writes of ten pipelines in a row.</summary>
    private async Task FillAsync(ClusterNode node)
    {
        using var client = await ConnectAsync(node);
        for (var refusedInARow = 0; refusedInARow < 10;)
        {
            int[] keys = [.. Enumerable.Range(Interlocked.Add(ref _lastKey, Pipeline) - Pipeline, Pipeline)];
            var replies = await RunAllAsync(client, keys.Select(key => Invariant($"SET key:{key} {ValueOf(key)}")));
            foreach (var (key, reply) in keys.Zip(replies)) _setReplies[key] = reply;
            refusedInARow = 2 * replies.Count(IsOom) > Pipeline ? refusedInARow + 1 : 0;
        }
    }
}
