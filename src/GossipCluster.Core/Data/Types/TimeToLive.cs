using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>How long a write lets its key exist.</summary>
/// <param name="Default">
/// The bucket type's time for a key that did not exist. <see cref="Never"/> if it does not expire; null if the type has no time to live.
/// </param>
/// <param name="Renewed">The time from now on, whether the key existed or not; null to leave an existing key as it is.</param>
public readonly record struct TimeToLive(TimeSpan? Default, TimeSpan? Renewed = null)
{
    /// <summary>The key does not expire.</summary>
    public static readonly TimeSpan Never = TimeSpan.MaxValue;

    private const long NoDefault = Lifespan.Never + 1;

    private static readonly Form<TimeSpan> Time =
        Forms.Long.Where(time => time <= Lifespan.Never, "a time of 48 bits").As(TimeOf, NumberOf);

    private static readonly Form<TimeSpan?> DefaultTime = Forms.Long.Where(time => time <= NoDefault, "a time of 48 bits").As<TimeSpan?>(
        number => number == NoDefault ? null : TimeOf(number), time => time is { } given ? NumberOf(given) : NoDefault);

    /// <summary>The time as a field of a message.</summary>
    internal static readonly Form<TimeToLive> Form = Forms.Fields(
        DefaultTime, Forms.OptionalValue(Time), (first, renewed) => new TimeToLive(first, renewed), time => (time.Default, time.Renewed));

    private static TimeSpan TimeOf(long number) => number == Lifespan.Never ? Never : TimeSpan.FromMilliseconds(number);

    private static long NumberOf(TimeSpan time) => Math.Min(Lifespan.Never, time.Ticks / TimeSpan.TicksPerMillisecond);
}
