using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards;

/// <summary>A decision goes on as a plain request, with the rest of its time.</summary>
internal sealed record MadePlain(WriteCommand Command, IReply<WriteReply> Client) : ShardEffect;

/// <summary>A request that decides: find the first voter that can hold a term, run on its drafts, answer.</summary>
/// <remarks>Only one node has the request at a time. It goes to another one only after a certain refusal.</remarks>
internal sealed class RunningDecision(RequestParts parts, HostedReplica hosted, WriteCommand command, Holder holder)
    : KeyRequest(parts, hosted, command), IReply<WriteReply>
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);
    private static readonly Operation Unchanged = new Operation.Conditional(null);

    private Dictionary<NodeName, RefusalReason>? _refusals;
    private NodeName? _asked;
    private TimeSpan _retryAt = TimeSpan.MaxValue;
    private (StageResult Staged, DotSet Clock, Record? State) _result;

    // Not null while it waits for the own region: before it goes to the home, or before the client gets the result.
    private RegionWait? _region;

    /// <summary>The holder on this node, which gets the request if no earlier voter takes it.</summary>
    public Holder Holder => holder;

    public bool HasEnded => Phase == RequestPhase.Ended;

    /// <summary>True while another node has the request, or a proposal has its changes.</summary>
    public bool MayBeApplied { get; set; }

    public override TimeSpan NextDeadline => _retryAt < EndsAt ? _retryAt : EndsAt;

    private bool OnlyReads => Operation is Operation.RunCommands { OnlyReads: true };

    /// <summary>A plain pop takes its element before others have a copy. If it must then fail without them, the element is lost.</summary>
    private bool MayRunPlain => Command.Deciding == Deciding.IfPossible && !NeedsOtherCopies;

    /// <summary>0: ask the same voter again. 1: ask the next one, and later all again. 2: waiting does not help.</summary>
    public static int SeverityOf(RefusalReason reason) => reason switch { RefusalReason.Busy => 0, RefusalReason.NotSynced => 1, _ => 2 };

    public static bool IsBrief(RefusalReason reason) => SeverityOf(reason) < 2;

    public override void Advance(in WriteInput input)
    {
        switch (input)
        {
            case { Kind: WriteInputKind.Tick } when _region is not null: Ask(_region); break;
            case { Kind: WriteInputKind.Tick } when Shard.Now >= EndsAt: Abandon(); break;
            case { Kind: WriteInputKind.Start } when Origin is null && OutOfReach() is { } unmet:
                End(unmet);
                Client!.Send(new WriteReply.Unavailable($"Nothing was changed. {unmet.Sentence}", WriteReplies.RetryAfter));
                break;
            case { Kind: WriteInputKind.Start } when Operation is Operation.RunCommands && AwaitsRegion(isDecided: false):
                Ask(new RegionWait(Shard, this, result: null));
                break;
            case { Kind: WriteInputKind.Start or WriteInputKind.Tick }: Route(); break;
            case { Node: var node } when node != _asked || _region is not null: break;
            case { Kind: WriteInputKind.Refused }: Refused(input.Reason); break;
            case { Outcome: WriteOutcome.NoCoordinator none }: Refused(none.LastRefusal ?? RefusalReason.Busy); break;
            case { Outcome: WriteOutcome.Written } when AwaitsRegion(isDecided: true): Ask(new RegionWait(Shard, this, Relayed)); break;
            case { Outcome: WriteOutcome.Written }: Succeed(Relayed!); break;
            case { Outcome: { } outcome }: Answer(outcome); break;
            case { Kind: WriteInputKind.ReachabilityChanged, Yes: false }: Abandon(); break;
        }
    }

    public override void Committed(ReplicaEffect.Committed committed) => throw new UnreachableException("A decision stages nothing.");

    public void Received(NodeName from, CoordinationMessage.BarrierReply reply)
    {
        _region?.Receive(from, reply.Clock);
        ContinueAfterRegion();
    }

    /// <summary>Runs the operation and keeps its result. Returns the size of that in bytes.</summary>
    public async Sliced<long> RunOn(Drafts drafts, Slicer slicer)
    {
        _result = default;
        if (HasEnded) return 0;

        var context = ContextNow() with { AcceptsUnseen = true };
        var now = context.Now.ToUnixTimeMilliseconds();
        if (Shard.Rules.Deciding.DeletesExpired) await drafts.DeleteIfExpired(Key, now, slicer);

        var staged = Id is { } id && Hosted.Protocol.Settling.IsExpired(id)
            ? new StageResult(null, new OperationError(OperationProblem.Expired, ReplicaProtocol.ExpiredId, Command.Type), null)
            : await drafts.Run(Command.Type, Key, Operation, context, slicer);
        var returnsState = Command.ReturnValue && staged is { Error: null, Replies: null };
        _result = (staged, drafts.Clock, returnsState ? await drafts.ValueStateOf(Key, now, slicer) : null);
        return (staged.Delta?.Bytes.Length ?? 0) + (_result.State?.Bytes.Length ?? 0) + (staged.Replies?.Sum(reply => reply.Size) ?? 0);
    }

    /// <summary>The result goes to the vote. Returns false if it has changes although the request has ended.</summary>
    public bool TryPropose()
    {
        MayBeApplied = _result.Staged.Delta is not null;
        return !(MayBeApplied && HasEnded);
    }

    /// <summary>The result is on so many voters. If the client wants more copies, a write without effect brings the key there.</summary>
    public void Decided(int copies)
    {
        if (HasEnded) return;
        var quorum = Command.Quorum;
        var wantsMore = Math.Max(Math.Max(quorum.W, quorum.Dw), Math.Max(quorum.Pw, quorum.NodeConfirms)) > copies || quorum.InAllRegions;

        Replies = _result.Staged.Replies;
        if (_result.Staged.Error is { } error) Refuse(error);
        else if (wantsMore && MayBeApplied) MakePlain(new(Key, Command.Type, Unchanged, quorum) { TimeToLive = null }, this);
        else Succeed(copies, isShort: false);
    }

    /// <summary>Answers without a result.</summary>
    public void Abandon()
    {
        if (HasEnded) return;
        if (MayBeApplied) Answer(new WriteOutcome.TimedOut(0));
        else GiveUp(RefusalReason.Busy);
    }

    void IReply<WriteReply>.Send(WriteReply reply)
    {
        if (HasEnded) return;
        if (reply is WriteReply.Written written) Succeed(written.Copies, written.IsShort);
        else Answer(OutOfReach() ?? new WriteOutcome.Unsatisfied(UnmetQuorum.W, holder.Voters.Majority, Command.Quorum.W));
    }

    protected override void Coordinate()
    {
        if (Operation is Operation.RunCommands)
        {
            if (RegionWait.AreChangesCrossing(this, Shard.Now))
            {
                _retryAt = Shard.Now;
                return;
            }

            Observed = null;
        }

        if (OutOfReach() is { } unmet) Answer(unmet with { IsUnapplied = !MayBeApplied });
        else Admit(Shard.Rules.MayBegin(Shard.Now, Origin?.BeginBy ?? EndsAt) ? null : RefusalReason.Busy);
    }

    /// <summary>As for a plain write. Otherwise each request would take effect and then fail.</summary>
    private WriteOutcome.Unsatisfied? OutOfReach()
    {
        if (OnlyReads || Command.Quorum is { Pw: 0, NodeConfirms: 0, InAllRegions: false }) return null;
        var options = new WriteOptions { HedgeDelay = RetryPause, RequestTimeout = RetryPause };
        return new WriteCoordination(Hosted.Candidates, Command.Quorum, options, Hosted.OtherRegions(Command.Quorum)).OutOfReach;
    }

    private bool AwaitsRegion(bool isDecided) => Shard.Rules.Deciding.AwaitsRegion(RegionWait.IsNeeded(this, holder.Voters), isDecided);

    private void Ask(RegionWait region)
    {
        (_region, _retryAt) = (region, Shard.Now);
        region.Ask();
        ContinueAfterRegion();
    }

    private void ContinueAfterRegion()
    {
        if (_region is not { HasEnded: true, Clock: var clock, Result: var result }) return;
        (_region, Observed) = (null, result is null ? clock : Command.Observed);
        if (result is null) Advance(WriteInput.Tick);
        else Succeed(result);
    }

    private void Route()
    {
        _retryAt = TimeSpan.MaxValue;
        _asked = Origin is not null ? Shard.Self
            : holder.Voters.Reachable.Where(node => _refusals?.ContainsKey(node) != true).Cast<NodeName?>().FirstOrDefault();

        if (!holder.Voters.HasMajority) GiveUp(RefusalReason.NotAPrimary);
        else if (_asked is not { } voter) RetryLater(_refusals!.Values.MinBy(SeverityOf));
        else if (voter == Shard.Self) Coordinate();
        else
        {
            MayBeApplied = !OnlyReads;
            Forward(voter, EndsAt);
        }
    }

    /// <summary>A busy voter is asked again, because the next one would end its term.</summary>
    private void Refused(RefusalReason reason)
    {
        (_refusals ??= [])[_asked!.Value] = reason;
        (_asked, MayBeApplied) = (null, false);
        if (Origin is not null) GiveUp(reason);
        else if (reason == RefusalReason.Busy) RetryLater(reason);
        else Route();
    }

    /// <summary>The second half of the client's time is for the vote.</summary>
    private void RetryLater(RefusalReason reason)
    {
        (_refusals, _retryAt) = (null, Shard.Now + RetryPause);
        if (!IsBrief(reason) || Shard.Now >= (StartedAt + EndsAt) / 2) GiveUp(reason);
    }

    private void GiveUp(RefusalReason reason)
    {
        var outcome = new WriteOutcome.NoCoordinator(NoCoordinatorReason.Refused, reason);
        End(outcome);
        if (Origin is not null) Reply(new CoordinationMessage.NotTaken(Origin.Call, reason));
        else if (MayRunPlain && !IsBrief(reason)) MakePlain(Command, Client!);
        else Client!.Send(WriteReplies.Undecided(reason, holder.Voters, Shard));
    }

    private void MakePlain(WriteCommand plain, IReply<WriteReply> client)
    {
        var left = EndsAt - Shard.Now > RetryPause ? EndsAt - Shard.Now : RetryPause;
        Shard.Enqueue(Hosted.Address, new MadePlain(plain with { Deciding = Deciding.Never, Timeout = left }, client));
    }

    private void Succeed(int copies, bool isShort)
    {
        WriteOutcome outcome = new WriteOutcome.Written(copies, copies, copies, isShort);
        if (_result.Staged.IsIdDropped)
        {
            Shard.DroppedIds.Add(Key, Shard.Now);
            outcome = WithDroppedId(outcome);
        }

        Succeed(new(Origin?.Call ?? Number, outcome, _result.Clock, _result.State));
    }

    private void Succeed(CoordinationMessage.Relayed result)
    {
        End(result.Outcome);
        Relayed = result;
        var written = (WriteReply.Written)WriteReplies.For(this, result.Outcome, Shard);
        if (Origin is not null)
            Reply(Replies is null ? result : new CoordinationMessage.RelayedReplies(Origin.Call, result.Outcome, result.Clock, Replies));
        else if (result.State is { } state) Parts.Work.StartRead(slicer => ReplyWithValue(written, state, slicer), state.Bytes.Length);
        else Reply(written);
    }

    private async Sliced ReplyWithValue(WriteReply.Written written, Record state, Slicer slicer)
    {
        var key = await WriteReplies.Read(state, slicer);
        Reply(written with { Value = key.Value, ExpiresAt = key.ExpiresAt });
    }
}
