using GossipCluster.Core.Shards.Profiling;

namespace GossipCluster.Actors.Store;

/// <summary>The big keys and buckets of each shard of a node, and how long ago they were measured.</summary>
public sealed record NodeSizes(IReadOnlyList<Sizes> Shards, TimeSpan Age);

/// <summary>Has the shards measure their keys when someone asks, and reuses the result, so that asking often costs no more.</summary>
public sealed class StoreSizes
{
    // With more buckets than fit, each key adds an entry and drops another.
    private const int ManyBucketsFactor = 5;

    // About a hundred times as long as the visit of a key.
    private static readonly TimeSpan ReusePerKey = TimeSpan.FromMicroseconds(30);

    // Shorter than other nodes wait for the answer.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);

    // An older result would mislead someone who looks for a new key.
    private static readonly TimeSpan OverdueMax = TimeSpan.FromMinutes(1);

    private readonly Func<Task<Sizes[]?>> _measure;
    private readonly TimeProvider _clock;
    private readonly Lock _gate = new();
    private Task _measuring = Task.CompletedTask;
    private volatile Result? _last;

    internal StoreSizes(Func<Task<Sizes[]?>> measure, TimeProvider clock)
    {
        _measure = measure;
        _clock = clock;
    }

    private bool IsDue => _last is not { } last || _clock.GetElapsedTime(last.At) >= last.ReusedFor;

    /// <summary>A new result if one is due and ends soon, otherwise the last one; null if there is no recent one.</summary>
    public async Task<NodeSizes?> ReadAsync(CancellationToken cancel)
    {
        Task measuring;
        lock (_gate)
        {
            if (_measuring.IsCompleted && IsDue) _measuring = MeasureAsync();
            measuring = _measuring;
        }

        await measuring.WaitAsync(Patience, _clock, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_last is not { } last) return null;

        var age = _clock.GetElapsedTime(last.At);
        return age < last.ReusedFor + OverdueMax ? new NodeSizes(last.Shards, age) : null;
    }

    private async Task MeasureAsync()
    {
        if (await _measure() is { } shards) _last = new Result(shards, _clock.GetTimestamp());
    }

    private sealed record Result(Sizes[] Shards, long At)
    {
        public TimeSpan ReusedFor => ReusePerKey * Shards.Sum(shard => shard.KeysVisited * (shard.IsExact ? 1 : ManyBucketsFactor));
    }
}
