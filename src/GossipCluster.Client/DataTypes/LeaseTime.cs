using System.Globalization;
using System.Net.Http.Headers;

namespace GossipCluster.Client;

/// <summary>The time of the cluster, as the reads of one call learn it.</summary>
/// <remarks>
/// An answer takes time, so the client knows only a range. The lease of another client has ended if it has at the earliest time. The own
/// lease has ended if it has at the latest time. So two clients never both count a lease as theirs.
/// </remarks>
internal sealed class LeaseTime
{
    private const string TimeHeader = "GossipCluster-Time";
    private const string FenceHeader = "GossipCluster-Fence-Min";

    // Nodes of 0.5 send only the Date header. It has whole seconds, and the server renews it once a second.
    private static readonly TimeSpan DateAgeMax = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _clock;
    private (DateTimeOffset Earliest, DateTimeOffset Latest)? _range;
    private long _notedAt;

    public LeaseTime(TimeProvider clock)
    {
        _clock = clock;
        _notedAt = clock.GetTimestamp();
        Reading = new ReadOptions { Decides = true, OnAnswer = Note };
    }

    /// <summary>The options with which to read a lease.</summary>
    public ReadOptions Reading { get; }

    /// <summary>The time of this machine. It stands in if no answer has a time, as with a test double.</summary>
    public DateTimeOffset Local => _clock.GetUtcNow();

    /// <summary>The cluster's time is not before this.</summary>
    public DateTimeOffset Earliest => _range?.Earliest ?? Local;

    /// <summary>The cluster's time is not after this.</summary>
    public DateTimeOffset Latest => _range?.Latest + _clock.GetElapsedTime(_notedAt) ?? Local;

    /// <summary>A restored cluster skips the fencing numbers that the lost one can have given out.</summary>
    public long FenceMin { get; private set; }

    /// <summary>How long a lease still lasts for certain.</summary>
    public TimeSpan LeftOf(Lease lease) => TimeSpan.FromTicks(Math.Max(0, (lease.Until - Latest).Ticks));

    private void Note(HttpResponseHeaders headers)
    {
        var now = _clock.GetTimestamp();
        _range = RangeOf(headers, _clock.GetElapsedTime(_notedAt, now));
        _notedAt = now;
        if (headers.TryGetValues(FenceHeader, out var values) && long.TryParse(values.First(), CultureInfo.InvariantCulture, out var fence))
            FenceMin = fence;
    }

    private (DateTimeOffset, DateTimeOffset)? RangeOf(HttpResponseHeaders headers, TimeSpan roundTrip)
    {
        var text = headers.TryGetValues(TimeHeader, out var values) ? values.First() : null;
        if (DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var exact)) return (exact, exact + roundTrip);
        if (headers.Date is not { } date) return null;

        // A clock that agrees with the Date header is more exact than that header.
        var local = Local;
        var latest = date + DateAgeMax + roundTrip;
        return local >= date && local <= latest ? (local, local) : (date, latest);
    }
}
