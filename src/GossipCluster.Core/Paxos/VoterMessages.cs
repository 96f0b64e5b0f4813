using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>All that voters have voted for: their ballots, and the changes that they have joined.</summary>
internal sealed record VotingRecord(IReadOnlyList<Ballot> Ballots, DotSet Clock)
{
    public static readonly Form<VotingRecord?> Form = Optional(Fields(
        ListOf(Ballot.Form), DotSet.Form, (ballots, clock) => new VotingRecord(ballots, clock), record => (record.Ballots, record.Clock)));

    public static VotingRecord Join(IReadOnlyList<VotingRecord> records)
    {
        var ofTypes = records.SelectMany(record => record.Ballots).GroupBy(ballot => ballot.Type, StringComparer.Ordinal);
        var ballots = ofTypes.Select(ofType => ofType.Aggregate((one, other) => one.Join(other)));
        var clock = records.Aggregate(DotSet.Empty, (all, record) => all.Union(record.Clock));
        return new VotingRecord([.. ballots], clock);
    }
}

/// <summary>Which <see cref="VotingRecord"/> a reply shall have. The numbers are on the wire.</summary>
internal enum WantedRecord
{
    None = 0,

    /// <summary>For a recovery: only the own record. With more, two restarted voters could wait for a lost change forever.</summary>
    Own = 1,

    /// <summary>For a reconfiguration: also the records that a restarted voter has received, but not adopted yet.</summary>
    WithOwed = 2,
}

/// <summary>What the sender can do as a voter.</summary>
/// <param name="IsFilled">False while it is a new primary that is getting its data.</param>
/// <param name="MayLead">False if its disk is slow or full.</param>
internal readonly record struct Readiness(bool IsFilled, bool MayLead)
{
    public static readonly Form<Readiness> Form =
        Fields(Flag, Flag, (isFilled, mayLead) => new Readiness(isFilled, mayLead), ready => (ready.IsFilled, ready.MayLead));
}

/// <summary>The receiver joins the sender's groups with its own, and answers with <see cref="VotersReply"/> when that is durable.</summary>
/// <param name="Call">The sender's number for the round; 0 if it only compares what the two know.</param>
/// <param name="State">The sender's state. A promise or a successor in it is a prepare or an accept of Paxos.</param>
/// <param name="Wanted">The record that the reply shall have.</param>
/// <param name="Handover">What a future voter must adopt; null in other requests.</param>
internal sealed record VotersRequest(ulong Call, VoterState State, WantedRecord Wanted = WantedRecord.None, VotingRecord? Handover = null)
    : CallMessage(Call)
{
    public static readonly Form<VotersRequest> Form = Fields(
        Varint, VoterState.Form, Number(0, (int)WantedRecord.WithOwed, "the kind of a record"), VotingRecord.Form, Readiness.Form,
        (call, state, wanted, handover, ready) => new VotersRequest(call, state, (WantedRecord)wanted, handover) { Readiness = ready },
        m => (m.Call, m.State, (int)m.Wanted, m.Handover, m.Readiness));

    public Readiness Readiness { get; init; }
}

/// <summary>The durable state of a replica after a <see cref="VotersRequest"/>.</summary>
/// <param name="Call">From the request.</param>
/// <param name="State">The state.</param>
/// <param name="Ring">The version of the ring that its node sees.</param>
/// <param name="Record">Null unless the request wants it.</param>
internal sealed record VotersReply(ulong Call, VoterState State, long Ring, VotingRecord? Record) : CallMessage(Call)
{
    private static readonly Form<(bool IsRecovered, bool HasHandover)> Flags =
        Fields(Flag, Flag, (isRecovered, hasHandover) => (isRecovered, hasHandover), flags => flags);

    public static readonly Form<VotersReply> Form = Fields(
        Varint, VoterState.Form, Long, VotingRecord.Form, Flags, Readiness.Form, ArrayOf(FirstConfiguration.NForm),
        (call, state, ring, record, flags, ready, nVals) => new VotersReply(call, state, ring, record)
        {
            IsRecovered = flags.IsRecovered,
            HasHandover = flags.HasHandover,
            Readiness = ready,
            NVals = nVals,
        },
        m => (m.Call, m.State, m.Ring, m.Record, (m.IsRecovered, m.HasHandover), m.Readiness, m.NVals));

    /// <summary>The n_vals that its node knows.</summary>
    public ImmutableArray<int> NVals { get; init; } = [];

    /// <summary>False while its disk may be an old copy.</summary>
    public bool IsRecovered { get; init; }

    /// <summary>True if it has adopted the handover of the request.</summary>
    public bool HasHandover { get; init; }

    public Readiness Readiness { get; init; }
}
