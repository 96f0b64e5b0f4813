using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Limits of a replica's protocol.</summary>
public sealed record ReplicationOptions
{
    /// <summary>The defaults.</summary>
    public static readonly ReplicationOptions Default = new();

    /// <summary>
    /// The size at which a part of a sync or a chunk of a transfer ends. A single record may be larger; the link splits it.
    /// </summary>
    /// <value>Bytes. Default: 64 KiB, half of Akka.Remote's default frame.</value>
    public int PartBytesMax { get; init; } = 64 << 10;

    /// <summary>The most inputs that wait while a record that needs a batch of its own is written. More are refused or dropped.</summary>
    /// <value>Number of inputs. Default: 1,000, about what arrives during one slow fsync. 16 times as many may wait while such a record is prepared.</value>
    public int DeferredMax { get; init; } = 1000;

    /// <summary>
    /// How many earlier writes to its key a write takes along to a peer that may lack them. A peer that lacks more is sent the write alone:
    /// pairwise sync brings it the rest. Without a limit, a node that comes back to busy keys would be sent their past with each write.
    /// </summary>
    /// <value>Default: 16 writes, or more if they have at most 4 KiB together.</value>
    public PastLimit PastMax { get; init; } = new(16, 4 << 10);
}
