using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Freezes the durable state of a replica for full transfers, backups and snapshots.</summary>
internal sealed class ReplicaSnapshots(
    DurableState durable, OwnDots own, IncomingTransfer incoming, Compactions compactions, Func<long> now)
{
    // A record of a snapshot ends here, so that it and its buffer stay off the large object heap.
    private const int RecordBytesMax = 56 << 10;

    private KeyPieces Pieces => new(durable.Options.LargeKeyBytes, durable.Options.LargeKeyBytes);

    /// <summary>Freezes the durable state for a peer that needs a full transfer. Copies neither keys nor items.</summary>
    /// <param name="transfer">A random number that identifies the transfer.</param>
    public FrozenReplica Freeze(ulong transfer) =>
        new(transfer, durable.Clock.ToSet(), durable.Cold.Rules.Frozen(durable.Table), durable.Keys.Freeze(), Pieces, compactions.All())
        {
            Cold = durable.Cold,
        };

    /// <summary>Freezes the values for a backup.</summary>
    public BackupView ForBackup() => new(durable, now());

    /// <summary>The records from which a new replica gets the same state, each in its own batch. Null is a pause in a large key.</summary>
    /// <param name="bytesMax">The size at which a record ends.</param>
    /// <param name="rows">Chooses the keys that become cold, and collects the rows; null if nobody needs that.</param>
    public IEnumerable<Record?> InSlices(int bytesMax, SnapshotRows? rows = null)
    {
        bytesMax = Math.Min(bytesMax, RecordBytesMax);
        var names = new ReplicaTable(durable.Table);
        var keys = new StoredKeys(durable, names, transfer: 1, durable.Keys.Freeze()) { IsOwnState = true };
        var clock = durable.Clock.ToSet();
        var idCompactions = compactions.All();
        var log = LogState.Of(durable, bytesMax);
        var derived = Array.ConvertAll(durable.Derived.All.ToArray(), data => data.Freeze(bytesMax));

        // Include a transfer that is being received. The log may contain its end after this snapshot, and the end needs the chunks.
        var (transfer, sendersPlace) = incoming.Progress ?? default;
        var received = incoming.Freeze() is { } buckets ? new StoredKeys(durable, names, transfer, buckets) { IsOwnState = false } : null;

        Record[] ballots = [.. durable.Ballots.Values.Select(ballot => ballot.ToRecord())];
        Record[] voters = ReferenceEquals(durable.Voters, VoterState.None) ? [] : [durable.Voters.ToRecord()];
        Record[] unconfirmed = durable.Log.Unconfirmed.IsEmpty ? [] : [OwnRecords.UnconfirmedOf(durable.Log.Unconfirmed.ToSet())];
        var identity = OwnRecords.IdentityOf(own.Id);

        // The counter when this replica was last emptied. Later dots are in the clock.
        var emptied = OwnRecords.EmptiedAfter(own.Floor);

        foreach (var record in (Record[])[OwnRecords.NamesOf(names), identity, emptied]) yield return record;
        foreach (var record in keys.InSlices(bytesMax, rows)) yield return record;
        yield return keys.End(clock, idCompactions);
        foreach (var record in derived.SelectMany(records => records)) yield return record;
        foreach (var record in received?.InSlices(bytesMax, rows) ?? []) yield return record;

        // The sender has divided its keys in another way, and the log continues at its place.
        if (received is not null) yield return received.ContinueAt(sendersPlace);
        foreach (var record in log.Concat(unconfirmed).Concat(ballots).Concat(voters)) yield return record;
    }
}
