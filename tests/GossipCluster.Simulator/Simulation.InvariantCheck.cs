using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <content>
/// Checks that the invariant check of running replicas reports nothing if no rule is broken, whatever happens in the meantime.
/// </content>
internal sealed partial class Simulation
{
    private readonly List<(SimNode Node, int Incarnation, int Partition, InvariantCheck InvariantCheck)> _invariantChecks = [];

    /// <summary>The rules that an invariant check found broken.</summary>
    public HashSet<KernelRule> Broken { get; } = [];

    /// <summary>Every node checks its own replicas and asks its peers. The checks continue between the steps of the run.</summary>
    private void BeginInvariantChecks()
    {
        foreach (var node in _nodes.Where(node => node.IsAlive))
        {
            for (var partition = 0; partition < Plan.Partitions; partition++)
            {
                if (InvariantCheck.TryBegin(node.Protocols[partition]) is not { } invariantCheck) continue;
                foreach (var peer in invariantCheck.Peers.Select(Node).Where(peer => peer.IsAlive))
                {
                    var protocol = peer.Protocols[partition];
                    var reply = new PeerMessage.StampReply(0, protocol.Commit.Stamp, protocol.Replica.ComparableRoot, 0);
                    invariantCheck.Receive(peer.Name, reply);
                }

                _invariantChecks.Add((node, node.Incarnation, partition, invariantCheck));
            }
        }
    }

    private void ContinueInvariantChecks()
    {
        _invariantChecks.RemoveAll(running => running.Node.Incarnation != running.Incarnation);
        foreach (var (node, _, partition, invariantCheck) in _invariantChecks)
        {
            invariantCheck.Step(checksMax: 2);
            if (!invariantCheck.IsWalked) continue;
            invariantCheck.End();
            foreach (var violation in invariantCheck.Violations) Broken.Add(violation.Rule);

            if (Plan.Mutant != Mutant.None) continue;
            Checks.None(
                Promise.NoFalseAlarms,
                invariantCheck.Violations,
                violation => IsLoss(violation, partition),
                violation => $"{node.Name}/{partition} reports {violation}");
        }

        _invariantChecks.RemoveAll(running => running.InvariantCheck.IsWalked);
    }

    /// <summary>True if the check is right: a node with an older disk lacks what it had reported.</summary>
    private bool IsLoss(Violation violation, int partition) => violation is { Rule: KernelRule.CountedIsThere, Peer: { } peer }
        && Lost.On(Node(peer), partition).Overlaps(Oracles[partition].Present(violation.Dots));
}
