using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;

namespace GossipCluster.Actors.Metadata;

/// <summary>The timers of <see cref="MetadataActor"/>. Each is keyed by the message that it sends.</summary>
internal sealed class MetadataTimers(ITimerScheduler timers, MetadataOptions options)
{
    // Longer than the storage's own timeout. Writing twice does no harm.
    private static readonly TimeSpan WriteRetry = TimeSpan.FromSeconds(30);

    public void StartExchanges() =>
        timers.StartPeriodicTimer(ExchangeAtInterval.Instance, ExchangeAtInterval.Instance, WithJitter(options.ExchangeInterval));

    public void ExchangeDigestsSoon()
    {
        if (timers.IsTimerActive(ExchangeSoon.Instance)) return;
        timers.StartSingleTimer(ExchangeSoon.Instance, ExchangeSoon.Instance, WithJitter(options.ExchangeDelay));
    }

    public void RepeatWrites()
    {
        if (!timers.IsTimerActive(WriteAgain.Instance)) timers.StartPeriodicTimer(WriteAgain.Instance, WriteAgain.Instance, WriteRetry);
    }

    public void StopRepeatingWrites() => timers.Cancel(WriteAgain.Instance);

    public void CheckUnwrittenSoon() => timers.StartSingleTimer(CheckUnwritten.Instance, CheckUnwritten.Instance, TimeSpan.Zero);

    public void ExpireChangesAfter(TimeSpan wait) =>
        timers.StartSingleTimer(ChangesDue.Instance, ChangesDue.Instance, wait > TimeSpan.Zero ? wait : TimeSpan.Zero);

    public void ContinueStartAfter(TimeSpan wait) =>
        timers.StartSingleTimer(ContinueStart.Instance, ContinueStart.Instance, WithJitter(wait));

    public void CancelAll() => timers.CancelAll();

    /// <summary>Adds up to a fifth, so that nodes that started together do not stay in step.</summary>
    private static TimeSpan WithJitter(TimeSpan interval) => interval * (1 + (RandomNumberGenerator.GetInt32(200) / 1_000.0));

    public abstract record Tick : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded;

    public sealed record ContinueStart : Tick
    {
        public static readonly ContinueStart Instance = new();
    }

    public sealed record ExchangeSoon : Tick
    {
        public static readonly ExchangeSoon Instance = new();
    }

    public sealed record ExchangeAtInterval : Tick
    {
        public static readonly ExchangeAtInterval Instance = new();
    }

    public sealed record WriteAgain : Tick
    {
        public static readonly WriteAgain Instance = new();
    }

    public sealed record CheckUnwritten : Tick
    {
        public static readonly CheckUnwritten Instance = new();
    }

    public sealed record ChangesDue : Tick
    {
        public static readonly ChangesDue Instance = new();
    }
}
