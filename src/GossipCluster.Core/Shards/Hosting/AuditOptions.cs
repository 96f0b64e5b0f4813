using System.ComponentModel.DataAnnotations;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Settings of the audit, which compares replicas with equal clocks item by item. Nodes need not have the same settings.</summary>
public sealed record AuditOptions
{
    /// <summary>The configuration section.</summary>
    public const string Section = "gossip-cluster:audit";

    /// <summary>Whether partitions are audited periodically. Audits on request run in any case.</summary>
    /// <value>Default: on.</value>
    public bool Enabled { get; init; } = true;

    /// <summary>How often each partition is audited. Any of its replicas may start the audit.</summary>
    /// <value>1 s to 30 days. Default: 1 hour. An audit reads all items of a partition on every replica, which takes about 0.3
    /// microseconds of processor time per item.</value>
    [Range(typeof(TimeSpan), "00:00:01", "30.00:00:00")]
    public TimeSpan Interval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How many keys one step checks. Requests wait while a step runs; there are at most four steps in 20 ms.</summary>
    /// <value>1 to 1 million. Default: 4,096, about two milliseconds.</value>
    [Range(1, 1_000_000)]
    public int KeysPerStep { get; init; } = 4_096;
}
