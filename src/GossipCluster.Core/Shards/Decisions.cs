using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Keeps a <see cref="Holder"/> and a <see cref="Voter"/> for each replica and bucket type that has decisions.</summary>
internal sealed class Decisions(ShardContext shard, HostedReplicas replicas, VoterCensus census, RegionRelay relay) : Admission
{
    // A holder clears its slot at the second check. If it has not done so after this many, another voter does.
    private const int ChecksOfHolder = 4;

    private readonly Dictionary<HostedReplica, List<Seat>> _seats = [];
    private readonly HashSet<Holder> _busy = [];

    public override bool IsBusy => _busy.Count > 0;

    public override WriteReply? Refuse(WriteCommand command)
    {
        if (command.Deciding == Deciding.Never) return null;
        if (command.Type == DataType.Limit) return Refusal(OperationProblem.WrongType, "Limits take no conditions. They never oversell.");
        if (shard.CanDecide || command.Deciding == Deciding.IfPossible) return null;

        var older = new MetadataError.OlderNodes(Capability.Decisions, shard.View.Lacking(Capability.Decisions));
        return Refusal(OperationProblem.OlderNodes, older.Sentence);

        WriteReply Refusal(OperationProblem problem, string sentence) => new WriteReply.Refused(new(problem, sentence, command.Type));
    }

    /// <summary>Keeps every request that decides. Its holder runs and answers it.</summary>
    public override bool Admits(KeyRequest request)
    {
        if (request is not RunningDecision decision) return true;
        decision.Holder.Add(decision);
        _busy.Add(decision.Holder);
        return false;
    }

    public Holder HolderOf(HostedReplica hosted, Key key) => SeatOf(hosted, key.Type).Holder;

    public void Answer(NodeName from, HostedReplica hosted, VoteRequest request) =>
        SeatOf(hosted, request.Ballot.Type).Voter.Answer(from, request);

    public void Received(NodeName from, HostedReplica hosted, Vote vote) => SeatOf(hosted, vote.Ballot.Type).Holder.Received(from, vote);

    public void Refused(NodeName from, CoordinationMessage.NotTaken refusal)
    {
        foreach (var holder in _busy) holder.Refused(from, refusal);
    }

    /// <summary>A replica has more durable changes, for which votes may have waited.</summary>
    public void Durable(HostedReplica hosted)
    {
        if (!_seats.TryGetValue(hosted, out var seats)) return;
        foreach (var seat in seats)
        {
            seat.Voter.Continue();
            seat.Holder.Continue();
        }
    }

    /// <summary>The disk refused everything that was pending, including the own votes.</summary>
    public void Lost(HostedReplica hosted)
    {
        foreach (var seat in _seats.GetValueOrDefault(hosted, [])) seat.Holder.EndTerm(RefusalReason.Busy);
    }

    /// <inheritdoc cref="Holder.Review"/>
    public void Review()
    {
        foreach (var seat in _seats.Values.SelectMany(seats => seats)) seat.Holder.Review();
    }

    public override void Tick()
    {
        foreach (var holder in _busy) holder.Continue();
        _busy.RemoveWhere(holder => !holder.IsBusy);
    }

    /// <summary>Clears slots that stay unchanged. They keep deleted data, and hold up settling and the compaction of ids.</summary>
    public void ClearSlots()
    {
        foreach (var hosted in replicas.All)
        {
            if (hosted.Protocol.IsPrimary) foreach (var ballot in hosted.Replica.Ballots.All) ClearSlot(hosted, ballot);
        }
    }

    private void ClearSlot(HostedReplica hosted, Ballot ballot)
    {
        var (seat, ballots) = (SeatOf(hosted, ballot.Type), hosted.Replica.Ballots);
        (seat.Checks, seat.Ballot) = (ReferenceEquals(seat.Ballot, ballot) ? seat.Checks + 1 : 0, ballot);
        seat.Holder.ForgetIdle();
        if (ballot.Slot is not { } slot || seat.Checks < (seat.Holder.HasTerm ? 1 : ChecksOfHolder)) return;

        var voters = seat.Holder.Voters.Nodes;
        if (!voters.Contains(shard.Self))
        {
            if (ballots.IsUnwritten(slot) || ballots.KeepsIdOpen(ballot)) census.Repeat(hosted);
        }
        else if (slot.Records.Count > 0 || ballots.KeepsIdOpen(ballot) || !voters.Contains(slot.Term.Holder.Node))
        {
            seat.Holder.ClearSlot();
            _busy.Add(seat.Holder);
        }
    }

    private Seat SeatOf(HostedReplica hosted, string type)
    {
        if (!_seats.TryGetValue(hosted, out var seats)) _seats[hosted] = seats = [];
        foreach (var seat in seats)
        {
            if (seat.Type == type) return seat;
        }

        seats.Add(new Seat(type, new Holder(shard, hosted, type, census, relay), new Voter(shard, hosted, census)));
        return seats[^1];
    }

    private sealed record Seat(string Type, Holder Holder, Voter Voter)
    {
        /// <summary>The ballot at the last check.</summary>
        public Ballot? Ballot { get; set; }

        /// <summary>For how many checks the ballot has not changed.</summary>
        public int Checks { get; set; }
    }
}
