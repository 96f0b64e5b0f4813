using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Records that may change every key: an id compaction, and the end of a full transfer.</summary>
public sealed partial class Replica
{
    /// <summary>True from the start of staging such a record until it is committed, refused or aborted.</summary>
    internal bool IsRewriting { get; private set; }

    private async Sliced<WireError?> StageRewrite(Record record, Slicer slicer)
    {
        RequireNothingPending(record);
        var reader = new WireReader(record.Bytes.Span);
        if (ReadRewrite(record, ref reader) is not { } rewrite) return reader.Error;
        IsRewriting = true;
        await rewrite.Build(_trees, slicer);
        IsRewriting = !rewrite.HasUnknownDots;
        if (rewrite.HasUnknownDots) return new WireError("a clock that has every dot of the transfer", record.Bytes.Length);
        _gathering.Alone = () => Apply(record, rewrite);
        _gathering.Add(record);
        return null;
    }

    /// <summary>Reads the whole record. Returns null if it is refused.</summary>
    private Rewrite? ReadRewrite(Record record, ref WireReader reader)
    {
        var isTransfer = record.Kind == RecordKind.TransferEnd;
        var (transfer, keys, sent, idCompactions) = isTransfer ? FrozenReplica.ReadEnd(ref reader) : (0, 0, DotSet.Empty, [IdCompaction.Read(ref reader)]);

        // An empty partition has no chunks, even if those of another transfer are stored here. Otherwise, all keys must have arrived.
        var incoming = isTransfer && _incoming is not null && _incomingTransfer == transfer ? _incoming : [];
        if (keys != incoming.Count) reader.Fail("the end of a transfer whose chunks have all arrived");
        if (!reader.Failed && reader.Remaining > 0) reader.Fail($"the end of a record of kind {record.Kind}");
        if (reader.Failed) return null;
        var names = new NewNames(_table, Clock);
        idCompactions.ForEach(names.Learn);
        return new Rewrite(names, NoteEdits) { Transfer = isTransfer ? (incoming, names.Table.Resolve(sent)) : null };
    }

    private void Apply(Record record, Rewrite rewrite)
    {
        IsRewriting = false;
        Learn(rewrite.Names);
        if (rewrite.Changed.Count > 0)
        {
            (_trees, _treeBytes) = (rewrite.Keys, rewrite.Bytes);
            for (var leaf = 0; leaf < MerkleTree.LeafCount; leaf++) _audit.Add((ulong)leaf, rewrite.Difference.Leaves[leaf]);

            // Audits start again. Their views would need the old items of every changed key.
            BreakViews();
            foreach (var key in IsWatched ? rewrite.Changed : []) ReportChange(key, _trees.GetValueOrDefault(key));
        }

        if (rewrite.Transfer is { Clock: var clock }) AddTransferred(clock);
        else AddEvent(record, rewrite.Names.Events[0].Here);
    }
}
