using GossipCluster.Actors.Memory;

namespace GossipCluster.Actors.Links;

/// <summary>Counts the queues of all links against the memory limit, and says how long they may grow (docs/design.md#0062).</summary>
internal sealed class LinkMemory(HeapUse heap)
{
    /// <summary>Queues up to this size are always allowed, and counted only now and then.</summary>
    public const int ShortQueueBytes = 256 << 10;

    // Acknowledgements and probes get through behind a large message.
    private const int SmallRunBytes = 4 << 10;

    private long _reported;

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
    public bool HasRoomFor(int bytes)
    {
        var use = heap.Use;
        return bytes <= ShortQueueBytes || !(use with { UsedBytes = use.UsedBytes + bytes }).IsFull;
    }
}
