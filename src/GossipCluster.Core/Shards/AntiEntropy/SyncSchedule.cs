using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>What leaves a <see cref="SyncSchedule"/>. An implementation queues the effect, and does not call the schedule back.</summary>
internal interface ISyncEffects
{
    void Order(int shard, RepairOrder order);

    /// <summary>Sends a message to the schedule of another node.</summary>
    void Send(NodeName to, SummaryMessage message);
}

/// <summary>Pairwise sync of one node: decides with whom its replicas sync, and when. Pure: (state, input, now) -> effects.</summary>
/// <remarks>
/// <code>
///   period --> survey the shards --> one summary with each peer that is due --> equal: confirm
///                                                                           `-> different: queue a sync
/// </code>
/// All state comes from the surveys, so a new schedule can replace this one at any time (docs/design.md#anti-entropy).
/// <para>A new primary skips the summary, because only a completed sync makes it up to date.</para>
/// </remarks>
internal sealed class SyncSchedule
{
    private readonly RepairOptions _options;
    private readonly ShardRules _rules;
    private readonly ISyncEffects _effects;
    private readonly Func<DateTimeOffset> _wallClock;
    private readonly SyncQueue[] _shards;
    private readonly SummaryExchanges _exchanges;
    private readonly RepairBudget _budget;
    private readonly Dictionary<NodeName, TimeSpan> _summarizedAt = [];

    // What waits for the running survey, and what has come too late for it.
    private Occasions? _surveying;
    private Occasions? _next;

    public SyncSchedule(
        RepairOptions options, int shardCount, ShardRules rules, ISyncEffects effects, Func<DateTimeOffset> wallClock, ulong random)
    {
        _options = options;
        _rules = rules;
        _effects = effects;
        _wallClock = wallClock;
        _shards = [.. Enumerable.Range(0, shardCount).Select(shard => new SyncQueue(shard, options, effects))];
        _exchanges = new SummaryExchanges(rules, effects, firstNumber: random >> 40);
        _budget = new RepairBudget(options, shardCount);
    }

    private IEnumerable<SyncPair> Pairs => _shards.SelectMany(shard => shard.Replicas.Values).SelectMany(replica => replica.Pairs.Values);

    /// <summary>Call it at the start, and every <see cref="RepairOptions.SyncInterval"/>.</summary>
    public void StartPeriod(TimeSpan now)
    {
        if (_surveying is { IsLate: true }) EndSurveyWithoutLateShards(now);
        _surveying?.IsLate = true;

        // Without a reply, the syncs themselves show the differences.
        var patience = TimeSpan.FromTicks(Math.Min(_options.SyncInterval.Ticks, _options.SyncPatience.Ticks));
        foreach (var (peer, replica) in _exchanges.EndUnanswered(now - (patience / 2))) PairOf(replica, peer)?.Differs = true;

        _next ??= new Occasions();
        _next.StartsPeriod = true;
        _next.Plans = true;
        BeginSurvey();
    }

    public void Receive(RepairReport report, TimeSpan now)
    {
        switch (report)
        {
            case SyncsChanged:
                _shards[report.Shard].IsSilent = false;
                _next ??= new Occasions();
                _next.Plans = true;
                break;
            case SyncSurvey survey:
                Update(_shards[survey.Shard], survey);
                if (_surveying is not null && !Array.Exists(_shards, shard => shard.AwaitsSurvey && !shard.IsSilent)) EndSurvey(now);
                break;
            case SyncEnded ended:
                _shards[ended.Shard].NoteEnded(ended);
                _shards[ended.Shard].StartDue(now);
                break;
            case RepairUse use:
                foreach (var (shard, order) in _budget.Receive(use, now)) _effects.Order(shard, order);
                break;
            default:
                throw new UnreachableException($"No handler for {report.GetType().Name}.");
        }

        BeginSurvey();
    }

    public void Receive(NodeName from, SummaryMessage message, TimeSpan now)
    {
        if (message is Summary summary)
        {
            // The answer needs the clocks of this moment. An older one could hide a difference from a node that has just returned.
            _next ??= new Occasions();
            _next.Summaries[from] = summary;
            BeginSurvey();
            return;
        }

        foreach (var (replica, isEqual) in _exchanges.End(from, (SummaryReply)message))
        {
            if (isEqual) Confirm(replica, from, now);
            else PairOf(replica, from)?.Differs = true;
        }

        if (_surveying is null) QueueSyncs(now);
    }

    private void BeginSurvey()
    {
        if (_surveying is not null || _next is null) return;
        _surveying = _next;
        _next = null;
        for (var shard = 0; shard < _shards.Length; shard++)
        {
            if (_shards[shard].IsSilent && !_surveying.StartsPeriod) continue;
            _shards[shard].AwaitsSurvey = true;
            _effects.Order(shard, new RepairOrder.Survey());
        }
    }

    private void Update(SyncQueue shard, SyncSurvey survey)
    {
        var before = shard.Replicas;
        shard.Replicas = [];
        shard.AwaitsSurvey = false;
        shard.IsSilent = false;
        shard.RunningCount = survey.Replicas.Sum(replica => replica.Peers.Count(peer => peer.IsRunning));
        foreach (var replica in survey.Replicas)
        {
            var plan = before.GetValueOrDefault(replica.Address) ?? new ReplicaPlan(survey.Shard, replica, _options, _rules);
            plan.Update(replica, startsPeriod: _surveying is { StartsPeriod: true });
            shard.Replicas.Add(replica.Address, plan);
        }
    }

    /// <summary>A shard that has not answered for a period must not hold up the others, and its clocks are outdated.</summary>
    private void EndSurveyWithoutLateShards(TimeSpan now)
    {
        foreach (var shard in _shards.Where(shard => shard.AwaitsSurvey))
        {
            shard.IsSilent = true;
            shard.Replicas = [];
        }

        EndSurvey(now);
    }

    private void EndSurvey(TimeSpan now)
    {
        var occasions = _surveying!;
        _surveying = null;
        foreach (var (peer, summary) in occasions.Summaries)
        {
            _summarizedAt[peer] = now;
            List<ReplicaSurvey> shared = [.. SharedWith(peer).Select(pair => pair.Replica.Survey)];
            var equal = _exchanges.Answer(peer, summary, shared);

            // The summary may be older than an outage. After one, only the reply to an own summary shows that nothing was missed.
            foreach (var replica in equal.Where(replica => PairOf(replica, peer) is { Peer.IsUntried: false })) Confirm(replica, peer, now);
        }

        if (occasions.Plans) SendSummaries(now);
        QueueSyncs(now);
        if (occasions.Plans) SendClocks(now);
    }

    private void SendSummaries(TimeSpan now)
    {
        var isInWindow = _options.IsInWindow(_wallClock());
        foreach (var ofPeer in Pairs.Where(pair => pair.Peer.IsPrimary).GroupBy(pair => pair.Peer.Node))
        {
            var peer = ofPeer.First().Peer;
            if (!peer.IsReachable) _exchanges.Cancel(peer.Node);
            if (!peer.IsReachable || _exchanges.IsOpen(peer.Node)) continue;

            _summarizedAt.TryAdd(peer.Node, now);
            var isQuietDue = isInWindow && now - _summarizedAt[peer.Node] >= _options.SyncQuietInterval;
            if (isQuietDue || ofPeer.Any(pair => !pair.NeedsSync && RankOf(pair, now) is not null)) Summarize(peer, [.. ofPeer], now);
        }
    }

    private void Summarize(PeerSurvey peer, List<SyncPair> shared, TimeSpan now)
    {
        _summarizedAt[peer.Node] = now;
        var seemEqual = shared.ToLookup(pair => pair.Peer.SeemsEqual && !pair.Differs, pair => pair.Replica.Survey);
        _exchanges.Begin(peer.Node, listed: [.. seemEqual[false]], rest: [.. seemEqual[true]], now);
    }

    private void QueueSyncs(TimeSpan now)
    {
        foreach (var shard in _shards) shard.Clear();
        foreach (var pair in Pairs)
        {
            if (pair.NeedsSync && RankOf(pair, now) is { } rank) _shards[pair.Replica.Shard].Add(pair, rank);
        }

        foreach (var shard in _shards) shard.StartDue(now);
    }

    private void SendClocks(TimeSpan now)
    {
        foreach (var pair in Pairs.Where(pair => pair.Peer is { IsReachable: true, IsRunning: false }))
        {
            var replica = pair.Replica;
            if (replica.Regions.TakeClockTurn(replica.Survey, pair.Peer, replica.IsAtRest, now))
                _effects.Order(replica.Shard, new RepairOrder.SendClock(replica.Survey.Address, pair.Peer.Node));
        }
    }

    /// <summary>Null if no comparison is due, or if it is left to the gateway of the region.</summary>
    private SyncRank? RankOf(SyncPair pair, TimeSpan now)
    {
        var rank = pair.RankAt(now, _options.SyncInterval);
        return rank is not null && pair.Replica.Regions.MayFetch(pair.Replica.Survey, pair.Peer, now) ? rank : null;
    }

    private void Confirm(ReplicaSurvey replica, NodeName peer, TimeSpan now)
    {
        if (replica.IsNew || replica.WasAlone || PairOf(replica, peer) is not { } pair) return;
        pair.NoteCompared(now);
        _effects.Order(pair.Replica.Shard, new RepairOrder.ConfirmEqual(replica.Address, peer, replica.RingVersion, replica.Clock));
    }

    private IEnumerable<SyncPair> SharedWith(NodeName peer) => Pairs.Where(pair => pair.Peer.Node == peer && pair.Peer.IsPrimary);

    private SyncPair? PairOf(ReplicaSurvey replica, NodeName peer) =>
        _shards[replica.Address.Partition % _shards.Length].Replicas.GetValueOrDefault(replica.Address)?.Pairs.GetValueOrDefault(peer);

    /// <summary>The reasons for one survey.</summary>
    private sealed class Occasions
    {
        public bool StartsPeriod { get; set; }

        /// <summary>False if the survey only serves to answer summaries.</summary>
        public bool Plans { get; set; }

        /// <summary>True once a period has begun during the survey.</summary>
        public bool IsLate { get; set; }

        /// <summary>The newest summary of each peer that waits for a reply.</summary>
        public Dictionary<NodeName, Summary> Summaries { get; } = [];
    }
}
