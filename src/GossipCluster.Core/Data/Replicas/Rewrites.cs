using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Stages the records that may change every key: an id compaction, and the end of a full transfer.</summary>
internal sealed class Rewrites(
    DurableState durable, PendingChanges pending, CleanupQueues queues, IncomingTransfer incoming, Compactions compactions,
    AuditViews views, ReplicaFeed feed)
{
    /// <summary>Returns null, or why the record is refused.</summary>
    public async Sliced<WireError?> Stage(Record record, Slicer slicer)
    {
        pending.RequireNothingPending(record.Kind);
        var reader = new WireReader(record.Bytes.Span);
        if (Read(record.Kind, ref reader) is not { } rewrite) return reader.Error;
        pending.IsRewriting = true;
        await rewrite.Build(durable.Keys, slicer);
        pending.IsRewriting = !rewrite.HasUnknownDots && !rewrite.HasUnreadableRows;
        if (rewrite.HasUnreadableRows) return KeyJoin.Unreadable;
        if (rewrite.HasUnknownDots) return new WireError("a clock that has every dot of the transfer", record.Bytes.Length);
        pending.Gathering.AddAlone(record, () => Apply(record, rewrite));
        return null;
    }

    /// <summary>Reads the whole record. Returns null if it is refused.</summary>
    private Rewrite? Read(RecordKind kind, ref WireReader reader)
    {
        var isTransfer = kind == RecordKind.TransferEnd;
        var (transfer, count, sent, idCompactions) =
            isTransfer ? FrozenReplica.ReadEnd(ref reader) : (0, 0, DotSet.Empty, [IdCompaction.Read(ref reader)]);

        var keys = isTransfer ? incoming.KeysOf(transfer, count) : new KeyTable();
        if (keys is null) reader.Fail("the end of a transfer whose chunks have all arrived");
        if (!reader.Failed && reader.Remaining > 0) reader.Fail($"the end of a record of kind {kind}");
        if (reader.Failed) return null;
        var names = new NewNames(durable.Table, durable.Clock.ToSet());
        idCompactions.ForEach(names.Learn);
        return new Rewrite(names, queues, durable.Cold)
        {
            Transfer = isTransfer ? (keys!, names.Table.Resolve(sent)) : null,
            IsOfOwnSnapshot = incoming.IsOwnState,
            DrainsTransfer = pending.IsReplaying,
        };
    }

    private void Apply(Record record, Rewrite rewrite)
    {
        pending.IsRewriting = false;
        compactions.Learn(rewrite.Names);
        if (rewrite.HasChanges)
        {
            durable.Keys = rewrite.Keys;
            for (var leaf = 0; leaf < MerkleTree.LeafCount; leaf++) durable.HashTree.Add((ulong)leaf, rewrite.Difference.Leaves[leaf]);

            // Audits start again. Their views would need the old items of every changed key.
            views.BreakAll();
            foreach (var key in feed.IsWatched ? rewrite.Changed : []) feed.NoteRewritten(key);
        }
        else if (rewrite.HasNewNames && durable.Keys.ColdCount > 0)
        {
            views.BreakAll();
        }

        foreach (var derived in durable.Derived.All) derived.NoteRewrite(rewrite);
        if (rewrite.Transfer is { Clock: var clock }) AddTransferred(clock);
        else compactions.AddEvent(record, rewrite.Names.Events[0].Here);
        pending.FollowDurable();
    }

    /// <summary>Adds the whole clock of a transfer, after all keys were joined. It includes the events of id compactions.</summary>
    private void AddTransferred(DotSet clock)
    {
        incoming.Clear();
        var added = clock.Except(durable.Clock.ToSet());
        durable.Clock.Add(added);
        durable.Log.Unlogged.Add(added);
        if (!added.IsEmpty) feed.NoteTransfer();
        pending.Own.Use(added.LastOf(pending.Own.Id));
    }
}
