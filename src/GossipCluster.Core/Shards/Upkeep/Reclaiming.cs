using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>
/// Frees memory: deletes keys that have expired and, if memory is short, those that expire first (docs/design.md#time-and-expiry).
/// </summary>
/// <remarks>
/// The deletes go to the other primaries like writes, but nobody waits for them. Sync brings those that are lost. Eviction skips keys that
/// <see cref="ExpiryMarks"/> shows to be locks. They would otherwise go first, because locks expire soon.
/// </remarks>
internal sealed class Reclaiming(ShardContext shard, HostedReplicas replicas, Syncs syncs, ExpiryReports reports) : ShardPart
{
    // Requests wait for a step: about 2 ms. With a step at every tick, a shard finds and deletes 12,000 expired keys a second.
    private const int KeysPerStep = 500;

    // A large value counts as several keys.
    private const int BytesPerKey = 16 << 10;

    // A key with so few items is deleted without a pause, however large they are.
    private const int FewItems = 64;

    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(5);

    private bool _mayHaveExpired;
    private long _wantedBytes;
    private long _pendingBytes;

    public override bool IsBusy => _mayHaveExpired || _wantedBytes > 0;

    /// <summary>Keys that this shard has evicted, since the start.</summary>
    public long Evicted { get; private set; }

    /// <summary>Keys that this shard has deleted because they had expired, since the start. One primary does that for all.</summary>
    public long Expired { get; private set; }

    /// <summary>The durable keys take so many bytes more than they may.</summary>
    public void Evict(long excessBytes)
    {
        _wantedBytes = excessBytes - _pendingBytes;
        Evict();
    }

    /// <summary>Shortens the logs of primaries if they take much memory. A peer that lacks the entries then gets a full transfer.</summary>
    public void ShortenLogs()
    {
        var logs = replicas.All.Where(hosted => hosted.Protocol.IsPrimary).Select(hosted => hosted.Replica.Log);
        var bytesMax = shard.Memory.QueueBytesMin / shard.Count;
        if (logs.Sum(log => log.HeapBytes) <= bytesMax) return;

        // A sync that is paused still reads the log.
        var share = bytesMax / logs.Count(log => log.EntryCount > 0);
        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol is { IsPrimary: true, Commit.IsPaused: false }))
            hosted.Replica.Log.Shorten(share);
    }

    internal override void Lost(HostedReplica hosted) => _pendingBytes = 0;

    public override void Check() => DeleteExpired();

    public override void Tick()
    {
        if (_mayHaveExpired) DeleteExpired();
        Evict();
    }

    /// <summary>To be called every second. If one step is not enough, the next ticks continue.</summary>
    public void DeleteExpired()
    {
        var (left, isWaiting) = (KeysPerStep, false);
        foreach (var hosted in replicas.All)
        {
            if (reports.IsFull(hosted)) isWaiting = true;
            else if (hosted.Protocol.IsPrimary) left -= reports.Find(hosted, Math.Max(0, left));
            var commit = hosted.Protocol.Commit;
            while (left > 0 && MayStage(hosted) && hosted.Replica.Cleanup.FirstEnded is { } key && !reports.NeedsFirstEnded(hosted))
            {
                var work = hosted.Replica.Cleanup.StageEnded(key, hosted.Protocol.Settling.Deletes, SlicerFor(hosted, key, ref left));
                commit.Then(work, hosted, CountExpired);
            }

            isWaiting |= hosted.Replica.Cleanup.WaitsForRows || (commit.IsPaused && hosted.Replica.Cleanup.FirstEnded is not null);
        }

        _mayHaveExpired = left <= 0 || isWaiting;
    }

    /// <summary>Returns the slicer for deleting a key, and takes its cost from what is left of the step.</summary>
    private static Slicer SlicerFor(HostedReplica hosted, Key key, ref int left)
    {
        var entry = hosted.Replica.Pending.EntryOf(key);
        left -= 1 + (entry.ByteCount / BytesPerKey);
        if (entry.IsCold) return hosted.Protocol.Commit.StartSlices();

        var tree = entry.Value;
        var count = 0;
        for (var items = tree.GetEnumerator(); count <= FewItems && items.MoveNext();) count++;
        return count <= FewItems ? Slicer.Unlimited : hosted.Protocol.Commit.StartSlices();
    }

    private static void Replicate(HostedReplica hosted, Delta? delta)
    {
        if (delta is null) return;
        hosted.Protocol.Commit.WhenDurable(() =>
        {
            foreach (var peer in hosted.Protocol.Role.LocalPrimaries) hosted.Protocol.ReplicateTo(peer, op: 0, delta.Key, delta);
        });
    }

    private bool MayStage(HostedReplica hosted) =>
        shard.DiskTakesWrites && hosted.Protocol is { IsPrimary: true, Ids.HasIdentity: true, Commit.MustDefer: false };

    /// <summary>After a start or an outage, keys may have been renewed elsewhere. A node that stays cut off cannot wait for that.</summary>
    private bool IsCurrent(HostedReplica hosted)
    {
        var others = hosted.Protocol.Watermarks.OtherPrimaries;
        return others.Any(node => syncs.Of(hosted, node).IsCaughtUp)
            || others.Count(node => shard.AwayFor(node) >= CutOffAfter) == others.Count;
    }

    private void Evict()
    {
        if (_wantedBytes <= 0) return;
        var order = new PriorityQueue<(HostedReplica Hosted, Key Key), long>();
        foreach (var hosted in replicas.All) Offer(hosted);
        for (var left = KeysPerStep; left > 0 && _wantedBytes > 0 && order.TryDequeue(out var first, out var time);)
        {
            var (hosted, commit) = (first.Hosted, first.Hosted.Protocol.Commit);
            commit.Then(hosted.Replica.Cleanup.StageEvicted(first.Key, time, SlicerFor(hosted, first.Key, ref left)), hosted, Count);

            // A key with many items is deleted in slices. The next call knows whether that was enough.
            if (commit.IsPaused) _wantedBytes = 0;
            else Offer(hosted);
        }

        if (order.Count == 0) _wantedBytes = 0;

        void Offer(HostedReplica hosted)
        {
            if (MayStage(hosted) && hosted.Replica.Cleanup.FirstToExpire(shard.View.EvictingTypes) is var (key, time) && IsCurrent(hosted))
                order.Enqueue((hosted, key), time);
        }
    }

    /// <summary>If only a part of the key had expired, the key is still there.</summary>
    private void CountExpired(HostedReplica hosted, Delta? delta)
    {
        if (delta is { Key.IsHidden: false }) hosted.Protocol.Commit.WhenDurable(() => Expired += hosted.Replica.Has(delta.Key) ? 0 : 1);
        Replicate(hosted, delta);
    }

    private void Count(HostedReplica hosted, (Delta? Delta, long Bytes, KeyEvent? Event) evicted)
    {
        if (evicted.Delta is null) return;
        (_wantedBytes, _pendingBytes) = (_wantedBytes - evicted.Bytes, _pendingBytes + evicted.Bytes);
        hosted.Protocol.Commit.WhenDurable(Freed);
        Replicate(hosted, evicted.Delta);

        void Freed()
        {
            Evicted++;
            _pendingBytes = Math.Max(0, _pendingBytes - evicted.Bytes);
            hosted.Replica.Cleanup.Ends.Report(evicted.Event);
        }
    }
}
