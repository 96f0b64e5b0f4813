using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>All that voters have voted for: their ballots, and the changes that they have joined.</summary>
internal sealed record VotingRecord(IReadOnlyList<Ballot> Ballots, DotSet Clock)
{
    public static readonly Form<VotingRecord?> Form = Optional(Fields(
        ListOf(Ballot.Form), DotSet.Form, (ballots, clock) => new VotingRecord(ballots, clock), record => (record.Ballots, record.Clock)));

    public static VotingRecord Of(Replica replica) => new([.. replica.Ballots.All], replica.Clock);

    public static VotingRecord Join(IReadOnlyList<VotingRecord> records)
    {
        var ofTypes = records.SelectMany(record => record.Ballots).GroupBy(ballot => ballot.Type, StringComparer.Ordinal);
        var ballots = ofTypes.Select(ofType => ofType.Aggregate((one, other) => one.Join(other)));
        var clock = records.Aggregate(DotSet.Empty, (all, record) => all.Union(record.Clock));
        return new VotingRecord([.. ballots], clock);
    }
}

/// <summary>The receiver joins the sender's groups with its own, and answers with <see cref="VotersReply"/> when that is durable.</summary>
/// <param name="Call">The sender's number for the round; 0 if it only compares what the two know.</param>
/// <param name="State">The sender's state. A promise or a successor in it is a prepare or an accept of Paxos.</param>
/// <param name="WantsRecord">True if the reply shall have a <see cref="VotingRecord"/>.</param>
/// <param name="Handover">What a future voter must adopt; null in other requests.</param>
internal sealed record VotersRequest(ulong Call, VoterState State, bool WantsRecord = false, VotingRecord? Handover = null)
    : CoordinationMessage(Call)
{
    public static readonly Form<VotersRequest> Form = Fields(
        Varint, VoterState.Form, Flag, VotingRecord.Form,
        (call, state, wantsRecord, handover) => new VotersRequest(call, state, wantsRecord, handover),
        m => (m.Call, m.State, m.WantsRecord, m.Handover));
}

/// <summary>The durable state of a replica after a <see cref="VotersRequest"/>.</summary>
/// <param name="Call">From the request.</param>
/// <param name="State">The state.</param>
/// <param name="Ring">The version of the ring that its node sees.</param>
/// <param name="IsRecovered">False while its disk may be an old copy.</param>
/// <param name="HasHandover">True if it has adopted the handover of the request.</param>
/// <param name="Record">Null unless the request wants it.</param>
internal sealed record VotersReply(ulong Call, VoterState State, long Ring, bool IsRecovered, bool HasHandover, VotingRecord? Record)
    : CoordinationMessage(Call)
{
    public static readonly Form<VotersReply> Form = Fields(
        Varint, VoterState.Form, Long, Flag, Flag, VotingRecord.Form,
        (call, state, ring, isRecovered, hasHandover, record) => new VotersReply(call, state, ring, isRecovered, hasHandover, record),
        m => (m.Call, m.State, m.Ring, m.IsRecovered, m.HasHandover, m.Record));
}
