using System.Buffers.Binary;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>
/// A time in which a key exists, in milliseconds since 1970 UTC. It takes 12 bytes of a payload (docs/design.md#time-and-expiry).
/// </summary>
/// <param name="From">For a key: when it began to exist. For another item: when it was written, but not before the key began to exist.</param>
/// <param name="Until">When it expires; <see cref="Never"/> if it does not.</param>
public readonly record struct Lifespan(long From, long Until)
{
    /// <summary>The size in a payload, in bytes.</summary>
    internal const int ByteCount = 12;

    /// <summary>The end of a key that does not expire.</summary>
    public const long Never = (1L << 48) - 1;

    // The end of the year 9999.
    private static readonly long LatestEnd = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>False for bytes that only a faulty node can have written.</summary>
    internal bool IsValid => Until <= LatestEnd || Until == Never;

    internal static Lifespan Read(ReadOnlySpan<byte> payload) => new(ReadTime(payload), ReadTime(payload[6..]));

    internal void Write(WireWriter writer)
    {
        WriteTime(writer, From);
        WriteTime(writer, Until);
    }

    /// <summary>The end of a time that begins now; <see cref="Never"/> if it is too far away.</summary>
    internal static long After(long now, TimeSpan time) =>
        now + (time.Ticks / TimeSpan.TicksPerMillisecond) is var end && end <= LatestEnd ? end : Never;

    private static long ReadTime(ReadOnlySpan<byte> bytes) => ((long)BinaryPrimitives.ReadUInt16BigEndian(bytes) << 32) | BinaryPrimitives.ReadUInt32BigEndian(bytes[2..]);

    private static void WriteTime(WireWriter writer, long time)
    {
        var span = writer.GetSpan(6);
        BinaryPrimitives.WriteUInt16BigEndian(span, (ushort)(time >> 32));
        BinaryPrimitives.WriteUInt32BigEndian(span[2..], (uint)time);
        writer.Advance(6);
    }
}
