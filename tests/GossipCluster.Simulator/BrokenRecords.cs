using Record = GossipCluster.Core.Data.Items.Record;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// Breaks rule 3 (join): changes a delta as if the receiver dropped superseded items that it has, but forgot that the others were
/// superseded.
/// </summary>
internal static class BrokenRecords
{
    public static PeerMessage In(PeerMessage message, Replica receiver) => message switch
    {
        PeerMessage.Copies replicate => replicate with { Records = [.. replicate.Records.Select(record => Broken(record, receiver))] },
        PeerMessage.SyncPart part => part with { Records = [.. part.Records.Select(record => Broken(record, receiver))] },
        _ => message,
    };

    private static Record Broken(Record record, Replica receiver)
    {
        var seen = receiver.Pending.Clock.ToSet();
        if (record.Kind != RecordKind.Delta || seen.IsEmpty) return record;
        if (!Delta.TryRead(record.Bytes, receiver.Table, null, out var delta, out _) || !delta.HasEvent) return record;
        var builder = new DeltaBuilder(receiver.Table);
        builder.Start(delta.WriterSlot);
        for (var items = delta.Items; items.MoveNext();) builder.Add(items.Path.Span, items.Payload.Span);
        var groups = delta.Groups;
        while (groups.MoveNext())
        {
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                long previous = -1;
                for (var i = 0; i < ranges; i++)
                {
                    var range = groups.ReadRange(ref previous);
                    for (var counter = range.First; counter <= range.Last; counter++)
                    {
                        if (seen.Contains(receiver.Table[delta.Slots[index]], counter)) builder.Supersede(delta.Slots[index], counter);
                    }
                }
            }

            builder.EndGroup(groups.Path, groups.IsBelow);
        }

        // The delta keeps its event dot, and must then supersede something: a dot that no item has.
        builder.SupersedeVoid(DotSet.Of(seen.Dots().First()));
        return new Record(RecordKind.Delta, builder.Build(delta.Key, delta.First).Bytes);
    }
}
