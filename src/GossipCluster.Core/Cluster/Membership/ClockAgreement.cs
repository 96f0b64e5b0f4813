using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node tells its peers about the time of day.</summary>
/// <remarks>A time is given as an offset: the time since 1970 UTC, minus the monotonic time of the node that has the reading.</remarks>
/// <param name="Machine">The clock of its machine.</param>
/// <param name="Used">The time that it uses.</param>
/// <param name="ConfirmedAt">The monotonic time at which a majority last agreed with <paramref name="Used"/>; null if none has.</param>
/// <param name="Error">How far the two offsets can be wrong, because the message took some time.</param>
public readonly record struct ClockReading(TimeSpan Machine, TimeSpan Used, TimeSpan? ConfirmedAt, TimeSpan Error = default)
{
    /// <summary>A time that has certainly passed, since 1970 UTC: the confirmed time on the node's disk.</summary>
    public TimeSpan Passed { get; init; }
}

/// <summary>Decides which time of day a node uses: that of its machine, unless other clocks show that it is wrong.</summary>
/// <remarks>
/// The right time is that of a majority of the members. Without such a majority, the time that one has confirmed last runs on, by the
/// monotonic clock. So no node follows a jump before a majority has made it (docs/design.md#time-and-expiry).
/// <para>The readings add about 20 bytes to each heartbeat.</para>
/// </remarks>
public sealed class ClockAgreement
{
    /// <summary>A clock that is further from the right time is not used. NTP keeps clocks a hundred times closer.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeName, ClockReading> _peers = [];

    /// <summary>The reading of this node; null before the first <see cref="Judge"/>.</summary>
    public ClockReading? Own { get; private set; }

    /// <summary>See <see cref="ClockReading.Passed"/>.</summary>
    public TimeSpan Passed { get; set; }

    /// <summary>False while the node does not use the clock of its machine.</summary>
    public bool TrustsMachine { get; private set; } = true;

    /// <summary>Takes the reading of a peer, unless it is too imprecise to judge a clock.</summary>
    public void Receive(NodeName peer, ClockReading reading)
    {
        if (reading.Error <= Tolerance) _peers[peer] = reading;
    }

    /// <summary>The peer is unreachable, so its clock may change unnoticed.</summary>
    public void Forget(NodeName peer) => _peers.Remove(peer);

    /// <summary>Compares the clock of this machine with the last readings of the members.</summary>
    /// <param name="self">This node.</param>
    /// <param name="machine">The offset of its machine's clock.</param>
    /// <param name="members">The members of the ring; empty while it is unknown.</param>
    /// <param name="now">The monotonic time.</param>
    public ClockReading Judge(NodeName self, TimeSpan machine, IReadOnlyCollection<NodeName> members, TimeSpan now)
    {
        var own = new ClockReading(machine, Own?.Used ?? machine, Own?.ConfirmedAt) { Passed = Passed };
        var others = members.Where(_peers.ContainsKey).Select(member => _peers[member]).ToList();
        List<ClockReading> voters = members.Contains(self) ? [own, .. others] : others;
        var right = MajorityOf(voters, members.Count, confirmedAt: now)
            ?? LastConfirmedOf([own, .. others])
            ?? MajorityOf(voters, voters.Count, confirmedAt: null)
            ?? LeastHarmfulOf([own, .. others], now);

        // A clock must be closer to be trusted again than to stay trusted. Otherwise the time would jump back and forth at the limit.
        var allowed = TrustsMachine ? Tolerance + right.Error : Tolerance / 2;
        TrustsMachine = (machine - right.Used).Duration() <= allowed;
        var isStillRight = (own.Used - right.Used).Duration() <= (Tolerance / 4) + right.Error;
        var used = TrustsMachine ? machine : isStillRight ? own.Used : right.Used;
        Own = own with { Used = used, ConfirmedAt = right.ConfirmedAt };
        return Own.Value;
    }

    /// <summary>The median of the machines' clocks, if more than half of <paramref name="count"/> are near it.</summary>
    private static ClockReading? MajorityOf(List<ClockReading> readings, int count, TimeSpan? confirmedAt)
    {
        if (readings.Count == 0) return null;
        var median = readings.OrderBy(reading => reading.Machine).ElementAt(readings.Count / 2);
        var near = readings.Count(reading => (reading.Machine - median.Machine).Duration() <= Tolerance + reading.Error + median.Error);
        return near * 2 > count ? median with { Used = median.Machine, ConfirmedAt = confirmedAt } : null;
    }

    /// <summary>The earliest clock that is not known to be behind. A later one would delete data that has not expired.</summary>
    private static ClockReading LeastHarmfulOf(List<ClockReading> readings, TimeSpan now)
    {
        var passed = readings.Max(reading => reading.Passed) - Tolerance;
        var earliest = readings.MinBy(reading => (IsBehind: reading.Machine + now + reading.Error < passed, reading.Machine));
        return earliest with { Used = earliest.Machine };
    }

    private static ClockReading? LastConfirmedOf(List<ClockReading> readings) =>
        readings.MaxBy(reading => reading.ConfirmedAt) is { ConfirmedAt: not null } last ? last : null;
}
