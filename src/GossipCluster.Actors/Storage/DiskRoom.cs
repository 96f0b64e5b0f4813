namespace GossipCluster.Actors.Storage;

/// <summary>How much room a node with values on disk has left. It keeps a reserve, so that deletes and their snapshots still fit.</summary>
public enum DiskRoom
{
    /// <summary>The reserve is untouched, or the node has no values on disk.</summary>
    Enough,

    /// <summary>Less than the reserve is free. The node refuses writes of its clients that add data.</summary>
    Short,

    /// <summary>Less than half of the reserve is free. The node takes from its peers only what it takes with a full memory.</summary>
    Full,
}

/// <summary>Measures the <see cref="DiskRoom"/>.</summary>
public static class DiskReserve
{
    // The log, a snapshot and the rows of the values in memory must fit.
    private const long BytesMin = 256 << 20;
    private const long BytesMax = 8L << 30;

    /// <summary>A twentieth of the disk, from 256 MiB to 8 GiB, and at most a quarter of the disk.</summary>
    public static long BytesOf(long totalBytes) => Math.Min(Math.Clamp(totalBytes / 20, BytesMin, BytesMax), totalBytes / 4);

    /// <summary>The free and the total bytes of the file system that has a directory; null if they are unknown. Blocks.</summary>
    public static (long Free, long Total)? Measure(string directory)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(directory));
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // On Windows, DriveInfo accepts only paths that begin with a drive letter.
            return null;
        }
    }

    internal static DiskRoom RoomOf((long Free, long Total)? disk) =>
        disk is not var (free, total) || free >= BytesOf(total) ? DiskRoom.Enough
        : free >= BytesOf(total) / 2 ? DiskRoom.Short
        : DiskRoom.Full;
}
