using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>Runs a cluster without further faults: each message between the connected nodes arrives.</summary>
internal sealed class FairRun(ModelCluster cluster, NodeName[] connected)
{
    // A proposer needs at most three rounds for its term or a batch, and each round is sent twice if data is missing.
    private const int DeliveriesMax = 8;
    private const int TurnsMax = 3;

    /// <summary>True if the nodes decide a new command. First all open rounds time out, as they do on real nodes.</summary>
    public bool Decides()
    {
        var answered = cluster.History.Answered;
        foreach (var name in connected) cluster.Crash(name);
        cluster.LateRequests = [];
        for (var turn = 0; turn < TurnsMax; turn++)
        {
            foreach (var name in connected)
            {
                if (cluster[name].SeesNewRing || cluster.AsksMembers || cluster.HasNewNVal) Exchange();
                Lead(name);
                if (cluster.History.Answered != answered) return true;

                if (!cluster.MayReconfigure(name) || cluster.ViewOf(name).AwaitsCopies()) continue;
                cluster.Reconfigure(name);
                FinishAttempt(name);
            }
        }

        return false;
    }

    /// <summary>Continues a proposer until it is idle, or its round cannot be won.</summary>
    public void FinishProposal(NodeName name)
    {
        for (var count = 0; count < DeliveriesMax && cluster[name].ProposerRequest is { } request; count++)
        {
            foreach (var to in Receivers(request).Where(to => !HasVoted(name, request, to))) cluster.Deliver(request, to);
            if (cluster.HasWonRound(name)) cluster.Advance(name);
            else if (!TryFetch(name)) return;
        }
    }

    /// <summary>Continues a reconfiguration until it has ended, or its round cannot be won.</summary>
    public void FinishAttempt(NodeName name)
    {
        for (var count = 0; count < DeliveriesMax && cluster[name].AttemptRequest is { } request; count++)
        {
            foreach (var to in Receivers(request).Where(to => !HasAgreed(name, request, to))) cluster.Deliver(request, to);
            if (cluster.HasWonAttemptRound(name)) cluster.AdvanceAttempt(name);
            else if (!TryFetch(name)) return;
        }
    }

    /// <summary>The nodes compare their configurations.</summary>
    public void Exchange()
    {
        foreach (var from in connected)
        {
            foreach (var to in connected) cluster.Compare(from, to);
        }
    }

    private void Lead(NodeName name)
    {
        if (!cluster.MayPropose(name)) return;
        cluster.Propose(name);
        FinishProposal(name);
        if (cluster[name].Proposer is { IsLeading: true, Phase: ProposerPhase.Idle })
        {
            cluster.Propose(name);
            FinishProposal(name);
        }

        cluster.StepDown(name);
    }

    private IEnumerable<NodeName> Receivers(OpenRequest request) => request.To.Where(to => to != request.From && connected.Contains(to));

    /// <summary>Also true once the round has ended.</summary>
    private bool HasVoted(NodeName name, OpenRequest request, NodeName to) => !ReferenceEquals(cluster[name].ProposerRequest, request)
        || ((ProposerPhase.Asking)cluster[name].Proposer.Phase).Round.VoteOf(to) is not null;

    private bool HasAgreed(NodeName name, OpenRequest request, NodeName to) =>
        !ReferenceEquals(cluster[name].AttemptRequest, request) || cluster[name].Attempt!.Replies.Any(reply => reply.From == to);

    /// <summary>Syncs a node with the others that hold a replica. Returns false if none lacked anything.</summary>
    private bool TryFetch(NodeName name)
    {
        var peers = connected.Where(peer => cluster[peer].Voters.Disk != 0).ToList();
        if (peers.TrueForAll(peer => cluster[peer].Clock.Equals(cluster[name].Clock))) return false;

        foreach (var peer in peers) cluster.Sync(peer, name);
        foreach (var peer in peers) cluster.Sync(name, peer);
        return true;
    }
}
