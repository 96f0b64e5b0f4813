using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>Gives each replica the indexes that the bucket types declare, and builds them in slices, one after another.</summary>
internal sealed class IndexBuilder(ShardContext shard, HostedReplicas replicas, SlicedWork work) : ShardPart
{
    private readonly IndexRules _rules = IndexRules.In(shard.Options.Replica);

    // Declared while this node was running, and not built yet.
    private readonly HashSet<IndexDefinition> _new = [];
    private bool _isRunning;

    // The last report of the heap, and what was built since.
    private MemoryUse _reported;
    private long _unreportedBytes;

    private long UnreportedBytes => _reported == shard.Memory ? _unreportedBytes : 0;

    /// <summary>A new index must leave room for the writes of clients. One that queries already rely on may take more.</summary>
    public bool HasRoomFor(IndexDefinition index)
    {
        var memory = shard.Memory with { UsedBytes = shard.Memory.UsedBytes + UnreportedBytes };
        return _new.Contains(index) ? memory.UsedBytes < memory.WritableBytes - (memory.LimitBytes / 20) : !memory.IsFull;
    }

    /// <summary>Returns an index, which may not be built yet; null if this node does not know it.</summary>
    public ReplicaIndex? Find(HostedReplica hosted, IndexDefinition definition)
    {
        if (Existing(hosted, definition) is { IsBuilt: true } built) return built;

        Declare(hosted);
        Start();
        return Existing(hosted, definition);
    }

    public override void ViewChanged(ShardView before)
    {
        // The first view also drops the indexes of a snapshot that are no longer declared.
        if (before.HasRing == shard.View.HasRing && before.Indexes.SequenceEqual(shard.View.Indexes)) return;

        if (before.HasRing) _new.UnionWith(shard.View.Indexes.Except(before.Indexes));
        DeclareAll();
    }

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        // A transfer or an id compaction may have reset the indexes.
        if (batch.IsAlone && ReplicaIndexes.Of(hosted.Replica.Durable).Length > 0) Start();
    }

    public override void Check()
    {
        if (!shard.View.Indexes.IsEmpty) DeclareAll();
    }

    public override ShardCounts AddTo(ShardCounts counts)
    {
        var all = replicas.All.SelectMany(hosted => ReplicaIndexes.Of(hosted.Replica.Durable)).ToList();
        return counts with { IndexEntries = all.Sum(index => index.Entries.Count), IndexesUnbuilt = all.Count(index => !index.IsBuilt) };
    }

    private static ReplicaIndex? Existing(HostedReplica hosted, IndexDefinition definition)
    {
        foreach (var index in ReplicaIndexes.Of(hosted.Replica.Durable))
        {
            if (index.Definition == definition) return index;
        }

        return null;
    }

    private void DeclareAll()
    {
        foreach (var hosted in replicas.All) Declare(hosted);
        Start();
    }

    private void Declare(HostedReplica hosted) => ReplicaIndexes.Declare(hosted.Replica.Durable,
    [
        .. from definition in shard.View.Indexes
           where definition.N == hosted.Address.N
           select Existing(hosted, definition) ?? new ReplicaIndex(definition, hosted.Replica.Table, _rules),
    ]);

    private void Start()
    {
        if (_isRunning) return;
        _isRunning = true;
        work.StartBackground(BuildAll);
    }

    private async Sliced BuildAll(Slicer slicer)
    {
        // The next check tries those again.
        HashSet<HostedReplica> unreadable = [];
        while (replicas.All.FirstOrDefault(hosted => !unreadable.Contains(hosted) && Unbuilt(hosted) is not null) is { } next)
        {
            if (!await TryBuild(next, slicer)) unreadable.Add(next);
        }

        _new.RemoveWhere(index => replicas.All.All(hosted => Existing(hosted, index) is not { IsBuilt: false }));
        _isRunning = false;
    }

    /// <summary>Returns false if the disk has not delivered a row.</summary>
    private async Sliced<bool> TryBuild(HostedReplica hosted, Slicer slicer)
    {
        var rows = new RowsAhead(hosted.Replica.Durable.Cold);
        while (Unbuilt(hosted) is { } index)
        {
            var bytesBefore = index.Bytes;
            var (visited, cold) = index.BuildStep(hosted.Replica.Durable.Keys, rows);
            _unreportedBytes = UnreportedBytes + index.Bytes - bytesBefore;
            _reported = shard.Memory;
            await slicer.Visit(visited);
            if (cold is not { } entry) continue;
            if (rows.Has(entry)) return false;

            await rows.Load(entry, slicer);
        }

        return true;
    }

    private ReplicaIndex? Unbuilt(HostedReplica hosted) =>
        Array.Find(ReplicaIndexes.Of(hosted.Replica.Durable), index => !index.IsBuilt && HasRoomFor(index.Definition));
}
