using Akka.Event;
using GossipCluster.Actors.Memory;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Shards;

/// <summary>Reports what a shard holds to the estimate of the heap, tells the shard the result, and warns operators.</summary>
internal sealed class ShardMemory(Shard shard, HeapUse heap, ILoggingAdapter log)
{
    // Messages fill the pending batches while the disk is slow.
    private const int UnreportedBytesMax = 256 << 10;

    // A full cache evicts all the time.
    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan CollectInterval = TimeSpan.FromSeconds(10);

    // A report visits all replicas, which is too slow for each write of the disk.
    private static readonly TimeSpan AmpleInterval = TimeSpan.FromMilliseconds(10);

    private (long Keys, long Queued) _reported;
    private (long Evicted, long Expired) _reclaimed;
    private MemoryUse _use = MemoryUse.Unlimited;
    private long _unreportedBytes;
    private long _evictedWhenWarned;
    private TimeSpan _warnsOfEvictionAt;
    private TimeSpan _warnsOfFullAt;
    private TimeSpan _collectsAt;
    private TimeSpan _reportsAt;

    /// <inheritdoc cref="MemoryUse.IsDiskFull"/>
    public bool IsDiskFull { get; set; }

    public void Report()
    {
        var before = _reported;
        _reported = shard.Parts.Replicas.Memory;
        _unreportedBytes = 0;
        var excess = heap.Report(before.Keys, _reported.Keys);
        _use = heap.ReportQueued(_reported.Queued - before.Queued);
        if (before == default && _reported != default && _use.ExcessBytes > 0)
        {
            // A collection during the start has counted restored keys, which this first report has added again.
            GC.Collect();
            excess = heap.Report(_reported.Keys, _reported.Keys);
            _use = heap.Use;
        }

        _reportsAt = _use.UsedBytes < _use.LimitBytes / 4 ? shard.Now + AmpleInterval : TimeSpan.Zero;
        shard.SeeMemory(_use with { IsDiskFull = IsDiskFull });
        var reclaiming = shard.Parts.Reclaiming;
        reclaiming.Evict(excess);
        ReclaimedKeys.OfProcess.Add(reclaiming.Evicted - _reclaimed.Evicted, reclaiming.Expired - _reclaimed.Expired);
        _reclaimed = (reclaiming.Evicted, reclaiming.Expired);
    }

    /// <summary>Batches have become durable. While most memory is free, only some of them are reported at once.</summary>
    public void NoteDurable()
    {
        if (shard.Now >= _reportsAt) Report();
    }

    /// <summary>Other nodes have sent so many bytes.</summary>
    public void NoteArrived(int bytes)
    {
        _unreportedBytes += bytes;
        if (_unreportedBytes > UnreportedBytesMax) Report();
    }

    /// <summary>To be called periodically, after <see cref="Report"/>.</summary>
    public void Check(long evicted)
    {
        WarnOfEviction(evicted);
        if (!_use.IsFull || shard.Now < _collectsAt) return;

        // The estimate may include garbage, and a node that refuses all work starts no collection.
        _collectsAt = shard.Now + CollectInterval;
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        if (shard.Now < _warnsOfFullAt) return;

        _warnsOfFullAt = shard.Now + WarningInterval;
        log.Warning(
            "Memory is full: {Percent} % are in use. This node takes no more data from other nodes. Delete keys, or add memory or nodes",
            heap.Percent);
    }

    /// <summary>The shard ends.</summary>
    public void Release()
    {
        heap.Report(_reported.Keys, 0);
        heap.ReportQueued(-_reported.Queued);
        _reported = default;
    }

    private void WarnOfEviction(long evicted)
    {
        if (evicted == _evictedWhenWarned || shard.Now < _warnsOfEvictionAt) return;
        log.Warning(
            "Memory is short: {Percent} % are in use, and {Keys} more keys were evicted. If they were needed, add memory or nodes",
            heap.Percent, evicted - _evictedWhenWarned);
        _evictedWhenWarned = evicted;
        _warnsOfEvictionAt = shard.Now + WarningInterval;
    }
}
