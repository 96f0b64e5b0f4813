using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>Moves values out of memory, and deletes the rows that nobody needs (docs/design.md#values-on-disk).</summary>
/// <remarks>
/// <code>
///   too many values in memory, or dead rows --> ask for a snapshot --> it writes rows and stubs --> complete: cool, then sweep
/// </code>
/// A write brings its key into memory, and only a snapshot moves it out. So a start needs no more memory than the running node had. The
/// stubs in memory are always among those of the last complete snapshot, and that snapshot alone says which rows must stay.
/// <para>
/// A snapshot moves values out only if they take too much memory. Otherwise keys that are written often would get a row at each
/// snapshot, and their dead rows would ask for the next one.
/// </para>
/// </remarks>
internal sealed class ColdKeys(ShardContext shard, HostedReplicas replicas, SlicedWork work, RowLoads loads) : ShardPart
{
    // Values may take at most this part of the heap. Up to there, they take what is free below the share.
    private const int MostPart = 4;
    private const double HeapShare = 0.55;

    // Dead rows may take a quarter as much as the live ones, and so many bytes more.
    private const int DeadPart = 4;
    private const int DeadBytesMin = 4 << 20;

    private const int GrownBytesPerCheck = 256 << 10;

    private readonly Dictionary<HostedReplica, Progress> _progress = [];
    private long _grownBytes;

    /// <summary>A snapshot begins. Null if this node keeps all values in memory.</summary>
    public SnapshotRows? Begin(HostedReplica hosted, long set)
    {
        if (shard.Options.Replica.RowFile is null) return null;

        var progress = ProgressOf(hosted);
        var rules = shard.Options.Replica.ColdRules;
        var cools = hosted.Protocol.IsPrimary && rules.Cools(needsMemory: progress.MustCool || HasTooManyValues());

        // This snapshot would not know a stub that came later.
        progress.Cooling = null;
        progress.IsSaving = true;
        var types = shard.View.DiskTypes;
        return new SnapshotRows(hosted.Replica.Cooling, set, cools ? key => rules.IsForDisk(key, types) : null);
    }

    /// <summary>A snapshot and its rows are on disk.</summary>
    public void Complete(HostedReplica hosted, SnapshotRows rows)
    {
        var progress = ProgressOf(hosted);
        progress.IsSaving = false;
        if (rows.Cools)
        {
            progress.StayingBytes = rows.StayingBytes;
            progress.MustCool = false;
        }

        progress.StoredBytes = hosted.Replica.Cooling.ColdBytes + rows.Written.Sum(written => (long)written.Stub.ItemBytes);
        progress.Unswept = rows;
        progress.Cooling = rows;
        TrySweep(hosted, progress);
        work.StartBackground(slicer => Cool(hosted, progress, rows, slicer));
    }

    /// <summary>A snapshot was given up.</summary>
    public void Drop(HostedReplica hosted) => ProgressOf(hosted).IsSaving = false;

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        if (shard.View.DiskTypes.IsEmpty) return;

        // Not the size of the batch, because a small change can bring a large key into memory.
        var progress = ProgressOf(hosted);
        var bytes = hosted.Replica.Cooling.BytesOf(shard.View.DiskTypes);
        _grownBytes += Math.Max(0, bytes - progress.ValueBytes);
        progress.ValueBytes = bytes;
        if (_grownBytes >= GrownBytesPerCheck) Balance();
    }

    public override void Check()
    {
        foreach (var (hosted, progress) in _progress) TrySweep(hosted, progress);
        Balance();
    }

    public override ShardCounts AddTo(ShardCounts counts) => counts with
    {
        ColdKeys = replicas.All.Sum(hosted => (long)hosted.Replica.Durable.Keys.ColdCount),
        ColdBytes = replicas.All.Sum(hosted => hosted.Replica.Cooling.ColdBytes),
        RowCacheBytes = loads.Cache.Bytes,
        KeyRequests = loads.Counts.Requests,
        RowWaits = loads.Counts.Waits,
        RowReads = loads.Counts.Reads,
        RowReadsBlocking = loads.Counts.Blocked,
        RowReadsFailed = loads.Counts.Failed,
    };

    internal override void Adopt(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        foreach (var hosted in replicas.All) ProgressOf(hosted).StoredBytes = hosted.Replica.Cooling.ColdBytes;
    }

    private async Sliced Cool(HostedReplica hosted, Progress progress, SnapshotRows rows, Slicer slicer)
    {
        while (progress.Cooling == rows && rows.Written.Count > 0)
        {
            var canCool = hosted.Replica.Cooling.TryCoolSome(rows);
            if (rows.Written.Count == 0) break;

            await (!canCool && hosted.Replica.Staging.Awaited is { } load ? slicer.WaitFor(load) : slicer.EndSlice());
        }

        if (progress.Cooling == rows) progress.Cooling = null;
        rows.Written.Clear();
        rows.Written.TrimExcess();
        progress.ValueBytes = hosted.Replica.Cooling.BytesOf(shard.View.DiskTypes);
        Balance();
    }

    private void TrySweep(HostedReplica hosted, Progress progress)
    {
        if (progress.Unswept is not { } rows) return;

        var isInUse = hosted.Replica.Views.AreOpen || hosted.Protocol.Transfers.Outgoing.Count > 0
            || shard.Parts.Exists(part => part.HoldsRows(hosted));
        if (!hosted.Replica.Durable.Cold.Rules.MaySweep(isInUse)) return;

        progress.Unswept = null;
        shard.Effects.SweepRows(hosted.Address, rows.Set, rows.Needed);
    }

    /// <summary>Shares the memory for values between those that have no row yet and the cache, and asks for a snapshot if needed.</summary>
    private void Balance()
    {
        _grownBytes = 0;
        if (shard.Options.Replica.RowFile is null) return;

        var warmBytes = replicas.All.Sum(WarmBytesOf);
        var valueBytesMax = ValueBytesMax(warmBytes);
        loads.Cache.Trim(Math.Max(valueBytesMax / 4, valueBytesMax - warmBytes));

        var liveBytes = replicas.All.Sum(hosted => hosted.Replica.Cooling.ColdBytes);
        var hasManyDead = replicas.All.Sum(DeadBytesOf) > (liveBytes / DeadPart) + (DeadBytesMin / shard.Count);
        if (HasTooManyValues()) AskToCool(replicas.All.MaxBy(WarmBytesOf)!);
        else if (hasManyDead) shard.Effects.AskForSnapshot(replicas.All.MaxBy(DeadBytesOf)!.Address);
    }

    private void AskToCool(HostedReplica hosted)
    {
        ProgressOf(hosted).MustCool = true;
        shard.Effects.AskForSnapshot(hosted.Address);
    }

    /// <summary>The other half is for the cache, and for the writes that come while a snapshot is written.</summary>
    private bool HasTooManyValues()
    {
        var warmBytes = replicas.All.Sum(WarmBytesOf);
        return warmBytes > ValueBytesMax(warmBytes) / 2;
    }

    private long ValueBytesMax(long warmBytes)
    {
        var memory = shard.Memory;
        var freeBytes = (long)(HeapShare * memory.LimitBytes) - memory.UsedBytes;
        var wanted = warmBytes + loads.Cache.Bytes + (freeBytes / shard.Count);
        return Math.Clamp(wanted, memory.ValueBytesMin / shard.Count, memory.LimitBytes / MostPart / shard.Count);
    }

    private long WarmBytesOf(HostedReplica hosted)
    {
        var progress = _progress.GetValueOrDefault(hosted);
        if (shard.View.DiskTypes.IsEmpty || !hosted.Protocol.IsPrimary || progress is { IsBusy: true }) return 0;
        return Math.Max(0, hosted.Replica.Cooling.BytesOf(shard.View.DiskTypes) - (progress?.StayingBytes ?? 0));
    }

    private long DeadBytesOf(HostedReplica hosted) => _progress.GetValueOrDefault(hosted) is { IsBusy: false, Unswept: null } progress
        ? Math.Max(0, progress.StoredBytes - hosted.Replica.Cooling.ColdBytes)
        : 0;

    private Progress ProgressOf(HostedReplica hosted)
    {
        if (!_progress.TryGetValue(hosted, out var progress)) _progress[hosted] = progress = new Progress();
        return progress;
    }

    /// <summary>What the last complete snapshot of a replica has left.</summary>
    private sealed class Progress
    {
        /// <summary>The size of the values in memory, after its cooling or a later commit.</summary>
        public long ValueBytes { get; set; }

        /// <summary>True if the next one was requested to free memory.</summary>
        public bool MustCool { get; set; }

        /// <summary>True while the next one is being written.</summary>
        public bool IsSaving { get; set; }

        /// <summary>True if another snapshot would free nothing now.</summary>
        public bool IsBusy => IsSaving || Cooling is not null;

        /// <summary>Its rows, while their keys are being cooled.</summary>
        public SnapshotRows? Cooling { get; set; }

        /// <summary>Its rows, until the others are deleted.</summary>
        public SnapshotRows? Unswept { get; set; }

        /// <inheritdoc cref="SnapshotRows.StayingBytes"/>
        public long StayingBytes { get; set; }

        /// <summary>The size of its rows.</summary>
        public long StoredBytes { get; set; }
    }
}
