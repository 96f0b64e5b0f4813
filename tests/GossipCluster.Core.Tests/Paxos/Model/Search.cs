using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>The number of states that a search has visited, and the run that breaks a promise; null if there is none.</summary>
internal sealed record SearchResult(int StateCount, string? Counterexample);

/// <summary>Visits every state that the cluster can reach within the bounds (docs/deciding.md#how-it-is-checked).</summary>
internal sealed class Search(Bounds bounds, DecisionRules decisionRules, ReconfigurationRules reconfigurationRules)
{
    private readonly HashSet<ulong> _visited = [];
    private readonly HashSet<ulong> _live = [];

    public SearchResult Run(CancellationToken cancel)
    {
        var open = new Stack<(ModelCluster Cluster, Path? Path)>([(Start(), null)]);
        while (open.TryPop(out var state))
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var move in new Moves(state.Cluster, bounds).Find())
            {
                var next = state.Cluster.Copy();
                var path = new Path(state.Path, move);
                try
                {
                    if (Visit(next, move)) open.Push((next, path));
                }
                catch (Exception broken) when (broken is BrokenPromiseException or BrokenInvariantException)
                {
                    return new SearchResult(_visited.Count, $"{string.Join('\n', Replay(path))}\n{broken.Message}");
                }
            }
        }

        return new SearchResult(_visited.Count, Counterexample: null);
    }

    private ModelCluster Start()
    {
        var cluster = new ModelCluster(decisionRules, reconfigurationRules)
        {
            DraftsEarly = bounds.HasPlainWrite,
            AsksMembers = bounds.IsNew || bounds.LostDisk.Length > 0,
            HasNewNVal = bounds.HasNewNVal,
        };
        if (bounds.IsNew) Array.ForEach(ModelCluster.OldPrimaries, cluster.Empty);
        else OpenTerm(cluster);
        return cluster;
    }

    /// <summary>A has opened its term, and all voters know that. To be in sync for an early draft, it has also decided a batch.</summary>
    private void OpenTerm(ModelCluster cluster)
    {
        var leader = ModelCluster.Names[0];
        for (var count = bounds.HasPlainWrite ? 2 : 1; count > 0; count--)
        {
            cluster.Propose(leader);
            new FairRun(cluster, ModelCluster.OldPrimaries).FinishProposal(leader);
        }

        cluster.ResetCounts();
    }

    /// <summary>Returns false if the move leads to a known state.</summary>
    private bool Visit(ModelCluster cluster, Action<ModelCluster> move)
    {
        move(cluster);
        if (cluster.FaultCount == bounds.FaultsMax) cluster.LateRequests = [];
        if (!_visited.Add(Fingerprint.Of(cluster))) return false;

        if (_live.Add(Fingerprint.OfDisks(cluster)))
        {
            var involved = cluster.Nodes.Any(node => node.SeesNewRing) ? ModelCluster.Names : ModelCluster.OldPrimaries;
            foreach (var silent in involved.Where(name => !IsNeeded(cluster, name))) RequireDecision(cluster.Copy(), silent);
            if (cluster.AsksMembers) RequireDecision(cluster.Copy(), silent: null);
        }

        return true;
    }

    /// <summary>A first configuration needs all members. A lost disk is the one tolerated fault until it has a successor.</summary>
    private static bool IsNeeded(ModelCluster cluster, NodeName name)
    {
        var known = cluster.Nodes.Where(node => node.Name != name).Select(node => node.Group.Configuration).MaxBy(each => each.Number)!;
        if (known.Number == 0) return true;
        return cluster.Loser is { } loser && loser != name && known.Includes(loser) && known.DiskOf(loser) != cluster.DiskOf(loser);
    }

    /// <summary>Without any one node, the others are a majority of the old and of the new primaries. So they must decide.</summary>
    private static void RequireDecision(ModelCluster cluster, NodeName? silent)
    {
        if (cluster.Nodes.Any(node => node.SeesNewRing))
        {
            foreach (var name in ModelCluster.Names.Where(name => !cluster[name].SeesNewRing)) cluster.SeeNewRing(name);
            cluster.StartNewcomer();
        }

        cluster.Away = silent;
        NodeName[] connected = [.. ModelCluster.Names.Where(name => name != silent && cluster[name].HasStarted)];
        var otherwise = silent is null ? "the nodes never decide again" : $"if {silent} falls silent now, the others never decide again";
        History.Require(new FairRun(cluster, connected).Decides(), otherwise);
    }

    private List<string> Replay(Path last)
    {
        var moves = new Stack<Action<ModelCluster>>();
        for (var path = last; path is not null; path = path.Before) moves.Push(path.Move);

        var cluster = Start();
        cluster.Log = [];
        _ = Xunit.Record.Exception(() =>
        {
            foreach (var move in moves) move(cluster);
        });
        return cluster.Log;
    }

    private sealed record Path(Path? Before, Action<ModelCluster> Move);
}
