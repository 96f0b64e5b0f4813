using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

internal enum RequestPhase : byte
{
    /// <summary>A coordinator is being chosen, or another node coordinates.</summary>
    Routing,

    /// <summary>An <see cref="Admission"/> has it.</summary>
    Admitting,

    /// <summary>It waits for the own replica and its disk.</summary>
    Staging,

    /// <summary>The own replica has done its part.</summary>
    Completing,

    Ended,
}

/// <summary>The node that forwarded a request, and the number of its call. After <paramref name="BeginBy"/> it may ask another.</summary>
internal sealed record RequestOrigin(NodeName Node, ulong Call, TimeSpan BeginBy);

/// <summary>A request may go on. With a <paramref name="Refusal"/>, it must look for another coordinator.</summary>
internal sealed record Resumed(KeyRequest Request, RefusalReason? Refusal) : ShardEffect;

/// <summary>The own replica has refused a request, because it had not synced.</summary>
internal sealed record RefusedUnsynced(KeyRequest Request) : ShardEffect;

/// <summary>No node of a region has taken a request. The next one gets the rest of its time.</summary>
internal sealed record PassedOn(KeyRequest Request, RegionRoute Region) : ShardEffect;

/// <summary>A decision goes on as a plain request, with the rest of its time.</summary>
internal sealed record MadePlain(WriteCommand Command, IReply<WriteReply> Client) : ShardEffect;

/// <summary>What the replica must have before it runs a request: the client's context, or what a quorum has. Null for nothing.</summary>
internal readonly record struct Prerequisite(DotSet? Clock)
{
    /// <summary>True if the clock is the result of a read barrier.</summary>
    public bool IsOfBarrier { get; init; }

    /// <summary>True if the request does not wait for it any longer.</summary>
    public bool IsWaived { get; init; }
}

/// <summary>What a write, a reading procedure and a decision share: each runs on one replica, here or elsewhere.</summary>
internal abstract class KeyRequest(RequestParts parts, HostedReplica hosted, WriteCommand command)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(1);

    // A decision waits for the own disk and for other voters at once. After this time, the disk gets the blame.
    private static readonly TimeSpan LongWriteTime = TimeSpan.FromMilliseconds(10);

    // A decision goes to its home region. Its time then says nothing about the load of this node.
    private bool _hasLeftRegion;
    private TimeSpan _extension;

    public ulong Number { get; private set; } = parts.Shard.NextNumber();

    public HostedReplica Hosted => hosted;

    public WriteCommand Command { get; private set; } = command;

    public Key Key => Command.Key;

    public Operation Operation => Command.Operation;

    /// <summary>Gets the reply; null if the request has an <see cref="Origin"/>.</summary>
    public IReply<WriteReply>? Client { get; set; }

    public RequestOrigin? Origin { get; set; }

    public IWriteTrace? Trace { get; set; }

    public TimeSpan StartedAt { get; } = parts.Shard.Now;

    public TimeSpan EndsAt => StartedAt + Command.Timeout + _extension;

    /// <summary>The version of the ring from which its nodes were chosen.</summary>
    public long RingVersion { get; } = parts.Shard.View.Ring.Version;

    public RegionRoute Region { get; set; }

    public RequestPhase Phase
    {
        get;
        protected set
        {
            field = value;
            Timer?.Enter(UseOfPhase);
        }
    }

    /// <summary>Null if nobody asks where the time goes.</summary>
    public RequestTimer? Timer { get; set; }

    /// <summary>What the request is spending its time on.</summary>
    public virtual TimeUse CurrentUse
    {
        get
        {
            var use = UseOfPhase;
            if (use is not (TimeUse.Disk or TimeUse.Vote)) return use;

            var commit = hosted.Protocol.Commit;
            if (commit.PausedWork is not null) return commit.WorksFor == Number ? TimeUse.Run : TimeUse.Queue;
            return hosted.WriteTime >= LongWriteTime ? TimeUse.Disk : use;
        }
    }

    /// <summary>When <see cref="WriteInput.Tick"/> is due.</summary>
    public abstract TimeSpan NextDeadline { get; }

    /// <summary>True if a majority must agree.</summary>
    public virtual bool Decides => false;

    /// <summary>For a request that was admitted: true while this node may still change the key for it.</summary>
    public virtual bool RunsHere => Phase is RequestPhase.Admitting or RequestPhase.Staging;

    /// <summary>True if the client wants it to wait for a change. Its time then says nothing about the load of the node.</summary>
    public virtual bool MayWait => false;

    public Prerequisite Prerequisite { get; set; } = new(command.Observed);

    /// <summary>The id with which a write may be repeated; null if it has none.</summary>
    public WriteId? Id { get; set; } = command.Id;

    /// <summary>What the operation has returned, once it has run.</summary>
    public OperationResult? Result { get; protected set; }

    /// <summary>The answer of the node that coordinated or stored the write in place of this one.</summary>
    public CoordinationMessage.Relayed? Relayed { get; protected set; }

    /// <summary>True if a strict part of the quorum needs more copies than a decision has when it takes effect.</summary>
    public bool NeedsMoreThanMajority => RegionQuorums.ExceedsMajority(Command.Quorum);

    /// <summary>True if a strict part of the quorum needs more than the copy of the coordinator.</summary>
    public bool NeedsOtherCopies => NeedsMoreThanMajority || Math.Max(Command.Quorum.Pw, Command.Quorum.NodeConfirms) > 1;

    /// <summary>The clock of a replica that has the effect of the request.</summary>
    public DotSet ClockAfter => Relayed?.Clock ?? hosted.Replica.Clock;

    protected RequestParts Parts => parts;

    protected ShardContext Shard => parts.Shard;

    /// <summary>After its end, a request may still have to read a large value for its answer.</summary>
    private TimeUse UseOfPhase => Phase switch
    {
        RequestPhase.Admitting when Decides => TimeUse.Vote,
        RequestPhase.Staging => TimeUse.Disk,
        RequestPhase.Ended => TimeUse.Run,
        _ => TimeUse.Peers,
    };

    public static TimeSpan AtLeastTimeoutMin(TimeSpan left) => left < TimeoutMin ? TimeoutMin : left;

    public abstract void Advance(in WriteInput input);

    /// <summary>What the request has waited for is durable in the own replica.</summary>
    public abstract void Committed(ReplicaEffect.Committed committed);

    /// <summary>Gives the request more time, also on the node that has forwarded it: see <see cref="LongWork"/>.</summary>
    public void ExtendTo(TimeSpan end)
    {
        var by = end - EndsAt;
        if (by <= TimeSpan.Zero || _extension + by > LongWork.ExtensionMax) return;

        _extension += by;
        Extended(by);
        if (Origin is not null) Reply(new CoordinationMessage.Extended(Origin.Call, EndsAt - Shard.Now + AnswerTime));
    }

    /// <summary>Lets the request go on after the current step. With a reason, another node must coordinate it.</summary>
    public void Resume(RefusalReason? refusal = null) => Shard.Enqueue(hosted.Address, new Resumed(this, refusal));

    public void Continue(RefusalReason? refusal)
    {
        if (Phase == RequestPhase.Ended) return;
        if (refusal is null) Coordinate();
        else Advance(WriteInput.Refused(Shard.Self, refusal.Value));
    }

    /// <summary>The own replica has refused the request. An admission may remove the cause.</summary>
    public void RefusedHere(OperationError error)
    {
        Phase = RequestPhase.Admitting;
        foreach (var admission in parts.Admissions)
        {
            if (admission.Refused(this, error) is not { } remaining) return;
            error = remaining;
        }

        if (error.Problem != OperationProblem.NeedsState) Refuse(error);
        else if (!hosted.Protocol.IsPrimary) Resume(RefusalReason.NotAPrimary);
        else if (hosted.Protocol.Role.HasSynced) Resume(Shard.Rules.WhenQueueIsFull);
        else Shard.Enqueue(hosted.Address, new RefusedUnsynced(this));
    }

    /// <summary>An effect that was queued before the refusal may have completed the sync. This node then coordinates after all.</summary>
    public void ContinueIfSynced() => Continue(hosted.Protocol.Role.HasSynced ? null : RefusalReason.NotSynced);

    /// <summary>The own disk has refused what the request waited for.</summary>
    public virtual void Lost() => Resume(RefusalReason.StorageUnavailable);

    /// <summary>Another node has refused a call.</summary>
    public virtual void RefusedBy(NodeName node, RefusalReason reason)
    {
        Trace?.Refused(node, reason);
        Advance(WriteInput.Refused(node, reason));
    }

    /// <summary>The node that coordinates in place of this one reports the outcome.</summary>
    public void Relay(NodeName from, CoordinationMessage.Relayed relayed, OperationResult? result)
    {
        Trace?.Relayed(from, relayed.Outcome);
        Relayed = relayed;
        Result = result ?? Result;
        Advance(WriteInput.Relayed(from, relayed.ReportedOutcome));

        // A late report of a node that did not coordinate the write in the end must not contribute its clock to a later answer.
        Relayed = null;
    }

    /// <inheritdoc cref="Admission.Explain"/>
    public WriteReply? Explain(WriteOutcome failure)
    {
        foreach (var admission in parts.Admissions)
        {
            if (admission.Explain(this, failure) is { } reply) return reply;
        }

        return null;
    }

    /// <summary>The operation itself was refused and changed nothing.</summary>
    public void Refuse(OperationError error)
    {
        var refusal = new WriteReply.Refused(error);
        End(refusal);
        if (Origin is null) Reply(refusal);
        else if (error.RoomNeeded is { } bytes) Reply(new CoordinationMessage.RoomRefusal(Origin.Call, bytes));
        else Reply(new CoordinationMessage.RelayedRefusal(Origin.Call, error));
    }

    /// <summary>This node is the coordinator. Called again after each wait for an admission.</summary>
    protected abstract void Coordinate();

    /// <summary><see cref="EndsAt"/> has moved.</summary>
    protected virtual void Extended(TimeSpan by)
    {
    }

    /// <summary>True if the request may run now. Otherwise it waits, or looks for another coordinator.</summary>
    protected bool Admit(RefusalReason? refusal)
    {
        Phase = RequestPhase.Admitting;
        if (!Shard.HasIdentity) refusal = RefusalReason.Busy;
        if (refusal is not null)
        {
            Resume(refusal);
            return false;
        }

        parts.Replicas.Keep(hosted);
        foreach (var admission in parts.Admissions)
        {
            if (!admission.Admits(this)) return false;
        }

        return true;
    }

    protected WriteContext ContextNow()
    {
        var context = new WriteContext
        {
            Observed = Shard.Rules.ContextOf(hosted, Number, Prerequisite.Clock),
            MayRemove = true,
            Id = Id,
            AcceptsUnseen = Prerequisite.IsWaived,
            TimeToLive = Command.TimeToLive,
            IsAtomic = Key.IsAtomic,
            IsValidated = Origin is null,
            NeedsMoreThanMajority = NeedsMoreThanMajority,
        };
        foreach (var admission in parts.Admissions) admission.Amend(this, ref context);
        return Shard.Complete(context);
    }

    protected void Forward(NodeName to, TimeSpan beginBy)
    {
        // The other node must answer before the client's timeout.
        var left = EndsAt - Shard.Now;
        left = AtLeastTimeoutMin(left - (left / 10 < AnswerTime ? left / 10 : AnswerTime));
        Phase = RequestPhase.Routing;
        _hasLeftRegion |= !hosted.Protocol.Role.IsLocal(to);
        Trace?.Call("forward", to, Number);
        if (Origin is null) Timer?.Call = Number;
        Shard.Effects.Send(to, hosted.Address, new CoordinationMessage.Forward(
            Number, Key, Command.Type, Operation, Command.Quorum, left, beginBy, Prerequisite.Clock, Command.ReturnValue, Id,
            Command.TimeToLive)
        {
            Decides = Decides,
        });
    }

    protected void Answer(WriteOutcome outcome)
    {
        if (outcome is WriteOutcome.NoCoordinator && Origin is null && Shard.Now < EndsAt && Region.Next(hosted) is { } next)
        {
            Retire();
            Shard.Enqueue(hosted.Address, new PassedOn(this, next));
            return;
        }

        End(outcome);
        if (Origin is null) Reply(WriteReplies.For(this, outcome, Shard));
        else if (Result is null) Reply(CoordinationMessage.Relayed.Of(Origin.Call, outcome, ClockAfter));
        else RelayResult(outcome, ClockAfter);
    }

    protected void RelayResult(WriteOutcome outcome, DotSet clock) =>
        Reply(new CoordinationMessage.TypedReplies(Origin!.Call, outcome, clock, Result!));

    /// <summary>Takes another number and Command. Answers to the earlier number then count for nothing.</summary>
    protected void Renumber(WriteCommand next)
    {
        parts.Running.Remove(this);
        Number = Shard.NextNumber();
        Command = next;
        parts.Running.Add(this);
    }

    /// <summary>Adds to the outcome that the key had no room for the id.</summary>
    protected static WriteOutcome WithDroppedId(WriteOutcome outcome) =>
        outcome is WriteOutcome.Written written ? written with { IsIdDropped = true } : outcome;

    protected void End(object outcome)
    {
        Retire();
        Trace?.End(outcome);
        if (Origin is not null && Timer is not null) Shard.Effects.Coordinated(Origin.Node, Key, Operation, Timer);
    }

    protected void Reply(CoordinationMessage message) => Shard.Effects.Send(Origin!.Node, hosted.Address, message);

    protected void Reply(WriteReply reply)
    {
        if (Region.IsOwn && !_hasLeftRegion && !MayWait && _extension == TimeSpan.Zero) parts.Pacing.NoteAnswer(Shard.Now - StartedAt);
        Client!.Send(reply);
    }

    private void Retire()
    {
        Phase = RequestPhase.Ended;
        parts.Running.Remove(this);
        foreach (var admission in parts.Admissions) admission.Ended(this);
    }
}
