using System.Buffers;
using System.Buffers.Binary;

namespace GossipCluster.Extensions.Caching;

/// <summary>What a cache stores before the bytes of an entry: a version byte and three little-endian numbers of 64 bits.</summary>
/// <param name="Writer">A random number that identifies the instance which wrote the entry.</param>
/// <param name="EndsAt">The absolute expiry in UTC ticks; <see cref="Never"/> for none.</param>
/// <param name="Sliding">The sliding expiry in ticks; <see cref="Never"/> for none.</param>
internal readonly record struct CacheHeader(long Writer, long EndsAt, long Sliding)
{
    public const int ByteCount = 25;
    public const long Never = long.MaxValue;

    // Never valid UTF-8, so nodes always send the entry in base64 and not as escaped text.
    private const byte Version = 0xFF;

    // The most that a node accepts.
    private static readonly TimeSpan TimeToLiveMax = TimeSpan.FromDays(3650);

    /// <summary>Returns null if no cache has written the bytes.</summary>
    public static CacheHeader? Read(ReadOnlySpan<byte> entry) => entry is [Version, ..] && entry.Length >= ByteCount
        ? new CacheHeader(BinaryPrimitives.ReadInt64LittleEndian(entry[1..]), BinaryPrimitives.ReadInt64LittleEndian(entry[9..]), BinaryPrimitives.ReadInt64LittleEndian(entry[17..]))
        : null;

    public byte[] ToEntry(in ReadOnlySequence<byte> value)
    {
        var entry = new byte[ByteCount + value.Length];
        entry[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(entry.AsSpan(1), Writer);
        BinaryPrimitives.WriteInt64LittleEndian(entry.AsSpan(9), EndsAt);
        BinaryPrimitives.WriteInt64LittleEndian(entry.AsSpan(17), Sliding);
        value.CopyTo(entry.AsSpan(ByteCount));
        return entry;
    }

    /// <summary>How long the entry stays if it is not used again.</summary>
    public TimeSpan TimeToLive(DateTimeOffset now) => new TimeSpan(Math.Min(Sliding, EndsAt - now.UtcTicks)) is var time && time <= TimeToLiveMax ? time : Timeout.InfiniteTimeSpan;
}
