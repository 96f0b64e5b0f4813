using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Upkeep;
using GossipCluster.Simulation.Tests.Cold;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests;

/// <content>Writes snapshots part by part while the shard goes on, and reads and deletes their rows.</content>
internal sealed partial class SimNode
{
    private const int InputsPerSnapshot = 25;
    private const int PartBytesMax = 600;

    private long _lastSet;
    private SavedSnapshot? _saving;

    /// <summary>True while a snapshot is being written.</summary>
    public bool IsSaving => _saving is not null;

    /// <summary>How long each load takes; null for random times and faults.</summary>
    public TimeSpan? LoadTime { get; set; }

    private Random ColdRandom => world.ColdRandom;

    private ColdMutant ColdMutant => world.Plan.ColdMutant;

    /// <summary>Begins a snapshot, unless one is being written.</summary>
    public void BeginSnapshot(int partition)
    {
        var address = AddressOf(partition);
        if (!IsAlive || IsSaving || Shard.Parts.Replicas.Find(address) is null) return;

        var saving = _saving = new SavedSnapshot(address, ++_lastSet, Disk.Log[partition].Count);
        world.Trace($"{Name} begins snapshot {saving.Set} of {partition}");
        Do(shard => SaveSoon(saving, shard.Parts.Snapshots.Begin(address, saving.Set, PartBytesMax)!));
    }

    public void Load(RowLoad load)
    {
        var isFaulty = !world.IsCalm && LoadTime is null;
        var milliseconds = isFaulty && ColdRandom.Next(100) == 0 ? 3000 : 3;
        var fails = isFaulty && ColdRandom.Next(30) == 0;
        var numbers = load.Numbers;
        if (isFaulty && world.Plan.DamagesRows && ColdRandom.Next(20) == 0) Disk.Rows.Damaged.Add(numbers[0]);

        var time = LoadTime ?? TimeSpan.FromMilliseconds(ColdRandom.NextDouble() * milliseconds);
        if (isFaulty) world.NoteFaultyLoad(time);
        Later(time, () =>
        {
            world.Trace($"{Name} {(fails ? "cannot load" : "loads")} {string.Join(' ', load.Entries.Select(entry => entry.Key))}");
            Do(shard => shard.Parts.Rows.End(load, Array.ConvertAll(numbers, number => fails ? default : ReadRow(number))));
        });
    }

    public void AskForSnapshot(ReplicaAddress replica) => Later(TimeSpan.Zero, () => BeginSnapshot(replica.Partition));

    public void SweepRows(ReplicaAddress replica, long set, IReadOnlyList<long> needed)
    {
        if (Dies) return;

        Disk.Rows.Sweep(replica.Partition, needed, Core.Data.Replicas.SnapshotRows.EndOf(set));
        var protocol = Protocols[replica.Partition];
        var stubs = protocol.Replica.Durable.Keys.Where(entry => entry.IsCold).Select(entry => entry.Stub!.Value.Row);
        var rows = stubs.Concat(protocol.Transfers.Outgoing.SelectMany(frozen => frozen.Rows));
        Check.That(rows.All(Disk.Rows.Has), $"{Name} has deleted a row that a stub names");
    }

    /// <summary>Called before each input.</summary>
    private void ChangeColdKeys()
    {
        if (!world.Plan.Cools || world.IsCalm) return;

        if (ColdRandom.Next(3) == 0) Shard.Parts.Rows.Cache.Trim(ColdRandom.Next(3) * 200);
        if (IsSaving || ColdRandom.Next(InputsPerSnapshot) != 0) return;

        var partition = ColdRandom.Next(world.Plan.Partitions);
        Later(TimeSpan.Zero, () => BeginSnapshot(partition));
    }

    private void StartCold()
    {
        _saving = null;
        _lastSet = ColdMutant == ColdMutant.ReusesRowNumbers ? 0 : Disk.Rows.LastSet;
    }

    private RowRead ReadRow(long number) =>
        Disk.Rows.Damaged.Contains(number) && (!world.IsCalm || LoadTime is not null) ? new(default, IsLost: true) : Disk.Rows.Read(number);

    private void SaveSoon(SavedSnapshot saving, SnapshotPart part) =>
        Later(TimeSpan.FromMilliseconds(part.IsUnfinished ? 0 : ColdRandom.NextDouble() * 3), () => Save(saving, part));

    private void Save(SavedSnapshot saving, SnapshotPart part)
    {
        var (address, set, _) = saving;
        if (_saving != saving || DiskFault != DiskFault.None)
        {
            if (_saving == saving) _saving = null;
            Do(shard => shard.Parts.Snapshots.Drop(address, set));
            return;
        }

        foreach (var record in part.Records)
        {
            if (record.Kind != RecordKind.Row) saving.Records.Add(record);
            else if (ColdMutant != ColdMutant.SnapshotBeforeRows) Disk.Rows.Write(address.Partition, record);
            else Later(TimeSpan.FromMilliseconds(20), () => Disk.Rows.Write(address.Partition, record));
        }

        if (part.IsLast && ColdMutant == ColdMutant.SweepsBeforeSnapshot) Later(TimeSpan.FromMilliseconds(20), () => Complete(saving));
        else if (part.IsLast) Complete(saving);
        Do(shard =>
        {
            var next = shard.Parts.Snapshots.Continue(address, set, part.IsUnfinished ? part.Index - 1 : part.Index);
            if (next is not null) SaveSoon(saving, next);
        });
    }

    private void Complete(SavedSnapshot saving)
    {
        if (_saving != saving) return;

        var log = Disk.Log[saving.Address.Partition];
        log.RemoveRange(0, saving.BatchCount);
        log.InsertRange(0, saving.Records.Select(record => (IReadOnlyList<Record>)[record]));
        Disk.Rows.LastSet = saving.Set;
        _saving = null;
        world.Trace($"{Name} completes snapshot {saving.Set} of {saving.Address.Partition}");
    }

    private void Later(TimeSpan delay, Action action)
    {
        var incarnation = Incarnation;
        world.After(delay, () =>
        {
            if (Incarnation == incarnation) action();
        });
    }

    /// <param name="Address">Its replica.</param>
    /// <param name="Set">Its number.</param>
    /// <param name="BatchCount">How many batches of the log it replaces.</param>
    private sealed record SavedSnapshot(ReplicaAddress Address, long Set, int BatchCount)
    {
        public List<Record> Records { get; } = [];
    }
}
