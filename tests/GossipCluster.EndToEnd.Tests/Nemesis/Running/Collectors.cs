using System.Numerics;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>Increments a number through random nodes during the faults, while one client collects it again and again.</summary>
/// <remarks>All clients use the same key, so that resets meet increments. When it is full, they take a key of the next kind.</remarks>
internal sealed class Collectors(int seed, LoadGate gate, Func<IReadOnlyList<ClusterNode>> nodes)
{
    private const int IncrementerCount = 3;
    private static readonly TimeSpan IncrementPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CollectionPause = TimeSpan.FromMilliseconds(100);

    private static readonly INumberRequests[] Kinds =
    [
        RedisNumberRequests.String, HttpNumberRequests.Counter, RedisNumberRequests.Field, HttpNumberRequests.MapCounter,
        RedisNumberRequests.Score,
    ];

    private readonly Lock _lock = new();
    private readonly List<Target> _targets = [TargetAt(0)];

    /// <summary>Sends requests until <paramref name="faults"/> has ended.</summary>
    public Task RunAsync(Task faults, CancellationToken cancel)
    {
        var incrementers = Enumerable.Range(1, IncrementerCount).Select(client => RepeatAsync(client, IncrementAsync, IncrementPause));
        return Task.WhenAll([.. incrementers, RepeatAsync(0, CollectAsync, CollectionPause)]);

        async Task RepeatAsync(int client, Func<Random, CancellationToken, Task> step, TimeSpan pause)
        {
            var random = new Random(unchecked((seed * 397) ^ client));
            while (!faults.IsCompleted)
            {
                using (await gate.EnterAsync(cancel)) await step(random, cancel);
                await Task.Delay(pause, cancel);
            }
        }
    }

    /// <summary>When all replicas are equal: checks every number on every member. Returns a summary.</summary>
    public async Task<string> CheckAsync(IReadOnlyList<ClusterNode> members, TimeSpan patience, CancellationToken cancel)
    {
        foreach (var (requests, number) in _targets)
        {
            List<long> rests = [];
            foreach (var node in members) rests.Add(await ReadAsync(requests, node, number.Key, patience, cancel));
            Assert.True(rests.Distinct().Count() == 1, $"The members read {string.Join(", ", rests)}.\n{number}");

            var sentences = number.Check(rests[0]).Select(violation => violation.Sentence).ToList();
            Assert.True(sentences.Count == 0, $"{string.Join('\n', sentences)}\n{number}");
        }

        Assert.Contains(_targets, target => target.Number.Collected != 0);
        return string.Join('\n', _targets.GroupBy(target => target.Requests.Name, target => target.Number).Select(SummaryOf));
    }

    private Task IncrementAsync(Random random, CancellationToken cancel)
    {
        var (target, amount) = NextIncrement();
        return target.Requests.IncrementAsync(AnyNode(random), target.Number, amount, cancel);
    }

    private Task CollectAsync(Random random, CancellationToken cancel)
    {
        Target target;
        lock (_lock) target = _targets[^1];
        return target.Requests.CollectAsync(() => AnyNode(random), target.Number, cancel);
    }

    private (Target Target, long Amount) NextIncrement()
    {
        lock (_lock)
        {
            while (true)
            {
                if (_targets[^1].Number.NextAmount() is { } amount) return (_targets[^1], amount);
                _targets.Add(TargetAt(_targets.Count));
            }
        }
    }

    private ClusterNode AnyNode(Random random)
    {
        var all = nodes();
        return all[random.Next(all.Count)];
    }

    private static Target TargetAt(int index)
    {
        var requests = Kinds[index % Kinds.Length];
        return new Target(requests, new CollectedNumber($"collected-{requests.Name}-{index}"));
    }

    private static async Task<long> ReadAsync(
        INumberRequests requests, ClusterNode node, string key, TimeSpan patience, CancellationToken cancel)
    {
        long? value = null;
        await Eventually.TrueAsync(
            async token =>
            {
                value = await requests.ReadAsync(node, key, token);
                return value is null ? $"{node.Name} does not answer a read of {key}" : null;
            },
            patience,
            cancel);
        return value!.Value;
    }

    private static string SummaryOf(IGrouping<string, CollectedNumber> kind)
    {
        var acknowledged = Count(number => number.Acknowledged);
        var collected = Count(number => number.Acknowledged & number.Collected);
        var excused = Count(number => number.Excused);
        return $"{kind.Key}: of {acknowledged} acknowledged increments, {collected} were collected, and {excused} may have been";

        int Count(Func<CollectedNumber, long> increments) => kind.Sum(number => BitOperations.PopCount((ulong)increments(number)));
    }

    private sealed record Target(INumberRequests Requests, CollectedNumber Number);
}
