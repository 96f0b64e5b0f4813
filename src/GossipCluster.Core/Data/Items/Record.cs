using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The kind of a record. The numbers are on disk and on the wire: never change one.</summary>
public enum RecordKind : byte
{
    /// <summary>One write: <see cref="Delta"/>.</summary>
    Delta = 1,

    /// <summary>The whole state of some keys: <see cref="KeyStates"/>.</summary>
    KeyStates = 2,

    /// <summary>A part of a full transfer or of a snapshot: <see cref="TransferChunk"/>.</summary>
    TransferChunk = 3,

    /// <summary>The end of a full transfer. The replica adds the transferred clock to its own.</summary>
    TransferEnd = 4,

    /// <summary>A fallback has handed off all its data and deletes it, except for its counter.</summary>
    Emptied = 5,

    /// <summary>A fallback deletes all hints of one key, including their dots.</summary>
    HintsDropped = 6,

    /// <summary>The replica id under which this replica assigns dots from now on.</summary>
    Identity = 7,

    /// <summary>The dots of retired replica ids get new names under the current id: <see cref="Core.Data.Replicas.IdCompaction"/>.</summary>
    IdCompaction = 8,

    /// <summary>In a snapshot: the content of the delta log, and the dots that every primary has.</summary>
    LogState = 9,

    /// <summary>The result of an audit: the items that a key must have, whatever it has now. Accepted only from this node's own audit or that of a peer.</summary>
    AuditRepair = 10,

    /// <summary>Several writes to one key: <see cref="Core.Data.Items.JoinedDelta"/>.</summary>
    JoinedDelta = 11,

    /// <summary>What this replica has voted for: <see cref="Paxos.Ballot"/>. Never accepted from peers.</summary>
    Ballot = 12,

    /// <summary>What this replica knows about voters: <see cref="Paxos.VoterState"/>. Never accepted from peers.</summary>
    Voters = 13,

    /// <summary>In a snapshot, if there are any: the dots of <see cref="Core.Data.Replicas.DeltaLog.Unconfirmed"/>.</summary>
    Unconfirmed = 14,

    /// <summary>The first record of a snapshot: the replica ids in the order of their slots, and the renamings of dots.</summary>
    Names = 15,

    /// <summary>In a snapshot: small keys as they are in memory, see <see cref="Core.Data.Replicas.StoredKeys"/>.</summary>
    Page = 16,

    /// <summary>In a snapshot: a part of some <see cref="Core.Data.Replicas.IDerivedData"/>, such as an index.</summary>
    Derived = 17,

    /// <summary>The <see cref="KeyStates"/> of a peer, which replace a key whose row is lost. Never accepted from peers.</summary>
    RowRepair = 18,

    /// <summary>A row that a snapshot needs: its number (8) and its bytes. It goes into the file of rows, and is never staged.</summary>
    Row = 19,
}

/// <summary>One input that changes the durable state of a replica: the unit of the commit log, of sync and of handoff.</summary>
/// <remarks>
/// The state of a replica is the result of applying its records in order. Records that arrive over the network are written to the log unchanged and
/// replayed unchanged, so live writes, replay and repair use the same code and the same binary form.
/// </remarks>
/// <param name="Kind">The kind of the record.</param>
/// <param name="Bytes">The content. Each kind documents its own form.</param>
public readonly record struct Record(RecordKind Kind, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The record as a field of a message.</summary>
    public static readonly Form<Record> Form = new(Read, (writer, record) => record.Write(writer));

    /// <summary>The size of the record in a list of records, in bytes.</summary>
    public int WireBytes => 1 + WireWriter.VarintSize((ulong)Bytes.Length) + Bytes.Length;

    /// <summary>Writes the kind byte, a varint length and the bytes.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte((byte)Kind);
        writer.WritePrefixed(Bytes.Span);
    }

    /// <summary>Reads one record. Copies its bytes.</summary>
    public static Record Read(ref WireReader reader)
    {
        var kind = reader.ReadByte();
        if (kind is < (byte)RecordKind.Delta or > (byte)RecordKind.RowRepair) reader.Fail("the kind of a record, 1 to 18");
        return new Record((RecordKind)kind, LargeBytes.CopyOf(reader.ReadPrefixed()));
    }
}
