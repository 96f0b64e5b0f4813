using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>How much of its heap a process uses, and what a node then does without (docs/design.md#0062).</summary>
public readonly record struct MemoryUse(long UsedBytes, long LimitBytes)
{
    /// <summary>A heap without a limit.</summary>
    public static readonly MemoryUse Unlimited = new(0, long.MaxValue);

    /// <summary>The bytes above 60 %. Queues are shortened to free them, and keys are evicted.</summary>
    public long ExcessBytes => UsedBytes - (long)(0.6 * LimitBytes);

    /// <summary>What the logs together, or one queue of a link, may keep although there are <see cref="ExcessBytes"/>.</summary>
    public long QueueBytesMin => LimitBytes / 32;

    /// <summary>True from 75 % on. The node refuses the writes of its clients, and a shard receives one transfer at a time.</summary>
    public bool IsShort => UsedBytes > 0.75 * LimitBytes;

    /// <summary>True from 85 % on. The node takes only removes from other nodes.</summary>
    public bool IsFull => UsedBytes > 0.85 * LimitBytes;

    /// <summary>True if another node must coordinate an operation that was forwarded here.</summary>
    internal bool Refuses(Operation operation) => IsFull && operation switch
    {
        Operation.RunCommands run => run.Commands.Any(words => words is [var name, ..] && KeyCommand.Find(name.Span) is { Grows: true }),
        Operation.OnBucket several => several.Grows,
        _ => !operation.Removes,
    };
}
