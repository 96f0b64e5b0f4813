namespace GossipCluster.Commands.Doctor;

/// <summary>Decides when a node is close to a limit. <c>gossip doctor</c> and the dashboard warn at the same point.</summary>
public static class Headroom
{
    /// <summary>Eviction keeps a node at 60 %, as long as there is something to evict.</summary>
    public const int MemoryPercentMax = 65;

    /// <summary>A disk that needs this long for a write is slow. A healthy one needs a few milliseconds.</summary>
    public const int SlowWriteMs = 750;

    private const int FreePercentMin = 10;
    private const long FreeBytesEnough = 20L << 30;

    /// <summary>True if less than a tenth of a disk is free, and less than 20 GiB.</summary>
    public static bool IsDiskShort(long freeBytes, long totalBytes) =>
        freeBytes < FreeBytesEnough && freeBytes * 100 < totalBytes * FreePercentMin;
}
