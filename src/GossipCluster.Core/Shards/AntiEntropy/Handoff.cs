using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>
/// Hands off replicas after a change of the ring: a node that is no longer a primary sends its data to the new primaries.
/// </summary>
/// <remarks>
/// A limited number of replicas is handed off at a time; the next one starts when one is empty. Those that get stuck are later delivered
/// like hints.
/// <para>
/// A node that has left the ring accepts no more copies. So once it reports that it is empty, an operator can stop it. A new primary
/// fetches from all nodes that have data of its partition at once, and can receive the first piece several times.
/// </para>
/// </remarks>
internal sealed class Handoff(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    private const int UnansweredMax = 10;

    private readonly RepairOptions _options = shard.Options.Repair;
    private readonly Dictionary<ReplicaAddress, Attempt> _attempts = [];
    private readonly Queue<Attempt> _waiting = new();
    private readonly List<Attempt> _running = [];
    private long _ringVersion = -1;

    /// <summary>True while an operator has paused all handoff. Hints are kept, and new ones accepted within the limit.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>True while replicas are being handed off or wait for it, unless handoff is paused.</summary>
    public override bool IsBusy => _attempts.Count > 0 && !IsPaused;

    /// <summary>True while a replica is being handed off or waits for its turn.</summary>
    public bool Has(HostedReplica hosted) => _attempts.ContainsKey(hosted.Address);

    public void Pause(bool isPaused)
    {
        IsPaused = isPaused;
        Continue();
    }

    /// <summary>What this node still has to hand off and to receive. O(replicas).</summary>
    public HandoffProgress Count()
    {
        var left = replicas.All.Where(HasDataOfOthers).ToList();
        var keys = left.Sum(hosted => (long)hosted.Replica.KeyCount);
        var unsynced = replicas.All.Count(hosted => hosted.Protocol.Role is { IsPrimary: true, HasSynced: false });
        return new HandoffProgress(shard.View.HasLeft, shard.View.Ring.Version, left.Count, keys, unsynced) { Moving = _attempts.Count };
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<PeerMessage.SyncRequest>((at, _) => NoteAnswer(at.Replica));
        routes.On<PeerMessage.TransferRequest>((at, _) => NoteAnswer(at.Replica));
        routes.On<PeerMessage.Know>((at, _) => NoteAnswer(at.Replica));
    }

    /// <summary>Starts again if the ring has changed.</summary>
    public override void ViewChanged(ShardView before)
    {
        if (!shard.View.HasRing || shard.View.Ring.Version == _ringVersion) return;
        _ringVersion = shard.View.Ring.Version;
        _attempts.Clear();
        _waiting.Clear();
        _running.Clear();
        foreach (var hosted in replicas.All.Where(HasDataOfOthers))
        {
            var attempt = new Attempt(hosted) { Wait = _options.HandoffRetry };
            _attempts.Add(hosted.Address, attempt);
            _waiting.Enqueue(attempt);
        }

        Continue();
    }

    public override void Durable(HostedReplica hosted, Batch batch) => Continue();

    public override void Tick() => Continue();

    /// <summary>A full disk cannot store that a replica is empty. Nobody relies on the changes that wait for that disk.</summary>
    /// <remarks>A voter without data counts too: its node must not stop before its successors are chosen.</remarks>
    private bool HasDataOfOthers(HostedReplica hosted) => !hosted.Protocol.IsPrimary
        && (shard.DiskTakesWrites ? hosted.HoldsData || hosted.Replica.Voters.Disk != 0 : !hosted.Protocol.Fallback.IsDelivered);

    private void Continue()
    {
        if (!IsBusy) return;
        _running.RemoveAll(TryEnd);
        while (_running.Count < _options.HandoffsMax && _waiting.TryDequeue(out var next))
        {
            if (!TryEnd(next)) _running.Add(next);
        }

        foreach (var attempt in _running)
        {
            if (attempt.NextAt is null || shard.Now >= attempt.NextAt) Offer(attempt);
        }
    }

    /// <summary>A peer sent a message about a replica. Its handoff is making progress, so no second one is started.</summary>
    private void NoteAnswer(ReplicaAddress replica)
    {
        if (!_attempts.TryGetValue(replica, out var attempt) || attempt.NextAt is null) return;
        attempt.Unanswered = 0;
        attempt.Wait = _options.HandoffRetry;
        attempt.NextAt = shard.Now + attempt.Wait;
    }

    private bool TryEnd(Attempt attempt)
    {
        // If a primary is unreachable, its data stays here until that node is back.
        var hosted = attempt.Hosted;
        var goesOn = HasDataOfOthers(hosted) && attempt.Unanswered <= UnansweredMax
            && hosted.Protocol.Watermarks.OtherPrimaries.All(shard.Reachable.Contains);
        return !goesOn && _attempts.Remove(hosted.Address);
    }

    private void Offer(Attempt attempt)
    {
        var waitMax = Math.Max(_options.SyncInterval.Ticks, _options.HandoffRetry.Ticks);
        attempt.Unanswered++;
        attempt.NextAt = shard.Now + attempt.Wait;
        attempt.Wait = TimeSpan.FromTicks(Math.Min(2 * attempt.Wait.Ticks, waitMax));

        var protocol = attempt.Hosted.Protocol;
        foreach (var primary in protocol.Watermarks.OtherPrimaries) protocol.Fallback.OfferTo(primary);
        protocol.Fallback.TryEmpty();
    }

    /// <summary>A replica that is being handed off or waits for its turn.</summary>
    private sealed class Attempt(HostedReplica hosted)
    {
        public HostedReplica Hosted => hosted;

        /// <summary>When to offer the replica again; null before the first offer.</summary>
        public TimeSpan? NextAt { get; set; }

        /// <summary>How long to wait after the next offer.</summary>
        public TimeSpan Wait { get; set; }

        /// <summary>The number of offers since a peer last sent a message.</summary>
        public int Unanswered { get; set; }
    }
}

/// <summary>A shard's progress after a change of the ring.</summary>
/// <param name="HasLeft">This node is not a member of the ring that the shard sees.</param>
/// <param name="RingVersion">The version of that ring.</param>
/// <param name="Replicas">Replicas that hold data although this node is not one of their primaries.</param>
/// <param name="Keys">Keys in those replicas.</param>
/// <param name="Unsynced">Replicas of which this node is a primary and has not yet received everything.</param>
public sealed record HandoffProgress(bool HasLeft, long RingVersion, int Replicas, long Keys, int Unsynced)
{
    /// <summary>Replicas whose handoff runs or waits for its turn. Data that waits for an unreachable primary does not count.</summary>
    public int Moving { get; init; }
}
