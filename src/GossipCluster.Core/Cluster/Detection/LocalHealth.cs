namespace GossipCluster.Core.Cluster.Detection;

/// <summary>Gives peers more time, and probes less, while this node seems to be slow itself (Lifeguard's local health).</summary>
/// <remarks>Otherwise the probes and connections after each false alarm would keep an overloaded cluster overloaded.</remarks>
internal sealed class LocalHealth(LinkTerms terms)
{
    // The grace shrinks so many times slower than time passes. So it lasts from one stall of an overloaded node to the next.
    private const int Persistence = 4;

    // The most grace, as multiples of the longest silence. One long pause of the process says little about the time after it.
    private const int GraceMax = 8;
    private const int GraceOfTicksMax = 2;

    // The grace that the next tick adds.
    private TimeSpan _earned;

    /// <summary>What to add to the time that a peer may be silent.</summary>
    public TimeSpan Grace { get; private set; }

    /// <summary>By what to divide the rate of probes; 1 on a healthy node.</summary>
    public int Slowness => 1 + (int)(Grace / terms.SilenceMax);

    /// <summary>Takes the time since the last tick. If it is late, frames may have waited unread.</summary>
    public void NoteTick(TimeSpan step)
    {
        var lateness = step - (2 * terms.TickInterval);
        var room = (GraceOfTicksMax * terms.SilenceMax) - Grace;
        var change = lateness > TimeSpan.Zero && room >= TimeSpan.Zero ? Min(lateness, room) : -Min(step / Persistence, Grace);
        Grace = Min(Grace + change + _earned, GraceMax * terms.SilenceMax);
        _earned = TimeSpan.Zero;
    }

    /// <summary>A link on demand has opened after some time. One slow peer adds no more than the grace shrinks meanwhile.</summary>
    /// <remarks>A link to a peer that was unreachable may have waited for the end of a split.</remarks>
    public void NoteOpening(TimeSpan time, bool wasReachable)
    {
        if (time >= terms.SlowAfter && (wasReachable || Grace > TimeSpan.Zero)) _earned += time / Persistence;
    }

    /// <summary>Several members could not reach this node.</summary>
    public void NoteSuspicion() => _earned += terms.SlowAfter;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
