using Akka.Actor;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Writes staged entries to disk, and repeats that until the storage confirms them.</summary>
internal sealed class MetadataWriter(StagedTable table, IActorRef storage, MetadataTimers timers, ClusterDirectory directory)
{
    public void Stage(MetadataEntry entry)
    {
        if (table.Stage(entry)) Write(entry);
        if (!directory.DiskTakesWrites) timers.CheckUnwrittenSoon();
    }

    public void WriteAgain()
    {
        foreach (var entry in table.Writing) Write(entry);
    }

    /// <summary>The storage has written a fact. Returns the entry that is durable now; null if none was being written.</summary>
    public MetadataEntry? Confirm(string fact)
    {
        if (table.Confirm(fact, out var next) is not { } entry) return null;
        if (next is not null) Write(next);
        if (table.Writing.Count > 0) return entry;

        timers.StopRepeatingWrites();
        directory.Unwritten = [];
        return entry;
    }

    /// <summary>Writes whether the node has yet to enter the ring: see <see cref="NodeStart.NewFact"/>.</summary>
    public void WriteIsNew(bool isNew) =>
        storage.Tell(new StorageProtocol.PutFact(NodeStart.NewFact, isNew ? new byte[] { 1 } : ReadOnlyMemory<byte>.Empty));

    private void Write(MetadataEntry entry)
    {
        storage.Tell(new StorageProtocol.PutFact(MetadataName.FactOf(entry.Name), entry.ToFact()));
        timers.RepeatWrites();
    }
}
