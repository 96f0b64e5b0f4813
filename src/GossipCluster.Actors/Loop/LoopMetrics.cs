using System.Diagnostics.Metrics;
using Akka.Event;
using GossipCluster.Actors.Telemetry;

namespace GossipCluster.Actors.Loop;

/// <summary>Reports how long an event loop was held. Every request of its shard waits that long.</summary>
internal sealed class LoopMetrics(ILoggingAdapter log, TimeSpan started)
{
    public const int HeldMillisecondsMax = 50;

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);
    private static readonly Histogram<double> Rounds = new Meter("GossipCluster.Loop").CreateHistogram(
        "gossipcluster.loop.held", "s", "How long one round of an event loop took. New requests wait meanwhile.", tags: null, Buckets.Seconds);

    // There is no warning in the first interval, in which the code is compiled.
    private TimeSpan _warnedAt = started;

    public void Held(TimeSpan from, TimeSpan to)
    {
        Rounds.Record((to - from).TotalSeconds);
        if ((to - from).TotalMilliseconds <= HeldMillisecondsMax || to - _warnedAt < WarningInterval) return;
        _warnedAt = to;
        log.Warning(
            "The event loop was held for {Milliseconds} ms, and requests had to wait. Common causes are a busy machine, garbage collection and very large keys. The metric gossipcluster.loop.held shows how often it happens",
            (int)Math.Ceiling((to - from).TotalMilliseconds));
    }
}
