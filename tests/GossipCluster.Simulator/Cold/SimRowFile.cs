using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests.Cold;

/// <summary>The rows on a simulated disk. Only loads fail, because the checks of a run read rows too.</summary>
internal sealed class SimRowFile : IRowFile
{
    private Dictionary<long, (int Partition, ReadOnlyMemory<byte> Bytes)> _rows = [];

    /// <summary>The rows that each load finds damaged.</summary>
    public HashSet<long> Damaged { get; } = [];

    /// <summary>The number of the last complete snapshot.</summary>
    public long LastSet { get; set; }

    public RowRead Read(long number) =>
        _rows.TryGetValue(number, out var row) ? new RowRead(row.Bytes) : new RowRead(default, IsLost: true);

    public bool Has(long number) => _rows.ContainsKey(number);

    public IEnumerable<long> NumbersOf(int partition) => _rows.Where(row => row.Value.Partition == partition).Select(row => row.Key);

    public void Write(int partition, Record row) =>
        _rows[BinaryPrimitives.ReadInt64LittleEndian(row.Bytes.Span)] = (partition, row.Bytes[sizeof(long)..]);

    public void Sweep(int partition, IEnumerable<long> needed, long end)
    {
        foreach (var number in NumbersOf(partition).Where(number => number < end).Except(needed).ToList()) _rows.Remove(number);
    }

    public SimRowFile Copy() => new() { _rows = new(_rows), LastSet = LastSet };
}
