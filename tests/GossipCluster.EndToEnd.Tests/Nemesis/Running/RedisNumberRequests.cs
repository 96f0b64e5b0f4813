using System.Globalization;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>The commands that docs/develop/moving-from-redis.md recommends to collect a number.</summary>
internal sealed class RedisNumberRequests(
    string name, Func<string, long, string> increment, Func<string, string> collect, Func<string, string> read) : INumberRequests
{
    public static readonly RedisNumberRequests String = new(
        "string", (key, amount) => $"INCRBY {key} {amount}", key => $"GETSET {key} 0", key => $"GET {key}");

    public static readonly RedisNumberRequests Field = new(
        "field", (key, amount) => $"HINCRBY {key} n {amount}", key => $"MULTI; HGET {key} n; HSET {key} n 0; EXEC", key => $"HGET {key} n");

    public static readonly RedisNumberRequests Score = new(
        "score",
        (key, amount) => $"ZINCRBY {key} {amount} n",
        key => $"MULTI; ZSCORE {key} n; ZADD {key} 0 n; EXEC",
        key => $"ZSCORE {key} n");

    public string Name => name;

    public async Task IncrementAsync(ClusterNode node, CollectedNumber number, long amount, CancellationToken cancel)
    {
        var (value, outcome) = await SendAsync(node, increment(number.Key, amount));
        number.RecordIncrement(amount, outcome);
        if (value is { } shown) number.RecordValue(shown);
    }

    public async Task CollectAsync(Func<ClusterNode> anyNode, CollectedNumber number, CancellationToken cancel)
    {
        var (value, outcome) = await SendAsync(anyNode(), collect(number.Key));
        number.RecordCollection(value, outcome);
    }

    public async Task<long?> ReadAsync(ClusterNode node, string key, CancellationToken cancel) => (await SendAsync(node, read(key))).Value;

    private static async Task<(long? Value, Phase Outcome)> SendAsync(ClusterNode node, string commands)
    {
        var reply = await RedisClients.SendAsync(node, commands);
        if (reply is null) return (null, Phase.Failed);
        Assert.DoesNotContain("-ERR", reply, StringComparison.Ordinal);

        // In the reply to a transaction, the number comes first.
        var first = reply.TrimStart('*', '[', ':').Split(' ')[0];
        if (first is "-TRYAGAIN" or "-LOADING" or "-EXECABORT") return (null, Phase.Failed);
        if (first is "$-1") return (0, Phase.Ok);
        if (!decimal.TryParse(first, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)) return (null, Phase.Unknown);

        Assert.True(decimal.IsInteger(value), reply);
        return ((long)value, Phase.Ok);
    }
}
