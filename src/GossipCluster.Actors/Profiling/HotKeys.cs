using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Profiling;

namespace GossipCluster.Actors.Profiling;

/// <summary>About how often clients have used a key.</summary>
public sealed record KeyTraffic(Key Key, long Reads, long Writes);

/// <summary>The most used keys, and the number of requests for all keys, in the last <paramref name="Period"/>.</summary>
public sealed record RecentTraffic(IReadOnlyList<KeyTraffic> Keys, long Requests, TimeSpan Period)
{
    /// <summary>The same with one entry for each key.</summary>
    public RecentTraffic Summed() => this with
    {
        Keys =
        [
            .. from used in Keys
               group used by used.Key into same
               select new KeyTraffic(same.Key, same.Sum(one => one.Reads), same.Sum(one => one.Writes)),
        ],
    };
}

/// <summary>Finds the keys with the most requests in the last minute.</summary>
/// <remarks>Each window counts its first requests exactly. Then it takes ever fewer samples, and gives each more weight.</remarks>
internal sealed class HotKeys
{
    public const int KeysMax = 512;

    private const int CommandsPerStride = 256;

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

        _newest.Add(KeyAccess.AllOf(key, operation), weight);
    }

    /// <summary>Copies the entries of all windows. The caller adds them up, when it no longer holds a lock.</summary>
    public RecentTraffic Read(TimeSpan now)
    {
        DropOldWindows(now);
        var period = _windows.TryPeek(out var oldest) ? now - oldest.StartedAt : PeriodMin;
        var keys =
            from window in _windows
            from entry in window.Keys.Entries
            select new KeyTraffic(entry.Key, entry.Value.Reads, entry.Value.Writes);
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

        /// <summary>The number of the sample that has added the key.</summary>
        public long FirstSample { get; set; }
    }

    private sealed class Window(TimeSpan startedAt)
    {
        private const int StrideMax = 512;

        private long _samples;
        private long _commandsAtStride;

        public TimeSpan StartedAt => startedAt;

        public TimeSpan EndsAt { get; } = startedAt + WindowTime;

        public HeavyHitters<Counts> Keys { get; } = new(KeysMax);

        public long Requests { get; private set; }

        /// <summary>One of so many requests is a sample. A power of two.</summary>
        public int Stride { get; private set; } = 1;

        /// <summary>The stride doubles at most once, because one long pipeline must not hide the requests after it.</summary>
        public void Add(IEnumerable<KeyAccess> sample, int weight)
        {
            _samples++;
            foreach (var access in sample) Add(access, weight);
            if (_commandsAtStride < CommandsPerStride || Stride == StrideMax) return;

            Stride *= 2;
            _commandsAtStride = 0;
        }

        private void Add(in KeyAccess access, int weight)
        {
            _commandsAtStride++;
            if (access.IsInspection || access.Key.IsHidden) return;

            // One sample proves only one request. With its full weight, a rare key would look hot.
            var counts = Keys.EntryOf(access.Key.Flat);
            if (counts.Weight == 0) counts.FirstSample = _samples;
            var requests = counts.FirstSample == _samples ? 1 : weight;
            if (access.IsRead) counts.Reads += requests;
            else counts.Writes += requests;
            counts.Weight += weight;
            Requests += weight;
        }
    }
}
