using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>Why a comparison is due. Lower ranks go first.</summary>
internal enum SyncRank
{
    /// <summary>The replica has just become a primary.</summary>
    New,

    /// <summary>The peer is back after an outage, or somebody waits for the sync.</summary>
    Urgent,

    /// <summary>The clocks differ.</summary>
    Differs,
}

/// <summary>What the <see cref="SyncSchedule"/> knows about one primary of this node.</summary>
internal sealed class ReplicaPlan(int shard, ReplicaSurvey survey, RepairOptions options, ShardRules rules)
{
    private DotSet? _clockAtLastPeriod;

    public int Shard => shard;

    public ReplicaSurvey Survey { get; private set; } = survey;

    /// <summary>True if the clock has not changed for a period.</summary>
    public bool IsAtRest { get; private set; }

    public RegionSync Regions { get; } = new(options.SyncInterval, rules);

    public Dictionary<NodeName, SyncPair> Pairs { get; private set; } = [];

    /// <summary>True if only a sync, with its exchange of roles, tells the replica what it must know.</summary>
    public bool NeedsSyncs => Survey.IsNew || Survey.WasAlone;

    public void Update(ReplicaSurvey fresh, bool startsPeriod)
    {
        Survey = fresh;
        IsAtRest = fresh.Clock.Equals(_clockAtLastPeriod) && (startsPeriod || IsAtRest);
        if (startsPeriod) _clockAtLastPeriod = fresh.Clock;

        var before = Pairs;
        Pairs = [];
        foreach (var peer in fresh.Peers)
        {
            var pair = before.GetValueOrDefault(peer.Node) ?? new SyncPair(this);
            pair.Peer = peer;
            Pairs.Add(peer.Node, pair);
            if (!peer.IsReachable) Regions.Forget(peer.Node);
        }
    }
}

/// <summary>One primary of this node, and one of its peers.</summary>
internal sealed class SyncPair(ReplicaPlan replica)
{
    // While a clock changes, acknowledgements are in transit, and most differences disappear by themselves.
    private const int IntervalsWhileChanging = 10;

    public ReplicaPlan Replica => replica;

    /// <summary>From the last survey, with the changes that the orders since then have caused.</summary>
    public PeerSurvey Peer { get; set; }

    /// <summary>When a sync last started, or a summary was equal; null if neither has happened.</summary>
    public TimeSpan? ComparedAt { get; private set; }

    /// <summary>True if the last summary did not show the two to be equal.</summary>
    public bool Differs { get; set; }

    /// <summary>True if a summary would add nothing, so that a comparison must be a sync.</summary>
    public bool NeedsSync => Differs || replica.NeedsSyncs || Peer.IsRequested;

    /// <summary>Null if no comparison is due.</summary>
    public SyncRank? RankAt(TimeSpan now, TimeSpan interval)
    {
        if (!Peer.IsReachable || Peer.IsRunning) return null;
        var isUrgent = Peer.IsUntried || Peer.IsRequested;

        // Half an interval, so that a timer that fires a little early does not cost a whole period.
        var age = (now - ComparedAt ?? TimeSpan.MaxValue - interval) + (interval / 2);
        if (replica.Survey.IsNew) return isUrgent || age >= interval ? SyncRank.New : null;
        if (isUrgent) return SyncRank.Urgent;
        if (Peer.SeemsEqual && !Differs) return null;
        return age >= (replica.IsAtRest ? interval : IntervalsWhileChanging * interval) ? SyncRank.Differs : null;
    }

    public void NoteStarted(TimeSpan now)
    {
        Peer = Peer with { IsRunning = true, IsRequested = false };
        NoteCompared(now);
    }

    public void NoteCompared(TimeSpan now)
    {
        Peer = Peer with { IsUntried = false };
        ComparedAt = now;
        Differs = false;
        replica.Regions.NoteCompared(Peer.Node);
    }
}
