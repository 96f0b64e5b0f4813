using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Watching;

/// <summary>A stream of changes that this shard receives.</summary>
internal abstract class FeedInlet
{
    /// <summary>The subscription that the stream belongs to.</summary>
    public abstract FeedSubscription Subscription { get; }

    /// <summary>The number of the call; 0 while the stream is not running.</summary>
    public ulong Call { get; set; }

    /// <summary>The number of the last part that arrived.</summary>
    public int Number { get; set; }

    /// <summary>The number of the last part that the reader has consumed.</summary>
    public int Consumed { get; set; }

    public TimeSpan ReceivedAt { get; set; }

    public TimeSpan AcknowledgedAt { get; set; }
}

/// <summary>The changes of one partition for one reader.</summary>
internal sealed class FeedSubscription(IFeedReader reader, ReplicaAddress address) : FeedInlet
{
    private readonly Dictionary<NodeName, TimeSpan> _avoided = [];

    public IFeedReader Reader { get; } = reader;

    public ReplicaAddress Address { get; } = address;

    public override FeedSubscription Subscription => this;

    /// <summary>The node whose replica is followed; null if there is none.</summary>
    public NodeName? Source { get; set; }

    /// <summary>True once the source has reported its position.</summary>
    public bool HasStarted { get; set; }

    /// <summary>Everything up to this clock has arrived; null until the first source has reported its position.</summary>
    public DotSet? Position { get; set; }

    /// <summary>What has arrived beyond the position, possibly incomplete.</summary>
    public DotSet? Seen { get; set; }

    /// <summary>Catch-ups that are running for watchers of this subscription.</summary>
    public HashSet<FeedCatchUp> Running { get; } = [];

    /// <summary>When to look for a source again.</summary>
    public TimeSpan RetryAt { get; set; }

    public void Avoid(NodeName node, TimeSpan until) => _avoided[node] = until;

    public bool Avoids(NodeName node, TimeSpan now) => _avoided.TryGetValue(node, out var until) && now < until;
}

/// <summary>Brings one watcher up to date with one partition. After that the watcher receives only changes.</summary>
internal sealed class FeedCatchUp(FeedSubscription subscription, object watcher, CatchUpRequest request) : FeedInlet
{
    public override FeedSubscription Subscription { get; } = subscription;

    public object Watcher { get; } = watcher;

    public CatchUpRequest Request { get; } = request;

    public bool IsDone { get; set; }

    /// <summary>The position of the subscription when the catch-up started. Later changes arrive through the subscription.</summary>
    public DotSet From { get; set; } = DotSet.Empty;
}
