using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Links;

/// <summary>Settings of the links between nodes. <see cref="FrameBytesMax"/> and <see cref="MessageBytesMax"/> must be the same on all nodes.</summary>
public sealed record LinkOptions
{
    /// <summary>Where these settings are.</summary>
    public const string Section = "gossip-cluster:links";

    /// <summary>The maximum size of a frame, in bytes.</summary>
    /// <value>16 KiB to 8 MiB. Default: 256 KiB. Larger frames save little, and urgent messages wait longer behind them.</value>
    [Range(16 << 10, 8 << 20)]
    public int FrameBytesMax { get; init; } = 256 << 10;

    /// <summary>How many frames to one node may be unacknowledged.</summary>
    /// <value>1 to 64. Default: 8. The socket to a node that is paused must hold this many frames.</value>
    [Range(1, 64)]
    public int FramesInFlightMax { get; init; } = 8;

    /// <summary>How many bytes may wait for one node in one lane. More are dropped, counted and repaired later.</summary>
    /// <value>1 MiB to 1 GiB. Default: 64 MiB, one second on a fast network.</value>
    [Range(1 << 20, 1 << 30)]
    public int QueueBytesMax { get; init; } = 64 << 20;

    /// <summary>The maximum size of a message, in bytes. Larger messages are not put together from their fragments.</summary>
    /// <value>1 MiB to 1 GiB. Default: 80 MiB, the largest key and its clock. A node with a lower value never receives larger messages.</value>
    [Range(1 << 20, 1 << 30)]
    public int MessageBytesMax { get; init; } = 80 << 20;

    /// <summary>How often a link without other traffic sends a heartbeat.</summary>
    /// <value>50 ms to 1 minute. Default: 500 ms, a quarter of <see cref="SilenceMax"/>, so that three may be lost.</value>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A node that sends nothing for this long is unreachable. After a refused or broken connection it is so at once.</summary>
    /// <value>200 ms to 10 minutes. Default: 2 s, longer than most garbage collections and shorter than a client's timeout.</value>
    [Range(typeof(TimeSpan), "00:00:00.200", "00:10:00")]
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a connected node may be unreachable before its connections are reset. The time doubles after each reset that did not help.</summary>
    /// <value>500 ms to 10 minutes. Default: 3 s. A node that is only slow is reachable again before, and a useless connection is closed 5 s after it last worked.</value>
    [Range(typeof(TimeSpan), "00:00:00.500", "00:10:00")]
    public TimeSpan ResetAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>In a ring of up to this many members, all links stay open. In a larger one, they open on demand.</summary>
    /// <value>0 to 1,024. Default: 10. Up to there, heartbeats to all members cost no more than probes and new connections.</value>
    [Range(0, Ring.MembersMax)]
    public int MeshMembersMax { get; init; } = 10;

    internal LinkTerms Terms => new(HeartbeatInterval, SilenceMax, FramesInFlightMax);
}
