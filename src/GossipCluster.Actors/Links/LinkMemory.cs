using GossipCluster.Actors.Memory;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Links;

/// <summary>
/// Counts the queues of all links against the memory limit, and says how long they may grow (docs/design.md#inside-a-node).
/// </summary>
internal sealed class LinkMemory(HeapUse heap)
{
    /// <summary>Queues up to this size are always allowed, and counted only now and then.</summary>
    public const int ShortQueueBytes = 256 << 10;

    // Acknowledgements and probes get through behind a large message.
    private const int SmallRunBytes = 4 << 10;

    private const int FirstFragmentBytes = 64 << 10;

    // The buffer doubles while it grows. A shard then copies the message into records, and those into items.
    private const int CopiesOfMessage = 6;

    // The largest single value. It is copied as a whole, whereas a larger message is applied piece by piece.
    private const int ValueBytesMax = 4 << 20;

    private long _reported;

    /// <summary>Counts the large messages that wait in the mailbox of a shard, or with a sign of -1 those that have left it.</summary>
    /// <remarks>If a shard stops before it has read them, the next full collection corrects the estimate.</remarks>
    public static void CountWaiting(LinkProtocol.Arrived arrived, int sign)
    {
        var bytes = 0L;
        foreach (var envelope in arrived.MessageRun) bytes += envelope.Body.Length > FirstFragmentBytes ? envelope.Body.Length : 0;
        if (bytes > 0) HeapUse.OfProcess.ReportQueued(sign * bytes);
    }

    /// <summary>True if a shard can read and store a message. Others may have taken the room that it had when it arrived.</summary>
    public bool HasRoomToRead(int messageBytes) =>
        messageBytes <= FirstFragmentBytes || HasRoomForCopies(heap.Use, Math.Min(messageBytes, ValueBytesMax));

    /// <summary>The queues and the unfinished messages of all links take so many bytes now.</summary>
    public void Report(long bytes)
    {
        heap.ReportQueued(bytes - _reported);
        _reported = bytes;
    }

    /// <summary>The size up to which a queue may take a run of messages.</summary>
    public long QueueBytesMaxFor(int runBytes) => heap.Use switch
    {
        { IsFull: true } => ShortQueueBytes,
        { ExcessBytes: > 0 } use when runBytes > SmallRunBytes => Math.Max(ShortQueueBytes, use.QueueBytesMin),
        _ => long.MaxValue,
    };

    /// <summary>True if a message that is being put together may take so many more bytes.</summary>
    /// <remarks>A full node still needs large messages, such as the vote on a pop of a large job, if it has room to read them.</remarks>
    public bool HasRoomFor(int bytes)
    {
        if (bytes <= FirstFragmentBytes) return true;

        var use = heap.Use;
        return !(use with { UsedBytes = use.UsedBytes + bytes }).IsFull || HasRoomForCopies(use, bytes);
    }

    private static bool HasRoomForCopies(MemoryUse use, long bytes) =>
        !(use with { UsedBytes = use.UsedBytes + (CopiesOfMessage * bytes) }).IsCritical;
}
