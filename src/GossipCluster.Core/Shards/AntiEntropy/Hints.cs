using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>
/// The shard's side of hinted handoff: keeps writes for primaries that could not be reached (hints) within their limits, and reports them
/// for their <see cref="HintDelivery"/>.
/// </summary>
internal sealed class Hints(ShardContext shard, HostedReplicas replicas, HintRoom room, Handoff handoff) : ShardPart
{
    private const int WaitsMax = 1_000;

    private readonly RepairOptions _options = shard.Options.Repair;
    private readonly Dictionary<HostedReplica, TimeSpan> _since = [];
    private readonly List<Wait> _waits = [];

    // True at first, because the actor may remember hints from before a restart of the shard.
    private bool _hasReportedAny = true;

    /// <summary>True while a request waits until the hints have arrived.</summary>
    public override bool IsBusy => _waits.Count > 0;

    /// <summary>The size of the hints now, and the totals since the start. A write quorum of primaries had each dropped key.</summary>
    public HintProgress Progress => new(
        handoff.IsPaused, replicas.All.Where(HoldsHints).Sum(hosted => hosted.Replica.HeldBytes),
        replicas.All.Sum(hosted => hosted.Protocol.Fallback.HintsDropped), room.Refused);

    /// <summary>How long a replica has held hints; null if it has none.</summary>
    public TimeSpan? AgeOf(HostedReplica hosted) => _since.TryGetValue(hosted, out var since) ? shard.Now - since : null;

    /// <summary>Drops the hints that a write quorum of primaries is known to have, and keeps the others.</summary>
    public void DropAll()
    {
        foreach (var hosted in replicas.All.Where(HoldsHints)) Drop(hosted, int.MaxValue);
    }

    /// <summary>
    /// Waits until all current hints have arrived or the wait ends. Replies with the number of replicas whose data has not arrived.
    /// </summary>
    public void Await(IReply<int?> reply, TimeSpan wait)
    {
        // If too many requests are waiting, reply with the current state immediately.
        var endsAt = _waits.Count < WaitsMax ? shard.Now + wait : shard.Now;
        var held = replicas.All.Where(hosted => hosted.HoldsForOthers).Select(hosted => (hosted, hosted.Replica.Clock));
        _waits.Add(new Wait(reply, endsAt, [.. held]));
        Tick();
    }

    public override void AddRoutes(Routes routes) => routes.On<RepairOrder.OfferHints>((_, offer) =>
    {
        if (!handoff.IsPaused) replicas[offer.Replica].Protocol.Fallback.OfferTo(offer.Target);
    });

    /// <summary>A primary that returns may have lost its disk, so it is offered even what it had.</summary>
    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        if (!isReachable)
        {
            foreach (var hosted in replicas.All) hosted.Protocol.Watermarks.ForgetHolder(node);
            Report();
            return;
        }

        foreach (var hosted in replicas.All.Where(hosted => !hosted.Protocol.IsPrimary)) hosted.Protocol.Watermarks.Forget(node);
    }

    internal override void Review()
    {
        room.Bytes = 0;
        foreach (var hosted in replicas.All)
        {
            if (!handoff.IsPaused && hosted.HoldsForOthers) hosted.Protocol.Fallback.TryEmpty();
            if (!HoldsHints(hosted))
            {
                _since.Remove(hosted);
                continue;
            }

            _since.TryAdd(hosted, shard.Now);
            room.Bytes += hosted.Replica.HeldBytes;
        }

        DropExcess();
        Report();
    }

    public override void Tick() => _waits.RemoveAll(wait =>
    {
        wait.Open.RemoveAll(open => HasArrived(open.Hosted, open.Clock));
        if (wait.Open.Count > 0 && shard.Now < wait.EndsAt) return false;
        wait.Reply.Send(wait.Open.Count);
        return true;
    });

    private static bool HoldsHints(HostedReplica hosted) => hosted.HoldsForOthers && !hosted.WasPrimary;

    private static bool HasArrived(HostedReplica hosted, DotSet clock) =>
        !hosted.Replica.Clock.Overlaps(clock) || (hosted.Protocol.Watermarks.KnownToAll() is { } known && known.Dominates(clock));

    private static void Drop(HostedReplica hosted, int keysMax) =>
        hosted.Protocol.Fallback.TryDropHints((hosted.Address.N / 2) + 1, keysMax);

    private void DropExcess()
    {
        var areFull = room.IsFull;
        foreach (var (hosted, since) in _since.OrderBy(entry => entry.Value))
        {
            if (areFull || shard.Now - since >= _options.HintAgeMax) Drop(hosted, _options.HintDropKeysMax);
        }
    }

    /// <summary>Includes the data of former primaries whose <see cref="Handoff"/> has got stuck.</summary>
    private void Report()
    {
        ImmutableArray<HeldHints> hints =
        [
            .. from hosted in replicas.All
               where hosted.HoldsForOthers && !handoff.Has(hosted)
               let clock = hosted.Replica.Clock
               from target in hosted.Protocol.Watermarks.Lacking(clock)
               let waiting = clock.Except(hosted.Protocol.Watermarks.KnownTo(target)).Count
               select new HeldHints(hosted.Address, target, shard.Reachable.Contains(target), waiting, clock.Count - waiting),
        ];
        if (_hasReportedAny || !hints.IsEmpty) shard.Effects.Report(new HintReport(shard.Index, handoff.IsPaused, hints));
        _hasReportedAny = !hints.IsEmpty;
    }

    /// <summary>The hints that existed when a request asked for them.</summary>
    private sealed record Wait(IReply<int?> Reply, TimeSpan EndsAt, List<(HostedReplica Hosted, DotSet Clock)> Open);
}
