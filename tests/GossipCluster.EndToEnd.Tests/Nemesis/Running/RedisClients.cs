using System.Collections.Concurrent;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>Sends Redis commands to random nodes during the faults. Acknowledged commands must take effect once, refused ones never, and a transaction as a whole.</summary>
internal sealed class RedisClients(LoadGate gate, Func<IReadOnlyList<ClusterNode>> nodes)
{
    private const int ClientCount = 2;
    private const int KeyCount = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>For each write: true if it was acknowledged, false if it was refused, and null if the client cannot know.</summary>
    private readonly ConcurrentDictionary<(string Key, int Number), bool?> _writes = new();

    /// <summary>For each member that a client tried to remove: true if the reply says that it was removed.</summary>
    private readonly ConcurrentDictionary<(string Key, int Number), bool> _removes = new();
    private int _lastNumber;

    public Task RunAsync(Task faults, CancellationToken cancel) => Task.WhenAll(Enumerable.Range(0, ClientCount).Select(async seed =>
    {
        var random = new Random(seed);
        while (!faults.IsCompleted)
        {
            using (await gate.EnterAsync(cancel)) await WriteAsync(random, Interlocked.Increment(ref _lastNumber));
            await Task.Delay(Pause, cancel);
        }
    }));

    /// <summary>When all replicas are equal: checks every key on every member. Returns a summary.</summary>
    public async Task<string> CheckAsync(IReadOnlyList<ClusterNode> members, TimeSpan patience, CancellationToken cancel)
    {
        foreach (var (node, key) in members.SelectMany(node => _writes.Keys.Select(write => (node, write.Key)).Distinct()))
        {
            string? reply = null;
            var command = key[0] switch { 'h' => $"HMGET {key} a b", 'l' => $"LRANGE {key} 0 -1", _ => $"SMEMBERS {key}" };
            await Eventually.EqualAsync(true, async _ => (reply = await SendAsync(node, command)) is ['*', ..], patience, cancel);
            Check(key, NumbersOf(reply!));
        }

        int Count(bool? outcome) => _writes.Values.Count(one => one == outcome);
        Assert.NotEqual(0, Count(true));
        return $"Redis: {Count(true)} writes were acknowledged, {Count(false)} refused, and {Count(null)} had no clear answer";
    }

    private void Check(string key, int[] values)
    {
        var writes = _writes.Where(write => write.Key.Key == key && write.Value != false).ToList();
        if (key[0] == 'h')
        {
            Assert.InRange(Assert.Single(values.Distinct()), writes.Count(write => write.Value == true), writes.Count);
            return;
        }

        Assert.Empty(writes.Where(write => write.Value == true && !_removes.ContainsKey(write.Key)).Select(write => write.Key.Number).Except(values));
        Assert.Equal(values, values.Intersect(writes.Where(write => !_removes.GetValueOrDefault(write.Key)).Select(write => write.Key.Number)));
    }

    private async Task WriteAsync(Random random, int number)
    {
        var key = $"{"hls"[random.Next(3)]}{random.Next(KeyCount)}";
        var commands = key[0] switch { 'h' => $"MULTI; HINCRBY {key} a 1; HINCRBY {key} b 1; EXEC", 'l' => $"RPUSH {key} {number}", _ => $"SADD {key} {number}" };
        var reply = await SendAsync(AnyNode(), commands);
        var changedNothing = reply?.Split(' ')[0] is null or "-TRYAGAIN" or "-LOADING" or "-EXECABORT";
        _writes[(key, number)] = changedNothing ? false : reply![0] is ':' or '*' ? true : null;
        Assert.False(reply?.Contains("-ERR", StringComparison.Ordinal) == true, reply);
        if (_writes[(key, number)] != true) return;
        if (key[0] == 'h') Assert.Single(NumbersOf(reply!).Distinct());
        if (key[0] == 's' && random.Next(2) == 0) _removes[(key, number)] = await SendAsync(AnyNode(), $"SREM {key} {number}") == ":1";

        ClusterNode AnyNode() => random.GetItems(nodes().ToArray(), 1)[0];
    }

    /// <summary>Returns the last reply; null if the node accepts no connection.</summary>
    internal static async Task<string?> SendAsync(ClusterNode node, string commands)
    {
        RedisClient? client = null;
        try
        {
            client = await RedisClient.ConnectAsync(node.RedisPort);
            client.Patience = TimeSpan.FromSeconds(8);
            return (await client.RunAsync(commands)).Split("; ", commands.Split("; ").Length)[^1];
        }
        catch (Exception failed) when (failed is IOException or TimeoutException)
        {
            return client is null ? null : RedisClient.Closed;
        }
        finally
        {
            client?.Dispose();
        }
    }

    private static int[] NumbersOf(string reply) =>
        [.. reply.Split(['*', '[', ']', ':', ' '], StringSplitOptions.RemoveEmptyEntries).Select(word => word == "$-1" ? 0 : int.Parse(word, CultureInfo.InvariantCulture))];
}
