using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What a replica stages and commits together: the records, and the changes that take effect when the records are durable. Binary form:
/// version (1), varint count, the records. The form has no checksum. The commit log that stores the batch adds one.</summary>
public sealed class Batch
{
    private const byte Version = 1;

    /// <summary>The batch without records. Never add to it.</summary>
    internal static readonly Batch Nothing = new(0, new Contents());

    // On loan from the replica, which takes the contents back to reuse them for a later batch.
    private Contents? _contents;

    // The effect of a record that changes the replica as a whole, to run when the record is durable.
    private Action? _alone;

    internal Batch(long number, Contents contents) => (Number, _contents) = (number, contents);

    /// <summary>The number of the batch, counted from 1 for each replica object. Batches are committed in this order.</summary>
    public long Number { get; }

    /// <summary>The records to write to disk before <see cref="Replica.Commit"/>. Readable until the next batch is committed.</summary>
    /// <exception cref="InvalidOperationException">The next batch has been committed.</exception>
    public IReadOnlyList<Record> Records => Readable.Records;

    /// <summary>True if the batch has no records.</summary>
    public bool IsEmpty => RecordCount == 0;

    /// <summary>The keys that the batch changes. Readable until the next batch is committed.</summary>
    /// <exception cref="InvalidOperationException">The next batch has been committed.</exception>
    public IReadOnlyCollection<Key> ChangedKeys => Changes.Keys;

    /// <summary>True if the batch has a record that changes the replica as a whole. Nothing can be staged until it is committed.</summary>
    public bool IsAlone { get; private set; }

    /// <summary>The changed keys with their items before and after the batch, and what they add to the hash tree.</summary>
    internal Dictionary<Key, (ItemTree Before, ItemTree Tree, UInt128 HashDifference)> Changes => Readable.Changes;

    /// <summary>The new entries of the log. Their ranges of dots are added to the clock.</summary>
    internal List<LogEntry> LogEntries => Readable.LogEntries;

    internal List<TransferChunk>? Chunks { get; set; }

    /// <summary>The changed ballots, by bucket type; null if there are none.</summary>
    internal Dictionary<string, Ballot>? Ballots { get; private set; }

    /// <summary>The changed state of voters; null if it has not changed.</summary>
    internal VoterState? Voters { get; private set; }

    internal int RecordCount { get; private set; }

    /// <summary>The approximate memory of the records and of the items and log entries that they make.</summary>
    internal long HeapBytes { get; private set; }

    private Contents Readable =>
        _contents ?? throw new InvalidOperationException($"Batch {Number} can no longer be read: a later batch has been committed.");

    internal void Add(Record record)
    {
        Readable.Records.Add(record);
        RecordCount++;
        HeapBytes += (2L * record.Bytes.Length) + DeltaLog.EntryHeapBytes;
    }

    internal void Add(Record record, Ballot result)
    {
        Add(record);
        (Ballots ??= new(StringComparer.Ordinal))[result.Type] = result;
    }

    internal void Add(VoterState voters)
    {
        Add(voters.ToRecord());
        Voters = voters;
    }

    internal void AddAlone(Record record, Action apply)
    {
        Add(record);
        (_alone, IsAlone) = (apply, true);
    }

    /// <summary>The batch keeps the earlier items, so that its commit never needs the disk.</summary>
    internal void Change(Key key, ItemTree before, ItemTree tree, UInt128 hashDifference)
    {
        ref var change = ref CollectionsMarshal.GetValueRefOrAddDefault(Changes, key, out var isChanged);
        change = (isChanged ? change.Before : before, tree, unchecked(change.HashDifference + hashDifference));
    }

    /// <summary>Applies a record that stands alone, and releases what it holds: that may be a whole partition.</summary>
    internal void RunAlone()
    {
        _alone?.Invoke();
        _alone = null;
    }

    /// <summary>Takes the contents away, and clears them for another batch. Null if they are too large to keep.</summary>
    internal Contents? Release()
    {
        (var contents, _contents, Chunks) = (Readable, null, null);
        if (Math.Max(RecordCount, Math.Max(contents.Changes.Count, contents.LogEntries.Count)) > Contents.ReusedMax) return null;
        contents.Records.Clear();
        contents.Changes.Clear();
        contents.LogEntries.Clear();
        return contents;
    }

    /// <summary>The number of bytes that <see cref="Write"/> writes.</summary>
    public int WireBytes
    {
        get
        {
            var records = Readable.Records;
            var bytes = 1 + WireWriter.VarintSize((ulong)records.Count);
            foreach (var record in records) bytes = checked(bytes + record.WireBytes);
            return bytes;
        }
    }

    /// <summary>Writes the batch.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.WriteCount(Readable.Records.Count);
        foreach (var record in Readable.Records) record.Write(writer);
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

    /// <summary>True if the bytes of a batch have a compaction of ids, which is always the only record.</summary>
    internal static bool IsCompaction(ReadOnlySpan<byte> bytes) => bytes is [Version, 1, (byte)RecordKind.IdCompaction, ..];

    /// <summary>The batches of a replica reuse a few of these in turn, so that a small batch allocates no collections.</summary>
    internal sealed class Contents
    {
        /// <summary>Contents that have grown larger than this are not reused, so that an idle replica stays small.</summary>
        public const int ReusedMax = 256;

        public List<Record> Records { get; } = [];

        public Dictionary<Key, (ItemTree Before, ItemTree Tree, UInt128 HashDifference)> Changes { get; } = [];

        public List<LogEntry> LogEntries { get; } = [];
    }
}
