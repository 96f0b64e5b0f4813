using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;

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
        new(transfer, durable.Clock.ToSet(), durable.Table, durable.Keys.Freeze(), Pieces, compactions.All());

    /// <summary>For a backup: freezes the items that are visible now in some leaves of the hash tree.</summary>
    /// <remarks>Hidden keys are left out, except those that <paramref name="isRecord"/> chooses. These come last.</remarks>
    public async Sliced<FrozenReplica> FreezeVisible(
        ulong transfer, IReadOnlySet<int> leaves, Slicer slicer, Func<Key, bool>? isRecord = null)
    {
        var clock = durable.Clock.ToSet();
        var time = now();
        var selected = new List<KeyBucket>();
        var records = new List<KeyBucket>();

        // Notes must be read with the names that the items have now.
        var names = new ReplicaTable(durable.Table);
        foreach (var part in leaves.Count > 0 ? durable.Keys.Freeze() : [])
        {
            var hasRecords = false;
            selected.Add(await Select(part, key =>
            {
                hasRecords |= key.IsHidden && isRecord?.Invoke(key) == true;
                return !key.IsHidden;
            }));
            if (hasRecords) records.Add(await Select(part, isRecord!));
        }

        var pieces = Pieces with { KeyBytesMax = durable.Options.Limits.WholeKeyBytesMax, AreReadable = true };
        return new FrozenReplica(transfer, clock, durable.Table, [.. selected, .. records], pieces, [])
        {
            RecordCount = records.Sum(part => part.Count),
            LargeBytesMin = durable.Options.LargeKeyBytes,
        };

        async Sliced<KeyBucket> Select(KeyBucket part, Func<Key, bool> isChosen)
        {
            var changes = new List<(Key, ItemTree)>();
            foreach (var (key, tree) in part)
            {
                var isWanted = leaves.Contains(MerkleTree.LeafOf(key.Hash)) && isChosen(key);
                var visible = isWanted ? await KeyScan.VisibleOf(tree, names, time, slicer) : default;
                if (!visible.IsSameAs(tree)) changes.Add((key, visible));
                await slicer.Visit(Slicer.LookupBytes);
            }

            return changes.Count == 0 ? part : part.With(changes);
        }
    }

    /// <summary>The records from which a new replica gets the same state, each in its own batch. Null is a pause in a large key.</summary>
    public IEnumerable<Record?> InSlices(int bytesMax)
    {
        bytesMax = Math.Min(bytesMax, RecordBytesMax);
        var frozen = Freeze(transfer: 1);
        var log = LogState.Of(durable, bytesMax);
        var slicer = new Slicer(durable.Options.SliceBytes);

        // Include a transfer that is being received. The log may contain its end after this snapshot, and the end needs the chunks.
        var received = incoming.Freeze(durable.Table, Pieces);

        // The sender has divided its keys at other paths, and the log continues at its place.
        var sendersPlace = incoming.Progress?.NextKey ?? 0;
        Record[] resumption = received is null || received.PlaceCount == sendersPlace ? [] : [received.ContinueAt(sendersPlace)];
        Record[] ballots = [.. durable.Ballots.Values.Select(ballot => ballot.ToRecord())];
        Record[] voters = ReferenceEquals(durable.Voters, VoterState.None) ? [] : [durable.Voters.ToRecord()];
        Record[] unconfirmed = durable.Log.Unconfirmed.IsEmpty ? [] : [OwnRecords.UnconfirmedOf(durable.Log.Unconfirmed.ToSet())];

        // The counter when this replica was last emptied. Later dots are in the clock.
        var emptied = OwnRecords.EmptiedAfter(own.Floor);
        yield return OwnRecords.IdentityOf(own.Id);

        // The id compactions come first, because the chunks use their names. The next record then clears their events, because the clock
        // at the end of the transfer says which events were seen.
        foreach (var idCompaction in frozen.IdCompactions) yield return idCompaction;
        yield return emptied;
        foreach (var chunk in ChunksOf(frozen, bytesMax, slicer)) yield return chunk;
        yield return frozen.End();
        foreach (var chunk in received is null ? [] : ChunksOf(received, bytesMax, slicer)) yield return chunk;
        foreach (var record in resumption.Concat(log).Concat(unconfirmed).Concat(ballots).Concat(voters)) yield return record;
    }

    private static IEnumerable<Record?> ChunksOf(FrozenReplica frozen, int bytesMax, Slicer slicer)
    {
        for (var next = 0; next < frozen.PlaceCount;)
        {
            var work = frozen.Chunk(next, bytesMax, slicer.Reset());
            for (; slicer.IsPaused; slicer.RunSlice()) yield return null;
            (var chunk, next) = work.GetResult();
            yield return chunk;
        }
    }
}
