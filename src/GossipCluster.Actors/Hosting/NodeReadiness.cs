using System.Collections.Immutable;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Hosting;

/// <summary>Decides when a node is ready for requests, and what it reports about itself.</summary>
/// <remarks>
/// A node that has just started reaches nobody yet, and would treat all others as unreachable. So it is ready only when it reaches all ring members, or has waited for as long as
/// it takes to find a node unreachable. Otherwise its first "not found" would depend on one disk only.
/// </remarks>
internal sealed class NodeReadiness(LocalNode node)
{
    private readonly HashSet<NodeName> _reachable = [];
    private ImmutableDictionary<string, long> _lostAt = ImmutableDictionary<string, long>.Empty;

    /// <summary>Null until the metadata actor has sent one.</summary>
    public ClusterView? View { get; private set; }

    /// <summary>Nodes that links reach.</summary>
    public IReadOnlyCollection<NodeName> Reachable => _reachable;

    /// <summary>What the node is doing before its shards run, as a sentence; empty afterwards.</summary>
    public string Progress { get; set; } = string.Empty;

    /// <summary>Why the disk accepts no writes, as a sentence; empty if it does.</summary>
    public string DiskTrouble { get; set; } = string.Empty;

    /// <summary>True from the moment in which the node may accept requests. It stays true when peers become unreachable later.</summary>
    public bool IsReady { get; private set; }

    public void SetView(ClusterView view)
    {
        View = view;
        Check(isWaitOver: false);
    }

    public void SetReachable(NodeName peer, bool isReachable)
    {
        if (isReachable) _reachable.Add(peer);
        else _reachable.Remove(peer);
        _lostAt = isReachable ? _lostAt.Remove(peer.Text) : _lostAt.SetItem(peer.Text, TimeProvider.System.GetTimestamp());
        Check(isWaitOver: false);
    }

    /// <summary>The node has waited long enough for ring members that it does not reach.</summary>
    public void EndWait() => Check(isWaitOver: true);

    /// <summary>The status for clients and operators.</summary>
    /// <param name="hasShards">The shards run.</param>
    /// <param name="waitingFor">What keeps the node out of the ring.</param>
    public NodeStatus Status(bool hasShards, string waitingFor)
    {
        var progress = Progress.Length > 0 ? Progress
            : View is not { Serves: true } ? waitingFor
            : !IsReady ? "Waiting for the other nodes to become reachable." : string.Empty;
        return new NodeStatus(node.Name.Text, View is { IsRingKnown: true }, hasShards && IsReady, progress, View is null ? [] : [.. View.Ring.Members.Select(member => StatusOf(member.Name))])
        {
            HasLeft = View is { HasLeft: true },
            DiskTrouble = DiskTrouble,
            Reachable = [.. _reachable.Select(peer => peer.Text)],
            LostAt = _lostAt,
        };
    }

    private void Check(bool isWaitOver) =>
        IsReady |= View is { Serves: true } view && (isWaitOver || view.Ring.Members.All(member => member.Name == node.Name || _reachable.Contains(member.Name)));

    private MemberStatus StatusOf(NodeName member)
    {
        if (member == node.Name) return new MemberStatus(member.Text, true, node.Http, node.Remote.ToString());
        var facts = View!.Peers.GetValueOrDefault(member);
        return new MemberStatus(member.Text, _reachable.Contains(member), facts?.Http, facts?.Remote.ToString());
    }
}
