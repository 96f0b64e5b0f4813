using System.Collections.Immutable;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Hosting;

/// <summary>Decides when a node is ready for requests, and what it reports about itself.</summary>
/// <remarks>
/// A node that has just started reaches nobody yet, and would treat all others as unreachable. So it is ready only when it reaches all ring members, or has waited for as long as
/// it takes to find a node unreachable. Otherwise its first "not found" would depend on one disk only.
/// <para>Then it probes its shards until they answer promptly. Otherwise the first requests would wait behind the work of the start.</para>
/// </remarks>
internal sealed class NodeReadiness(LocalNode node)
{
    // A machine on which no probe is prompt is slow for good. A node on it is still better than none.
    public const int ProbesMax = 5;

    public static readonly TimeSpan PromptWithin = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<NodeName> _reachable = [];
    private ImmutableDictionary<string, long> _lostAt = ImmutableDictionary<string, long>.Empty;
    private bool _knowsMembers;
    private int _probes;

    /// <summary>Null until the metadata actor has sent one.</summary>
    public ClusterView? View { get; private set; }

    /// <summary>Nodes that links reach.</summary>
    public IReadOnlyCollection<NodeName> Reachable => _reachable;

    /// <summary>What the node is doing before its shards run, as a sentence; empty afterwards.</summary>
    public string Progress { get; set; } = string.Empty;

    /// <summary>Why the disk accepts no writes, as a sentence; empty if it does.</summary>
    public string DiskTrouble { get; set; } = string.Empty;

    /// <inheritdoc cref="NodeStatus.IsDiskShort"/>
    public bool IsDiskShort { get; set; }

    /// <summary>True from the moment in which the node may accept requests. It stays true when peers become unreachable later.</summary>
    public bool IsReady { get; private set; }

    /// <summary>True while only the shards keep the node from being ready.</summary>
    public bool AwaitsShards => _knowsMembers && !IsReady;

    /// <summary>All shards have answered a probe that was sent while the node <see cref="AwaitsShards"/>.</summary>
    public void NoteProbe(TimeSpan took)
    {
        _probes++;
        IsReady |= took <= PromptWithin || _probes >= ProbesMax;
    }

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
            : !_knowsMembers ? "Waiting for the other nodes to become reachable."
            : !IsReady ? "Finishing the work of the start." : string.Empty;
        return new NodeStatus(node.Name.Text, View is { IsRingKnown: true }, hasShards && IsReady, progress, View is null ? [] : [.. View.Ring.Members.Select(member => StatusOf(member.Name))])
        {
            HasLeft = View is { HasLeft: true },
            DiskTrouble = DiskTrouble,
            IsDiskShort = IsDiskShort,
            Reachable = [.. _reachable.Select(peer => peer.Text)],
            LostAt = _lostAt,
        };
    }

    private void Check(bool isWaitOver) =>
        _knowsMembers |= View is { Serves: true } view
            && (isWaitOver || view.Ring.Members.All(member => member.Name == node.Name || _reachable.Contains(member.Name)));

    private MemberStatus StatusOf(NodeName member)
    {
        if (member == node.Name) return new MemberStatus(member.Text, true, node.Http, node.Remote.ToString());
        var facts = View!.Peers.GetValueOrDefault(member);
        return new MemberStatus(member.Text, _reachable.Contains(member), facts?.Http, facts?.Remote.ToString());
    }
}
