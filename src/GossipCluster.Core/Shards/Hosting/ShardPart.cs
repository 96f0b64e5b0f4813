using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>A part for which requests of clients wait. They count against the shard's limit.</summary>
public interface IHasRequests
{
    /// <summary>How many requests wait.</summary>
    int RequestCount { get; }
}

/// <summary>One feature of a shard, with its own state. The shard passes each event to all parts, in the order of their creation.</summary>
/// <remarks>A part calls only parts that were created before it. It reaches later ones through effects: see <see cref="Routes"/>.</remarks>
public abstract class ShardPart
{
    /// <summary>True while the part needs <see cref="Tick"/>.</summary>
    public virtual bool IsBusy => false;

    /// <summary>The replicas of its running requests. They may be <see cref="HostedReplicas.ForRequest">stand-ins</see>.</summary>
    public virtual IEnumerable<HostedReplica> InUse => [];

    /// <summary>Names the messages and effects that the part handles.</summary>
    public virtual void AddRoutes(Routes routes)
    {
    }

    /// <summary>The facts that were on disk at the start.</summary>
    internal virtual void Adopt(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
    }

    /// <summary><see cref="ShardContext.View"/> has changed.</summary>
    public virtual void ViewChanged(ShardView before)
    {
    }

    /// <summary><see cref="ShardContext.Reachable"/> has changed.</summary>
    internal virtual void ReachabilityChanged(NodeName node, bool isReachable)
    {
    }

    /// <summary>A batch of a replica is on disk.</summary>
    public virtual void Durable(HostedReplica hosted, Batch batch)
    {
    }

    /// <summary>None of a replica's pending changes are on disk, for certain.</summary>
    internal virtual void Lost(HostedReplica hosted)
    {
    }

    /// <summary>A stand-in is no longer used.</summary>
    internal virtual void Dropped(HostedReplica standIn)
    {
    }

    /// <summary>True while the part has an earlier state of a replica, whose cold keys need their rows.</summary>
    internal virtual bool HoldsRows(HostedReplica hosted) => false;

    /// <summary>Called every 20 ms while any part is busy.</summary>
    public virtual void Tick()
    {
    }

    /// <summary>Called every <see cref="RepairOptions.SyncInterval"/>.</summary>
    public virtual void Check()
    {
    }

    /// <summary>Called with each check, and at once when the ring changes or a node returns. A ring is known.</summary>
    internal virtual void Review()
    {
    }

    /// <summary>Adds the part's own figures to the sums for metrics.</summary>
    public virtual ShardCounts AddTo(ShardCounts counts) => counts;

    /// <inheritdoc cref="IReplicaHost.OldestRunningId"/>
    /// <param name="hosted">Null for a partition of which the shard has no replica.</param>
    internal virtual long OldestRunningId(HostedReplica? hosted) => long.MaxValue;
}
