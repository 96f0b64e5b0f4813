using GossipCluster.Core.Causality;

namespace GossipCluster.Simulation.Tests;

/// <content>The node's failure detector: slow to detect a cut, and sometimes wrong for a while.</content>
internal sealed partial class SimNode
{
    private readonly HashSet<NodeName> _unreachable = [];
    private readonly HashSet<NodeName> _looks = [];

    // Nodes that were unreachable at any time since this node started to drain.
    private HashSet<NodeName> _suspected = [];

    public bool SuspectsAny => _unreachable.Count > 0;

    public bool Suspects(NodeName other) => _unreachable.Contains(other);

    /// <summary>Corrects wrong results of the detector after a delay.</summary>
    public void Watch()
    {
        if (!IsAlive) return;
        foreach (var other in world.Nodes)
        {
            if (other != this && world.Reaches(this, other.Name) == Suspects(other.Name)) LookAt(other.Name, world.Plan.DetectorDelayMax);
        }
    }

    /// <summary>The detector considers a node unreachable for a while, although it may be reachable.</summary>
    public void Suspect(NodeName other)
    {
        if (!IsAlive || other == Name) return;
        world.Trace($"{Name} suspects {other}");
        Judge(other, reachable: false);
        LookAt(other, 10 * world.Plan.DetectorDelayMax);
    }

    private void LookAt(NodeName other, int millisecondsMax)
    {
        if (millisecondsMax == 0)
        {
            Judge(other, world.Reaches(this, other));
            return;
        }

        if (!_looks.Add(other)) return;
        var incarnation = Incarnation;
        world.After(world.Delay(millisecondsMax), () =>
        {
            if (Incarnation != incarnation) return;
            _looks.Remove(other);
            Judge(other, world.Reaches(this, other));
        });
    }

    private void Judge(NodeName other, bool reachable)
    {
        if (reachable ? !_unreachable.Remove(other) : !_unreachable.Add(other)) return;
        if (!reachable)
        {
            _suspected.Add(other);
            world.Interrupt(this, other);
        }

        Do(shard => shard.SeeReachability(other, reachable));
    }
}
