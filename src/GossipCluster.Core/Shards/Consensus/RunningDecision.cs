using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>A request that decides: find the first acceptor whose node can be the proposer, hand it the command, answer.</summary>
/// <remarks>Only one node has the request at a time. It goes to another one after a certain refusal, or with a
/// <see cref="RequestId"/>.</remarks>
internal sealed class RunningDecision(
    RequestParts parts, HostedReplica hosted, WriteCommand command, Electorate acceptors, RegionWaits regionWaits)
    : KeyRequest(parts, hosted, command), IReply<WriteReply>
{
    private static readonly Operation Unchanged = new Operation.Conditional(null);

    private Dictionary<NodeName, RefusalReason>? _refusals;
    private NodeName? _asked;
    private TimeSpan _retryAt = TimeSpan.MaxValue;

    // Not null while the proposer of this node has the request.
    private ClientCommand? _submitted;
    private DraftResult _result;

    // True once an attempt has ended that may have taken effect.
    private bool _isInDoubt;

    // True while the result is held back, because one of its keys may change.
    private bool _isWaiting;

    // True while it waits for the own region: before it goes to the home, or before the client gets the result from there.
    private bool _awaitsRegion;
    private CoordinationMessage.Relayed? _resultOfHome;

    public override bool Decides => true;

    public override bool RunsHere => _submitted is not null;

    public override bool MayWait => Patience > TimeSpan.Zero;

    public override TimeSpan NextDeadline => _awaitsRegion ? TimeSpan.MaxValue : _retryAt < EndsAt ? _retryAt : EndsAt;

    /// <summary>True while another node has the request, a proposal has its changes, or an earlier attempt may have run.</summary>
    private bool MayBeApplied =>
        _isInDoubt || _submitted is { IsProposed: true } || (_asked is { } node && node != Shard.Self && !OnlyReads);

    private bool OnlyReads => Operation.IsRead;

    private TimeSpan Patience => (Operation as ReturningOperation)?.Patience.ForChange ?? TimeSpan.Zero;

    /// <summary>A plain pop takes its element before others have a copy. If it must then fail without them, the element is lost.</summary>
    private bool MayRunPlain => Command.Deciding == Deciding.IfPossible && !NeedsOtherCopies;

    public override void Advance(in WriteInput input)
    {
        if (_awaitsRegion) return;
        switch (input)
        {
            case { Kind: WriteInputKind.Start }: Start(); break;
            case { Kind: WriteInputKind.Tick } when _isWaiting: Decided(_result, acceptors.Majority); break;
            case { Kind: WriteInputKind.Tick } when Shard.Now >= EndsAt: Abandon(); break;
            case { Kind: WriteInputKind.Tick }: Route(); break;
            case { Node: var node } when node != _asked: break;
            case { Kind: WriteInputKind.Refused }: Refused(input.Reason); break;
            case { Outcome: WriteOutcome.NoCoordinator none }: Refused(none.LastRefusal ?? RefusalReason.Busy); break;
            case { Outcome: WriteOutcome.Written }: DecidedElsewhere(Relayed!); break;
            case { Outcome: WriteOutcome.TimedOut }: Abandon(); break;
            case { Outcome: not null } when _isInDoubt: Abandon(); break;
            case { Outcome: { } outcome }: Answer(outcome); break;
            case { Kind: WriteInputKind.ReachabilityChanged, Yes: false }: Abandon(); break;
        }
    }

    public override void Committed(ReplicaEffect.Committed committed) => throw new UnreachableException("A decision stages nothing.");

    /// <summary>Creates the command for the proposer of this node.</summary>
    public ClientCommand Submit()
    {
        _submitted = new ClientCommand(Number, Command, ContextNow() with { AcceptsUnseen = true });
        return _submitted;
    }

    /// <summary>The result is on so many acceptors. If the client wants more copies, a write without effect brings the key there.</summary>
    public void Decided(DraftResult result, int copies)
    {
        var quorum = Command.Quorum;
        var wanted = Math.Max(Math.Max(quorum.W, quorum.Dw), Math.Max(quorum.Pw, quorum.NodeConfirms));
        var wantsMore = wanted > copies || NeedsMoreThanMajority;

        _result = result;
        Result = result.Staged.Result;
        if (result.Staged.Error is { } error) Refuse(error);
        else if (wantsMore && MayBeApplied) MakePlain(new(Key, Command.Type, Unchanged, quorum) { TimeToLive = null }, this);
        else Succeed(copies, isShort: false);
    }

    /// <summary>Holds a result back until <see cref="Wake"/>, or the end of the request's patience. False if that is over.</summary>
    public bool TryWait(DraftResult result)
    {
        var until = StartedAt + Patience;
        if (!OnlyReads || Shard.Now >= until) return false;

        _result = result;
        _isWaiting = true;
        _retryAt = until;
        return true;
    }

    /// <summary>A key has changed for which the request waits. It only reads, so it can run again.</summary>
    public void Wake()
    {
        _isWaiting = false;
        _retryAt = TimeSpan.MaxValue;
        Resume();
    }

    /// <summary>The wait for the own region has ended. <paramref name="clock"/> is what that region has seen.</summary>
    public void RegionAnswered(DotSet clock)
    {
        _awaitsRegion = false;
        if (_resultOfHome is { } result)
        {
            Prerequisite = new Prerequisite(Command.Observed);
            Succeed(result);
            return;
        }

        Prerequisite = new Prerequisite(clock);
        Advance(WriteInput.Tick);
    }

    /// <summary>Ends an attempt that has no result.</summary>
    public void Abandon()
    {
        _isInDoubt = MayBeApplied;
        _asked = null;
        _submitted = null;
        var takesEffectOnce = Origin is null && Operation is IHasRequestId { Id: not null };
        var mayRepeat = takesEffectOnce && Attempts.AfterDoubt(Shard.Now, EndsAt) is not null;
        if (!_isInDoubt) RetryLater(RefusalReason.Busy);
        else if (mayRepeat) Shard.Enqueue(Hosted.Address, new AttemptLost(this));
        else Answer(new WriteOutcome.TimedOut(0) { IsCoordinatorLost = Attempts.AfterDoubt(Shard.Now, EndsAt) is not null });
    }

    /// <summary>Prepares the next attempt. A late answer to the lost one must not count while the next one may still run.</summary>
    public void Repeat()
    {
        if (Phase == RequestPhase.Ended) return;
        var named = (IHasRequestId)Operation;
        Renumber(Command with { Operation = named.WithId(named.Id!.Value with { IsRepeat = true }) });
        _refusals = null;
        _retryAt = Shard.Now;
    }

    void IReply<WriteReply>.Send(WriteReply reply)
    {
        if (Phase == RequestPhase.Ended) return;
        if (reply is WriteReply.Written written) Succeed(written.Copies, written.IsShort);
        else Answer(OutOfReach() ?? new WriteOutcome.Unsatisfied(UnmetQuorum.W, acceptors.Majority, Command.Quorum.W));
    }

    protected override void Coordinate()
    {
        if (Operation is Procedure)
        {
            if (regionWaits.AreChangesCrossing(Hosted, Prerequisite.Clock, StartedAt, EndsAt))
            {
                _retryAt = Shard.Now;
                return;
            }

            Prerequisite = default;
        }

        if (OutOfReach() is { } unmet) Answer(unmet with { IsUnapplied = !MayBeApplied });
        else Admit(Shard.Rules.MayBegin(Shard.Now, Origin?.BeginBy ?? EndsAt) ? null : RefusalReason.Busy);
    }

    private void Start()
    {
        if (Origin is null && OutOfReach() is { } unmet)
        {
            End(unmet);
            var cause = RefusalSentences.Of(unmet, this, Shard);
            Client!.Send(new WriteReply.Unavailable($"Nothing was changed. {cause}", WriteReplies.RetryAfter));
            return;
        }

        _awaitsRegion = Operation is Procedure && TryAwaitRegion(result: null);
        if (!_awaitsRegion) Route();
    }

    private void DecidedElsewhere(CoordinationMessage.Relayed result)
    {
        _resultOfHome = result;
        _awaitsRegion = TryAwaitRegion(result.Clock);
        if (!_awaitsRegion) Succeed(result);
    }

    /// <summary>An atomic bucket has no plain requests that would have to see the result in the own region.</summary>
    private bool TryAwaitRegion(DotSet? result) =>
        Origin is null && !Key.IsAtomic && regionWaits.TryBegin(Number, Hosted, acceptors.Nodes, result, EndsAt);

    /// <summary>As for a plain write. Otherwise each request would take effect and then fail.</summary>
    private WriteOutcome.Unsatisfied? OutOfReach()
    {
        var quorum = Command.Quorum;
        if (OnlyReads || (quorum is { Pw: 0, NodeConfirms: 0 } && !NeedsMoreThanMajority)) return null;
        var options = new WriteOptions { HedgeDelay = Attempts.Pause, RequestTimeout = Attempts.Pause };
        return new WriteCoordination(Hosted.Candidates, quorum, options, RegionQuorums.RemoteCopiesOf(Hosted, quorum)).OutOfReach;
    }

    private void Route()
    {
        _retryAt = TimeSpan.MaxValue;
        _asked = null;
        if (!acceptors.HasMajority)
        {
            RetryLater(RefusalReason.NotAPrimary);
            return;
        }

        _asked = Origin is not null ? Shard.Self : FirstUntried();
        if (_asked is not { } next) RetryLater(_refusals!.Values.MinBy(Refusals.SeverityOf));
        else if (next == Shard.Self) Coordinate();
        else Forward(next, EndsAt);
    }

    private NodeName? FirstUntried()
    {
        foreach (var node in acceptors.Nodes)
        {
            if (Shard.Reaches(node) && _refusals?.ContainsKey(node) != true) return node;
        }

        return null;
    }

    /// <summary>A busy proposer is asked again, because the next one would end its term.</summary>
    private void Refused(RefusalReason reason)
    {
        _refusals ??= [];
        _refusals[_asked!.Value] = reason;
        _asked = null;
        _submitted = null;
        if (Origin is not null || reason is RefusalReason.Busy or RefusalReason.MemoryFull) RetryLater(reason);
        else Route();
    }

    /// <summary>Only the client's node tries again.</summary>
    private void RetryLater(RefusalReason reason)
    {
        _refusals = null;
        var next = Origin is not null || (MayRunPlain && !Refusals.IsBrief(reason)) ? null
            : _isInDoubt ? Attempts.AfterDoubt(Shard.Now, EndsAt)
            : Attempts.AfterRefusal(reason, Command, Shard.Now, EndsAt);
        if (next is { } time) _retryAt = time;
        else if (_isInDoubt) Answer(new WriteOutcome.TimedOut(0));
        else GiveUp(reason);
    }

    private void GiveUp(RefusalReason reason)
    {
        End(new WriteOutcome.NoCoordinator(NoCoordinatorReason.Refused, reason));
        if (Origin is not null) Reply(new CoordinationMessage.NotTaken(Origin.Call, reason));
        else if (reason == RefusalReason.MemoryFull) Client!.Send(WriteReplies.MemoryFull);
        else if (MayRunPlain && !Refusals.IsBrief(reason)) MakePlain(Command, Client!);
        else Client!.Send(Undecided(reason));
    }

    private WriteReply.Unavailable Undecided(RefusalReason reason)
    {
        var cause = Homes.CutOf(Shard, acceptors.Nodes) ?? reason switch
        {
            _ when !acceptors.HasMajority => $"only {acceptors.Reachable.Count()} can be reached",
            _ when Shard.IsProvisional => "this node has never reached its other seeds",
            RefusalReason.Busy when Shard.View.HasUniqueIndex(Key) => "they are too slow or busy, or have not built a unique index yet",
            RefusalReason.Busy => "they are too slow, or busy with other decisions such as long scripts",
            RefusalReason.StorageUnavailable => "a disk accepts no writes",
            RefusalReason.NotAPrimary => $"{RefusalSentences.NoEarlierVoters(Command.Quorum.N)}. Run gossip doctor",
            _ when UnreachablePast() is { } away =>
                $"{string.Join(", ", away)} cannot be reached, and may have writes from an earlier ring. Start or remove them",
            _ when Shard.View.HasUniqueIndex(Key) =>
                "they are still building a unique index, have no memory for it, or must first get the data of others. Run gossip doctor",
            _ => "too few can vote yet. A new primary or an empty disk must first get the data of the others. Run gossip doctor",
        };
        var where = Homes.PlaceOf(Shard.View, acceptors.Nodes);
        var majority = $"{acceptors.Majority} of {string.Join(", ", acceptors.Nodes)}";
        var sentence = $"Nothing was changed: this request needs a majority{where} ({majority}), but {cause}.";
        return new(sentence, WriteReplies.RetryAfter) { IsUndecided = true };
    }

    /// <summary>The members that are away although they are a majority of some past primaries; null if this node knows none.</summary>
    private NodeName[]? UnreachablePast()
    {
        foreach (var past in Hosted.Replica.Voters.GroupOf(Key.Type).Past)
        {
            NodeName[] away = [.. past.Nodes.Where(node => Hosted.Protocol.Role.IsLocal(node) && !Shard.Reaches(node))];
            if (away.Length > past.Nodes.Length / 2) return away;
        }

        return null;
    }

    private void MakePlain(WriteCommand plain, IReply<WriteReply> client)
    {
        var left = EndsAt - Shard.Now > Attempts.Pause ? EndsAt - Shard.Now : Attempts.Pause;
        Shard.Enqueue(Hosted.Address, new MadePlain(plain with { Deciding = Deciding.Never, Timeout = left }, client));
    }

    private void Succeed(int copies, bool isShort)
    {
        WriteOutcome outcome = new WriteOutcome.Written(copies, copies, copies, isShort);
        if (_result.Staged.IsIdDropped)
        {
            Parts.DroppedIds.Add(Key, Shard.Now);
            outcome = WithDroppedId(outcome);
        }

        Succeed(new(Origin?.Call ?? Number, outcome, _result.Clock, _result.State));
    }

    private void Succeed(CoordinationMessage.Relayed result)
    {
        End(result.Outcome);
        Relayed = result;
        var written = (WriteReply.Written)WriteReplies.For(this, result.Outcome, Shard);
        if (Origin is not null && Result is null) Reply(result);
        else if (Origin is not null) RelayResult(result.Outcome, result.Clock);
        else if (result.State is { } state) Parts.Work.StartRead(slicer => ReplyWithValue(written, state, slicer), state.Bytes.Length);
        else Reply(written);
    }

    private async Sliced ReplyWithValue(WriteReply.Written written, Record state, Slicer slicer)
    {
        var key = await WriteReplies.Read(state, slicer);
        Reply(written with { Value = key.Value, ExpiresAt = key.ExpiresAt });
    }
}
