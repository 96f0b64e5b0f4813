using System.Globalization;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Node.Settings;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The keys of a database in the whole cluster. The figures about expiry come from a sample.</summary>
internal sealed record DatabaseSize(string Bucket, long Keys, long Expiring, long MeanTimeToLiveMs)
{
    public int Number => int.Parse(Bucket, CultureInfo.InvariantCulture);
}

/// <summary>Counts keys for INFO. That lists them all, and some clients send INFO with every connection. So counts are reused.</summary>
internal sealed class DatabaseSizes(Keyspace keyspace, HttpOptions http, TimeProvider clock, IHostApplicationLifetime lifetime)
{
    private const int SampleKeysMax = 512;

    // A count is followed by a pause that is so many times as long.
    private const int PauseFactor = 30;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile DatabaseSize[] _sizes = [];
    private Task _counting = Task.CompletedTask;
    private long _endedAt;
    private TimeSpan _pause;

    /// <summary>A new count if one is due and ends soon; otherwise the last one.</summary>
    public async Task<DatabaseSize[]> ReadAsync()
    {
        Task soon;
        lock (_gate)
        {
            if (!_counting.IsCompleted || clock.GetElapsedTime(_endedAt) < _pause) return _sizes;
            _counting = Task.Run(CountAsync);
            soon = _counting.WaitAsync(Patience, clock);
        }

        await soon.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _sizes;
    }

    private async Task CountAsync()
    {
        var (startedAt, sizes) = (clock.GetTimestamp(), new List<DatabaseSize>());
        try
        {
            await AddAsync(sizes, isAtomic: false);
            await AddAsync(sizes, isAtomic: true);
            _sizes = [.. sizes];
        }
        catch (RedisCommandException)
        {
            // Some keys are unreachable. The last count is nearer to the truth than a partial one.
        }

        // The first keys of a new cluster should show at once.
        var took = clock.GetElapsedTime(startedAt);
        (_endedAt, _pause) = (clock.GetTimestamp(), _sizes.Length == 0 && took < Patience ? TimeSpan.Zero : took * PauseFactor);
    }

    private async Task AddAsync(List<DatabaseSize> sizes, bool isAtomic)
    {
        var first = isAtomic ? RedisLimits.Databases : 0;
        foreach (var bucket in await keyspace.DatabasesAsync(isAtomic, lifetime.ApplicationStopping))
        {
            var isDatabase = RedisText.IntegerOf(Encoding.UTF8.GetBytes(bucket)) - first is >= 0 and < RedisLimits.Databases;
            if (isDatabase && await CountAsync(bucket, isAtomic) is { Keys: > 0 } size) sizes.Add(size);
        }
    }

    private async Task<DatabaseSize> CountAsync(string bucket, bool isAtomic)
    {
        var (count, sample) = (0L, new List<KeyCall>());
        var walk = new PartitionWalk();
        foreach (var partition in keyspace.PartitionsOf(bucket, isAtomic))
        {
            var keys = await keyspace.ListAsync(bucket, partition, walk, lifetime.ApplicationStopping, isAtomic);
            var chosen = keys.Shuffle().Take(SampleKeysMax - sample.Count);
            sample.AddRange(chosen.Select(key => isAtomic ? KeyCall.Atomic("PTTL", key) : new KeyCall("PTTL", key)));
            count += keys.Count;
        }

        await keyspace.RunAsync(bucket, KeyGroup.ByKey(sample), http.TimeoutDefault, waitsForMajority: false);

        // PTTL is -2 for a key that was listed but no longer exists, and -1 for one that does not expire.
        var times = sample.Select(call => call.Reply).OfType<RedisReply.Whole>().Select(time => time.Value).ToList();
        count -= times.RemoveAll(time => time == -2);
        var expiring = times.FindAll(time => time >= 0);
        var mean = (long)expiring.DefaultIfEmpty().Average();
        return new DatabaseSize(bucket, count, count * expiring.Count / Math.Max(1, times.Count), mean);
    }
}
