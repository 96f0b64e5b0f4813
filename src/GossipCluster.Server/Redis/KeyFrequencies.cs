using GossipCluster.Commands.Top;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Security;
using Microsoft.Extensions.Caching.Memory;
using Counts = System.Collections.Generic.Dictionary<(string Type, string Bucket, string Key), long>;

namespace GossipCluster.Node.Redis;

/// <summary>The hot keys of the cluster, for OBJECT FREQ. A scan asks for every key, so each token's list is reused for a moment.</summary>
internal sealed class KeyFrequencies(TopEndpoints top, TimeProvider clock) : IDisposable
{
    private const int TokensMax = 8;

    // A node that hangs delays each list. A scan must not spend most of its time on that.
    private const int ReuseFactor = 10;

    private static readonly TimeSpan ReuseMin = TimeSpan.FromSeconds(1);

    private readonly MemoryCache _lists = new(new MemoryCacheOptions { SizeLimit = TokensMax });

    public async ValueTask<long> OfAsync(RedisConnection client, string key)
    {
        var caller = client.Caller!;
        var counts = _lists.Get<Counts>(caller.Id) ?? await ReadAsync(caller, client.Token, client.Server.Stopping);
        return counts.GetValueOrDefault((client.TypeName, client.Bucket, key));
    }

    public void Dispose() => _lists.Dispose();

    private async Task<Counts> ReadAsync(Caller caller, string? token, CancellationToken cancel)
    {
        // Thousands of names take too long for an event loop.
        await Task.Yield();
        var startedAt = clock.GetTimestamp();
        var report = await top.ReadAllAsync(caller, token is null ? null : $"Bearer {token}", TopReport.LimitMax, withSizes: false, cancel);
        var counts = report.HotKeys.ToDictionary(hot => (hot.Type, hot.Bucket, hot.Key), hot => hot.Reads + hot.Writes);
        var reuse = ReuseMin + (ReuseFactor * clock.GetElapsedTime(startedAt));

        // A full cache would drop the new list, and each key of the scan would then ask all nodes.
        if (_lists.Count >= TokensMax) _lists.Compact(0.5);
        return _lists.Set(caller.Id, counts, new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = reuse });
    }
}
