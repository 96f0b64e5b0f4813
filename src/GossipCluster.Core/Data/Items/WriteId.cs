using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>
/// Identifies a client's write. However often it is sent, and to whichever nodes, it takes effect once (docs/design.md#retries).
/// </summary>
/// <remarks>
/// Items that such a write adds contain the id in 12 bytes: the time and the number, both 48 bits and big-endian. So ids are in the order in which they were made.
/// <para>
/// If the client gives no id, the receiving node makes one whenever it may have to try several coordinators. So even a node outside the
/// ring needs the correct time of day.
/// </para>
/// </remarks>
/// <param name="MadeAt">When the client made the id, in milliseconds since 1970 UTC. Nodes refuse writes with old ids.</param>
/// <param name="Number">48 random bits.</param>
public readonly record struct WriteId(long MadeAt, ulong Number)
{
    /// <summary>The size of an id in an item, in bytes.</summary>
    public const int ByteCount = 12;

    private const ulong NumberMask = (1UL << 48) - 1;
    private const ulong NodeBit = 1UL << 47;

    /// <summary>The id as a field of a message.</summary>
    internal static readonly Form<WriteId> Form = Forms.Fields(
        Forms.Long.Where(time => (ulong)time <= NumberMask, "a time of 48 bits"), Forms.Varint.Where(number => number <= NumberMask, "a number of 48 bits"),
        (time, number) => new WriteId(time, number), id => (id.MadeAt, id.Number));

    /// <summary>Returns the id for a UUID of version 7 (RFC 9562), which begins with the time when it was made.</summary>
    /// <param name="uuid">Its 16 bytes, big-endian.</param>
    public static WriteId Of(ReadOnlySpan<byte> uuid) => new((long)(BinaryPrimitives.ReadUInt64BigEndian(uuid) >> 16), XxHash3.HashToUInt64(uuid) & NumberMask & ~NodeBit);

    /// <summary>Returns an id for a write whose client gave it none. Nodes use it if they ask several others to coordinate the write.</summary>
    /// <param name="madeAt">See <see cref="MadeAt"/>.</param>
    /// <param name="random">A random number.</param>
    internal static WriteId OfNode(long madeAt, ulong random) => new(madeAt, (random & NumberMask) | NodeBit);

    /// <summary>
    /// True if a node made the id. Such a write is refused by other means, whatever the clocks show: a coordinator starts it in time or not
    /// at all (see <c>CoordinatorChoice</c>).
    /// </summary>
    internal bool IsOfNode => (Number & NodeBit) != 0;

    /// <inheritdoc cref="NumberOf"/>
    public UInt128 AsNumber => ((UInt128)MadeAt << 48) | Number;

    /// <summary>Writes the form that items contain.</summary>
    public void CopyTo(Span<byte> span) => CopyTo(span, AsNumber);

    /// <inheritdoc cref="CopyTo(Span{byte})"/>
    /// <param name="span">At least <see cref="ByteCount"/> bytes.</param>
    /// <param name="number">From <see cref="NumberOf"/>.</param>
    public static void CopyTo(Span<byte> span, UInt128 number)
    {
        BinaryPrimitives.WriteUInt32BigEndian(span, (uint)(number >> 64));
        BinaryPrimitives.WriteUInt64BigEndian(span[4..], (ulong)number);
    }

    /// <summary>When the id was made, from the form that items contain.</summary>
    public static long MadeAtOf(ReadOnlySpan<byte> id) => (long)(BinaryPrimitives.ReadUInt64BigEndian(id) >> 16);

    /// <summary>The form that items contain, as a number.</summary>
    public static UInt128 NumberOf(ReadOnlySpan<byte> id) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(id), BinaryPrimitives.ReadUInt64BigEndian(id[4..]));

    /// <summary>The rest of a payload that may begin with 0 and an id.</summary>
    public static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> payload) =>
        payload.Length > ByteCount && payload[0] == 0 ? payload[(1 + ByteCount)..] : payload;

    /// <summary>Returns the id of the write that made an item, in the form that items contain; empty if the write had none.</summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload)
    {
        var node = ItemPath.LastNodeOf(path, out var type);
        if (path[node] == ItemPath.Write) return path[(node + 1)..];
        if (path[node] is ItemPath.Removed or ItemPath.Unseen or ItemPath.Life or ItemPath.Cover or ItemPath.Alias) return default;
        return ItemLayout.Of(type).IdIn(path[node], payload);
    }
}
