namespace GossipCluster.Core.Shards;

/// <summary>
/// Hands off replicas after a change of the ring: a node that is no longer a primary sends its data to the new primaries.
/// </summary>
/// <remarks>
/// A limited number of replicas is handed off at a time; the next one starts when one is empty. <see cref="Hints.Check"/> later finds any
/// that got stuck.
/// </remarks>
internal sealed class Handoff(ShardContext shard, HostedReplicas replicas, Hints hints)
{
    private const int UnansweredMax = 10;

    private readonly RepairOptions _options = shard.Options.Repair;
    private readonly Queue<HostedReplica> _waiting = new();
    private readonly List<HostedReplica> _running = [];
    private long _ringVersion = -1;

    /// <summary>True while replicas are being handed off or wait for it, unless handoff is paused.</summary>
    public bool IsBusy => (_running.Count > 0 || _waiting.Count > 0) && !hints.IsPaused;

    /// <summary>Starts again if the ring has changed. Returns whether it has.</summary>
    public bool Begin()
    {
        if (!shard.View.HasRing || shard.View.Ring.Version == _ringVersion) return false;
        _ringVersion = shard.View.Ring.Version;
        _waiting.Clear();
        _running.Clear();
        foreach (var hosted in replicas.All)
        {
            hosted.Handoff = !hosted.Protocol.IsPrimary && hosted.HoldsData ? new HandoffAttempt { Wait = _options.HandoffRetry } : null;
            if (hosted.Handoff is not null) _waiting.Enqueue(hosted);
        }

        Continue();
        return true;
    }

    public void Continue()
    {
        if (hints.IsPaused || (_running.Count == 0 && _waiting.Count == 0)) return;
        for (var index = _running.Count - 1; index >= 0; index--)
        {
            var hosted = _running[index];
            if (GoesOn(hosted))
            {
                if (shard.Now >= hosted.Handoff!.NextAt) Offer(hosted);
                continue;
            }

            hosted.Handoff = null;
            _running.RemoveAt(index);
        }

        while (_running.Count < _options.HandoffsMax && _waiting.TryDequeue(out var next))
        {
            if (GoesOn(next))
            {
                _running.Add(next);
                Offer(next);
            }
            else next.Handoff = null;
        }
    }

    /// <summary>A peer sent a message about this replica. Its handoff is making progress, so no second one is started.</summary>
    public void NoteAnswer(HostedReplica hosted)
    {
        if (hosted.Handoff is not { } attempt) return;
        attempt.Unanswered = 0;
        attempt.Wait = _options.HandoffRetry;
        attempt.NextAt = shard.Now + attempt.Wait;
    }

    /// <summary>What this node still has to hand off and to receive. O(replicas).</summary>
    public HandoffProgress Count()
    {
        var (left, keys, unsynced) = (0, 0L, 0);
        foreach (var hosted in replicas.All)
        {
            if (hosted.Protocol.IsPrimary)
            {
                if (!hosted.Protocol.Role.HasSynced) unsynced++;
            }
            else if (hosted.HoldsData)
            {
                left++;
                keys += hosted.Replica.KeyCount;
            }
        }

        return new HandoffProgress(shard.View.HasLeft, shard.View.Ring.Version, left, keys, unsynced);
    }

    private bool GoesOn(HostedReplica hosted) =>
        !hosted.Protocol.IsPrimary && hosted.HoldsData && hosted.Handoff!.Unanswered <= UnansweredMax

        // If a primary is unreachable, its data stays here. Hints.Check offers it when the primary is back.
        && hosted.Protocol.Watermarks.OtherPrimaries.All(shard.Reachable.Contains);

    private void Offer(HostedReplica hosted)
    {
        var attempt = hosted.Handoff!;
        attempt.Unanswered++;
        attempt.NextAt = shard.Now + attempt.Wait;
        attempt.Wait = TimeSpan.FromTicks(Math.Min(2 * attempt.Wait.Ticks, Math.Max(_options.SyncInterval.Ticks, _options.HandoffRetry.Ticks)));
        hints.Offer(hosted);
    }
}

/// <summary>A replica that is being handed off or waits for its turn.</summary>
internal sealed class HandoffAttempt
{
    /// <summary>When to offer the replica again.</summary>
    public TimeSpan NextAt { get; set; }

    /// <summary>How long to wait after the next offer.</summary>
    public TimeSpan Wait { get; set; }

    /// <summary>The number of offers since a peer last sent a message.</summary>
    public int Unanswered { get; set; }
}

/// <summary>A shard's progress after a change of the ring.</summary>
/// <param name="HasLeft">This node is not a member of the ring that the shard sees.</param>
/// <param name="RingVersion">The version of that ring.</param>
/// <param name="Replicas">Replicas that hold data although this node is not one of their primaries.</param>
/// <param name="Keys">Keys in those replicas.</param>
/// <param name="Unsynced">Replicas of which this node is a primary and has not yet received everything.</param>
public sealed record HandoffProgress(bool HasLeft, long RingVersion, int Replicas, long Keys, int Unsynced);
