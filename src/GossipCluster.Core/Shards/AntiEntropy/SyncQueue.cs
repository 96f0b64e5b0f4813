using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The syncs that are due in one shard. Starts them by rank, and then the oldest first, as far as the limit permits.</summary>
internal sealed class SyncQueue(int shard, RepairOptions options, ISyncEffects effects)
{
    private readonly PriorityQueue<SyncPair, (SyncRank Rank, TimeSpan ComparedAt)> _due = new();
    private int _dueShown = -1;

    /// <summary>The shard's primaries.</summary>
    public Dictionary<ReplicaAddress, ReplicaPlan> Replicas { get; set; } = [];

    /// <summary>True while the shard's survey is on its way. No sync starts then, so that the survey shows all that run.</summary>
    public bool AwaitsSurvey { get; set; }

    /// <summary>True from a survey that took too long until the shard answers again. Nothing waits for it meanwhile.</summary>
    public bool IsSilent { get; set; }

    public int RunningCount { get; set; }

    public void Clear() => _due.Clear();

    public void Add(SyncPair pair, SyncRank rank) => _due.Enqueue(pair, (rank, pair.ComparedAt ?? TimeSpan.MinValue));

    /// <summary>Where a sync starts.</summary>
    public void StartDue(TimeSpan now)
    {
        if (AwaitsSurvey) return;
        List<(SyncPair, (SyncRank, TimeSpan))> later = [];
        while (RunningCount < options.SyncSessionsMax && _due.TryDequeue(out var pair, out var place))
        {
            if (pair.Peer.IsRunning) continue;
            if (HasRunningRival(pair))
            {
                later.Add((pair, place));
                continue;
            }

            pair.NoteStarted(now);
            RunningCount++;
            effects.Order(shard, new RepairOrder.StartSync(pair.Replica.Survey.Address, pair.Peer.Node));
        }

        _due.EnqueueRange(later);
        if (_due.Count != _dueShown) effects.Order(shard, new RepairOrder.ShowDue(_due.Count));
        _dueShown = _due.Count;
    }

    public void NoteEnded(SyncEnded ended)
    {
        var pair = Replicas.GetValueOrDefault(ended.Replica)?.Pairs.GetValueOrDefault(ended.Peer);
        if (pair is not { Peer.IsRunning: true }) return;
        pair.Peer = pair.Peer with { IsRunning = false };
        RunningCount--;
    }

    private static bool HasRunningRival(SyncPair pair) =>
        pair.Replica.Pairs.Values.Any(other => other.Peer.IsRunning && RegionSync.AreRivals(pair.Peer, other.Peer));
}
