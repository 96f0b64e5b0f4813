using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>What one connection may use. Sizes are in bytes. The number of connections is limited together with those of HTTP.</summary>
internal static class RedisLimits
{
    /// <summary>A command or a transaction. Each argument counts with <see cref="ArgumentOverhead"/> more.</summary>
    public const int CommandBytesMax = 8 << 20;

    /// <summary>An inline command, or any command before authentication.</summary>
    public const int SmallCommandBytesMax = 16 << 10;

    public const int ArgumentOverhead = 32;

    /// <summary>How many commands of a pipeline run together, and on how many keys at once.</summary>
    public const int BatchCommandsMax = 256;

    public const int BatchBytesMax = 1 << 20;

    /// <summary>For each key of a transaction, and for its commands without a key.</summary>
    public const int TransactionCommandsMax = 1000;

    /// <summary>For a whole transaction in an atomic database.</summary>
    public const int AtomicTransactionCommandsMax = 10_000;

    public const int WatchedKeysMax = 1000;

    public const int PopKeysMax = 256;

    /// <summary>The keys for which the blocking pops of a node wait. Each is a watcher of the change feed.</summary>
    public const int AwaitedKeysMax = 5000;

    /// <summary>Replies that the client has not read. Then its commands wait, and a message for a subscriber closes the connection.</summary>
    public const int OutputBytesMax = 32 << 20;

    public const int ReplyBytesMax = 64 << 20;

    /// <summary>Half of a frame of Akka.Remote.</summary>
    public const int MessageBytesMax = 512 << 10;

    public const int NameBytesMax = 1024;

    /// <summary>SignalR subscribes once for each of its clients, users and groups.</summary>
    public const int ChannelsMax = 100_000;

    /// <summary>For all connections of a node together, because each message is compared with every pattern.</summary>
    public const int PatternsMax = 1000;

    /// <summary>There are so many plain databases, and after them as many atomic ones.</summary>
    public const int Databases = GossipCluster.Redis.Atomic.DatabaseNumbers.FirstAtomic;

    /// <summary>The names in one COMMAND INFO.</summary>
    public const int DescriptionsMax = 1000;

    /// <summary>The limits at which a client is disconnected for its unread output.</summary>
    public const string SlowSubscriber = "bytes for a slow subscriber", UnreadReplies = "time for unread replies";

    /// <summary>How long a client may leave full output unread. A client that sends its whole pipeline before it reads would otherwise wait forever.</summary>
    /// <remarks>Also how long a client may pause in the middle of a large command.</remarks>
    public static readonly TimeSpan UnreadTimeMax = TimeSpan.FromMinutes(1);

    private static readonly ConcurrentDictionary<string, long> Refusals = new(StringComparer.Ordinal) { ["memory"] = 0 };

    private static readonly Lazy<Instrument> Counter = new(() => new Meter("GossipCluster.Redis").CreateObservableCounter(
        "gossipcluster.redis.limits", () => Refusals.Select(limit => new Measurement<long>(limit.Value, new KeyValuePair<string, object?>("limit", limit.Key))),
        "{refusal}", "Commands and connections of Redis clients that were refused, by limit."));

    /// <summary>For the keyspace events that a node has to send, and again for those that it has to publish.</summary>
    public static long QueuedEventBytesMax => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64;

    /// <summary>How many clients of this process were disconnected because they had too much unread output, or for too long.</summary>
    public static long OutputDisconnects => Refusals.GetValueOrDefault(SlowSubscriber) + Refusals.GetValueOrDefault(UnreadReplies);

    /// <summary>Publishes the counter, also while it is 0.</summary>
    public static void Publish() => _ = Counter.Value;

    /// <summary>Counts a refusal.</summary>
    public static void Count(string limit) => Refusals.AddOrUpdate(limit, 1, (_, count) => count + 1);

    /// <summary>Throws if an amount is above its limit.</summary>
    public static void Check(long amount, int max, string limit)
    {
        if (amount <= max) return;
        Count(limit);
        throw new RedisCommandException($"ERR Too many {limit}: at most {max} are allowed.");
    }
}
