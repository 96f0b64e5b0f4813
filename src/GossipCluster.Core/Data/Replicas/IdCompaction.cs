using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// Gives the dots of a node's retired ids new names: consecutive counters under the current id of the node. A clock then needs one range for all
/// earlier incarnations of a node, even after a thousand restarts.
/// </summary>
/// <remarks>
/// A compaction only renames dots. It neither adds nor supersedes items. A replica that knows the compaction translates old names in everything that
/// it receives. The new names are dots that the compacting replica reserves, so two compactions can never use the same name for different dots. A
/// replica that has the event dot knows the new names.
/// <code>
/// version(1) id varint(event) varint count, each: old id, varint(first old counter), varint(dots), varint(first new counter)
/// </code>
/// <para>
/// A replica that simply forgot an id could not tell its removed items from items that it has never seen. If the items were written again
/// as new ones, a remove with an older context would no longer match them.
/// </para>
/// <para>
/// A compacted id leaves about 40 bytes in each partition, and about 25 bytes in a write that supersedes or covers a renamed item. Dots
/// that were lost with a disk stay as gaps in the clock. A primary that lacks a compaction cannot compare its clock with those of its
/// peers. If it was rebuilt just before, the writes that it coordinates can miss their quorum until its next sync.
/// </para>
/// </remarks>
/// <param name="By">The current id of the node that compacts.</param>
/// <param name="Event">The counter of the event dot, which follows the new names.</param>
/// <param name="Ids">The retired ids with their new names.</param>
internal sealed record IdCompaction(ReplicaId By, long Event, IReadOnlyList<CompactedId> Ids)
{
    private const byte Version = 1;

    public Record ToRecord()
    {
        var writer = new WireWriter(64);
        writer.WriteByte(Version);
        By.Write(writer);
        writer.WriteVarint((ulong)Event);
        writer.WriteCount(Ids.Count);
        foreach (var id in Ids)
        {
            id.Old.Write(writer);
            writer.WriteVarint((ulong)id.First);
            writer.WriteVarint((ulong)id.Count);
            writer.WriteVarint((ulong)id.FirstNew);
        }

        return new Record(RecordKind.IdCompaction, writer.ToArray());
    }

    public static IdCompaction Read(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("an id compaction of version 1");
        var by = ReplicaId.Read(ref reader);
        var happened = reader.ReadLong();
        var ids = new CompactedId[reader.ReadCount(ReplicaId.WireBytesMin + 3)];
        for (var i = 0; i < ids.Length && !reader.Failed; i++)
        {
            ids[i] = new CompactedId(ReplicaId.Read(ref reader), reader.ReadLong(), reader.ReadLong(), reader.ReadLong());
            if (ids[i].Old.Node != by.Node || ids[i].Old == by) reader.Fail("another id of the same node");
            if (ids[i].First is < 1 or > DotSet.CounterMax || ids[i].Count is < 1 or > DotSet.CounterMax || ids[i].FirstNew is < 1 or > DotSet.CounterMax) reader.Fail("counts and counters of at least 1");
            if (!reader.Failed && ids[i].FirstNew + ids[i].Count > happened) reader.Fail("new names with counters below the event");
        }

        if (happened is < 1 or > DotSet.CounterMax) reader.Fail("a counter of at least 1");
        return new IdCompaction(by, happened, ids);
    }
}

/// <summary>The new names of one retired id: Count dots that start at First are renamed to counters that start at FirstNew.</summary>
internal readonly record struct CompactedId(ReplicaId Old, long First, long Count, long FirstNew)
{
    /// <summary>The last of the old counters.</summary>
    public long Last => First + Count - 1;
}
