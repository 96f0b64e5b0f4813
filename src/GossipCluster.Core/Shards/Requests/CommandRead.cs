using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A <see cref="Procedure"/> that changes nothing: admit, run on the durable state of one replica, answer.</summary>
internal sealed class CommandRead : KeyRequest
{
    public static readonly WriteOutcome Done = new WriteOutcome.Written(0, 0, 0, Short: false);

    private readonly ReachableNodes _reachable;
    private readonly TimeSpan _hedgeDelay;
    private CoordinatorChoice _coordinator;

    // A read that waits for the local disk also goes to another primary at this time. The first result counts.
    private TimeSpan _diskLateAt = TimeSpan.MaxValue;
    private bool _isDiskLate;

    public CommandRead(RequestParts parts, HostedReplica hosted, WriteCommand command, Candidates nodes, in WriteOptions options)
        : base(parts, hosted, command)
    {
        _reachable = new ReachableNodes(nodes);
        _hedgeDelay = options.HedgeDelay;
        _coordinator = new CoordinatorChoice(nodes, _reachable, options);
    }

    public override TimeSpan NextDeadline => _diskLateAt < _coordinator.NextDeadline ? _diskLateAt : _coordinator.NextDeadline;

    /// <summary>Only a read of a large key stays in its last phase.</summary>
    public override TimeUse CurrentUse =>
        Phase != RequestPhase.Completing ? base.CurrentUse
        : Parts.LargeReads.GetValueOrDefault(Hosted)?.FirstOrDefault() == this ? TimeUse.Run
        : TimeUse.Queue;

    public override void Advance(in WriteInput input)
    {
        if (Shard.Now >= _diskLateAt) AskAnotherPrimary();
        if (input.Kind == WriteInputKind.ReachabilityChanged) _reachable.See(input.Node, input.Yes);
        switch (_coordinator.Handle(input, Shard.Now))
        {
            case { Kind: WriteEffectKind.ForwardTo } forward:
                Forward(forward.Node, forward.BeginBy);
                break;
            case { Kind: WriteEffectKind.StageLocally }:
                Coordinate();
                break;
            case { Outcome: WriteOutcome.NoCoordinator } when _isDiskLate:
                break;
            case { Outcome: { } outcome }:
                Answer(outcome);
                break;
            case null when Shard.Now >= _coordinator.Deadline:
                Answer(new WriteOutcome.TimedOut(0));
                break;
        }
    }

    public override void Committed(ReplicaEffect.Committed committed)
    {
        _isDiskLate = false;
        Run();
    }

    /// <summary>Ends a read of this node's client without its result.</summary>
    public void GiveUp(WriteReply refusal)
    {
        if (Origin is not null) return;

        End(refusal);
        Reply(refusal);
    }

    protected override void Extended(TimeSpan by) => _coordinator.Extend(by);

    protected override void Coordinate()
    {
        if (!Admit(refusal: null)) return;
        Phase = RequestPhase.Staging;
        if (Prerequisite.IsWaived || Hosted.HasAll(Prerequisite.Clock!)) Run();
        else if (Shard.DiskTakesWrites) AwaitDisk();
        else RefusedHere(ReplicaProtocol.LacksQuorum(Command.Type));
    }

    private void AwaitDisk()
    {
        if (Origin is null) _diskLateAt = Hosted.HasSlowDisk ? Shard.Now : Shard.Now + _hedgeDelay;
        Hosted.Protocol.AwaitDurable(Number, Command.Type, Prerequisite.Clock!);
    }

    private void AskAnotherPrimary()
    {
        _diskLateAt = TimeSpan.MaxValue;
        if (Phase != RequestPhase.Staging || !Hosted.Protocol.Role.LocalPrimaries.Any(Shard.Reachable.Contains)) return;

        Phase = RequestPhase.Routing;
        _isDiskLate = true;
        Resume(RefusalReason.StorageUnavailable);
    }

    private void Run()
    {
        Phase = RequestPhase.Completing;
        if (!Hosted.Replica.IsLarge(Key))
        {
            Finish(Read(Slicer.Unlimited).GetResult());
            return;
        }

        Parts.LargeReads.TryAdd(Hosted, new Queue<CommandRead>());
        var reads = Parts.LargeReads[Hosted];
        reads.Enqueue(this);
        if (reads.Count == 1) Parts.Work.StartWalk(RunLargeReads, TimeSpan.MaxValue);
    }

    /// <summary>The reads of a replica's large keys run one after another. Otherwise each would build the same index.</summary>
    private async Sliced RunLargeReads(Slicer slicer)
    {
        for (var reads = Parts.LargeReads[Hosted]; reads.TryPeek(out var read); reads.Dequeue())
        {
            var result = read.Phase == RequestPhase.Ended ? default : await read.Read(slicer);
            if (read.Phase != RequestPhase.Ended) read.Finish(result);
        }
    }

    private Sliced<StageResult> Read(Slicer slicer) => Hosted.Protocol.Read(Key, (Procedure)Operation, ContextNow(), slicer);

    private void Finish(StageResult result)
    {
        Result = result.Result;
        if (result.Error is { } error) RefusedHere(error);
        else Answer(Done);
    }
}
