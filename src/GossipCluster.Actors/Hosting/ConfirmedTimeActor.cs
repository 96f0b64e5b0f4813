using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Hosting;

/// <summary>Keeps a confirmed time on disk. After a start, it shows which clocks are behind (docs/design.md#time-and-expiry).</summary>
internal sealed class ConfirmedTimeActor : ReceiveActor, IWithTimers
{
    // Its value is the time in milliseconds since 1970 UTC.
    private const string Fact = "confirmed-time";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMinutes(5);

    private readonly ClusterClock _clock;
    private readonly IActorRef _storage;
    private DateTimeOffset _written;

    public ConfirmedTimeActor(ClusterClock clock, IActorRef storage)
    {
        _clock = clock;
        _storage = storage;

        Receive<Check>(_ => WriteIfDue());
        Receive<StorageProtocol.FactPut>(_ => { });

        // An older time on disk is still true.
        Receive<StorageProtocol.FactNotPut>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props CreateProps(ClusterClock clock, IActorRef storage) => Props.Create(() => new ConfirmedTimeActor(clock, storage));

    /// <summary>The time that these facts have, since 1970 UTC; zero if they have none.</summary>
    public static TimeSpan TimeIn(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts) =>
        Forms.Long.TryRead(facts.GetValueOrDefault(Fact).Span, out var time, out _) ? TimeSpan.FromMilliseconds(time) : TimeSpan.Zero;

    protected override void PreStart() => Timers.StartPeriodicTimer(Check.Instance, Check.Instance, CheckInterval);

    private void WriteIfDue()
    {
        var now = _clock.GetUtcNow();
        if (!_clock.IsConfirmed || (now - _written).Duration() < WriteInterval) return;
        _written = now;
        var value = new WireWriter(16);
        Forms.Long.Write(value, Math.Max(0, now.ToUnixTimeMilliseconds()));
        _storage.Tell(new StorageProtocol.PutFact(Fact, value.ToArray()));
    }

    private sealed record Check : INoSerializationVerificationNeeded
    {
        public static readonly Check Instance = new();
    }
}
