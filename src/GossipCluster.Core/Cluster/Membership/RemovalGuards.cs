using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>Checks each <see cref="RemovalGuard"/> for the region of one node, at one moment.</summary>
internal sealed class RemovalGuards
{
    private readonly NodeName _self;
    private readonly RemovalView _view;
    private readonly IReadOnlyDictionary<NodeName, RemovalReport> _reports;
    private readonly RemovalRules _rules;
    private readonly ImmutableArray<RingMember> _members;
    private MemoryEstimator? _estimator;

    /// <param name="self">This node: a member of the region, or a node that was removed from it.</param>
    /// <param name="region">Its region.</param>
    /// <param name="view">What it knows.</param>
    /// <param name="reports">The recent reports of other nodes.</param>
    /// <param name="rules">Which guards apply.</param>
    public RemovalGuards(
        NodeName self, string region, RemovalView view, IReadOnlyDictionary<NodeName, RemovalReport> reports, RemovalRules rules)
    {
        _self = self;
        _view = view;
        _reports = reports;
        _rules = rules;
        _members = [.. view.Ring.Members.Where(member => member.Region == region)];
        Peers = [.. Names.Where(name => name != self && Reaches(name))];
        Missed = [.. Names.Where(name => !Reaches(name))];
        Candidates = [.. Names.Select(voter => RemovalVote.OpenOf(view.Table, voter)).OfType<NodeName>().Distinct().Order()];
    }

    /// <summary>The other members of the region that are reachable, by name.</summary>
    public ImmutableArray<NodeName> Peers { get; }

    /// <summary>The members of the region that are unreachable, by name.</summary>
    public ImmutableArray<NodeName> Missed { get; }

    /// <summary>The members against which a vote is open, by name.</summary>
    public ImmutableArray<NodeName> Candidates { get; }

    public bool ReachesMajority => IsMajority(_members.Length - Missed.Length);

    private IEnumerable<NodeName> Names => _members.Select(member => member.Name);

    public bool IsMajority(int count) => 2 * count > _members.Length || !_rules.Applies(RemovalGuard.Minority);

    public bool Reaches(NodeName node) => node == _self || _view.Reachable.Contains(node);

    /// <summary>The members whose vote against a candidate is open, by name.</summary>
    public IReadOnlyList<NodeName> VotersFor(NodeName candidate) =>
        [.. Names.Where(voter => RemovalVote.OpenOf(_view.Table, voter) == candidate)];

    /// <summary>True if a majority reports this ring, and no member reports another one. So this node has missed no removal.</summary>
    public bool IsRingCurrent()
    {
        var versions = Peers.Where(_reports.ContainsKey).Select(peer => _reports[peer].RingVersion).ToList();
        var own = _view.Ring.Contains(_self) ? 1 : 0;
        return IsMajority(versions.Count + own) && versions.TrueForAll(version => version == _view.Ring.Version);
    }

    /// <summary>The first node of the region that is known to move data or to see another ring; null if there is none.</summary>
    public NodeName? FindMoving()
    {
        if (_view.IsMoving) return _self;
        return FirstOf(Peers.Where(peer =>
            _reports.TryGetValue(peer, out var report) && (report.IsMoving || report.RingVersion != _view.Ring.Version)));
    }

    /// <summary>The first guard that holds back the removal of a member; null if there is none.</summary>
    /// <param name="dead">An unreachable member of the region.</param>
    /// <param name="isDue">False leaves out the guards that usually hold for only a moment.</param>
    public RemovalHold? FindHold(NodeName dead, bool isDue)
    {
        var holds = isDue ? LastingHolds(dead).Concat(PassingHolds(dead)) : LastingHolds(dead);
        return holds.FirstOrDefault(hold => _rules.Applies(hold.Guard));
    }

    /// <summary>All guards that hold back the removal of a member until something is repaired.</summary>
    public IEnumerable<RemovalHold> LastingHolds(NodeName dead)
    {
        if (!ReachesMajority) yield return new(RemovalGuard.Minority, $"{_self} does not reach a majority of the members");

        var copies = _view.NVals.Max();
        if (_members.Length <= copies)
            yield return new(RemovalGuard.TooFewMembers, $"too few members would remain for {copies} copies of each key");

        var zone = _view.Ring.Find(dead)!.Zone;
        if (!_members.Any(member => member.Zone == zone && Reaches(member.Name)))
            yield return new(RemovalGuard.WholeZone, $"no other member of its zone '{zone}' is reachable");

        foreach (var n in _view.NVals.Where(n => LacksMajority(dead, n)))
            yield return new(RemovalGuard.PartitionMajority, $"some of its keys with n_val {n} have no reachable majority of their copies");

        if (ShortageWithout(dead) is { } shortage) yield return new(RemovalGuard.Memory, shortage);
    }

    private static NodeName? FirstOf(IEnumerable<NodeName> nodes) => nodes.Select(node => (NodeName?)node).FirstOrDefault();

    private IEnumerable<RemovalHold> PassingHolds(NodeName dead)
    {
        foreach (var node in _view.Unmeasured.Where(node => node == _self || Peers.Contains(node)))
            yield return new(RemovalGuard.Memory, $"{node} has not reported its memory yet");

        foreach (var peer in Peers.Where(peer => _reports.GetValueOrDefault(peer)?.Missed.Contains(dead) != true))
            yield return new(RemovalGuard.Unconfirmed, $"{peer} may still reach it, or has remove-dead-after off");

        if (FindMoving() is { } moving)
            yield return new(RemovalGuard.Handoff, $"{moving} has not finished the last change of the ring");

        // A node keeps its vote. One that has not voted follows the others, so that their votes do not split.
        if ((RemovalVote.OpenOf(_view.Table, _self) ?? FirstOf(Candidates)) is { } other && other != dead)
            yield return new(RemovalGuard.OtherRemoval, $"the members have begun to remove {other}");
    }

    /// <summary>A removal moves no data in other regions, so their members do not count.</summary>
    private string? ShortageWithout(NodeName dead)
    {
        if (!_view.Ring.TryWithout(dead, out var after, out _)) return null;
        _estimator ??= new MemoryEstimator(_view.Ring, _view.Memory, Reaches);
        var region = Names.ToHashSet();
        var nodes = _estimator.After(after).Nodes.Where(node => region.Contains(node.Name));
        return new MemoryEstimate([.. nodes]).Shortage;
    }

    /// <summary>The removal replaces only the dead primary, so a partition that has a reachable majority now keeps it.</summary>
    private bool LacksMajority(NodeName dead, int n)
    {
        for (var partition = 0; partition < _view.Ring.PartitionCount; partition++)
        {
            var primaries = _view.Ring.PreferenceList(partition).RegionsFor(dead).First().Take(n).ToList();
            if (primaries.Contains(dead) && 2 * primaries.Count(Reaches) <= primaries.Count) return true;
        }

        return false;
    }
}
