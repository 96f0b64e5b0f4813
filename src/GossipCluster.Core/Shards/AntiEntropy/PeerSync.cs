using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>What a shard records about one replica's sync with one peer.</summary>
internal sealed class PeerSync
{
    /// <inheritdoc cref="PeerSurvey.IsUntried"/>
    public bool IsUntried { get; set; } = true;

    /// <inheritdoc cref="PeerSurvey.IsCaughtUp"/>
    public bool IsCaughtUp { get; set; }

    /// <summary>True while the first comparison after a start or an outage waits or runs.</summary>
    public bool IsCatchingUp => !IsCaughtUp && (IsRunning || IsUntried);

    /// <inheritdoc cref="PeerSurvey.IsRequested"/>
    public bool IsRequested { get; set; }

    /// <summary>True if the last sync has ended in favor of a full transfer from another peer.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>True while a sync is running and counts against the limit.</summary>
    public bool IsRunning { get; set; }

    /// <summary>When the peer last had nothing more to send; null if that has not happened since the node's start.</summary>
    public TimeSpan? SyncedAt { get; set; }

    /// <summary>Since when the peer has been unreachable; null if it is reachable.</summary>
    public TimeSpan? LostAt { get; set; }

    /// <summary>
    /// This replica's clock at <see cref="LackingSince"/>, which the peer is not known to have reached. Null if the peer is known to have
    /// everything.
    /// </summary>
    public DotSet? Lacked { get; private set; }

    /// <summary>Since when, at least, the peer has lacked something.</summary>
    public TimeSpan LackingSince { get; private set; }

    /// <summary>
    /// Records what the peer lacks now. The age is exact to one check interval: a change that existed at the previous check and is still
    /// lacking is at least that old.
    /// </summary>
    public void NoteLacking(DotSet clock, DotSet known, TimeSpan now)
    {
        if (known.Dominates(clock))
        {
            Lacked = null;
        }
        else if (Lacked is null || known.Dominates(Lacked))
        {
            Lacked = clock;
            LackingSince = now;
        }
    }
}
