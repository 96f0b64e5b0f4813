using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>A replica with its file of rows and its last snapshot.</summary>
internal sealed class ColdReplica : IRowFile
{
    private readonly ReplicaOptions _options;
    private long _set;

    public ColdReplica(ColdRules? rules = null)
    {
        _options = new ReplicaOptions { RowFile = this, ColdRules = rules ?? ColdRules.Default };
        Replica = TestReplicas.New(0, _options);
    }

    public Replica Replica { get; private set; }

    public Dictionary<long, byte[]> Rows { get; } = [];

    public int ReadCount { get; private set; }

    public RowRead Read(long number)
    {
        ReadCount++;
        return Rows.TryGetValue(number, out var bytes) ? new RowRead(bytes) : new RowRead(default, IsLost: true);
    }

    /// <summary>Writes a snapshot, cools the chosen keys, and deletes all other rows. Returns the records for a start.</summary>
    public List<Record> Cool(Func<Key, bool> isChosen)
    {
        var rows = new SnapshotRows(Replica.Cooling, ++_set, isChosen);
        var records = Replica.Snapshots.InSlices(10_000, rows).OfType<Record>().ToList();
        foreach (var row in records.Where(record => record.Kind == RecordKind.Row))
            Rows.Add(BinaryPrimitives.ReadInt64LittleEndian(row.Bytes.Span), row.Bytes[sizeof(long)..].ToArray());

        while (rows.Written.Count > 0) Assert.True(Replica.Cooling.TryCoolSome(rows));
        foreach (var number in Rows.Keys.Except(rows.Needed).ToList()) Rows.Remove(number);
        Replica.Durable.Cold.Cache.Trim(0);
        return records.FindAll(record => record.Kind != RecordKind.Row);
    }

    public void Start(List<Record> snapshot)
    {
        Replica = TestReplicas.New(0, _options);
        TestReplicas.Feed(Replica, snapshot);
    }
}
