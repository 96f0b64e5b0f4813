namespace GossipCluster.Actors.Scripts;

/// <summary>The memory that all scripts of a process share. Any thread may use it.</summary>
/// <param name="heapBytesMax">The limit of the process. Lua's memory is outside of the heap, so scripts get only a small part.</param>
internal sealed class ScriptMemory(long heapBytesMax)
{
    /// <summary>A script that needs more is large. Its interpreter is not reused.</summary>
    public const int SmallBytes = 2 << 20;

    private long _takenBytes;

    public long BytesMax { get; } = Math.Clamp(heapBytesMax / 8, 4 << 20, 1 << 30);

    public long ScriptBytesMax => BytesMax / 2;

    public long TakenBytes => Volatile.Read(ref _takenBytes);

    /// <summary>Large scripts leave an eighth to small ones, so that locks work while large scripts run.</summary>
    public bool TryTake(long bytes, bool isLarge)
    {
        if (Interlocked.Add(ref _takenBytes, bytes) <= (isLarge ? BytesMax - (BytesMax / 8) : BytesMax)) return true;
        Change(-bytes);
        return false;
    }

    /// <summary>Counts memory that cannot be refused, or that is free again.</summary>
    public void Change(long bytes) => Interlocked.Add(ref _takenBytes, bytes);
}
