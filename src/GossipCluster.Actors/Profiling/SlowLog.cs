using System.Diagnostics.Metrics;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Profiling;

/// <summary>The latest slow requests of a node. Thread-safe, and readable while a shard hangs.</summary>
/// <remarks>Each <see cref="SlowRequest.Kind"/> has its own queue, so the requests that waited do not push out the culprit.</remarks>
public sealed class SlowLog(TimeProvider clock)
{
    /// <summary>How many requests are kept for each cause.</summary>
    public const int PerCauseMax = 128;

    // On an overloaded node, every request is slow. A full queue takes one in this time, so it costs little and covers many seconds.
    private static readonly TimeSpan IntervalWhenFull = TimeSpan.FromMilliseconds(100);

    private static readonly TimeUse[] Causes = Enum.GetValues<TimeUse>();
    private static readonly Meter Meter = new("GossipCluster.Store");
    private static readonly long[] CountsOfProcess = PublishCounts();

    private readonly Lock _gate = new();
    private readonly Queue<SlowRequest>[] _queues = [.. Causes.Select(_ => new Queue<SlowRequest>())];
    private readonly TimeSpan[] _closedUntil = new TimeSpan[Causes.Length];

    // Reading the field publishes the metric before the first slow request.
    private readonly long[] _counts = CountsOfProcess;
    private long _nextId;

    /// <summary>How many requests are kept in all.</summary>
    public static int CountMax => PerCauseMax * Causes.Length;

    /// <summary>A request is slow if it takes this long. <see cref="TimeSpan.MaxValue"/> turns the log off.</summary>
    public TimeSpan Threshold { get; set; } = new ShardOptions().SlowRequestTime;

    /// <summary>Gets each request that is kept, on the thread of its shard.</summary>
    public Action<SlowRequest>? Observer { get; set; }

    /// <summary>The newest request comes first.</summary>
    public IReadOnlyList<SlowRequest> Read()
    {
        lock (_gate) return [.. _queues.SelectMany(queue => queue).OrderByDescending(request => request.Id)];
    }

    /// <summary>Forgets all requests.</summary>
    public void Reset()
    {
        lock (_gate)
        {
            Array.ForEach(_queues, queue => queue.Clear());
            Array.Clear(_closedUntil);
        }
    }

    /// <summary>Adds a request that no single shard has timed.</summary>
    public void Add(SlowRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var now = Links.NodeClock.Now;
        if (Admits(request.Times.Cause, request.Kind, now)) Keep(request, now);
    }

    /// <summary>Counts a slow request. True if the caller is to describe it for <see cref="Keep"/>.</summary>
    internal bool Admits(TimeUse cause, TimeUse kind, TimeSpan now)
    {
        Interlocked.Increment(ref _counts[(int)cause]);
        return now >= _closedUntil[(int)kind];
    }

    internal void Keep(SlowRequest request, TimeSpan now)
    {
        var queue = _queues[(int)request.Kind];
        lock (_gate)
        {
            request = request with { Id = _nextId, At = clock.GetUtcNow() };
            _nextId++;
            if (queue.Count == PerCauseMax) queue.Dequeue();
            queue.Enqueue(request);
            if (queue.Count == PerCauseMax) _closedUntil[(int)request.Kind] = now + IntervalWhenFull;
        }

        Observer?.Invoke(request);
    }

    private static long[] PublishCounts()
    {
        var counts = new long[Causes.Length];
        Meter.CreateObservableCounter(
            "gossipcluster.store.slow", () => Causes.Select(Measure), "{request}", "Slow requests, by what took most of their time.");
        return counts;

        Measurement<long> Measure(TimeUse cause) =>
            new(Volatile.Read(ref counts[(int)cause]), new KeyValuePair<string, object?>("cause", cause.ToString().ToLowerInvariant()));
    }
}
