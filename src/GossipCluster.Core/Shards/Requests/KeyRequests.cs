using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Starts each <see cref="KeyRequest"/>, and passes on the inputs that concern many.</summary>
internal sealed class KeyRequests(ShardContext shard, HostedReplicas replicas, RequestParts parts) : ShardPart
{
    // Requests that other nodes forward; more are refused as busy.
    private const int ForwardedMax = 16_384;

    private static readonly WriteReply Overloaded = new WriteReply.Unavailable(
        "This node is reading too many large keys, and the request asks for the value of one. Try again later.", WriteReplies.RetryAfter);

    private static readonly WriteReply NoMemory = new WriteReply.Unavailable(WriteReplies.NoMemoryForValue, WriteReplies.RetryAfter);

    // The node does not repeat such a read by itself, because a peer would send the value in vain each time.
    private static readonly WriteReply TooFullToRead =
        new WriteReply.Unavailable(WriteReplies.NoMemoryForValue, WriteReplies.RetryAfter) { IsMemoryFull = true };

    /// <summary>How many results from other nodes could not be read.</summary>
    public long Malformed { get; private set; }

    /// <summary>Starts a request for a client of this node.</summary>
    public void Begin(IReply<WriteReply> client, WriteCommand command, ReplicaAddress address, IWriteTrace? trace)
    {
        if (Refuse(command, address) is { } refusal) client.Send(refusal);
        else Begin(command, replicas.ForRequest(address), client, origin: null, trace);
    }

    /// <summary>Starts a read that has waited for a barrier already.</summary>
    public void BeginAfterBarrier(
        IReply<WriteReply> client, WriteCommand command, ReplicaAddress address, IWriteTrace? trace, Prerequisite prerequisite) =>
        Begin(command, replicas.ForRequest(address), client, origin: null, trace, region: default, prerequisite);

    public override void AddRoutes(Routes routes)
    {
        var running = parts.Running;
        routes.On<CoordinationMessage.Forward>(Begin);
        routes.On<CoordinationMessage.Relayed>((at, answer) => running[answer.Call]?.Relay(at.From, answer, result: null));
        routes.On<CoordinationMessage.TypedReplies>((at, answer) => Relay(at.From, answer));
        routes.On<CoordinationMessage.RoomRefusal>((_, answer) => running[answer.Call]?.Refuse(OperationError.NeedsRoom(answer.Bytes)));
        routes.On<CoordinationMessage.RelayedRefusal>((_, answer) => running[answer.Call]?.Refuse(answer.Error));
        routes.On<CoordinationMessage.NotTaken>((at, refusal) => running[refusal.Call]?.RefusedBy(at.From, refusal.Reason));
        routes.On<AnswerDropped>((_, dropped) => (running[dropped.Call] as CommandRead)?.GiveUp(TooFullToRead));
        routes.On<ReplicaEffect.Committed>((_, committed) => running[committed.Op]?.Committed(committed));
        routes.On<ReplicaEffect.Refused>((_, refused) => RefusedHere(refused));
        routes.On<ReplicaEffect.Acknowledged>((_, answer) => Acknowledged(answer));
        routes.On<Resumed>((_, resumed) => resumed.Request.Continue(resumed.Refusal));
        routes.On<RefusedUnsynced>((_, refused) => refused.Request.ContinueIfSynced());
        routes.On<PassedOn>((_, passed) => Begin(passed));
        routes.On<MadePlain>((at, plain) => Begin(plain.Client, plain.Command, at.Replica, trace: null));
    }

    /// <summary>A replica's disk refused everything that was pending, for certain. None of it was applied.</summary>
    internal override void Lost(HostedReplica hosted)
    {
        foreach (var request in parts.Running.All)
        {
            if (request.Hosted == hosted && request.Phase == RequestPhase.Staging) request.Lost();
        }
    }

    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        foreach (var request in parts.Running.All) request.Advance(WriteInput.ReachabilityChanged(node, isReachable));
    }

    public override void Tick()
    {
        foreach (var request in parts.Running.All)
        {
            request.Timer?.Sample(request.CurrentUse);
            if (request.NextDeadline <= shard.Now) request.Advance(WriteInput.Tick);
        }
    }

    /// <summary>Another node forwards a request for which this node is to be the coordinator.</summary>
    private void Begin(Arrival at, CoordinationMessage.Forward forward)
    {
        var (from, address) = at;
        var command = new WriteCommand(forward.Key, forward.Type, forward.Operation, forward.Quorum)
        {
            Timeout = forward.Timeout,
            Observed = forward.Observed,
            Id = forward.Id,
            TimeToLive = forward.TimeToLive,
            ReturnValue = forward.ReturnsState,
            Deciding = forward.Decides ? Deciding.Always : Deciding.Never,
        };
        if (parts.Running.ForwardedCount < ForwardedMax && shard.View.IsRingKnown && command.Quorum.N == address.N
            && shard.View.Ring.PartitionOf(command.Key.PlacementHash) == address.Partition && !HasExpired(command.Id, from)
            && RefuseLargeValue(command, address) is null)
        {
            var origin = new RequestOrigin(from, forward.Call, forward.BeginBy - at.ClockAhead);
            Begin(command, replicas[address], client: null, origin, at.Trace);
            return;
        }

        // Nodes that do not know yet that this one left the ring still ask it. After this refusal they ask the next node.
        var reason = shard.View.HasLeft ? RefusalReason.NotAPrimary : RefusalReason.Busy;
        shard.Effects.Send(from, address, new CoordinationMessage.NotTaken(forward.Call, reason));
    }

    /// <summary>Starts a request again in another region. Nothing of it was applied.</summary>
    private void Begin(PassedOn passed)
    {
        var request = passed.Request;
        var command = request.Command with { Timeout = request.EndsAt - shard.Now, Id = request.Id };
        Begin(command, request.Hosted, request.Client, origin: null, request.Trace, passed.Region);
    }

    private void Relay(NodeName from, CoordinationMessage.TypedReplies answer)
    {
        if (parts.Running[answer.Call] is not { } request) return;

        var result = answer.Result is EncodedResult encoded ? encoded.ReadFor(request.Operation) : answer.Result;
        if (result is null) Malformed++;
        else request.Relay(from, new(answer.Call, answer.Outcome, answer.Clock, null), result);
    }

    /// <summary>A read may have left for another node while the replica was busy.</summary>
    private void RefusedHere(ReplicaEffect.Refused refused)
    {
        if (parts.Running[refused.Op] is { Phase: RequestPhase.Staging } request) request.RefusedHere(refused.Error);
    }

    private void Acknowledged(ReplicaEffect.Acknowledged answer)
    {
        for (var i = 0; i < answer.Ops.Count; i++) (parts.Running[answer.Ops[i]] as RunningWrite)?.Acknowledged(answer);
    }

    /// <summary>
    /// With an id, any operation takes effect once. But one that needs the state acts on what its node has, and the next node may have
    /// something else.
    /// </summary>
    private static bool IsRepeatable(WriteCommand command) =>
        command.Operation.IsRepeatable || (command.Id is not null && !NeedsState(command));

    private static WriteReply.Refused NeedsUpgrade(DataType type) => new(new OperationError(
        OperationProblem.OlderNodes, "Nothing was changed: older nodes could not read this write. Finish the upgrade first.", type));

    private static bool NeedsState(WriteCommand command) => command.Operation is IEdit { NeedsState: true }
        || (command.Operation.Removes && (command.Observed is null || TypeDefinition.Of(command.Type).Policy.WritesAfterBarrier));

    private void Begin(
        WriteCommand command, HostedReplica hosted, IReply<WriteReply>? client, RequestOrigin? origin, IWriteTrace? trace,
        RegionRoute region = default, Prerequisite? prerequisite = null)
    {
        var quorum = RegionQuorums.InRingOf(hosted, command.Quorum);
        if (quorum != command.Quorum) command = command with { Quorum = quorum };

        var request = TakenByAdmission(command, hosted) ?? NewPlainRequest(command, hosted, isForwarded: origin is not null, region);
        request.Client = client;
        request.Origin = origin;
        request.Trace = trace;
        request.Timer = origin is null ? client as RequestTimer : new RequestTimer(shard.Clock) { Call = origin.Call };
        request.Region = region;
        request.Prerequisite = prerequisite ?? request.Prerequisite;
        parts.Running.Add(request);
        request.Advance(WriteInput.Start);
    }

    private KeyRequest? TakenByAdmission(WriteCommand command, HostedReplica hosted)
    {
        foreach (var admission in parts.Admissions)
        {
            if (admission.Take(parts, hosted, command) is { } request) return request;
        }

        return null;
    }

    private KeyRequest NewPlainRequest(WriteCommand command, HostedReplica hosted, bool isForwarded, RegionRoute region)
    {
        var quorum = command.Quorum;
        var options = new WriteOptions
        {
            HedgeDelay = region.HedgeDelay(parts.Latency),
            RequestTimeout = command.Timeout,
            NeedsState = NeedsState(command),
            Repeatable = IsRepeatable(command),
            Forwarded = isForwarded,
        };
        foreach (var admission in parts.Admissions) admission.Plan(command, ref quorum, ref options);
        options = shard.Rules.OptionsFor(options);

        var nodes = region.NodesOf(hosted);
        if (command.Operation is Procedure { IsRead: true }) return new CommandRead(parts, hosted, command, nodes, options);
        var coordination = new WriteCoordination(nodes, quorum, options, RegionQuorums.RemoteCopiesOf(hosted, quorum));
        return new RunningWrite(parts, hosted, command, coordination);
    }

    private WriteReply? Refuse(WriteCommand command, ReplicaAddress address)
    {
        var invalid = OperationValidator.Check(command.Type, command.Operation, shard.Options.Replica.Limits);
        if (invalid is not null) return new WriteReply.Refused(invalid);
        if (command.Operation.Needs is { } needed && shard.View.HasMemberWithout(needed)) return NeedsUpgrade(command.Type);

        foreach (var admission in parts.Admissions)
        {
            if (admission.Refuse(command) is { } refusal) return refusal;
        }

        return RefuseLargeValue(command, address);
    }

    /// <summary>Once the write is applied, its value can no longer be refused.</summary>
    private WriteReply? RefuseLargeValue(WriteCommand command, ReplicaAddress address)
    {
        if (!command.ReturnValue || replicas.Find(address)?.Replica is not { } replica || !replica.IsLarge(command.Key)) return null;
        if (parts.Work.IsFull) return Overloaded;

        return replica.SnapshotOf(command.Key).FitsMemory(KeySnapshot.CopiesOfState) ? null : NoMemory;
    }

    /// <summary>True if a node outside the ring forwards a write whose id is older than the time for retries.</summary>
    /// <remarks><see cref="Settling"/> does not ask that node which of its writes still run, so it may have settled the id.</remarks>
    private bool HasExpired(WriteId? id, NodeName from) => id is { IsOfNode: true } given && !shard.View.Ring.Contains(from)
        && given.MadeAt <= shard.RefusedUpTo && !shard.FindDeparted().Contains(from);
}
