using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using GossipCluster.Actors.Store;

namespace GossipCluster.Node.Telemetry;

/// <summary>What a node did in one interval. Latencies are null if there were no requests.</summary>
/// <param name="At">The end of the interval, in Unix seconds of the node's clock.</param>
internal sealed record TrafficSample(long At)
{
    public double ReadsPerSecond { get; init; }

    public double WritesPerSecond { get; init; }

    /// <summary>Reads and writes that failed because of the cluster, and not because of the client.</summary>
    public double ErrorsPerSecond { get; init; }

    public double? P50Ms { get; init; }

    public double? P99Ms { get; init; }

    public long Divergence { get; init; }

    public long HintKeys { get; init; }

    public double RepairBytesPerSecond { get; init; }

    public long DiskFreeBytes { get; init; }

    public long MemoryBytes { get; init; }

    /// <summary>The size of the values that are on disk instead of in memory; null if there are none.</summary>
    public long? ColdBytes { get; init; }

    /// <summary>The share of the requests for one key that have waited for the disk; null without such values or requests.</summary>
    public double? FromDiskPercent { get; init; }

    /// <summary>The reads of such values that were late or have failed; null without such values.</summary>
    public long? ColdReadsFailed { get; init; }
}

/// <summary>Keeps the last hour of a few metrics in memory, so that the dashboard needs no other server.</summary>
internal sealed class TrafficHistory(TimeProvider clock, IStore? store = null) : BackgroundService
{
    public const int IntervalSeconds = 10;
    public const int SecondsMax = 3600;

    // After a pause of the process, a late tick is soon followed by the next. In so short an interval, one failure would look like many.
    private const int IntervalSecondsMin = 8;

    private const string Reads = "gossipcluster.store.read.duration";
    private const string Writes = "gossipcluster.store.write.duration";
    private const string Divergence = "gossipcluster.replicas.entropy";
    private const string Hints = "gossipcluster.hints.keys";
    private const string Repaired = "gossipcluster.repair.received";
    private const string DiskFree = "gossipcluster.storage.free";
    private const string DiskWrites = "gossipcluster.storage.log.write.duration";

    // Latencies from 1 µs to more than an hour, with an error below 5 %.
    private const int BucketsPerDoubling = 8;
    private readonly long[] _latencies = new long[32 * BucketsPerDoubling];

    private readonly Dictionary<string, long> _gauges = new(StringComparer.Ordinal);
    private readonly ColdFigures _cold = new();
    private readonly LastingErrors _lastingErrors = new(() => store?.Status.Reachable.Count ?? 0);
    private volatile ImmutableList<TrafficSample> _samples = [];
    private long _sampledAt = clock.GetTimestamp();
    private long _reads;
    private long _writes;
    private long _errors;
    private long _repaired;

    public DiskPace Disk { get; } = new(clock);

    /// <summary>The failed requests of the last sample, without those from before another node came back.</summary>
    public long RecentErrors => _lastingErrors.Count;

    /// <summary>True if the node has served a read or a write in this interval or in the one before.</summary>
    public bool HasClients =>
        Volatile.Read(ref _reads) + Volatile.Read(ref _writes) > 0 || _samples is [.., { ReadsPerSecond: > 0 } or { WritesPerSecond: > 0 }];

    /// <summary>The samples that cover the last seconds, the oldest first.</summary>
    public ImmutableArray<TrafficSample> Last(int seconds) => [.. _samples.TakeLast((seconds + IntervalSeconds - 1) / IntervalSeconds)];

    /// <summary>Counts one request. Safe for many threads.</summary>
    internal void Count(bool isWrite, double seconds, bool hasFailed)
    {
        Interlocked.Increment(ref isWrite ? ref _writes : ref _reads);
        if (hasFailed)
        {
            Interlocked.Increment(ref _errors);
            _lastingErrors.Add();
        }

        Interlocked.Increment(ref _latencies[(int)Math.Clamp(BucketsPerDoubling * Math.Log2(seconds * 1e6), 0, _latencies.Length - 1)]);
    }

    /// <summary>Ends the interval, unless it is too short.</summary>
    internal void Sample()
    {
        var (seconds, repaired) = (clock.GetElapsedTime(_sampledAt).TotalSeconds, _gauges.GetValueOrDefault(Repaired));
        if (seconds < IntervalSecondsMin)
        {
            _gauges.Clear();
            return;
        }

        var latencies = _latencies.Select((_, bucket) => Interlocked.Exchange(ref _latencies[bucket], 0)).ToArray();
        var sample = new TrafficSample(clock.GetUtcNow().ToUnixTimeSeconds())
        {
            ReadsPerSecond = Rate(Interlocked.Exchange(ref _reads, 0)),
            WritesPerSecond = Rate(Interlocked.Exchange(ref _writes, 0)),
            ErrorsPerSecond = Rate(Interlocked.Exchange(ref _errors, 0)),
            P50Ms = Percentile(latencies, 0.5),
            P99Ms = Percentile(latencies, 0.99),
            Divergence = _gauges.GetValueOrDefault(Divergence),
            HintKeys = _gauges.GetValueOrDefault(Hints),
            RepairBytesPerSecond = Rate(Math.Max(0, repaired - _repaired)),
            DiskFreeBytes = _gauges.GetValueOrDefault(DiskFree),
            MemoryBytes = Environment.WorkingSet,
        };
        _samples = (_samples.Count < SecondsMax / IntervalSeconds ? _samples : _samples.RemoveAt(0)).Add(_cold.AddTo(sample, _gauges));
        _lastingErrors.EndInterval();
        (_sampledAt, _repaired) = (clock.GetTimestamp(), repaired);
        _gauges.Clear();

        double Rate(long count) => Math.Round(count / seconds, 2);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name is Reads or Writes or Divergence or Hints or Repaired or DiskFree or DiskWrites
                || ColdFigures.Needs(instrument))
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((instrument, seconds, tags, _) =>
        {
            if (instrument.Name == DiskWrites) Disk.Add(seconds);
            else Count(instrument.Name == Writes, seconds, tags is [{ Value: "unsatisfied" or "unavailable" }]);
        });
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => _gauges[instrument.Name] = _gauges.GetValueOrDefault(instrument.Name) + value);
        listener.Start();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(IntervalSeconds), clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                listener.RecordObservableInstruments();
            }
            catch (AggregateException)
            {
                // A gauge that fails, for example with its disk, must not stop the node. The other gauges were read.
            }

            Sample();
        }
    }

    private static double? Percentile(long[] latencies, double share)
    {
        var left = Math.Ceiling(latencies.Sum() * share);
        if (left == 0) return null;
        var bucket = Array.FindIndex(latencies, count => (left -= count) <= 0);
        return Math.Round(Math.Pow(2, (bucket + 0.5) / BucketsPerDoubling) / 1000, 3);
    }
}
