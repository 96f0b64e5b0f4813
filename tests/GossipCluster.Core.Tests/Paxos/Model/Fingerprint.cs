using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>A hash of 64 bits by which the search recognizes a state. It ignores the numbers of calls, and the order of votes.</summary>
internal static class Fingerprint
{
    public static ulong Of(ModelCluster cluster)
    {
        var history = cluster.History;
        var hash = Mix(OfDisks(cluster), cluster.FaultCount, cluster.HasPlainWrite ? 1 : 0);
        hash = Mix(hash, history.Joined, history.Discarded, history.Acknowledged, history.FirstId, cluster.LostConfiguration.Id);
        foreach (var (change, seen, isCurrent) in history.Drafts) hash += Mix(1, change, seen, isCurrent ? 1 : 0);
        foreach (var request in cluster.LateRequests) hash += Of(request);
        foreach (var node in cluster.Nodes)
        {
            hash = Mix(hash, node.TermCount, node.BatchCount, node.DraftCount, node.AttemptCount, node.CrashCount, node.MustSee);
            hash = Mix(hash, (long)Of(node.Proposer), (long)Of(node.Attempt), (long)Of(node.AttemptRequest));
            foreach (var report in node.Reports) hash += Mix(2, Of(report.Name), (long)report.Disk);
        }

        return hash;
    }

    /// <summary>Of what would remain if all nodes restarted.</summary>
    public static ulong OfDisks(ModelCluster cluster)
    {
        var hash = cluster.Loser is { } loser ? (ulong)Of(loser) : 0;
        foreach (var node in cluster.Nodes)
            hash = Mix(hash, Of(node.Voters), Of(node.Ballot), Of(node.Clock), node.SeesNewRing ? 1 : 0, node.HasStarted ? 1 : 0);
        return hash;
    }

    private static ulong Of(ProposerState state)
    {
        var flags = (state.IsLeading ? 1 : 0) + (state.IsInSync ? 2 : 0);
        var hash = Mix(3, Of(state.Term), state.QuorumId, state.Sequence, flags, Of(state.Batch));
        if (state.Phase is not ProposerPhase.Asking { Round: var round }) return hash;

        hash = Mix(hash, Of(round.Request));
        foreach (var (from, vote) in round.Votes) hash += Of(from, vote, round.Request.Step);
        if (state.Phase is not ProposerPhase.Confirming barrier) return hash;
        return Mix(hash, Of(barrier.Clock), barrier.Early is null ? 0 : 1, barrier.Early?.Acceptance is null ? 0 : 1);
    }

    /// <summary>Only the votes of a prepare and of a barrier have content that the proposer reads.</summary>
    private static ulong Of(NodeName from, Vote vote, VoteStep step) =>
        step <= VoteStep.Barrier ? Mix(4, Of(from), Of(vote.Ballot), Of(vote.Clock)) : Mix(4, Of(from));

    private static ulong Of(ReconfigurationState? state)
    {
        if (state is null) return 0;
        var hash = Mix(5, state.Old.Id, Of(state.Term), (long)state.Phase, state.Members?.Length ?? 0);
        foreach (var (from, reply) in state.Replies) hash += Mix(6, Of(from), (long)reply.State.Disk, Of(reply.Record));
        return hash;
    }

    private static ulong Of(OpenRequest? request) => request?.Message switch
    {
        VoteRequest vote => Mix(7, Of(vote), request.Early is { } early ? Of(early.Request) : 0),
        VotersRequest voters => Mix(8, Of(request.From), Of(voters.State), (long)voters.Wanted, Of(voters.Handover)),
        _ => 0,
    };

    private static long Of(VoteRequest request) =>
        (long)Mix(9, request.QuorumId, (long)request.Step, Of(request.Ballot), Of(request.Basis));

    private static long Of(VotingRecord? record) =>
        record is null ? 0 : (long)Mix(10, Of(record.Clock), Of(record.Ballots is [var ballot] ? ballot : null));

    private static long Of(VoterState state)
    {
        var group = state.Groups[0];
        var accepted = group.Accepted is { } next ? (long)Mix(11, Of(next.Term), Of(next.Configuration)) : 0;
        return (long)Mix(12, (long)state.Disk, Of(group.Configuration), Of(group.Promise ?? default), accepted);
    }

    private static long Of(Configuration configuration)
    {
        var hash = Mix(13, configuration.Number, configuration.Id, configuration.Founded is [var first] ? first.Id : 0);
        foreach (var voter in configuration.Voters) hash += Mix(14, Of(voter.Name), (long)voter.Disk);
        return (long)hash;
    }

    private static long Of(Ballot? ballot) => ballot is null ? 0 : (long)Mix(15, Of(ballot.Promise), Of(ballot.Slot));

    private static long Of(Proposal? slot) => slot is null ? 0 : (long)Mix(16, Of(slot.Term), slot.Sequence, Of(slot.Dots));

    private static long Of(Term term) =>
        term.Number == 0 ? 0 : (term.Number << 16) + (Of(term.Proposer.Node) << 8) + (long)term.Proposer.Generation;

    private static long Of(DotSet dots) => History.MaskOf(dots);

    private static long Of(NodeName name) => ModelCluster.IndexOf(name) + 1;

    /// <summary>Each step is the finalizer of SplitMix64.</summary>
    private static ulong Mix(ulong hash, params ReadOnlySpan<long> values)
    {
        foreach (var value in values)
        {
            hash = (hash * 0x9E3779B97F4A7C15) + (ulong)value + 1;
            hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9;
            hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EB;
            hash ^= hash >> 31;
        }

        return hash;
    }
}
