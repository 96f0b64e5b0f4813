using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>How much of its heap a process uses, and what a node then does without (docs/design.md#inside-a-node).</summary>
public readonly record struct MemoryUse(long UsedBytes, long LimitBytes)
{
    /// <summary>A heap without a limit.</summary>
    public static readonly MemoryUse Unlimited = new(0, long.MaxValue);

    /// <summary>Lowers the thresholds above <see cref="IsShort"/>. In a small heap, their shares leave the collector no room.</summary>
    public long MarginBytes { get; init; }

    /// <summary>True if the disk has no room for more values. The node then acts as if its memory were full.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>The bytes above 60 %. Queues are shortened to free them, and keys are evicted.</summary>
    public long ExcessBytes => UsedBytes - (long)(0.6 * LimitBytes);

    /// <summary>What the logs together, or one queue of a link, may keep although there are <see cref="ExcessBytes"/>.</summary>
    public long QueueBytesMin => LimitBytes / 32;

    /// <summary>What the recently used values of bucket types on disk may always take.</summary>
    public long ValueBytesMin => LimitBytes / 20;

    /// <summary>75 % of the limit. Above it, memory <see cref="IsShort"/>.</summary>
    public long WritableBytes => LimitBytes - (LimitBytes / 4);

    /// <summary>True from 75 % on. The node refuses the writes of its clients, and a shard receives one transfer at a time.</summary>
    public bool IsShort => IsDiskFull || UsedBytes > WritableBytes;

    /// <summary>True from 85 % on. The node takes only removes from other nodes, unless they need it for a majority.</summary>
    public bool IsFull => IsDiskFull || UsedBytes + MarginBytes > 0.85 * LimitBytes;

    /// <summary>True from 90 % on. The node no longer catches up even if a majority needs it, and decisions may add nothing.</summary>
    public bool IsExhausted => UsedBytes + MarginBytes > 0.9 * LimitBytes;

    /// <summary>True from 95 % on. The node votes only for removes, whatever the proposer has checked.</summary>
    public bool IsCritical => UsedBytes + MarginBytes > 0.95 * LimitBytes;

    /// <summary>True if another node must coordinate an operation that was forwarded here.</summary>
    internal bool Refuses(Operation operation) => IsFull && operation.AddsData;
}
