using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>About how often clients have used a key.</summary>
public sealed record KeyTraffic(Key Key, long Reads, long Writes);

/// <summary>The most used keys, and the number of requests for all keys, in the last <paramref name="Period"/>.</summary>
public sealed record RecentTraffic(IReadOnlyList<KeyTraffic> Keys, long Requests, TimeSpan Period);

/// <summary>Finds the keys with the most requests in the last minute (docs/design.md#0073).</summary>
/// <remarks>Each window counts its first requests exactly. Then it takes ever fewer samples, and gives each more weight.</remarks>
internal sealed class HotKeys
{
    public const int KeysMax = 512;

    private const int SamplesPerStride = 2048;

    private static readonly TimeSpan WindowTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeriodMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PeriodMax = TimeSpan.FromMinutes(1);

    private readonly Queue<Window> _windows = new();
    private Window? _newest;

    /// <summary>For how many requests this one is to count; 0 if it is no sample. It changes nothing, so it needs no lock.</summary>
    public int WeightOf(TimeSpan now, int random)
    {
        var stride = _newest is { } window && now < window.EndsAt ? window.Stride : 1;
        return (random & (stride - 1)) == 0 ? stride : 0;
    }

    /// <summary>Counts a sample, with the result of <see cref="WeightOf"/>.</summary>
    public void Add(Key key, Operation? operation, int weight, TimeSpan now)
    {
        if (_newest is null || now >= _newest.EndsAt)
        {
            DropOldWindows(now);
            _newest = new Window(now);
            _windows.Enqueue(_newest);
        }

        foreach (var access in KeyAccess.AllOf(key, operation)) _newest.Add(access, weight);
    }

    public RecentTraffic Read(TimeSpan now)
    {
        DropOldWindows(now);
        var period = _windows.TryPeek(out var oldest) ? now - oldest.StartedAt : PeriodMin;
        var keys =
            from window in _windows
            from entry in window.Keys.Entries
            group entry.Value by entry.Key into counts
            select new KeyTraffic(counts.Key, counts.Sum(count => count.Reads), counts.Sum(count => count.Writes));
        return new RecentTraffic([.. keys], _windows.Sum(window => window.Requests), period < PeriodMin ? PeriodMin : period);
    }

    private void DropOldWindows(TimeSpan now)
    {
        while (_windows.TryPeek(out var oldest) && now - oldest.StartedAt >= PeriodMax) _windows.Dequeue();
    }

    private sealed class Counts : Weighted
    {
        public long Reads { get; set; }

        public long Writes { get; set; }
    }

    private sealed class Window(TimeSpan startedAt)
    {
        private const int StrideMax = 4096;

        private long _samples;

        public TimeSpan StartedAt => startedAt;

        public TimeSpan EndsAt { get; } = startedAt + WindowTime;

        public HeavyHitters<Counts> Keys { get; } = new(KeysMax);

        public long Requests { get; private set; }

        /// <summary>One of so many requests is a sample. A power of two.</summary>
        public int Stride { get; private set; } = 1;

        public void Add(in KeyAccess access, int weight)
        {
            // The stride waits for the next sample, because one long pipeline must not hide the requests after it.
            _samples++;
            if (_samples >= SamplesPerStride && weight == Stride && Stride < StrideMax)
            {
                Stride *= 2;
                _samples = 0;
            }

            if (access.IsInspection || access.Key.IsHidden) return;

            // One sample proves only one request. With its full weight, a rare key would look hot.
            var counts = Keys.EntryOf(access.Key.Flat);
            var requests = counts.Weight == 0 ? 1 : weight;
            if (access.IsRead) counts.Reads += requests;
            else counts.Writes += requests;
            counts.Weight += weight;
            Requests += weight;
        }
    }
}
