using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using static GossipCluster.Core.Tests.Paxos.Model.ModelCluster;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>All that can happen next in a cluster, within the bounds.</summary>
internal sealed class Moves(ModelCluster cluster, Bounds bounds)
{
    private static readonly NodeName[][] PlainWrites =
        [[Names[0]], [Names[1]], [Names[2]], [Names[0], Names[1]], [Names[0], Names[2]], [Names[1], Names[2]]];

    private readonly List<Action<ModelCluster>> _moves = [];

    private bool MayFail => cluster.FaultCount < bounds.FaultsMax;

    public List<Action<ModelCluster>> Find()
    {
        foreach (var node in cluster.Nodes.Where(node => node.HasStarted))
        {
            AddOfProposer(node, node.Name);
            AddOfReconfiguration(node, node.Name);
            AddExchanges(node);
            if (MayFail && HasMemory(node)) AddFault(next => next.Crash(node.Name));
            var mayLoseDisk = cluster.Loser is null && Bounds.Allows(bounds.LostDisk, node.Name, doneCount: 0);
            if (mayLoseDisk) _moves.Add(next => next.LoseDisk(node.Name));
        }

        if (MayFail) AddLateRequests();
        if (bounds.Attempts.Length > 0 && !bounds.KeepsRing) AddRingChanges();
        if (bounds.HasPlainWrite && !cluster.HasPlainWrite)
        {
            foreach (var primaries in PlainWrites) _moves.Add(next => next.WritePlain(primaries));
        }

        return _moves;
    }

    /// <summary>A crash of another node would change nothing.</summary>
    private static bool HasMemory(ModelNode node) => node.Proposer.Term.Number > 0 || node.Attempt is not null || !node.Reports.IsEmpty;

    private void AddOfProposer(ModelNode node, NodeName name)
    {
        var mayBeginTerm = Bounds.Allows(bounds.Terms, name, node.TermCount);
        var mayBegin = node.Proposer.IsLeading ? Bounds.Allows(bounds.Batches, name, node.BatchCount) : mayBeginTerm;
        if (mayBegin && cluster.MayPropose(name)) _moves.Add(next => next.Propose(name));
        if (cluster.HasWonRound(name)) _moves.Add(next => next.Advance(name));

        // Without a further term, a proposer that gives up is like one that waits for ever.
        if (mayBeginTerm && (node.Proposer.IsLeading || node.ProposerRequest is not null)) _moves.Add(next => next.StepDown(name));
        if (node.ProposerRequest is not { } request) return;

        var round = ((ProposerPhase.Asking)node.Proposer.Phase).Round;
        AddDeliveries(request, to => round.VoteOf(to) is not null);
    }

    private void AddOfReconfiguration(ModelNode node, NodeName name)
    {
        var mayBegin = Bounds.Allows(bounds.Attempts, name, node.AttemptCount);
        if (mayBegin && cluster.MayReconfigure(name)) _moves.Add(next => next.Reconfigure(name));
        if (cluster.HasWonAttemptRound(name)) _moves.Add(next => next.AdvanceAttempt(name));
        if (node.AttemptRequest is { } request) AddDeliveries(request, to => node.Attempt!.Replies.Any(reply => reply.From == to));
    }

    private void AddDeliveries(OpenRequest request, Func<NodeName, bool> hasAnswered)
    {
        foreach (var to in request.To.Where(to => cluster[to].HasStarted))
        {
            if (!hasAnswered(to)) _moves.Add(next => next.Deliver(request, to));
            if (MayFail && to != request.From) AddFault(next => next.Deliver(request, to, losesReplies: true));
        }
    }

    /// <summary>Nodes fetch data for a round of one of them. They send a new configuration or a new disk at any time.</summary>
    private void AddExchanges(ModelNode from)
    {
        foreach (var to in cluster.Nodes.Where(to => to.HasStarted && to.Name != from.Name))
        {
            var isInRound = (from.ProposerRequest ?? from.AttemptRequest ?? to.ProposerRequest ?? to.AttemptRequest) is not null;
            if (isInRound && to.Voters.Disk != 0 && !to.Has(from.Clock)) _moves.Add(next => next.Sync(from.Name, to.Name));

            var isNewer = from.Group.Configuration.Number > to.Group.Configuration.Number;
            var hasNewDisk = from.Name == Names[3] || from.Name == cluster.Loser;
            var wantsDisk = hasNewDisk && Bounds.Allows(bounds.Attempts, to.Name, to.AttemptCount);
            if (isNewer || wantsDisk) _moves.Add(next => next.Compare(from.Name, to.Name));
        }
    }

    private void AddLateRequests()
    {
        foreach (var request in cluster.LateRequests)
        {
            foreach (var to in request.To.Where(to => to != request.From && cluster[to].HasStarted))
                AddFault(next => next.Deliver(request, to));
        }
    }

    private void AddRingChanges()
    {
        var behind = OldPrimaries.Where(name => !cluster[name].SeesNewRing).ToList();
        var punctual = behind.FindAll(name => !Bounds.Allows(bounds.Lagging, name, doneCount: 0));
        if (punctual.Count > 0)
        {
            _moves.Add(next => punctual.ForEach(next.SeeNewRing));
            return;
        }

        foreach (var name in behind) _moves.Add(next => next.SeeNewRing(name));
        if (!cluster.Nodes[3].HasStarted) _moves.Add(next => next.StartNewcomer());
    }

    private void AddFault(Action<ModelCluster> fault) => _moves.Add(next =>
    {
        next.FaultCount++;
        fault(next);
    });
}
