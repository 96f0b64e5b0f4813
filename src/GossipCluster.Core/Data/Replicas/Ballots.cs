using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Stages the ballots of a replica, and says what must wait for proposals that may still be written.</summary>
internal sealed class Ballots(DurableState durable, PendingChanges pending) : IReplicaReader
{
    /// <summary>The invariant of decisions that was found broken; null if none. The replica then stops voting until a restart.</summary>
    public string? BrokenInvariant { get; set; }

    DotSet IReplicaReader.Clock => durable.Clock.ToSet();

    /// <summary>The durable ballots.</summary>
    public Dictionary<string, Ballot>.ValueCollection All => durable.Ballots.Values;

    /// <summary>The ids with which this node decides now, each with <see cref="Proposal.RefusedUpTo"/> of its running batch.</summary>
    public Dictionary<ReplicaId, long?> Proposers { get; } = [];

    /// <summary>Nothing after this time may settle or be deleted as expired, because a proposal may still repeat or renew it.</summary>
    public long SettlesUpTo =>
        All.Select(ballot => Of(ballot.Type)!.Slot).Where(IsUnwritten).Select(slot => slot?.RefusedUpTo).Concat(Proposers.Values).Min()
        ?? long.MaxValue;

    /// <summary>The ballot of a bucket type, including what is staged; null if the replica has never voted.</summary>
    public Ballot? Of(string type) => pending.BallotOf(type);

    /// <summary>True if the replica lacks the changes of a proposal.</summary>
    public bool IsUnwritten(Proposal? slot) => slot is not null && !Has(slot.Dots);

    public bool Has(DotSet changes) => durable.Clock.Dominates(durable.Table.Resolve(changes));

    public bool HasStaged(DotSet changes) => pending.Clock.Dominates(durable.Table.Resolve(changes));

    bool IReplicaReader.Includes(DotSet clock, DotSet other) => durable.Table.Resolve(clock).Dominates(durable.Table.Resolve(other));

    Ballot? IReplicaReader.BallotOf(string type) => Of(type);

    /// <summary>True if a retired id of this node may still get more dots, through a proposal that no later term has ended.</summary>
    public bool KeepsIdOpen(Ballot ballot) => ballot.Slot is { Term.Proposer: var proposer } slot
        && (slot.Sequence == 0 || (proposer.Node == pending.Own.Id.Node && !Proposers.ContainsKey(proposer)));

    /// <summary>Keeps the higher promise and the higher slot.</summary>
    public void Stage(Ballot ballot)
    {
        pending.RequireOpen();
        var before = Of(ballot.Type);
        var after = before?.Join(ballot) ?? ballot;
        if (!ReferenceEquals(after, before)) pending.Gathering.Add(ballot.ToRecord(), after);
    }

    /// <summary>Returns null, or why a record from the disk is refused.</summary>
    public WireError? Replay(Record record)
    {
        if (!Ballot.Form.TryRead(record.Bytes.Span, out var ballot, out var error)) return error;
        Stage(ballot);
        return null;
    }
}
