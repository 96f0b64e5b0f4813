using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Limits;

/// <summary>Gets this node the rights to take stock from limits, and answers other nodes that want rights.</summary>
/// <remarks>
/// <code>
///   ask in the own account -> a majority of the primaries stores that -> fetch what they have -> keep what nobody else has asked for
/// </code>
/// Any two majorities share a primary. So if two nodes ask for the same stock, at least one of them sees the other's request.
/// <para>
/// No node owns new stock. In Balegas et al., SRDS 2015, the node that adds stock owns it. But here a repeated increment can be applied on
/// two nodes, and inheriting the rights of a lost node would need consensus. Instead, each primary has an <i>account</i> in the key, with
/// what it has sold and its <i>rights</i> to sell more. Each increment, and each decrement with an id, leaves a receipt of about 45 bytes.
/// </para>
/// <para>
/// Rights belong to one version of the ring. A sale succeeds only when a second node with the same ring has stored it, so a node that does
/// not know of its own removal cannot sell. <see cref="Tenures"/> says what becomes of the rights of earlier rings.
/// </para>
/// <para>
/// The majority is counted among the partition's voters in all regions. If a network partition separates two regions with equally many
/// voters, neither has a majority. All voters of the limit's home region together can then grant rights.
/// </para>
/// </remarks>
internal sealed class Escrow(ShardContext shard, HostedReplicas replicas, Tenures tenures, RegionRelay relay) : ShardPart, ITurnEnd
{
    // Requests of other nodes that wait for the disk. More are dropped, and sent again by those nodes.
    private const int AnswersMax = 16_384;

    // While so many limits want rights, further ones get theirs with the first sale.
    private const int PrefetchesMax = 256;

    // Fewer rights are not worth a round that no client waits for.
    private const int PrefetchedMin = 8;

    private static readonly TimeSpan PrefetchPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ResendAfter = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RoundPatience = TimeSpan.FromSeconds(2);

    // How long to wait for the rights of a silent primary, and until this node has caught up.
    private static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(500);

    private static readonly Operation.ChangeRights Release = new(limit => limit.Release());
    private static readonly Operation.ChangeRights Keep = new(_ => { });

    private readonly Dictionary<(HostedReplica, Key), RightsDemand> _demands = [];
    private readonly Dictionary<ulong, RightsDemand> _rounds = [];
    private readonly Queue<(RightsDemand Demand, int Resumed)> _ended = new();
    private readonly Dictionary<ulong, (HostedReplica Hosted, NodeName To, ulong Call)> _answers = [];
    private readonly Dictionary<KeyRequest, OperationError> _shortages = [];

    public override bool IsBusy => _demands.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.RightsRequest>((at, request) => Answer(at.From, replicas[at.Replica], request));
        routes.On<CoordinationMessage.RightsReply>((at, reply) => Received(at.From, reply));
        routes.On<ReplicaEffect.Committed>((_, committed) => Committed(committed));
        routes.On<ReplicaEffect.Synced>((at, _) => Synced(replicas[at.Replica]));

        // If the replica refuses a change of rights, the round ends by its timeout.
        routes.On<ReplicaEffect.Refused>((_, refused) => _answers.Remove(refused.Op));
    }

    /// <summary>The refusal of a decrement, once it is known that this node cannot get enough stock; otherwise null.</summary>
    public OperationError? ShortageOf(KeyRequest write) => _shortages.GetValueOrDefault(write);

    /// <summary>A decrement has ended.</summary>
    public void Forget(KeyRequest write) => _shortages.Remove(write);

    /// <summary>A decrement needs more rights than this node has.</summary>
    public void Wait(KeyRequest write)
    {
        var isNew = !_demands.TryGetValue((write.Hosted, write.Key), out var demand);
        demand ??= _demands[(write.Hosted, write.Key)] = new RightsDemand(write.Hosted, write.Key);
        demand.Waiting.Add(write);
        if (isNew) Begin(demand);
    }

    /// <summary>A decrement has used rights. If half of them are gone, asks for more before a client has to wait.</summary>
    public void Refill(KeyRequest write, Tenure? tenure)
    {
        if (_demands.ContainsKey((write.Hosted, write.Key))) return;
        var own = write.Hosted.Replica.LedgerOf(write.Key, tenure, withReceipts: false).AccountOf(shard.Self);
        if (own is not { RefillAt: > 0 } || own.Taken < own.RefillAt) return;

        var demand = new RightsDemand(write.Hosted, write.Key);
        _demands.Add((write.Hosted, write.Key), demand);
        Begin(demand);
    }

    /// <summary>With regions, gets rights before the first sale, which would otherwise wait for another region.</summary>
    /// <remarks>The node that adds stock begins. Its request makes the other primaries do the same.</remarks>
    public void Prefetch(HostedReplica hosted, Key key)
    {
        if (!RegionQuorums.IsMajorityFar(hosted) || !hosted.Protocol.IsPrimary || _demands.Count >= PrefetchesMax) return;
        _demands.TryAdd((hosted, key), new RightsDemand(hosted, key) { PrefetchUntil = shard.Now + PrefetchPatience });
    }

    /// <summary>Another primary asks for rights. The answer follows when everything that it has sent before is durable.</summary>
    private void Answer(NodeName from, HostedReplica hosted, CoordinationMessage.RightsRequest request)
    {
        if (!request.Recalls) Prefetch(hosted, request.Key);
        tenures.HastenSyncs(hosted);
        if (tenures.ElectorateIdOf(hosted) is null)
        {
            var refusal = new CoordinationMessage.RightsReply(request.Call, Ring: null, DotSet.Empty);
            if (tenures.StandingOf(hosted) == VoterStanding.Out) shard.Effects.Send(from, hosted.Address, refusal);
            return;
        }

        if (_answers.Count >= AnswersMax) return;

        // If two nodes recall each other's rights, the one with the lesser name keeps its own.
        var yields = request.Recalls && (from < shard.Self || _demands.GetValueOrDefault((hosted, request.Key))?.Round is null);
        var number = shard.NextNumber();
        _answers.Add(number, (hosted, from, request.Call));
        if (tenures.OfVoter(hosted) is { } tenure) Write(hosted, request.Key, number, yields ? Release : Keep, tenure);
        else hosted.Protocol.AwaitDurable(number, DataType.Limit, DotSet.Empty);

        // A former primary may have refused the copy of the request. Its answer then counts when the request is repeated.
        if (!hosted.Protocol.IsPrimary) hosted.Pull(from);
    }

    private void Received(NodeName from, CoordinationMessage.RightsReply reply)
    {
        if (_rounds.GetValueOrDefault(reply.Call) is not { Round: { } round } demand) return;
        if (reply.Ring is null) round.Votes.Decline(from, DotSet.Empty);
        else if (reply.Ring != round.ElectorateId) tenures.CompareWith(demand.Hosted, from);
        else if (reply.Clock.Dominates(round.RequestDots)) round.Votes.Receive(from, reply.Clock);
        Continue(demand);
    }

    /// <summary>A change of rights is durable.</summary>
    private void Committed(ReplicaEffect.Committed committed)
    {
        if (_answers.Remove(committed.Op, out var answer) && tenures.ElectorateIdOf(answer.Hosted) is { } electorate)
        {
            var reply = new CoordinationMessage.RightsReply(answer.Call, electorate, answer.Hosted.Replica.Clock);
            shard.Effects.Send(answer.To, answer.Hosted.Address, reply);
        }

        if (_rounds.GetValueOrDefault(committed.Op) is not { Round: { } round } demand) return;
        round.Request = committed.Delta;
        round.IsDurable = true;
        relay.LeaveOut(round.Request);
        if (round.Request is { } request) round.RequestDots = DotSet.Of(demand.Hosted.Replica.Self, request.First, request.Last);
        Continue(demand);
    }

    /// <summary>The disk refused everything that was pending.</summary>
    internal override void Lost(HostedReplica hosted)
    {
        foreach (var (number, _) in _answers.Where(answer => answer.Value.Hosted == hosted).ToArray()) _answers.Remove(number);
    }

    /// <summary>A peer has sent everything that a replica lacked.</summary>
    private void Synced(HostedReplica hosted)
    {
        foreach (var demand in _rounds.Values.Where(demand => demand.Hosted == hosted).ToArray()) Continue(demand);
    }

    public override void Tick()
    {
        foreach (var demand in _demands.Values.ToArray())
        {
            // The other half of the client's time is for the next coordinator.
            ResumeAll(demand, write => shard.Now >= (write.StartedAt + write.EndsAt) / 2, RefusalReason.Busy);
            if (demand.Round is not null) Continue(demand);
            else if (demand.Waiting.Count > 0) Begin(demand);
            else if (!ContinuePrefetch(demand)) _demands.Remove((demand.Hosted, demand.Key));
        }
    }

    /// <summary>The decrements of a round have been tried again. A round that has helped nobody is repeated at the next tick.</summary>
    public void EndTurn()
    {
        var (demand, resumed) = _ended.Dequeue();
        if (demand.Round is not null || _demands.GetValueOrDefault((demand.Hosted, demand.Key)) != demand) return;
        if (demand.Waiting.Count == 0) _demands.Remove((demand.Hosted, demand.Key));
        else if (demand.Waiting.Count < resumed) Begin(demand);
    }

    /// <summary>Begins a round if this node has hardly any rights, and its share is free. False if there is nothing more to do.</summary>
    private bool ContinuePrefetch(RightsDemand demand)
    {
        if (demand.PrefetchUntil is not { } until) return false;
        tenures.HastenSyncs(demand.Hosted);
        if (tenures.OfVoter(demand.Hosted) is not { } tenure)
            return shard.Now < until && tenures.StandingOf(demand.Hosted) != VoterStanding.Out;

        demand.PrefetchUntil = null;
        var replica = demand.Hosted.Replica;
        if (replica.LedgerOf(demand.Key, tenure, withReceipts: false).AccountOf(shard.Self)?.Rights >= PrefetchedMin) return false;
        var ledger = replica.LedgerOf(demand.Key, tenure, withReceipts: true);
        var share = ShareOf(demand.Hosted, MovableStockOf(ledger));
        if (share < PrefetchedMin || share > FreeStockOf(ledger)) return false;
        Begin(demand);
        return true;
    }

    private void Begin(RightsDemand demand)
    {
        var hosted = demand.Hosted;
        tenures.HastenSyncs(hosted);
        if (tenures.OfVoter(hosted) is not { } tenure)
        {
            // While the voters change, no other coordinator can do better.
            var standing = tenures.StandingOf(hosted);
            var patience = standing is VoterStanding.Out or VoterStanding.Learns ? TimeSpan.Zero : ShortPatience;
            if (standing != VoterStanding.Changing)
                ResumeAll(demand, write => shard.Now >= write.StartedAt + patience, RefusalReason.NotSynced);
            return;
        }

        var ledger = hosted.Replica.LedgerOf(demand.Key, tenure, withReceipts: true);
        var creator = demand.Waiting.MaxBy(InitialOf);
        var initial = creator is null ? 0 : InitialOf(creator);
        var created = (Int128)Math.Max(0, initial - ledger.Initial);
        var remaining = ledger.Remaining + created;
        var needed = demand.Waiting.Select(write => write.Operation.Takes).Aggregate(Int128.Zero, (sum, amount) => sum + amount <= remaining ? sum + amount : sum);
        var wanted = long.CreateSaturating(Int128.Min(remaining, needed + ShareOf(hosted, created + MovableStockOf(ledger))));
        var recalls = needed > created + FreeStockOf(ledger);
        var round = NewRound(demand, tenure, recalls);
        demand.Round = round;
        _rounds.Add(round.Call, demand);
        var timeToLive = creator?.Command.TimeToLive is { } time ? new TimeToLive(time.Renewed ?? time.Default) : (TimeToLive?)null;
        var ended = tenures.EndedRightsOf(hosted);
        Write(hosted, demand.Key, round.Call, new Operation.ChangeRights(AskForRights), tenure, timeToLive);

        void AskForRights(LimitStaging limit)
        {
            if (ended is not null) limit.End(ended);
            limit.Ask((long)round.Call, wanted, initial);
        }
    }

    /// <summary>Shares leave out frozen rights. Otherwise a few restarts beside an absent member would freeze all stock.</summary>
    private long MovableStockOf(LimitLedger ledger) =>
        ledger.RemainingWithout(account => account.IsFrozen || (account.IsOf(shard.Self) && !ledger.IsOwn(account, shard.Self)));

    private long FreeStockOf(LimitLedger ledger) => ledger.RemainingWithout(account => !ledger.IsOwn(account, shard.Self));

    private RightsRound NewRound(RightsDemand demand, Tenure tenure, bool recalls)
    {
        var quorum = tenures.QuorumOf(demand.Hosted);
        var others = quorum.Nodes.Where(node => node != shard.Self);
        var terms = new RoundTerms
        {
            ResendAfter = ResendAfter,
            Patience = RoundPatience,
            FetchesInto = new VoteReader(demand.Hosted, shard.Rules),
            FetchesAtOnce = true,
        };
        return new RightsRound
        {
            Call = shard.NextNumber(),
            Tenure = tenure,
            ElectorateId = tenures.ElectorateIdOf(demand.Hosted),
            Quorum = quorum,
            StartedAt = shard.Now,
            Recalls = recalls,
            Askers = [.. demand.Waiting],
            Votes = new Round(shard, others, terms, node => Ask(demand, node)),
        };
    }

    private void Continue(RightsDemand demand)
    {
        if (demand.Round is not { } round) return;
        var hosted = demand.Hosted;
        if (tenures.ElectorateIdOf(hosted) != round.ElectorateId || round.Votes.IsOverdue)
        {
            End(demand, round, isConfirmed: false, withinReach: long.MaxValue);
            return;
        }

        if (!round.IsDurable) return;
        NodeName[] voters = [.. round.Votes.Willing];
        var awaitsAll = round.Recalls && shard.Now < round.StartedAt + ShortPatience;
        var hasMajority = shard.Rules.ConfirmsRights(round.Quorum.IsMetBy(IsWilling));
        var half = hasMajority ? null : tenures.TieBreakersOf(hosted, demand.Key);
        var isWon = half?.All(Counts) ?? shard.Rules.ConfirmsRights(round.Quorum.IsMetBy(Counts));
        if (!hasMajority && half?.All(IsWilling) != true) EndUnconfirmed(demand, round, voters);
        else if (isWon && (!awaitsAll || voters.All(Counts))) EndConfirmed(demand, round, voters, hasMajority);
        else round.Votes.Continue();

        bool IsWilling(NodeName node) => node == shard.Self || voters.Contains(node);

        bool Counts(NodeName node) => node == shard.Self || round.Votes.Counts(node);
    }

    private void Ask(RightsDemand demand, NodeName to)
    {
        var round = demand.Round!;
        if (round.Request is { } request) demand.Hosted.Protocol.ReplicateTo(to, round.Call, demand.Key, request);
        shard.Effects.Send(to, demand.Hosted.Address, new CoordinationMessage.RightsRequest(round.Call, demand.Key, round.Recalls));
    }

    /// <summary>Without a majority, rights cannot move. But a decrement can go to a primary that has enough.</summary>
    private void EndUnconfirmed(RightsDemand demand, RightsRound round, NodeName[] voters)
    {
        var ledger = demand.Hosted.Replica.LedgerOf(demand.Key, round.Tenure, withReceipts: false);
        var ofVoters = ledger.Accounts.Where(account => voters.Any(account.IsOf)).ToArray();
        ResumeAll(demand, write => ofVoters.Any(account => account.Rights >= write.Operation.Takes), RefusalReason.Busy);
        End(demand, round, isConfirmed: false, ledger.AccountOf(shard.Self)?.Rights ?? 0);
    }

    /// <summary>Only a majority can say that the stock is sold out.</summary>
    private void EndConfirmed(RightsDemand demand, RightsRound round, NodeName[] voters, bool hasMajority)
    {
        var ledger = demand.Hosted.Replica.LedgerOf(demand.Key, round.Tenure, withReceipts: true);
        var hasExpiredMeanwhile = round.Askers.Any(write => InitialOf(write) > ledger.Initial);
        var withinReach = hasExpiredMeanwhile ? long.MaxValue : ledger.RemainingWithout(IsAway);
        End(demand, round, isConfirmed: true, withinReach, stock: hasMajority ? ledger.Remaining : long.MaxValue);

        bool IsAway(LimitAccount account) =>
            account.IsFrozen ? !tenures.MayFreeRights : !account.IsOf(shard.Self) && !voters.Any(account.IsOf);
    }

    /// <summary>Refuses the decrements that need more than is within reach. If they need more than all stock, it is sold out.</summary>
    private void End(RightsDemand demand, RightsRound round, bool isConfirmed, long withinReach, long stock = long.MaxValue)
    {
        _rounds.Remove(round.Call);
        demand.Round = null;
        var grant = new Operation.ChangeRights(limit => limit.Grant((long)round.Call, isConfirmed));
        Write(demand.Hosted, demand.Key, shard.NextNumber(), grant, round.Tenure);
        foreach (var write in round.Askers.Where(write => write.Phase != RequestPhase.Ended && write.Operation.Takes > withinReach))
            _shortages[write] = Operation.ChangeLimit.Reached(withinReach, isSoldOut: write.Operation.Takes > stock);
        _ended.Enqueue((demand, demand.Waiting.Count));
        shard.AtEndOfTurn.Enqueue(this);
        ResumeAll(demand, _ => true, reason: null);
    }

    /// <summary>Stages decrements again. With a reason, passes them to another coordinator instead.</summary>
    private static void ResumeAll(RightsDemand demand, Predicate<KeyRequest> which, RefusalReason? reason)
    {
        foreach (var write in demand.Waiting.FindAll(which)) write.Resume(reason);
        demand.Waiting.RemoveAll(which);
    }

    private void Write(HostedReplica hosted, Key key, ulong number, Operation.ChangeRights change, Tenure tenure, TimeToLive? life = null)
    {
        var context = new WriteContext(shard.WallClock, TimeToLive: life) { Tenure = tenure };
        hosted.Protocol.Write(number, DataType.Limit, key, change, context);
    }

    /// <summary>All primaries together ask for half of the stock. A majority can still get the other half if a primary fails.</summary>
    private static Int128 ShareOf(HostedReplica hosted, Int128 stock) =>
        stock / (2 * (hosted.Protocol.Watermarks.OtherPrimaries.Count + 1));

    private static long InitialOf(KeyRequest write) => ((Operation.ChangeLimit)write.Operation).Initial;

    /// <summary>Fetches what a primary had when it confirmed, which includes the requests of other nodes.</summary>
    private sealed class VoteReader(HostedReplica hosted, ShardRules rules) : IRoundReplica
    {
        public bool HasAll(DotSet clock) => rules.CountsVote(hosted.HasAll(clock));

        public void Pull(NodeName peer) => hosted.Pull(peer);
    }
}
