namespace GossipCluster.Core.Cluster.Detection;

/// <summary>The settings of links, and the times of failure detection that follow from them.</summary>
/// <param name="HeartbeatInterval">How often an open link without other traffic sends a frame.</param>
/// <param name="SilenceMax">A peer that does not answer for this long is unreachable.</param>
/// <param name="FramesInFlightMax">How many frames may be unacknowledged.</param>
internal sealed record LinkTerms(TimeSpan HeartbeatInterval, TimeSpan SilenceMax, int FramesInFlightMax)
{
    /// <summary>How often to call <see cref="FailureDetector.Tick"/>.</summary>
    public TimeSpan TickInterval { get; } = HeartbeatInterval / 2;

    /// <summary>The time between two probes of members in turn.</summary>
    public TimeSpan ProbeInterval { get; } = 2 * HeartbeatInterval;

    /// <summary>A peer that is silent for this long is asked again, and other members are asked about it.</summary>
    public TimeSpan SlowAfter { get; } = SilenceMax > 4 * HeartbeatInterval ? SilenceMax / 2 : 2 * HeartbeatInterval;

    /// <summary>
    /// While requests are open, heartbeats go on for this long after a message. With <see cref="SilenceMax"/>, that covers a client's
    /// timeout.
    /// </summary>
    public TimeSpan IdleAfter { get; } = 1.5 * SilenceMax;

    /// <summary>The connection outlives its closed link for this long, so that the next message need not wait for a new one.</summary>
    public TimeSpan DisconnectAfter { get; } = 5 * SilenceMax;

    /// <summary>The longest pause between two probes of an unreachable member.</summary>
    public TimeSpan RetryPauseMax { get; } = 15 * (SilenceMax > HeartbeatInterval ? SilenceMax : HeartbeatInterval);
}
