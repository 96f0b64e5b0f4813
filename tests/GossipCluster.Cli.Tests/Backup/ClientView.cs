using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Everything that clients can read from a cluster, over HTTP and Redis, without contexts.</summary>
internal sealed partial class ClientView
{
    private const string RedisReads = "TYPE ?; GET ?; HGETALL ?; LRANGE ? 0 -1; SMEMBERS ?; ZRANGE ? 0 -1 WITHSCORES; PFCOUNT ?";

    // A restore sets the time that is left, in whole seconds, and its requests take time.
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromMinutes(5);

    private readonly SortedDictionary<string, (string Value, DateTimeOffset? Expires)> _seen = new(StringComparer.Ordinal);

    public static async Task<ClientView> OfAsync(ClusterNode node, CancellationToken cancel)
    {
        var view = new ClientView();
        foreach (var type in (await node.Client.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray())
        {
            await view.ReadTypeAsync(node, type.TextOf("name"), cancel);
        }

        await view.ReadRedisAsync(node);
        return view;
    }

    /// <summary>One line for each thing that the other view shows differently.</summary>
    public IEnumerable<string> DifferencesTo(ClientView other) =>
        from name in _seen.Keys.Union(other._seen.Keys)
        let own = _seen.GetValueOrDefault(name)
        let theirs = other._seen.GetValueOrDefault(name)
        where own.Value != theirs.Value || own.Expires.HasValue != theirs.Expires.HasValue
            || (own.Expires - theirs.Expires)?.Duration() > ExpiryTolerance
        select Printable.Line($"{name}: {Short(own.Value)} until {own.Expires}, but {Short(theirs.Value)} until {theirs.Expires}");

    // Two clusters that get the same bit writes draw different generations.
    [GeneratedRegex("""(?<="head_register":")[0-9a-f]{16}|[0-9a-f]{16}(?=\.\d{4}_register")""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Generation { get; }

    private static string Short(string? value) => value?[..Math.Min(value.Length, 600)] ?? "nothing";

    private async Task ReadTypeAsync(ClusterNode node, string type, CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(type)}";
        await ReadAsync(node, $"{path}/props", cancel);
        foreach (var bucket in RandomWrites.Buckets) await ReadAsync(node, $"{path}/buckets/{Uri.EscapeDataString(bucket)}/props", cancel);
        foreach (var bucket in await node.Client.BucketsAsync(type, cancel).ToListAsync(cancel))
        {
            foreach (var key in await node.Client.KeysAsync(type, bucket, cancel).ToListAsync(cancel))
            {
                var datum = $"{path}/buckets/{Uri.EscapeDataString(bucket)}/datatypes/{Uri.EscapeDataString(key)}";
                var hasNoPath = key.Contains('\0', StringComparison.Ordinal);
                if (hasNoPath) _seen[datum] = (await ReadInBatchAsync(node, type, bucket, key, cancel), null);
                else await ReadAsync(node, $"{datum}?include_context=false", cancel);
            }
        }
    }

    private async Task ReadAsync(ClusterNode node, string path, CancellationToken cancel)
    {
        using var response = await node.Client.SendAsync(HttpMethod.Get, path, cancel: cancel);
        _seen[path] = (
            Generation.Replace(await response.Content.ReadAsStringAsync(cancel), string.Empty),
            response.Headers.TryGetValues("GossipCluster-TTL", out var seconds) ? EndOf(seconds.Single()) : null);
    }

    // A path cannot have a zero byte.
    private static async Task<string> ReadInBatchAsync(ClusterNode node, string type, string bucket, string key, CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(new { operations = new[] { new { type, bucket, key, read = true } } });
        var answer = await node.Client.JsonAsync(HttpMethod.Post, "/batch?include_context=false", body, cancel);
        return Generation.Replace(answer.GetRawText(), string.Empty);
    }

    private async Task ReadRedisAsync(ClusterNode node)
    {
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        foreach (var database in (int[])[0, 15])
        {
            await redis.RunAsync($"SELECT {database}");
            foreach (var key in (await redis.RunAsync("KEYS *"))[2..^1].Split(' '))
            {
                var value = await redis.RunAsync(RedisReads.Replace("?", key, StringComparison.Ordinal));
                var seconds = await redis.RunAsync($"TTL {key}");
                _seen[$"Redis {database} {key}"] = (value, seconds == ":-1" ? null : EndOf(seconds[1..]));
            }
        }
    }

    private static DateTimeOffset EndOf(string seconds) =>
        DateTimeOffset.UtcNow.AddSeconds(long.Parse(seconds, CultureInfo.InvariantCulture));
}
