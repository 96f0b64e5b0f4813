using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards;

/// <summary>What a shard records about one replica's sync with one peer.</summary>
internal sealed class PeerSync
{
    /// <summary>When this node last sent a request to the peer; null if it has not since its start.</summary>
    public TimeSpan? RequestedAt { get; set; }

    /// <summary>When the peer last had nothing more to send; null if that has not happened since the node's start.</summary>
    public TimeSpan? SyncedAt { get; set; }

    /// <summary>True if a sync has completed since the peer last became reachable.</summary>
    public bool IsCaughtUp { get; set; }

    /// <summary>True while the first sync after a start or an outage waits or runs.</summary>
    public bool IsCatchingUp => !IsCaughtUp && (IsRunning || IsHealed || RequestedAt is null);

    /// <summary>True if the peer was unreachable and is back. It goes before peers that merely differ.</summary>
    public bool IsHealed { get; set; }

    /// <summary>Since when the peer has been unreachable; null if it is reachable.</summary>
    public TimeSpan? LostAt { get; set; }

    /// <summary>Since when a sync with this peer in another region has been due, but left to the gateway; null if none is.</summary>
    public TimeSpan? LeftToGatewayAt { get; set; }

    /// <summary>The clock that the peer was last sent in place of a sync.</summary>
    public DotSet? Reported { get; set; }

    /// <summary>When that was.</summary>
    public TimeSpan ReportedAt { get; set; }

    /// <summary>When a waiting write may next ask the peer to sync.</summary>
    public TimeSpan NextOfferAt { get; set; }

    /// <summary>True while a sync is running and counts against the limit.</summary>
    public bool IsRunning { get; set; }

    /// <summary>When the peer last sent a message in this sync.</summary>
    public TimeSpan ReceivedAt { get; set; }

    /// <summary>Bytes that were reserved from the repair rate and have not arrived yet.</summary>
    public int Reserved { get; set; }

    /// <summary>Until when a client may wait for what the peer sends. The rate of repairs does not apply until then.</summary>
    public TimeSpan AwaitedUntil { get; set; }

    /// <summary>True while a request is held back because repairs have reached their rate.</summary>
    public bool Waits { get; set; }

    /// <summary>True if that request is for a chunk. It replaces a sync request, which could only start the transfer again.</summary>
    public bool WantsChunk { get; set; }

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
        if (known.Dominates(clock)) Lacked = null;
        else if (Lacked is null || known.Dominates(Lacked)) (Lacked, LackingSince) = (clock, now);
    }
}
