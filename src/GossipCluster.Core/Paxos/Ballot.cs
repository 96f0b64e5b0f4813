using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>A time in which one node decides. A higher term ends all lower ones.</summary>
/// <param name="Number">From 1.</param>
/// <param name="Proposer">The id under which that node assigns dots to its decisions. It orders terms with equal numbers.</param>
internal readonly record struct Term(long Number, ReplicaId Proposer)
{
    public static readonly Form<Term> Form = Fields(
        Long, new Form<ReplicaId>(ReplicaId.Read, (writer, id) => id.Write(writer)),
        (number, proposer) => new Term(number, proposer), term => (term.Number, term.Proposer));

    public bool IsAbove(Term other) => (Number, Proposer).CompareTo((other.Number, other.Proposer)) > 0;
}

/// <summary>Changes that a proposer puts to the vote. No replica joins them before a majority has stored the proposal.</summary>
/// <param name="Term">The proposer's term.</param>
/// <param name="Sequence">
/// Its place in the term. Proposal 0 opens the term. A later one shows that all earlier proposals are written or can never be.
/// </param>
/// <param name="Records">The deltas, and the compactions of ids that they use.</param>
/// <param name="Dots">The new dots of the deltas.</param>
/// <param name="RefusedUpTo">The proposer then refused ids up to this time. Nothing later may settle before the deltas are joined.</param>
internal sealed record Proposal(Term Term, long Sequence, IReadOnlyList<Record> Records, DotSet Dots, long RefusedUpTo)
{
    public static readonly Form<Proposal?> Form = Optional(Fields(
        Term.Form, Long, PackedRecords.Form, DotSet.Form, Long,
        (term, sequence, records, dots, refusedUpTo) => new Proposal(term, sequence, records, dots, refusedUpTo),
        p => (p.Term, p.Sequence, p.Records, p.Dots, p.RefusedUpTo)));

    public (long, ReplicaId, long) Rank => (Term.Number, Term.Proposer, Sequence);

    public bool HasChanges => !Dots.IsEmpty;

    public static Proposal Empty(Term term, long sequence) => new(term, sequence, [], DotSet.Empty, 0);
}

/// <summary>What a replica has voted for in one bucket type (docs/deciding.md#a-decision). Reads and syncs never see it.</summary>
/// <param name="Type">The bucket type.</param>
/// <param name="Promise">The replica votes in no lower term.</param>
/// <param name="Slot">The highest proposal that it knows; null before the first.</param>
internal sealed record Ballot(string Type, Term Promise, Proposal? Slot)
{
    public static readonly Form<Ballot> Form = Versioned("a ballot", 1, Fields(
        Text(Key.TypeBytesMax), Term.Form, Proposal.Form,
        (type, promise, slot) => new Ballot(type, promise, slot), ballot => (ballot.Type, ballot.Promise, ballot.Slot)));

    /// <summary>The higher promise and the higher slot. Returns this object if it has both.</summary>
    public Ballot Join(Ballot other)
    {
        var joined = other.Promise.IsAbove(Promise) ? this with { Promise = other.Promise } : this;
        return other.Slot is { } slot && (Slot is null || slot.Rank.CompareTo(Slot.Rank) > 0) ? joined with { Slot = slot } : joined;
    }

    public Record ToRecord()
    {
        var writer = new WireWriter(256);
        Form.Write(writer, this);
        return new Record(RecordKind.Ballot, writer.ToArray());
    }
}
