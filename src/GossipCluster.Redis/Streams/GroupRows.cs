using System.Buffers.Binary;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Streams;

internal sealed record GroupRow(ReadOnlyMemory<byte> Name, GroupPosition Position, long ConsumerCount);

internal sealed record ConsumerRow(ReadOnlyMemory<byte> Name, long SeenAt, long PendingCount);

internal sealed record PendingRow(ReadOnlyMemory<byte> Consumer, PendingEntry Entry);

/// <summary>The stored form of one consumer group: elements of a set, whose order serves as its indexes.</summary>
/// <remarks>
/// A row begins with its key, which ends at the bar. Names are prefixed, ids are big-endian, and numbers are varints.
/// <code>
/// row := 01 group                | last-id(16) entries-read(signed, -1 if unknown) consumer-count
///        02 group 01 consumer    | seen-at pending-count
///        02 group 02 id(16)      | consumer delivered-at deliveries
///        02 group 03 consumer id(16)
/// </code>
/// <para>
/// The rows are in the key of their stream. Deletes, expiry, renames, replication and backups handle whole keys, and so need not know about
/// groups. A pending list in one value would be rewritten by each XACK, and an index in memory would have to be built after each failover.
/// </para>
/// <para>
/// The cost is that a pending entry has two rows, which both repeat the names, and that each delivery is an event in the change feed of the
/// key. A blocked consumer waits with a read that changes nothing, so after an XADD it needs two decisions: one to wake, and one to read.
/// </para>
/// </remarks>
internal sealed class GroupRows(ReadOnlyMemory<byte> group)
{
    public static readonly byte[] Groups = [1];

    private const int IdBytes = 16;
    private const int UsualBytes = 64;

    /// <summary>The prefix of all rows of the group but its <see cref="GroupRow"/>.</summary>
    public byte[] Contents { get; } = Begin([2], group).ToArray();

    public byte[] Consumers => field ??= [.. Contents, 1];

    public byte[] Pending => field ??= [.. Contents, 2];

    /// <summary>A key after all <see cref="Contents"/>.</summary>
    public byte[] AfterContents => [.. Contents, byte.MaxValue];

    public static RedisCommandException Invalid =>
        new("ERR The consumer group is not valid. Was it changed over HTTP, or used during an import? Destroy it, or import it again.");

    public static byte[] GroupKey(ReadOnlyMemory<byte> name) => Begin(Groups, name).ToArray();

    public byte[] ConsumerKey(ReadOnlyMemory<byte> name) => Begin(Consumers, name).ToArray();

    public byte[] PendingKey(StreamId id) => WithId(Pending, id);

    /// <summary>The prefix of the rows that list the pending ids of a consumer.</summary>
    public byte[] OwnedBy(ReadOnlyMemory<byte> consumer) => Begin([.. Contents, 3], consumer).ToArray();

    public byte[] OwnedKey(ReadOnlyMemory<byte> consumer, StreamId id) => WithId(OwnedBy(consumer), id);

    public static byte[] Write(GroupRow row)
    {
        var writer = Begin(Groups, row.Name);
        writer.WriteBytes(WithId([], row.Position.LastId));
        writer.WriteSigned(row.Position.EntriesRead ?? -1);
        writer.WriteVarint((ulong)row.ConsumerCount);
        return writer.ToArray();
    }

    public byte[] Write(ConsumerRow row) => End(Begin(Consumers, row.Name), row.SeenAt, row.PendingCount);

    public byte[] Write(PendingRow row) => End(Begin(PendingKey(row.Entry.Id), row.Consumer), row.Entry.DeliveredAt, row.Entry.Deliveries);

    /// <summary>The name of the group to which any row belongs.</summary>
    public static ReadOnlyMemory<byte> GroupOf(ReadOnlyMemory<byte> row)
    {
        var reader = After(Groups, row);
        return ReadName(ref reader, row);
    }

    public static GroupRow ReadGroup(ReadOnlyMemory<byte> row)
    {
        var reader = After(Groups, row);
        var name = ReadName(ref reader, row);
        var last = IdOf(reader.ReadBytes(IdBytes));
        var read = reader.ReadSigned();
        var found = new GroupRow(name, new GroupPosition(last, read < 0 ? null : read), reader.ReadLong());
        return reader.AtEnd && row.Span.StartsWith(Groups) ? found : throw Invalid;
    }

    public ConsumerRow ReadConsumer(ReadOnlyMemory<byte> row)
    {
        var reader = After(Consumers, row);
        var found = new ConsumerRow(ReadName(ref reader, row), reader.ReadLong(), reader.ReadInt(int.MaxValue, "a count"));
        return reader.AtEnd ? found : throw Invalid;
    }

    public PendingRow ReadPending(ReadOnlyMemory<byte> row)
    {
        var reader = After(Pending, row);
        var id = IdOf(reader.ReadBytes(IdBytes));
        var consumer = ReadName(ref reader, row);
        var entry = new PendingEntry(id, reader.ReadLong(), reader.ReadLong());
        return reader.AtEnd ? new PendingRow(consumer, entry) : throw Invalid;
    }

    public static StreamId IdOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length == IdBytes ? new StreamId(BinaryPrimitives.ReadUInt128BigEndian(bytes)) : throw Invalid;

    private static byte[] WithId(ReadOnlySpan<byte> prefix, StreamId id)
    {
        var key = new byte[prefix.Length + IdBytes];
        prefix.CopyTo(key);
        BinaryPrimitives.WriteUInt128BigEndian(key.AsSpan(prefix.Length), id.Number);
        return key;
    }

    private static WireWriter Begin(ReadOnlySpan<byte> prefix, ReadOnlyMemory<byte> name)
    {
        var writer = new WireWriter(UsualBytes);
        writer.WriteBytes(prefix);
        writer.WritePrefixed(name.Span);
        return writer;
    }

    private static byte[] End(WireWriter writer, long time, long count)
    {
        writer.WriteVarint((ulong)time);
        writer.WriteVarint((ulong)count);
        return writer.ToArray();
    }

    private static WireReader After(byte[] prefix, ReadOnlyMemory<byte> row)
    {
        var reader = new WireReader(row.Span);
        reader.ReadBytes(prefix.Length);
        return reader;
    }

    private static ReadOnlyMemory<byte> ReadName(ref WireReader reader, ReadOnlyMemory<byte> row)
    {
        var length = reader.ReadPrefixed().Length;
        return reader.Failed ? throw Invalid : row.Slice(reader.Position - length, length);
    }
}
