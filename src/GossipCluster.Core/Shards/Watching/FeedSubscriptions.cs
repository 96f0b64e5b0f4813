using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Watching;

/// <summary>
/// Follows changes for the readers of this node. For each reader and partition, one replica in the cluster is the source; if it becomes
/// unavailable, another one replaces it.
/// </summary>
/// <remarks>
/// If a message is lost, the stream restarts from the clock of the last complete round. An idle stream sends two small messages in 5 s. A
/// watch with a prefix costs as much as one without.
/// </remarks>
internal sealed class FeedSubscriptions(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    // Slightly more than two heartbeats of a source.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan AvoidFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // The most partitions from which one watcher catches up at once in one shard. If the watcher is slow, this many parts wait in memory.
    private const int CatchUpsMax = 4;

    private readonly List<FeedSubscription> _subscriptions = [];
    private readonly Dictionary<ulong, FeedInlet> _inlets = [];
    private readonly Dictionary<object, List<FeedCatchUp>> _catchUps = [];
    private readonly Dictionary<IFeedReader, FeedSubscription[]> _followed = [];
    private TimeSpan _keepAt;
    private TimeSpan _checkAt;

    /// <summary>How many pairs of reader and partition this shard follows.</summary>
    public int Count => _subscriptions.Count;

    /// <summary>All readers.</summary>
    public IEnumerable<IFeedReader> Readers => _followed.Keys;

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.FeedPart>((at, part) => Received(at.From, part));
        routes.On<CoordinationMessage.NotTaken>((at, refusal) => Refused(at.From, refusal.Call));
    }

    public override void ViewChanged(ShardView before) => ReviewSources();

    /// <remarks>A source on the smaller side of a split sees no changes. A new stream tells a reader of names about that.</remarks>
    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        ReviewSources();
        if (isReachable) return;

        foreach (var subscription in _subscriptions)
        {
            if (subscription is { Reader.WantsOnlyNames: true, HasStarted: true } && LacksMajority(subscription.Address, node))
                Follow(subscription);
        }
    }

    /// <summary>A reader got its first watcher.</summary>
    public void Open(IFeedReader reader)
    {
        FeedSubscription[] followed =
            [.. from partition in reader.Partitions where partition % shard.Count == shard.Index
                select new FeedSubscription(reader, new ReplicaAddress(reader.N, partition))];
        _followed[reader] = followed;
        foreach (var subscription in followed)
        {
            _subscriptions.Add(subscription);
            Follow(subscription);
            if (!reader.WantsOnlyNames) Keep(subscription);
        }
    }

    /// <summary>A reader lost its last watcher.</summary>
    public void Close(IFeedReader reader)
    {
        if (!_followed.Remove(reader, out var followed)) return;
        foreach (var subscription in followed)
        {
            Leave(subscription);
            _subscriptions.Remove(subscription);
        }

        foreach (var watcher in _catchUps.Where(entry => entry.Value.Exists(catchUp => catchUp.Subscription.Reader == reader)).Select(entry => entry.Key).ToArray()) _catchUps.Remove(watcher);
    }

    /// <summary>A watcher was added, or changed its request.</summary>
    public void Attach(IFeedReader reader, object watcher, CatchUpRequest request)
    {
        Detach(watcher);
        if (!_followed.TryGetValue(reader, out var followed)) return;
        _catchUps[watcher] = [.. followed.Select(subscription => new FeedCatchUp(subscription, watcher, request))];
        Continue(watcher);
    }

    /// <summary>A watcher was removed.</summary>
    public void Detach(object watcher)
    {
        if (!_catchUps.Remove(watcher, out var catchUps)) return;
        foreach (var catchUp in catchUps) Close(catchUp);
    }

    /// <summary>A part was consumed, so there is room for another.</summary>
    public void Consumed(ulong call, int number)
    {
        if (!_inlets.TryGetValue(call, out var inlet) || inlet.Subscription.Source is not { } source) return;
        (inlet.Consumed, inlet.AcknowledgedAt) = (Math.Max(inlet.Consumed, number), shard.Now);
        var ack = new CoordinationMessage.FeedAck(call, number, inlet.Subscription.Reader.Interval);
        shard.Send(source, inlet.Subscription.Address, ack);
    }

    /// <summary>A source sent changes.</summary>
    private void Received(NodeName from, CoordinationMessage.FeedPart part)
    {
        if (!_inlets.TryGetValue(part.Call, out var inlet) || inlet.Subscription.Source != from) return;
        var subscription = inlet.Subscription;
        if (!shard.Rules.IsNextPart(inlet.Number, part.Number))
        {
            // A part was lost. Follow again from the last position.
            if (part.Number > inlet.Number) Follow(subscription);
            return;
        }

        (inlet.Number, inlet.ReceivedAt) = (part.Number, shard.Now);
        subscription.Seen = subscription.Seen is { } seen && !part.Clock.Dominates(seen) ? seen.Union(part.Clock) : part.Clock;
        var partition = subscription.Address.Partition;
        if (inlet is FeedCatchUp catchUp)
        {
            if (part.IsLast && !part.Clock.Dominates(catchUp.From))
            {
                // The source was a fallback, and has deleted its data after the handoff. Ask again, where the data is now.
                Follow(subscription);
                return;
            }

            shard.Effects.Notify(new FeedNotice(subscription.Reader, partition, part, catchUp.Watcher, catchUp.Request.Epoch));
            if (!part.IsLast) return;
            _inlets.Remove(part.Call);
            subscription.Running.Remove(catchUp);
            Finish(catchUp);
            return;
        }

        shard.Effects.Notify(new FeedNotice(subscription.Reader, partition, part));
        if (!part.IsComplete) return;

        subscription.Position = part.Clock;
        if (subscription.HasStarted) return;

        // Changes that an earlier source had beyond this clock are delivered again when they arrive here.
        subscription.Seen = part.Clock;
        subscription.HasStarted = true;
        foreach (var watcher in _catchUps.Where(entry => entry.Value.Exists(waiting => waiting.Subscription == subscription)).Select(entry => entry.Key).ToArray()) Continue(watcher);
    }

    /// <summary>A source refused a request, or no longer knows a stream.</summary>
    private void Refused(NodeName from, ulong call)
    {
        if (!_inlets.TryGetValue(call, out var inlet) || inlet.Subscription.Source != from) return;
        inlet.Subscription.Avoid(from, shard.Now + AvoidFor);
        Leave(inlet.Subscription);
        inlet.Subscription.RetryAt = inlet.Number > 0 ? shard.Now : shard.Now + TimeSpan.FromMilliseconds(100);
    }

    public override void Tick()
    {
        if (shard.Now < _checkAt) return;
        _checkAt = shard.Now + CheckInterval;
        foreach (var subscription in _subscriptions)
        {
            if (subscription.Source is null)
            {
                if (subscription.RetryAt <= shard.Now) Follow(subscription);
                continue;
            }

            // A catch-up sends nothing before its last part is acknowledged, so no later part shows a gap. If nothing follows a part that was consumed, a message was lost.
            var isCatchUpLost =
                subscription.Running.Any(catchUp => catchUp.Consumed == catchUp.Number && shard.Now - catchUp.ReceivedAt > SilenceMax);
            if (shard.Now - subscription.ReceivedAt <= SilenceMax && !isCatchUpLost) continue;
            if (!isCatchUpLost) subscription.Avoid(subscription.Source.Value, shard.Now + AvoidFor);
            Follow(subscription);
        }

        // If a watcher does not read, its catch-up waits. The source must know that the reader still exists.
        foreach (var catchUp in _subscriptions.SelectMany(subscription => subscription.Running)
            .Where(catchUp => shard.Now - catchUp.AcknowledgedAt > AvoidFor).ToArray())
        {
            Consumed(catchUp.Call, Math.Max(0, catchUp.Number - 1));
        }

        if (shard.Now < _keepAt) return;
        _keepAt = shard.Now + KeepInterval;
        ReviewSources();
        var resumable = _subscriptions.Where(subscription => !subscription.Reader.WantsOnlyNames);
        foreach (var subscription in resumable.DistinctBy(subscription => subscription.Address).ToArray()) Keep(subscription);
    }

    /// <summary>
    /// Called after a change of ring or reachability. Follows another replica if the current source is gone or a better one is available.
    /// </summary>
    private void ReviewSources()
    {
        foreach (var subscription in _subscriptions)
        {
            if (subscription.Source is not { } source)
            {
                Follow(subscription);
                continue;
            }

            var isGone = source == shard.Self ? shard.View.HasLeft : !shard.Reachable.Contains(source);
            var best = SourceFor(subscription);
            var isBetter = best is { } other && other != source && (other == shard.Self || !shard.IsPrimary(subscription.Address, source))
                && shard.IsPrimary(subscription.Address, other);
            if (isGone || isBetter) Follow(subscription);
        }
    }

    private void Follow(FeedSubscription subscription)
    {
        Leave(subscription);
        subscription.RetryAt = shard.Now + RetryInterval;
        if (SourceFor(subscription) is not { } source) return;
        subscription.Source = source;
        if (subscription.Reader.WantsOnlyNames) Begin(subscription, FeedRequestKind.Names, known: null, seen: null);
        else Begin(subscription, FeedRequestKind.Live, subscription.Position, subscription.Seen);
    }

    private void Leave(FeedSubscription subscription)
    {
        // Catch-ups continue at the next source once it has reported its position. The order in which a watcher receives data depends on
        // this.
        foreach (var catchUp in subscription.Running.ToArray()) Close(catchUp);
        Close(subscription);
        if (subscription is { Reader.WantsOnlyNames: true, HasStarted: true })
            shard.Effects.Notify(new FeedNotice(subscription.Reader, subscription.Address.Partition, Part: null));
        (subscription.Source, subscription.HasStarted) = (null, false);
    }

    private void Begin(FeedInlet inlet, FeedRequestKind kind, DotSet? known, DotSet? seen)
    {
        var (address, source) = (inlet.Subscription.Address, inlet.Subscription.Source!.Value);
        (inlet.Call, inlet.Number, inlet.Consumed, inlet.ReceivedAt, inlet.AcknowledgedAt) =
            (shard.NextNumber(), 0, 0, shard.Now, shard.Now);
        _inlets.Add(inlet.Call, inlet);
        if (inlet is FeedCatchUp catchUp)
        {
            inlet.Subscription.Running.Add(catchUp);
            catchUp.From = inlet.Subscription.Position!;
        }

        var request = new CoordinationMessage.FeedRequest(inlet.Call, kind, inlet.Subscription.Reader.Scope, known, seen, inlet.Subscription.Reader.Interval);
        shard.Send(source, address, request);
    }

    private void Close(FeedInlet inlet)
    {
        if (inlet is FeedCatchUp catchUp) inlet.Subscription.Running.Remove(catchUp);
        if (!_inlets.Remove(inlet.Call) || inlet.Subscription.Source is not { } source) return;
        shard.Send(source, inlet.Subscription.Address, new CoordinationMessage.FeedStop(inlet.Call));
        inlet.Call = 0;
    }

    /// <summary>Starts as many of a watcher's catch-ups as may run in parallel.</summary>
    private void Continue(object watcher)
    {
        if (!_catchUps.TryGetValue(watcher, out var catchUps)) return;
        foreach (var catchUp in catchUps.ToArray())
        {
            if (catchUp.Call != 0 || catchUp.IsDone || !catchUp.Subscription.HasStarted) continue;
            var partition = catchUp.Subscription.Address.Partition;
            if (!catchUp.Request.Everything && catchUp.Request.Known is null)
            {
                shard.Effects.Notify(new FeedNotice(catchUp.Subscription.Reader, partition, null, watcher, catchUp.Request.Epoch));
                catchUps.Remove(catchUp);
            }
            else if (catchUps.Count(other => other.Call != 0) < CatchUpsMax)
            {
                Begin(catchUp, FeedRequestKind.CatchUp, catchUp.Request.Everything ? null : catchUp.Request.Known!.GetValueOrDefault(partition, DotSet.Empty), null);
            }
        }

        if (catchUps.Count == 0) _catchUps.Remove(watcher);
    }

    private void Finish(FeedCatchUp catchUp)
    {
        (catchUp.Call, catchUp.IsDone) = (0, true);
        if (!_catchUps.TryGetValue(catchUp.Watcher, out var catchUps)) return;
        catchUps.Remove(catchUp);
        if (catchUps.Count == 0) _catchUps.Remove(catchUp.Watcher);
        else Continue(catchUp.Watcher);
    }

    /// <summary>Asks other primaries to record which keys change, so that a reader can continue there.</summary>
    private void Keep(FeedSubscription subscription)
    {
        if (!shard.View.HasRing) return;
        var keep = new CoordinationMessage.FeedRequest(0, FeedRequestKind.Keep, subscription.Reader.Scope, null, null, TimeSpan.Zero);
        foreach (var node in shard.View.Ring.PreferenceList(subscription.Address.Partition).Primaries(subscription.Address.N))
        {
            if (node == subscription.Source) continue;
            if (node == shard.Self || shard.Reachable.Contains(node)) shard.Send(node, subscription.Address, keep);
        }
    }

    /// <summary>
    /// This node if it is a primary that has everything; otherwise a reachable primary; otherwise the next node in the preference list.
    /// </summary>
    private NodeName? SourceFor(FeedSubscription subscription)
    {
        if (!shard.View.HasRing) return null;
        var list = shard.View.Ring.PreferenceList(subscription.Address.Partition);
        var wantsNames = subscription.Reader.WantsOnlyNames;
        var isPrimary = shard.IsPrimary(subscription.Address, shard.Self) && !(wantsNames && FeedSources.IsStuck(shard));
        if (isPrimary && replicas[subscription.Address].Protocol.Role.HasSynced) return shard.Self;
        foreach (var node in list.RegionsFor(shard.Self).SelectMany(region => region.Take(subscription.Address.N)))
        {
            if (node != shard.Self && CanFollow(node)) return node;
        }

        if (isPrimary) return shard.Self;

        // A fallback gets only some of the writes.
        if (wantsNames) return null;
        foreach (var node in list.Members)
        {
            if (node == shard.Self || CanFollow(node)) return node;
        }

        return null;

        bool CanFollow(NodeName node) => shard.Reachable.Contains(node) && !subscription.Avoids(node, shard.Now);
    }

    /// <summary>True if a node is a primary, and most primaries of its region cannot be reached.</summary>
    private bool LacksMajority(ReplicaAddress address, NodeName lost) =>
        shard.View.Ring.PreferenceList(address.Partition).RegionsFor(shard.Self)
            .Select(region => region.Take(address.N).ToList())
            .Any(primaries => primaries.Contains(lost) && 2 * primaries.Count(shard.Reaches) <= primaries.Count);
}
