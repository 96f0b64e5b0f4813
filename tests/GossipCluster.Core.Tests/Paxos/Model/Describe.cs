using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>The words of transcripts. "2B" is term 2 of B, "b1" is the first draft of B, and "w" is the plain write.</summary>
internal static class Describe
{
    public static string Changes(DotSet dots)
    {
        var mask = History.MaskOf(dots);
        var numbers = Enumerable.Range(1, 62).Where(number => (mask >> number & 1) != 0);
        return $"{{{string.Join(' ', numbers.Select(number => number < 40 ? $"{(char)('a' + (number / 10))}{number % 10}" : "w"))}}}";
    }

    public static string Voters(Configuration configuration)
    {
        var voters = configuration.Voters.Select(voter => voter.Disk == 0 ? $"{voter.Name} (vacant)" : voter.Name.Text);
        return $"configuration {configuration.Number}: {string.Join(' ', voters)}";
    }

    public static string Request(VoteRequest request) => request switch
    {
        { Step: VoteStep.Prepare } => $"prepare {Term(request.Ballot.Promise)}",
        { Step: VoteStep.Barrier, Ballot.Slot: null } => $"barrier {Term(request.Ballot.Promise)}",
        { Step: VoteStep.Barrier } => $"barrier with {Slot(request.Ballot.Slot)}",
        { Step: VoteStep.Accept } => $"accept {Slot(request.Ballot.Slot)} on {Changes(request.Basis)}",
        _ => $"commit {Slot(request.Ballot.Slot)}",
    };

    public static string Answer(VoteRequest request, Vote vote, VoterRole role) => request.Step switch
    {
        _ when vote.Ballot.Promise != request.Ballot.Promise => $"refuses: it has promised {Term(vote.Ballot.Promise)}",
        VoteStep.Commit => $"joins, and has {Changes(vote.Clock)}",
        _ when role == VoterRole.Learner => $"answers as a learner, and has {Changes(vote.Clock)}",
        VoteStep.Prepare => $"promises, and has {Changes(vote.Clock)} and the slot {Slot(vote.Ballot.Slot)}",
        VoteStep.Barrier when vote.Call == request.Call => $"confirms, and has {Changes(vote.Clock)}",
        _ => "accepts",
    };

    public static string Request(VotersRequest request) => (request, request.State.Groups[0]) switch
    {
        ({ Handover: { } handover }, _) => $"take over {Record(handover)}",
        ({ Wanted: WantedRecord.None }, { Accepted: { } next }) => $"accept in {Term(next.Term)} {Voters(next.Configuration)}",
        (_, var group) => $"prepare {Term(group.Promise!.Value)} for a successor of configuration {group.Configuration.Number}",
    };

    public static string Answer(VotersRequest request, VotersReply reply)
    {
        var asked = request.State.Groups[0];
        var own = reply.State.Groups[0];
        if (own.Configuration.Number != asked.Configuration.Number) return $"reports {Voters(own.Configuration)}";
        if (own.Promise != asked.Promise) return $"refuses: it has promised {Term(own.Promise!.Value)}";
        if (request.Handover is not null) return reply.HasHandover ? "takes over" : "cannot take over yet";
        if (reply.Record is not { } record) return "accepts";

        var accepted = own.Accepted is { } next ? $", and has accepted in {Term(next.Term)} {Voters(next.Configuration)}" : "";
        return $"is sealed, and has {Record(record)}{accepted}";
    }

    private static string Record(VotingRecord record) =>
        $"{Changes(record.Clock)} and the slot {Slot(record.Ballots is [var ballot] ? ballot.Slot : null)}";

    private static string Slot(Proposal? slot) => slot is null ? "none" : $"{Term(slot.Term)}.{slot.Sequence} {Changes(slot.Dots)}";

    private static string Term(Term term) => $"{term.Number}{term.Proposer.Node}";
}
