using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Settings of the shards, which hold the replicas of a node. Nodes need not have the same settings.</summary>
public sealed record ShardOptions
{
    /// <summary>The configuration section.</summary>
    public const string Section = "gossip-cluster:shards";

    /// <summary>How many shards share the replicas. Each shard is one actor and uses one thread at a time.</summary>
    /// <value>0 to 64. Default: 0, half the number of processors. Replicas in one shard share batches, frames and thread wake-ups, which
    /// cause most of the cost.</value>
    [Range(0, 64)]
    public int ShardCount { get; init; }

    /// <summary>The most client requests that one shard processes at once. More are answered with 503 and Retry-After.</summary>
    /// <value>1 to 1 million. Default: 16,384, about a second of work.</value>
    [Range(1, 1_000_000)]
    public int RequestsMax { get; init; } = 16_384;

    /// <summary>The time after which a message either was delivered or never will be. Compaction of retired ids relies on it.</summary>
    /// <value>1 s to 1 hour. Default: 1 minute. Links drop a frame when they consider the peer unreachable.</value>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan MessageLifetimeMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether a write goes to the other primaries while the own disk writes it. Default: true.</summary>
    public bool SendEarly { get; init; } = true;

    /// <summary>A request that takes this long is kept for <c>gossip top</c> and <c>SLOWLOG</c>.</summary>
    /// <value>0 to 1 hour. Default: 100 ms, far more than a disk and a round trip take within a region.</value>
    [Range(typeof(TimeSpan), "00:00:00", "01:00:00")]
    public TimeSpan SlowRequestTime { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Settings of repairs, in a section of their own.</summary>
    public RepairOptions Repair { get; init; } = new();

    /// <summary>Settings of audits, in a section of their own.</summary>
    public AuditOptions Audit { get; init; } = new();

    /// <summary>Settings of the change feed, in a section of their own.</summary>
    public FeedLimits Feeds { get; init; } = new();

    /// <summary>Limits of each replica.</summary>
    public ReplicaOptions Replica { get; init; } = ReplicaOptions.Default;

    /// <summary>Limits of each replica's protocol.</summary>
    public ReplicationOptions Replication { get; init; } = ReplicationOptions.Default;
}
