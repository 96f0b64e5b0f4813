using System.Collections;
using System.IO.Compression;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The records of a large proposal, with the shorter form in which they are sent and stored.</summary>
/// <remarks>
/// That form is a list of records, in which a <i>block</i> stands for many small ones:
/// <code>
/// block := FF varint(length) varint(length of its records) its records, compressed with Brotli
/// </code>
/// <para>
/// A proposal that the acceptors cannot receive would block its bucket, because each later term must finish it. So a delta that supersedes
/// many items also lists their dots without their paths. To apply such a delta, a replica must search the whole key.
/// </para>
/// </remarks>
public sealed class PackedRecords(List<Record> records, List<Record> packed) : IReadOnlyList<Record>
{
    /// <summary>The most bytes of records in all blocks of a proposal.</summary>
    public const int UnpackedBytesMax = 512 << 20;

    /// <summary>The most bytes of records in one block.</summary>
    internal const int BlockBytesMax = 1 << 20;

    /// <summary>Reads and writes any list of records. Without a block, its form is that of <see cref="Forms.ListOf"/>.</summary>
    internal static readonly Form<IReadOnlyList<Record>> Form = new(Read, Write);

    // No record has this kind, so a block is refused wherever a record is expected.
    private const RecordKind Block = (RecordKind)0xFF;

    // The fastest level that finds what the deltas of similar keys repeat.
    private const int Quality = 2;
    private const int WindowBits = 20;

    /// <summary>How many records there are.</summary>
    public int Count => records.Count;

    private List<Record> Packed => packed;

    /// <summary>The record at a place.</summary>
    public Record this[int index] => records[index];

    internal static Record BlockOf(ReadOnlySpan<byte> records)
    {
        var block = new WireWriter();
        block.WriteCount(records.Length);
        var compressed = new byte[BrotliEncoder.GetMaxCompressedLength(records.Length)];
        if (!BrotliEncoder.TryCompress(records, compressed, out var length, Quality, WindowBits))
            throw new InvalidOperationException("Brotli needs more room than it has asked for.");
        return new Record(Block, (byte[])[.. block.Written, .. compressed.AsSpan(0, length)]);
    }

    /// <summary>Goes through the records in their order.</summary>
    public IEnumerator<Record> GetEnumerator() => records.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static void Write(WireWriter writer, IReadOnlyList<Record> list)
    {
        var written = (list as PackedRecords)?.Packed ?? list;
        writer.WriteCount(written.Count);
        for (var i = 0; i < written.Count; i++) written[i].Write(writer);
    }

    private static IReadOnlyList<Record> Read(ref WireReader reader)
    {
        List<Record> packed = [];
        for (var left = reader.ReadCount(1); left > 0 && !reader.Failed; left--)
        {
            var ahead = reader;
            var isBlock = ahead.ReadByte() == (byte)Block;
            if (isBlock) reader.ReadByte();
            packed.Add(isBlock ? new Record(Block, reader.ReadPrefixed().ToArray()) : Record.Read(ref reader));
        }

        if (reader.Failed || !packed.Exists(record => record.Kind == Block)) return packed;
        if (TryUnpack(packed) is { } records) return new PackedRecords(records, packed);
        reader.Fail("blocks of records");
        return [];
    }

    private static List<Record>? TryUnpack(List<Record> packed)
    {
        List<Record> records = [];
        var room = UnpackedBytesMax;
        var buffer = new byte[BlockBytesMax];
        foreach (var record in packed)
        {
            if (record.Kind != Block)
            {
                records.Add(record);
                continue;
            }

            var block = new WireReader(record.Bytes.Span);
            var length = block.ReadInt(Math.Min(room, BlockBytesMax), "the length of a block");
            if (block.Failed) return null;
            var isWhole = BrotliDecoder.TryDecompress(record.Bytes.Span[block.Position..], buffer, out var found) && found == length;
            if (!isWhole || !TryAdd(records, buffer.AsSpan(0, length))) return null;
            room -= length;
        }

        return records;
    }

    private static bool TryAdd(List<Record> records, ReadOnlySpan<byte> block)
    {
        var reader = new WireReader(block);
        while (!reader.Failed && reader.Remaining > 0) records.Add(Record.Read(ref reader));
        return !reader.Failed;
    }
}

/// <summary>Packs the records of a proposal while they are drafted, so that its size on the wire is known at each step.</summary>
public sealed class RecordPacker
{
    // So much travels as it is. Ordinary proposals then cost no compression.
    private const int PlainBytesMax = 1 << 20;

    // A larger record has little in common with its neighbours.
    private const int SmallRecordBytes = 64 << 10;

    private readonly List<Record> _packed = [];
    private WireWriter? _block;
    private long _packedBytes;

    /// <summary>How many records were added.</summary>
    public int Count { get; private set; }

    /// <summary>The size of the records as they are.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of the packed form, or a little more.</summary>
    public long WireBytes => _packedBytes + (_block?.Length ?? 0);

    internal bool HasPacked => _block is not null;

    internal void Add(Record record)
    {
        Count++;
        Bytes += record.WireBytes;
        var isPlain = Bytes <= PlainBytesMax || record.WireBytes > SmallRecordBytes;
        if (isPlain || _block?.Length + record.WireBytes > PackedRecords.BlockBytesMax) EndBlock();
        if (isPlain) Keep(record);
        else record.Write(_block ??= new WireWriter());
    }

    /// <summary>The packed form of all records.</summary>
    internal List<Record> End()
    {
        EndBlock();
        return _packed;
    }

    private void EndBlock()
    {
        if (_block is not { Length: > 0 }) return;
        Keep(PackedRecords.BlockOf(_block.Written));
        _block.Clear();
    }

    private void Keep(Record record)
    {
        _packed.Add(record);
        _packedBytes += record.WireBytes;
    }
}
