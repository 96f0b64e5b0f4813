using GossipCluster.Node.Http.Data;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Counts the memory of commands and replies over all connections, before they take it. Thread-safe.</summary>
internal sealed class RedisMemory(MemoryRoom room, RequestBodies bodies)
{
    /// <summary>So much of a connection's commands does not count, because the number of connections limits it.</summary>
    public const int SmallBytes = 8 << 10;

    // Allowed even if memory is short, so that a client can still delete many keys with one command.
    private const int CommandBytesMin = 2 << 20;

    // A batch gets this part of what the others have left for their replies.
    private const int PartOfBatch = 64;

    private long _commandBytes;
    private long _lentBytes;

    public ReplyMemory Replies { get; } = ReplyMemory.OfProcess;

    /// <summary>True if the memory is short.</summary>
    public bool IsShort => !room.Has(0);

    /// <inheritdoc cref="MemoryRoom.TakesData"/>
    public bool TakesData => room.TakesData;

    public ClientBuffers Clients => room.Clients;

    /// <summary>The error for a command that found no memory. It names what has taken it.</summary>
    public static RedisCommandException RefusalIn(MemoryRoom room)
    {
        RedisLimits.Count("memory");
        MemoryMetrics.CountRefusal();
        return new RedisCommandException(room.Shortage switch
        {
            Shortage.ClientBuffers =>
                "OOM This node is short of memory, because clients do not read their replies or messages. It disconnects them. Try again.",
            Shortage.LargeRequests => "OOM This node is short of memory for the large commands and open transactions of its clients. "
                + "Send smaller ones or fewer at once, or add memory.",
            Shortage.Disk => "OOM This node is short of disk space. Delete keys, give it a larger disk, or add nodes.",
            _ => "OOM This node is short of memory. Delete keys, or add memory or nodes.",
        });
    }

    /// <inheritdoc cref="RefusalIn"/>
    public RedisCommandException Refusal() => RefusalIn(room);

    /// <inheritdoc cref="ClientBuffers.LimitMessages"/>
    public void LimitMessages() => room.Clients.LimitMessages(room.Bytes);

    /// <summary>Changes how many bytes of commands a caller holds. False if there is no room for more; fewer always succeed.</summary>
    public bool TryHold(ref long held, long bytes)
    {
        var more = (bytes > SmallBytes ? bytes : 0) - held;
        if (more == 0) return true;
        var all = Interlocked.Add(ref _commandBytes, more);
        var fits = more < 0 || all <= CommandBytesMin || room.Has(all + bodies.Bytes);
        if (fits) held += more;
        else Interlocked.Add(ref _commandBytes, -more);
        return fits;
    }

    /// <summary>Room for the replies of a batch, whose sizes are not known yet. It never waits, and lends less the more is lent.</summary>
    public long Lend()
    {
        var bytes = Math.Max(0, Replies.BytesMax - Volatile.Read(ref _lentBytes)) / PartOfBatch;
        Interlocked.Add(ref _lentBytes, bytes);
        return bytes;
    }

    /// <summary>Takes back what <see cref="Lend"/> returned.</summary>
    public void Return(long bytes) => Interlocked.Add(ref _lentBytes, -bytes);
}
