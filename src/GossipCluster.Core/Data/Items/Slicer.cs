namespace GossipCluster.Core.Data.Items;

/// <summary>The end of a slice. Long work is an iterator that yields this, so that its thread can do something else in between.</summary>
internal readonly struct Pause;

/// <summary>Counts the bytes that long work has visited, and says when a slice is full. Work that fits into one slice never pauses.</summary>
internal sealed class Slicer(int sliceBytes)
{
    /// <summary>The fixed cost of visiting a key, expressed in bytes of items.</summary>
    public const int KeyBytes = 64;

    private long _bytes;

    /// <summary>Never pauses.</summary>
    public static Slicer Unlimited => new(int.MaxValue);

    public int SliceBytes => sliceBytes;

    /// <summary>Runs all slices at once.</summary>
    public static void Finish(IEnumerable<Pause> work)
    {
        foreach (var _ in work) continue;
    }

    /// <summary>Adds visited bytes. Returns true if the work must pause now.</summary>
    public bool IsFullAfter(long bytes)
    {
        if ((_bytes += bytes) < sliceBytes) return false;
        _bytes = 0;
        return true;
    }
}
