using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>One write: admit, stage, replicate, answer. Its <see cref="WriteCoordination"/> says which step is next.</summary>
internal sealed class RunningWrite(RequestParts parts, HostedReplica hosted, WriteCommand command, WriteCoordination coordination)
    : KeyRequest(parts, hosted, command)
{
    // Null if the requested state already existed. Then _found is the replica's clock when that state was durable.
    private Delta? _delta;
    private DotSet? _found;
    private bool _isIdDropped;

    // Peers whose acknowledgement did not count, and that were sent the write a second time.
    private HashSet<NodeName>? _askedAgain;
    private LaggingPeers? _lagging;

    private EarlyPeers _early;

    public override TimeSpan NextDeadline
    {
        get
        {
            var due = _lagging?.DueAt ?? DiskLateAt;
            return due < coordination.NextDeadline ? due.Value : coordination.NextDeadline;
        }
    }

    /// <summary>How many peers must have a write that the own disk lacks; <see cref="int.MaxValue"/> if none suffice.</summary>
    public int CopiesWithoutOwnDisk => coordination.HasRemoteCopies || Command.ReturnValue
        ? int.MaxValue
        : Shard.Rules.CopiesWithoutOwnDisk(Math.Max(Math.Max(Command.Quorum.W, Command.Quorum.Dw), StrictCopies));

    private int StrictCopies => Math.Max(Command.Quorum.Pw, Command.Quorum.NodeConfirms);

    /// <summary>True while an admission has the write of this node's client, and no replica has.</summary>
    private bool HasNotBegun => Phase == RequestPhase.Admitting && Origin is null && coordination.IsOnlyHere && !_early.WasSent;

    /// <summary>When the write stops waiting for the local disk, if peers have it; null if there is no such time.</summary>
    /// <remarks>A write with a barrier of one copy keeps waiting, because the client's next read asks no peer.</remarks>
    private TimeSpan? DiskLateAt =>
        Phase == RequestPhase.Staging && _early is { WasSent: true, OwnDisk: OwnDisk.Writing } && Command.Barrier != 1
            ? StartedAt + WriteOptions.PatienceOf(Command.Timeout)
            : null;

    /// <summary>Passes an input to the coordination, and takes the steps that follow from it.</summary>
    public override void Advance(in WriteInput input)
    {
        var hasLostPeer = input is { Kind: WriteInputKind.ReachabilityChanged, Yes: false };
        if (hasLostPeer && _early.OwnDisk == OwnDisk.Refused) GiveUpOn(input.Node);
        if (Shard.Now >= DiskLateAt) TryFinishWithDisk(OwnDisk.Late);
        if (Phase == RequestPhase.Ended) return;
        foreach (var peer in _lagging?.TakeDue() ?? []) Replicate(peer, isFirst: false, isNeeded: true);
        coordination.Handle(input, Shard.Now, Parts.Steps);
        foreach (var step in Parts.Steps)
        {
            switch (step.Kind)
            {
                case WriteEffectKind.ForwardTo:
                    ForwardWithId(step.Node, step.BeginBy);
                    break;
                case WriteEffectKind.StageLocally:
                    Coordinate();
                    break;
                case WriteEffectKind.Replicate:
                    Replicate(step.Node, isFirst: input.Kind == WriteInputKind.Committed);
                    break;
                case WriteEffectKind.Answer:
                    Finish(step.Outcome!);
                    break;
            }
        }

        Parts.Steps.Clear();
    }

    protected override void Extended(TimeSpan by) => coordination.Extend(by);

    /// <summary>Admits and stages the write. The replica reports when it is durable, or why it is refused.</summary>
    protected override void Coordinate()
    {
        if (!Admit(ReasonNotToStage())) return;
        Phase = RequestPhase.Staging;
        Hosted.Protocol.Write(Number, Command.Type, Key, Operation, ContextNow(), Parts.Running.Contains);
    }

    public override void Committed(ReplicaEffect.Committed committed)
    {
        Phase = RequestPhase.Completing;
        _delta = committed.Delta;
        Result = committed.Result;
        if (_delta is null) _found = Hosted.Replica.Clock;
        _isIdDropped = committed.IsIdDropped;
        if (_isIdDropped) Parts.DroppedIds.Add(Key, Shard.Now);
        var protocol = Hosted.Protocol;
        var isContested = Shard.Rules.IsContested(protocol.Role.IsRingConfirmed, protocol.Watermarks.RingVersion, RingVersion);
        Trace?.Committed(_delta, isContested);
        if (coordination.HasRemoteCopies) Parts.Relay.LeaveOut(_delta);
        foreach (var admission in Parts.Admissions) admission.Committed(this);
        Advance(WriteInput.Committed(isContested));
        foreach (var answer in _early.Answers)
        {
            if (Phase != RequestPhase.Ended) Acknowledged(answer);
        }
    }

    /// <summary>The next message to a peer has the write, which is not durable yet.</summary>
    public void SentEarly(NodeName peer, in StagedWrite staged)
    {
        _early.Add(coordination.BitOf(peer));
        _early.Result = staged.Result;
        _delta = staged.Delta;
        _isIdDropped = staged.IsIdDropped;
        Trace?.Call("replicate", peer, Number);
    }

    /// <summary>If peers may have the write, another coordinator would apply it twice. Their copies must then be enough.</summary>
    public override void Lost()
    {
        if (_early.WasSent) TryFinishWithDisk(OwnDisk.Refused);
        else base.Lost();
    }

    /// <summary>A peer that refuses an early copy is asked again when the write is durable.</summary>
    public override void RefusedBy(NodeName node, RefusalReason reason)
    {
        if (Phase == RequestPhase.Staging && _early.Has(coordination.BitOf(node))) GiveUpOn(node);
        else base.RefusedBy(node, reason);
    }

    private void GiveUpOn(NodeName earlyPeer)
    {
        _early.Remove(coordination.BitOf(earlyPeer));
        FinishWithoutOwnDisk();
    }

    private void TryFinishWithDisk(OwnDisk state)
    {
        _early.OwnDisk = state;
        FinishWithoutOwnDisk();
    }

    /// <summary>Succeeds if enough peers have the write. Fails only if neither they nor the own disk can still store it.</summary>
    private void FinishWithoutOwnDisk()
    {
        if (Phase != RequestPhase.Staging || _early.OwnDisk == OwnDisk.Writing) return;
        var copies = _early.Answers.Where(IsPrimaryCopy).DistinctBy(answer => answer.Peer).ToList();
        if (copies.Count >= CopiesWithoutOwnDisk)
        {
            Trace?.StoredElsewhere(_delta!);
            foreach (var copy in copies) Trace?.Acknowledged(copy.Peer, counts: true, isContested: false);
            var outcome = new WriteOutcome.Written(copies.Count, copies.Count, copies.Count, Short: false);
            Result = _early.Result;
            Relayed = new CoordinationMessage.Relayed(Number, outcome, copies[0].Stamp.Clock, State: null);
            Finish(outcome);
        }
        else if (_early.OwnDisk == OwnDisk.Refused && copies.Count + _early.SilentCount < CopiesWithoutOwnDisk)
        {
            Answer(new WriteOutcome.Unsatisfied(UnmetQuorum.Disk, copies.Count, Command.Quorum.W));
        }
    }

    private bool IsPrimaryCopy(ReplicaEffect.Acknowledged answer) =>
        answer.Counts && !Shard.Rules.IsContested(answer.Stamp.IsRingConfirmed, answer.Stamp.RingVersion, RingVersion);

    private void Replicate(NodeName to, bool isFirst, bool isNeeded = false)
    {
        if (isFirst && _early.Has(coordination.BitOf(to))) return;
        Trace?.Call("replicate", to, Number);
        if (isFirst && _delta is not null) Parts.Copies.Add(Hosted, to, Number, _delta);
        else Hosted.Protocol.ReplicateTo(to, Number, Key, _delta, isNeeded);
    }

    /// <summary>The write is durable on a peer.</summary>
    public void Acknowledged(ReplicaEffect.Acknowledged answer)
    {
        var (peer, stamp) = (answer.Peer, answer.Stamp);
        if (!coordination.HasAsked(peer))
        {
            _early.Note(coordination.BitOf(peer), answer);
            FinishWithoutOwnDisk();
            return;
        }

        var hasPast = Shard.Rules.Counts(answer.Counts || HasWithPast(stamp));
        var counts = hasPast;
        foreach (var admission in Parts.Admissions) counts &= admission.Counts(this, stamp);
        var isContested = Shard.Rules.IsContested(stamp.IsRingConfirmed, stamp.RingVersion, RingVersion);
        Trace?.Acknowledged(peer, counts, isContested);
        if (!counts && (_askedAgain ??= []).Add(peer))
        {
            // The peer lacks earlier writes, so it is sent all of them.
            Replicate(peer, isFirst: false, isNeeded: true);
            return;
        }

        if (!hasPast && WaitsFor(peer, stamp)) return;
        Parts.Latency.Record(Shard.Now - StartedAt);
        Advance(WriteInput.Acked(peer, counts, isContested));
    }

    /// <summary>A primary without free memory cannot catch up, so the write would wait for it until its timeout.</summary>
    private bool WaitsFor(NodeName lagging, Stamp stamp)
    {
        if (Parts.Room.IsExhausted(Hosted, lagging)) return false;

        _lagging ??= new LaggingPeers(Shard, Hosted, Key, Parts.CatchUpOffers);
        return _lagging.TryAdd(lagging, stamp);
    }

    private RefusalReason? ReasonNotToStage() =>
        !Shard.DiskTakesWrites ? RefusalReason.StorageUnavailable
        : Shard.View.HasLeft ? RefusalReason.NotAPrimary
        : !Shard.Rules.MayBegin(Shard.Now, Origin?.BeginBy ?? TimeSpan.MaxValue) ? RefusalReason.Late
        : Parts.HintRoom.Refuses(Hosted) ? RefusalReason.HintsFull
        : LacksMemory ? RefusalReason.MemoryFull
        : null;

    private bool LacksMemory =>
        (Origin is not null && Shard.Memory.Refuses(Operation)) || (Parts.Room.LacksRoom(Hosted) && Operation.AddsData);

    /// <summary>If the node is late, another one is asked. The id makes one write of both (see <see cref="CoordinatorChoice"/>).</summary>
    private void ForwardWithId(NodeName to, TimeSpan beginBy)
    {
        if (Operation.IsRepeatable && Shard.Rules.GivesIds) Id ??= WriteId.OfNode(Shard.WallClock.ToUnixTimeMilliseconds(), Shard.Random());
        Forward(to, beginBy);
    }

    /// <summary>A peer can have the earlier writes although they were not sent with this one. It need not have later writes.</summary>
    /// <remarks>
    /// Reads rely only on up-to-date primaries. For any other copy, it is enough that a second disk has what the log cannot send.
    /// </remarks>
    private bool HasWithPast(Stamp peer)
    {
        var replica = Hosted.Replica;
        var clock = _found is null ? peer.Clock : peer.Clock.Union(replica.Clock.Except(replica.Resolve(_found)));
        var elsewhere = peer is { IsPrimary: true, IsUpToDate: true } ? null : Hosted.Protocol.OnOtherDisks();
        return replica.HasWithPast(Key, _delta, clock, elsewhere);
    }

    private void Finish(WriteOutcome outcome)
    {
        if (_isIdDropped) outcome = WithDroppedId(outcome);

        // Not earlier, so that subscribers can read a successful write. One that missed its quorum is on this disk and will spread.
        if (Result?.Events is { } events) Shard.Events?.Report(events);

        // The write may have been waiting for the disk, so it is unknown whether it was stored.
        if (outcome is WriteOutcome.TimedOut late && !Shard.DiskTakesWrites)
            Answer(new WriteOutcome.Unsatisfied(UnmetQuorum.Disk, late.Copies, Command.Quorum.W));
        else if (outcome is WriteOutcome.TimedOut waiting && HasNotBegun) Answer(waiting with { IsUnapplied = true });
        else if (Command.ReturnValue && Result is null && outcome is WriteOutcome.Written) AnswerWithState(outcome);
        else Answer(outcome);
    }

    /// <summary>The clock and the state are those of this moment, although a large key is read in slices.</summary>
    private void AnswerWithState(WriteOutcome outcome)
    {
        End(outcome);
        var replica = Hosted.Replica;
        Parts.Work.StartRead(Origin is null ? ToClient : ToOrigin, Relayed?.State?.Bytes.Length ?? replica.SnapshotOf(Key).ByteCount);

        async Sliced ToClient(Slicer slicer) =>
            Reply((WriteReply.Written)WriteReplies.For(this, outcome, Shard) with { Value = await WriteReplies.ValueAfter(this, slicer) });

        async Sliced ToOrigin(Slicer slicer) =>
            Reply(new CoordinationMessage.Relayed(Origin!.Call, outcome, replica.Clock, await replica.Feed.ValueStateOf(Key, slicer)));
    }
}
