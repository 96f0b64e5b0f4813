namespace GossipCluster.Redis.Streams;

/// <summary>The limits of consumer groups.</summary>
public static class GroupLimits
{
    /// <summary>The longest name of a group or a consumer.</summary>
    public const int NameBytesMax = 1024;

    /// <summary>The most groups of one stream.</summary>
    public const int GroupsMax = 10_000;

    /// <summary>The most consumers of one group.</summary>
    public const int ConsumersMax = 100_000;

    /// <summary>If the groups of a stream have this size, only small pending lists may grow.</summary>
    internal const int BytesMax = 256 << 20;

    /// <summary>The same while memory is full.</summary>
    internal const int BytesMaxIfFull = 16 << 20;

    /// <summary>A smaller pending list may grow beyond those limits, so that a stuck group does not stop the others.</summary>
    internal const int SmallListBytes = 1 << 20;

    /// <summary>The size of all groups at which small pending lists stop growing too.</summary>
    internal const int BytesMaxForSmallLists = 384 << 20;

    /// <summary>Claims and new consumers may go up to this size, because they are the way to shorten the pending lists.</summary>
    internal const int ClaimedBytesMax = 2 * BytesMax;

    /// <summary>A read or claim ends when its reply and its changes have this size, so it stays within the limits of a request.</summary>
    internal const int CommandBytesMax = 16 << 20;

    // A removed row is in a growing list and in the delta until its command ends.
    private const int HeapBytesPerRemovedRow = 160;
    private const int RemovalBytesMin = 1 << 20;

    /// <summary>Throws unless there is memory to remove so many rows in one command.</summary>
    internal static void CheckRemoval(KeyDraft key, long rows)
    {
        if (rows * HeapBytesPerRemovedRow > Math.Max(RemovalBytesMin, key.FreeBytes))
            throw new RedisCommandException("OOM Too little memory is free to remove so many pending entries at once. Use XACK in steps.");
    }

    internal static RedisCommandException NoRoom(bool isMemoryFull) => new(isMemoryFull
        ? $"OOM Memory is full, and the consumer groups of this stream have more than {BytesMaxIfFull} bytes. Acknowledge pending entries."
        : $"ERR The consumer groups of this stream have more than {BytesMax} bytes. Acknowledge pending entries, or delete consumers.");

    internal static void CheckName(ReadOnlyMemory<byte> name, string owner)
    {
        if (name.Length > NameBytesMax)
            throw new RedisCommandException($"ERR The name of the {owner} has {name.Length} bytes; at most {NameBytesMax} are allowed.");
    }
}
