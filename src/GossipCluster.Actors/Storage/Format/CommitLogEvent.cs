using System.Text;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Storage.Format;

/// <summary>Which kind of entry an event of the log holds. The numbers are on disk: they never change.</summary>
internal enum CommitLogEntryKind : byte
{
    Batch = 1,
    Fact = 2,
}

/// <summary>Builds an event of the log, which is one group commit.</summary>
/// <remarks>
/// <code>
///   version (1)
///   incarnation    8 bytes: random for each start of the storage that wrote the event
///   number         varint: counts the events of that incarnation from 1; an event that is written again keeps its number
///   previous       varint: the position of the event before it; 0 for the first
///   entry*         1: n_val, partition, length, a replica's batch    2: length, a fact's name, length, its value
///   checksum       8 bytes: XXH3 of everything before
/// </code>
/// </remarks>
internal sealed class CommitLogEventBuilder(ulong incarnation)
{
    public const byte Version = 1;

    // The head and the checksum take less.
    private const int OverheadBytesMax = 64;

    private readonly WireWriter _writer = new();

    public static int BytesOf(in StagedBatch staged) => 1 + Size(staged.Replica.N) + Size(staged.Replica.Partition) + Prefixed(staged.Batch.WireBytes);

    public static int BytesOf(string name, ReadOnlySpan<byte> value) => 1 + Prefixed(Encoding.UTF8.GetByteCount(name)) + Prefixed(value.Length);

    /// <summary>Starts an event over the one before, with room for entries of <paramref name="entryBytes"/> in all.</summary>
    public void Start(long number, long previous, int entryBytes = 0)
    {
        _writer.Clear();
        _writer.GetSpan(OverheadBytesMax + entryBytes);
        _writer.WriteByte(Version);
        _writer.WriteUInt64(incarnation);
        _writer.WriteVarint((ulong)number);
        _writer.WriteVarint((ulong)previous);
    }

    public void Add(in StagedBatch staged)
    {
        _writer.WriteByte((byte)CommitLogEntryKind.Batch);
        _writer.WriteCount(staged.Replica.N);
        _writer.WriteCount(staged.Replica.Partition);
        _writer.WriteCount(staged.Batch.WireBytes);
        staged.Batch.Write(_writer);
    }

    public void Add(string name, ReadOnlySpan<byte> value)
    {
        _writer.WriteByte((byte)CommitLogEntryKind.Fact);
        _writer.WritePrefixed(Encoding.UTF8.GetBytes(name));
        _writer.WritePrefixed(value);
    }

    /// <summary>Ends the event. The bytes are valid until the next <see cref="Start"/>.</summary>
    public ReadOnlyMemory<byte> Build()
    {
        Checksum.Append(_writer);
        return _writer.From(0);
    }

    private static int Size(long number) => WireWriter.VarintSize((ulong)number);

    private static int Prefixed(int bytes) => Size(bytes) + bytes;
}

/// <summary>Reads an event entry by entry, without copying.</summary>
internal ref struct CommitLogEventReader
{
    private readonly ReadOnlyMemory<byte> _body;
    private WireReader _reader;

    private CommitLogEventReader(ReadOnlyMemory<byte> body)
    {
        _body = body;
        _reader = new WireReader(body.Span);
        if (_reader.ReadByte() != CommitLogEventBuilder.Version) _reader.Fail("an event of version 1");
        Incarnation = _reader.ReadUInt64();
        Number = _reader.ReadLong();
        Previous = _reader.ReadLong();
    }

    public readonly ulong Incarnation { get; }

    public readonly long Number { get; }

    public readonly long Previous { get; }

    /// <summary>What is wrong with the bytes, if <see cref="Failed"/>.</summary>
    public readonly WireError Error => _reader.Error;

    public readonly bool Failed => _reader.Failed;

    /// <summary>False if the checksum or the header is wrong.</summary>
    public static bool TryOpen(byte[] bytes, out CommitLogEventReader reader, out WireError error)
    {
        reader = default;
        if (!Checksum.TryStrip(bytes, out var body, out error)) return false;
        reader = new CommitLogEventReader(body);
        error = reader.Error;
        return !reader.Failed;
    }

    /// <summary>Reads the next entry; false at the end or if the bytes are malformed.</summary>
    public bool TryRead(out CommitLogEntryKind kind, out ReplicaAddress replica, out string name, out ReadOnlyMemory<byte> bytes)
    {
        (kind, replica, name, bytes) = (default, default, "", default);
        if (_reader.Remaining == 0 || Failed) return false;
        kind = (CommitLogEntryKind)_reader.ReadByte();
        switch (kind)
        {
            case CommitLogEntryKind.Batch:
                replica = new(_reader.ReadInt(ReplicaAddress.NMax, "n_val, up to 16"), _reader.ReadInt(int.MaxValue, "a partition"));
                break;
            case CommitLogEntryKind.Fact:
                name = Encoding.UTF8.GetString(_reader.ReadPrefixed());
                break;
            default:
                _reader.Fail("the kind of an entry, 1 or 2");
                return false;
        }

        var length = _reader.ReadPrefixed().Length;
        if (Failed) return false;
        bytes = _body.Slice(_reader.Position - length, length);
        return true;
    }
}
