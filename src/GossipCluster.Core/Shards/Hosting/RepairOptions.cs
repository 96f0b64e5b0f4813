using System.ComponentModel.DataAnnotations;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>
/// Settings of the processes that make replicas converge: pairwise sync, hinted handoff and full transfer. Nodes need not have the same
/// settings.
/// </summary>
public sealed record RepairOptions
{
    /// <summary>The configuration section.</summary>
    public const string Section = "gossip-cluster:repair";

    /// <summary>How often a node checks for replicas that differ, or that were not compared for a long time.</summary>
    /// <value>10 ms to 1 hour. Default: 1 s.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "01:00:00")]
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often two nodes exchange a summary of their replicas even if these seem equal.</summary>
    /// <value>1 s to 1 day. Default: 2 minutes. This finds differences that a lost message left behind.</value>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan SyncQuietInterval { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The time of day, in UTC, from which replicas that seem equal are compared. Known differences are repaired at any time.
    /// </summary>
    /// <value>0 to 1 day. Default: 0. If start and end are equal, replicas are compared all day.</value>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan SyncQuietFrom { get; init; } = TimeSpan.Zero;

    /// <summary>The time of day, in UTC, at which these comparisons end. If it is before the start, it refers to the next day.</summary>
    /// <value>0 to 1 day. Default: 0.</value>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan SyncQuietUntil { get; init; } = TimeSpan.Zero;

    /// <summary>The most syncs that run at once in one shard. Others wait for their turn.</summary>
    /// <value>1 to 10,000. Default: 16, which keeps several parts of 64 KiB in transit.</value>
    [Range(1, 10_000)]
    public int SyncSessionsMax { get; init; } = 16;

    /// <summary>How long a sync may receive nothing before another one takes its place.</summary>
    /// <value>100 ms to 10 minutes. Default: 5 s.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan SyncPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The most bytes per second that one node receives for repairs.</summary>
    /// <value>64 KiB to 10 GiB. Default: 64 MiB, about half of a gigabit link.</value>
    [Range(65_536L, 10L << 30)]
    public long BytesPerSecondMax { get; init; } = 64 << 20;

    /// <summary>The rate that repairs may always use, in bytes per second, so that they finish even under constant load.</summary>
    /// <value>1 KiB to 10 GiB. Default: 1 MiB.</value>
    [Range(1024L, 10L << 30)]
    public long BytesPerSecondMin { get; init; } = 1 << 20;

    /// <summary>How much client latency may grow, in percent of the latency without repairs, before repairs slow down.</summary>
    /// <value>100 to 10,000. Default: 150, which allows 50 % more latency.</value>
    [Range(100, 10_000)]
    public int LatencyPercentMax { get; init; } = 150;

    /// <summary>
    /// The most bytes of hints on this node: writes for primaries that could not be reached. Beyond this limit, hints that a write quorum
    /// of primaries has are dropped. If none can be dropped, new ones are refused.
    /// </summary>
    /// <value>64 KiB to 1 TiB. Default: 512 MiB.</value>
    [Range(65_536L, 1L << 40)]
    public long HintBytesMax { get; init; } = 512 << 20;

    /// <summary>
    /// The age at which hints that a write quorum of primaries has are dropped. Pairwise sync brings them to the remaining primaries.
    /// </summary>
    /// <value>1 s to 365 days. Default: 3 hours.</value>
    [Range(typeof(TimeSpan), "00:00:01", "365.00:00:00")]
    public TimeSpan HintAgeMax { get; init; } = TimeSpan.FromHours(3);

    /// <summary>The most keys whose hints are dropped in one commit.</summary>
    /// <value>1 to 100,000. Default: 1,000.</value>
    [Range(1, 100_000)]
    public int HintDropKeysMax { get; init; } = 1000;

    /// <summary>
    /// The most replicas that one shard hands off in parallel after a change of the ring. The next one starts when one is empty.
    /// </summary>
    /// <value>1 to 10,000. Default: 8, enough to keep links and disks busy, and few enough not to delay requests.</value>
    [Range(1, 10_000)]
    public int HandoffsMax { get; init; } = 8;

    /// <summary>
    /// How soon a replica is offered again during handoff if no peer has answered. The wait doubles each time, up to the sync interval.
    /// </summary>
    /// <value>10 ms to 1 minute. Default: 100 ms. By then all nodes know a new ring.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan HandoffRetry { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a clean stop waits until reachable nodes have everything that this node has, and hints are delivered. The rest stays on
    /// disk and is sent after the next start.
    /// </summary>
    /// <value>0 to 10 minutes; 0 does not wait. Default: 10 s, which fits into the minute that a supervisor usually grants.</value>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan HandoffOnStop { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>True if replicas that seem equal may be compared at this time.</summary>
    internal bool IsInWindow(DateTimeOffset now)
    {
        var time = now.UtcDateTime.TimeOfDay;
        return SyncQuietFrom == SyncQuietUntil
            || (SyncQuietFrom < SyncQuietUntil ? time >= SyncQuietFrom && time < SyncQuietUntil : time >= SyncQuietFrom || time < SyncQuietUntil);
    }
}
