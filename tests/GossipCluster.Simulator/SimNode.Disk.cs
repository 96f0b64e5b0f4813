using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests;

/// <content>Writes batches to the disk and reports when they are durable.</content>
internal sealed partial class SimNode
{
    // The last batch of each partition.
    private readonly Dictionary<int, Batch> _writing = [];
    private DotSet? _beforeDrop;

    public SimDisk Disk { get; set; } = new(world.Plan.Partitions);

    public SimDisk? Backup { get; set; }

    /// <summary>A fault that a test causes. Random faults come from the plan.</summary>
    public DiskFault DiskFault { get; set; }

    /// <summary>How long a write to the disk can take without a fault.</summary>
    public int WriteMillisecondsMax { get; set; } = 2;

    /// <summary>For each partition, everything that the node ever deleted as a fallback.</summary>
    public DotSet[] Forgotten { get; } = [.. Enumerable.Repeat(DotSet.Empty, world.Plan.Partitions)];

    /// <summary>How often it deleted something as a fallback.</summary>
    public int ForgetCount { get; private set; }

    /// <summary>Replaces each log by a snapshot.</summary>
    public void SaveSnapshots()
    {
        _saving = null;
        for (var i = 0; i < Protocols.Length; i++)
        {
            if (Shard.Parts.Replicas.Find(AddressOf(i)) is null) continue;
            Disk.Log[i].Clear();
            foreach (var record in Protocols[i].Replica.Snapshot(300)) Disk.Log[i].Add([record]);
        }
    }

    /// <summary>For a mutant: dropped hints stay in the clock.</summary>
    public void KeepDropped(int partition)
    {
        if (!IsAlive) return;
        var replica = Protocols[partition].Replica;
        var before = _beforeDrop;
        _beforeDrop = replica.Clock;
        if (before is not null && !replica.Clock.IsEmpty) replica.DamageClock(before.Except(replica.Clock));
    }

    public void Persist(ReplicaAddress replica, Batch batch)
    {
        if (Dies) return;
        if (IsOfFounders(replica)) PersistOfFounders(batch);
        else PersistWatched(replica, batch);
    }

    private TimeSpan WriteTime() =>
        DiskFault == DiskFault.IsSlow ? TimeSpan.FromSeconds(1.5) : world.Delay(world.WriteStalls() ? 800 : WriteMillisecondsMax);

    private void PersistWatched(ReplicaAddress replica, Batch batch)
    {
        var partition = replica.Partition;
        _writing[partition] = batch;
        if (Mutant == Mutant.SpeakFirst)
        {
            // For a mutant: reports the batch as durable before it is written, if it is written at all.
            foreach (var record in batch.Records) Register(partition, record);
            var speaker = Incarnation;
            Record[] records = [.. batch.Records];
            world.After(TimeSpan.FromMilliseconds(40), () =>
            {
                if (Incarnation == speaker) Disk.Log[partition].Add(records);
            });
            world.After(TimeSpan.Zero, () =>
            {
                if (Incarnation == speaker) Do(shard => shard.Durable(replica, batch, 0));
            });
            return;
        }

        var (incarnation, view) = (Incarnation, View);
        var disk = Disk;
        var isWritten = world.Chance(.5);
        world.After(WriteTime(), () =>
        {
            if (DiskFault == DiskFault.Hangs) return;
            if (Incarnation == incarnation && IsAlive)
            {
                if (DiskFault == DiskFault.RefusesWrites || world.WritesFail())
                {
                    world.Trace($"{Name} cannot write batch {batch.Number} of {partition}");
                    Do(shard => shard.Lost(replica));
                    return;
                }

                Write(() => Do(shard => shard.Durable(replica, batch, 0)));
                if (!IsAlive) return;
                world.NoteGone(this, partition);
                world.Oracles[partition].CheckState(Protocols[partition].Replica, Name.Text, !world.IsSpoiled && (batch.IsAlone || world.Chance(.05)) ? null : batch.ChangedKeys);
            }
            else if (isWritten && Incarnation == incarnation + 1 && ReferenceEquals(disk, Disk))
            {
                // The process crashed while the batch was being written, but the write succeeded.
                Write(() => { });
            }
        });

        void Write(Action report)
        {
            var deletes = batch.Records.Any(record => record.Kind is RecordKind.Emptied or RecordKind.HintsDropped);
            var before = deletes ? ClockOf(partition) : null;

            // Hints that cannot be attributed to keys are dropped as a whole once a write quorum has them.
            var needsAll = batch.Records is [{ Kind: RecordKind.Emptied }] && !ReplicaOf(partition).OwnRecords.CannotAttribute;
            foreach (var record in batch.Records) Register(partition, record);
            disk.Log[partition].Add([.. batch.Records]);
            report();
            if (before is null) return;
            var dots = before.Except(ClockOf(partition));
            (Forgotten[partition], ForgetCount) = (Forgotten[partition].Union(dots), ForgetCount + 1);
            world.CheckForgotten(this, partition, view, dots, needsAll);
            world.Lost.FindLostWrites(partition);
        }
    }

    private void TraceVoters(Record record, string kind)
    {
        if (record.Kind == RecordKind.Voters && world.IsTraced && VoterState.Form.TryRead(record.Bytes.Span, out var voters, out _))
            world.Trace($"{Name} has disk {voters.Disk % 1000}, and {kind} {string.Join(", ", voters.Groups.Select(TextOf))}");
    }

    private static string TextOf(VoterGroup group)
    {
        var voters = string.Join(' ', group.Configuration.Voters.Select(voter => $"{voter.Name}/{voter.Disk % 1000}"));
        var terms = $"promise {group.Promise?.Number}{group.Promise?.Proposer.Node}, accepted {group.Accepted?.Term.Number}";
        var past = string.Concat(group.Past.Select(each => $", past [{string.Join(' ', each.Nodes)}] until {each.LastNumber}"));
        return $"'{group.Subject}' {group.Configuration.Number} [{voters}] {terms}{past}";
    }

    /// <summary>Tells the oracle about a write that is durable on this node, or that it has sent early.</summary>
    private void Register(int partition, Record record)
    {
        if (record.Kind == RecordKind.Identity)
        {
            var reader = new Core.Wire.WireReader(record.Bytes.Span);
            reader.ReadByte();
            Disk.Id = ReplicaId.Read(ref reader);
            return;
        }

        if (record.Kind is RecordKind.Emptied or RecordKind.HintsDropped)
        {
            _fullChecks = 0;
            world.Trace($"{Name} forgets ({record.Kind}) in partition {partition}, ring {Ring.Version}");
            return;
        }

        if (record.Kind == RecordKind.IdCompaction)
        {
            var reader = new Core.Wire.WireReader(record.Bytes.Span);
            var idCompaction = IdCompaction.Read(ref reader);
            if (idCompaction.By.Node == Name) world.Oracles[partition].Register(idCompaction);
            if (idCompaction.By.Node == Name) world.Trace($"{Name} compacts {idCompaction.Ids.Count} ids, event {idCompaction.Event}");
            return;
        }

        TraceVoters(record, "voters");
        if (record.Kind != RecordKind.Delta) return;
        var table = new ReplicaTable();
        Check.That(Delta.TryRead(record.Bytes, table, null, out var delta, out var error), error.ToString());

        // A decision may become durable on another node first. Runs with decisions have no other clients than those of limits.
        var mayBeDecision = world.Ops.Count == 0 || (world.Plan.HasLimits && delta!.Key.Type == "redis");
        if (table[delta!.WriterSlot].Node != Name && !mayBeDecision) return;
        var write = world.Oracles[partition].Register(delta, table, out var isNew);
        if (!isNew) return;
        world.Trace($"{Name} made {write.Own} of {write.Key}: {write.Items.Length} items, supersedes {write.Superseded}");
        if (Mutant == Mutant.OneDot && write.Event is { } happened) world.EverybodyKnows(partition, DotSet.Of(happened));
    }
}

internal enum DiskFault
{
    None,
    RefusesWrites,
    Hangs,
    IsSlow,
}
