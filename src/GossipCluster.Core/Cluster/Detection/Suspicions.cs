using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>The members that rumours accuse, and how long each has to refute that.</summary>
/// <remarks>
/// As in Lifeguard (Dadgar, Phillips, Currey, 2018), the time shrinks with each confirmation, and stands still while this node is stalled.
/// </remarks>
internal sealed class Suspicions(LinkTerms terms)
{
    /// <summary>Further confirmations do not shorten the time. It is then <see cref="LinkTerms.SilenceMax"/>.</summary>
    public const int ConfirmationsMax = 4;

    private readonly Dictionary<NodeName, long> _epochs = [];
    private readonly Dictionary<NodeName, Suspicion> _all = [];
    private readonly List<Suspicion> _running = [];

    public long EpochOf(NodeName node) => _epochs.GetValueOrDefault(node);

    /// <summary>0 for a member that is not suspected.</summary>
    public int ConfirmationsOf(NodeName node) => _all.GetValueOrDefault(node)?.Confirmations ?? 0;

    /// <summary>A member has restarted. If its clock was set back, its epoch is lower than before.</summary>
    public void Meet(NodeName node, long incarnation)
    {
        _epochs[node] = incarnation;
        Clear(node);
    }

    /// <summary>Returns false if the rumour is outdated, or says nothing new about a member that is alive.</summary>
    public bool Learn(Rumour rumour)
    {
        var known = EpochOf(rumour.Node);
        if (rumour.Epoch < known || (rumour.Epoch == known && rumour.Confirmations == 0)) return false;
        if (rumour.Epoch > known) Meet(rumour.Node, rumour.Epoch);
        if (rumour.Confirmations == 0) return true;

        if (!_all.TryGetValue(rumour.Node, out var suspicion))
        {
            suspicion = new Suspicion(rumour.Node);
            _all.Add(rumour.Node, suspicion);
            _running.Add(suspicion);
        }

        suspicion.Confirmations = Math.Min(ConfirmationsMax, suspicion.Confirmations + rumour.Confirmations);
        return true;
    }

    /// <summary>Ends the suspicion against a member. Returns false if there is none.</summary>
    public bool Clear(NodeName node)
    {
        if (!_all.Remove(node, out var suspicion)) return false;
        _running.Remove(suspicion);
        return true;
    }

    /// <summary>Lets time pass. Returns the members whose time to refute has ended. They stay suspected until they answer.</summary>
    public IReadOnlyList<NodeName> Advance(TimeSpan step)
    {
        if (_running.Count == 0) return [];
        foreach (var suspicion in _running) suspicion.Age += step;

        NodeName[] overdue = [.. _running.Where(IsOverdue).Select(suspicion => suspicion.Node)];
        _running.RemoveAll(IsOverdue);
        return overdue;
    }

    private bool IsOverdue(Suspicion suspicion) => suspicion.Age >= terms.SilenceMax * ConfirmationsMax / suspicion.Confirmations;

    private sealed class Suspicion(NodeName node)
    {
        public NodeName Node => node;

        public int Confirmations { get; set; }

        public TimeSpan Age { get; set; }
    }
}
