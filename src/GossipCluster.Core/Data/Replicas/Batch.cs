using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What a replica stages and commits together: the records, and the changes that take effect when the records are durable. Binary form:
/// version (1), varint count, the records. The form has no checksum. The commit log that stores the batch adds one.</summary>
public sealed class Batch
{
    private const byte Version = 1;

    // On loan from the replica, which takes the contents back to reuse them for a later batch.
    private BatchContents? _contents;

    internal Batch(long number, BatchContents contents) => (Number, _contents) = (number, contents);

    /// <summary>Creates an empty batch.</summary>
    internal static Batch Nothing(long number) => new(number, BatchContents.Nothing);

    /// <summary>The number of the batch, counted from 1 for each replica object. Batches are committed in this order.</summary>
    public long Number { get; }

    /// <summary>The records to write to disk before <see cref="Replica.Commit"/>. Readable until the next batch is committed.</summary>
    /// <exception cref="InvalidOperationException">The next batch has been committed.</exception>
    public IReadOnlyList<Record> Records => Contents.Records;

    /// <summary>True if the batch has no records.</summary>
    public bool IsEmpty => Contents.Records.Count == 0;

    /// <summary>The keys that the batch changes. Readable until the next batch is committed.</summary>
    /// <exception cref="InvalidOperationException">The next batch has been committed.</exception>
    public IReadOnlyCollection<Key> ChangedKeys => Trees.Keys;

    /// <summary>True if the batch has a record that changes the replica as a whole. Nothing can be staged until it is committed.</summary>
    public bool IsAlone => Alone is not null;

    internal Dictionary<Key, ItemTree> Trees => Contents.Trees;

    internal List<LogEntry> LogEntries => Contents.LogEntries;

    internal List<TransferChunk> Chunks => Contents.Chunks;

    internal List<(ulong KeyHash, UInt128 Difference)> Audit => Contents.Audit;

    /// <summary>The effect of a record that changes the replica as a whole, to run when the record is durable. Null in ordinary batches.</summary>
    internal Action? Alone { get; set; }

    internal int RecordCount => Contents.Records.Count;

    private BatchContents Contents => _contents ?? throw new InvalidOperationException($"Batch {Number} can no longer be read: a later batch has been committed.");

    /// <summary>Runs <see cref="Alone"/>, and releases what it holds: that may be a whole partition.</summary>
    internal void RunAlone()
    {
        if (Alone is null) return;
        Alone();
        Alone = static () => { };
    }

    internal void Add(Record record) => Contents.Records.Add(record);

    /// <summary>Takes the contents away for another batch. This batch can then no longer be read.</summary>
    internal BatchContents Release()
    {
        var contents = Contents;
        _contents = null;
        return contents;
    }

    /// <summary>The number of bytes that <see cref="Write"/> writes.</summary>
    public int WireBytes
    {
        get
        {
            var records = Contents.Records;
            var bytes = 1 + WireWriter.VarintSize((ulong)records.Count);
            foreach (var record in records) bytes = checked(bytes + record.WireBytes);
            return bytes;
        }
    }

    /// <summary>Writes the batch.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.WriteCount(Contents.Records.Count);
        foreach (var record in Contents.Records) record.Write(writer);
    }

    /// <summary>Reads the records of a batch.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out IReadOnlyList<Record> records, out WireError error)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadByte() != Version) reader.Fail("a batch of version 1");
        var list = new List<Record>();
        var count = reader.ReadCount(2);
        for (var i = 0; i < count && !reader.Failed; i++) list.Add(Record.Read(ref reader));
        if (!reader.Failed && reader.Remaining > 0) reader.Fail("the end of a batch");
        error = reader.Error;
        records = reader.Failed ? [] : list;
        return !reader.Failed;
    }
}
