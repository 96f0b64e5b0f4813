using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Keeps a proposer and an acceptor for each replica and bucket type that has decisions.</summary>
internal sealed class Decisions(ConsensusParts parts, HostedReplicas replicas) : Admission
{
    // A proposer clears its slot at the second check. If it has not done so after this many, another node does.
    private const int ChecksOfProposer = 4;

    private readonly ShardContext _shard = parts.Shard;
    private readonly Dictionary<HostedReplica, List<Seat>> _seats = [];
    private readonly HashSet<LocalProposer> _busy = [];
    private readonly KeyWaits _waits = new();
    private readonly Stack<ulong> _freeSessions = [];

    public override bool IsBusy => _busy.Count > 0;

    /// <inheritdoc cref="KeyWaits.WokenCount"/>
    public long WokenCount => _waits.WokenCount;

    public override void AddRoutes(Routes routes)
    {
        routes.On<VoteRequest>((at, request) => Receive(SeatOf(replicas[at.Replica], request.Ballot.Type), at.From, request));
        routes.On<Vote>((at, vote) => SeatOf(replicas[at.Replica], vote.Ballot.Type).Proposer.Received(at.From, vote));
        routes.On<CoordinationMessage.NotTaken>((at, refusal) =>
        {
            foreach (var proposer in _busy) proposer.Refused(at.From, refusal);
        });
        routes.On<VotersChanged>((at, _) => Review(_seats.GetValueOrDefault(replicas[at.Replica], [])));
        routes.On<Chosen>((_, chosen) => Answer(chosen));
        routes.On<Returned>((_, returned) => RequestOf(returned.Command.Request)?.Continue(returned.Reason));
        routes.On<InDoubt>((_, doubt) => RequestOf(doubt.Command.Request)?.Abandon());
        routes.On<AttemptLost>((_, lost) => lost.Request.Repeat());
        routes.On<RegionAnswered>((_, answer) => RequestOf(answer.Request)?.RegionAnswered(answer.Clock));
    }

    public override KeyRequest? Take(RequestParts requestParts, HostedReplica hosted, WriteCommand command)
    {
        if (command.Deciding == Deciding.Never && !IsAtomicChange(command)) return null;

        var acceptors = SeatOf(hosted, command.Key.Type).Acceptors;
        return new RunningDecision(requestParts, hosted, Prepared(command), acceptors, parts.RegionWaits);
    }

    /// <summary>Keeps every request that decides, until its proposer reports what has become of it.</summary>
    public override bool Admits(KeyRequest request)
    {
        if (request is not RunningDecision decision) return true;
        var proposer = SeatOf(request.Hosted, request.Key.Type).Proposer;
        proposer.Add(decision.Submit());
        _busy.Add(proposer);
        return false;
    }

    internal override long OldestRunningId(HostedReplica? hosted) =>
        hosted is { Protocol.IsPrimary: true } ? parts.Rules.SettlesUpTo(hosted.Replica.Ballots) : long.MaxValue;

    /// <summary>A replica has more durable changes, for which votes may have waited.</summary>
    public override void Durable(HostedReplica hosted, Batch batch)
    {
        if (!_seats.TryGetValue(hosted, out var seats)) return;

        _waits.Wake(batch);
        foreach (var seat in seats)
        {
            seat.Acceptor.Continue();
            seat.Proposer.Continue();
        }
    }

    /// <summary>The disk refused everything that was pending, including the own votes.</summary>
    internal override void Lost(HostedReplica hosted)
    {
        foreach (var seat in _seats.GetValueOrDefault(hosted, [])) seat.Proposer.EndTerm(RefusalReason.Busy);
    }

    public override void Ended(KeyRequest request)
    {
        if (request.MayWait) _waits.Remove(request);
        if (request is { Origin: null, Operation: IHasRequestId { Id: { } id } }) _freeSessions.Push(id.Session);
    }

    internal override void Dropped(HostedReplica standIn) => _seats.Remove(standIn);

    public override void ViewChanged(ShardView before) => Review(_seats.Values.SelectMany(seats => seats));

    internal override void ReachabilityChanged(NodeName node, bool isReachable) =>
        Review(_seats.Values.SelectMany(seats => seats).Where(seat => seat.Acceptors.Quorum.Nodes.Contains(node)));

    public override void Tick()
    {
        foreach (var proposer in _busy) proposer.Continue();
        _busy.RemoveWhere(proposer => !proposer.IsBusy);
    }

    /// <summary>Clears slots that stay unchanged. They keep deleted data, and hold up settling and the compaction of ids.</summary>
    public override void Check()
    {
        foreach (var proposer in _busy) proposer.ReportLongBatch();
        foreach (var replica in _seats.Keys.Select(hosted => hosted.Replica))
        {
            foreach (var derived in replica.Durable.Derived.All) derived.DropIdle(replica.Now(), _shard.Memory.IsShort);
        }

        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol is { IsPrimary: true, Commit.IsPaused: false }))
        {
            foreach (var ballot in hosted.Replica.Ballots.All) ClearSlot(hosted, ballot);
        }
    }

    /// <summary>A plain write would merge with half of a transaction. A write without effect only brings a key to more nodes.</summary>
    private static bool IsAtomicChange(WriteCommand command) => command.Key.IsAtomic && command.Operation.WithoutConditions() is not null;

    private static void Receive(Seat seat, NodeName from, VoteRequest request)
    {
        if (request.Call == VoteRequest.StillWorking) seat.Checks = 0;
        else seat.Acceptor.Answer(from, request);
    }

    private WriteCommand Prepared(WriteCommand command)
    {
        var operation = (command.Operation as OnBucket)?.Checked(_shard.Options.Replica.Limits) ?? command.Operation;
        if (operation is IHasRequestId { Id: null } unnamed && !operation.IsRead)
        {
            var session = _freeSessions.TryPop(out var free) ? free : _shard.Random();
            operation = unnamed.WithId(new RequestId(session, _shard.NextNumber(), IsRepeat: false));
        }

        return ReferenceEquals(operation, command.Operation) ? command : command with { Operation = operation };
    }

    private void Answer(Chosen chosen)
    {
        if (chosen.Command.Events is { } events) _shard.Events?.Report(events);
        if (RequestOf(chosen.Command.Request) is not { } request) return;

        var result = chosen.Command.Result;
        var waits = result.Awaited is not null && request.TryWait(result);
        if (result.Refusal is { } refusal) request.Continue(refusal);
        else if (!waits) request.Decided(result, chosen.Copies);
        else if (result.IsOutdated || result.HasNews?.Invoke() == true) request.Wake();
        else _waits.Add(request, result.Awaited!, result.HasNews);
    }

    private RunningDecision? RequestOf(ulong number) => parts.Running[number] as RunningDecision;

    private void Review(IEnumerable<Seat> seats)
    {
        foreach (var seat in seats)
        {
            if (seat.Acceptors.Update()) seat.Proposer.StartOver();
            else if (!seat.Acceptors.HasMajority) seat.Proposer.EndTerm(RefusalReason.NotAPrimary);
            else if (!seat.Acceptors.Quorum.IsMetBy(_shard.Reaches)) seat.Proposer.EndTerm(RefusalReason.NotSynced);
        }
    }

    private void ClearSlot(HostedReplica hosted, Ballot ballot)
    {
        var seat = SeatOf(hosted, ballot.Type);
        seat.Checks = ReferenceEquals(seat.Ballot, ballot) ? seat.Checks + 1 : 0;
        seat.Ballot = ballot;
        seat.Proposer.ForgetIdle();
        if (ballot.Slot is not { } slot || seat.Checks < (seat.Proposer.IsLeading ? 1 : ChecksOfProposer)) return;

        var ballots = hosted.Replica.Ballots;
        var acceptors = seat.Acceptors.Nodes;
        if (!acceptors.Contains(_shard.Self))
        {
            if (ballots.IsUnwritten(slot) || ballots.KeepsIdOpen(ballot)) parts.Census.Repeat(hosted);
        }
        else if (slot.Records.Count > 0 || ballots.KeepsIdOpen(ballot) || !acceptors.Contains(slot.Term.Proposer.Node))
        {
            seat.Proposer.ClearSlot();
            _busy.Add(seat.Proposer);
        }
    }

    private Seat SeatOf(HostedReplica hosted, string type)
    {
        if (!_seats.TryGetValue(hosted, out var seats))
        {
            seats = [];
            _seats.Add(hosted, seats);
        }

        foreach (var seat in seats)
        {
            if (seat.Type == type) return seat;
        }

        var acceptors = new Electorate(parts, hosted, type);
        seats.Add(new Seat(type, acceptors, new LocalProposer(parts, hosted, type, acceptors), new LocalAcceptor(parts, hosted, type)));
        return seats[^1];
    }

    private sealed record Seat(string Type, Electorate Acceptors, LocalProposer Proposer, LocalAcceptor Acceptor)
    {
        /// <summary>The ballot at the last check.</summary>
        public Ballot? Ballot { get; set; }

        /// <summary>For how many checks the ballot has not changed.</summary>
        public int Checks { get; set; }
    }
}
