using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Decides when a voter compares its state with another node: at once after a change, and otherwise seldom.</summary>
/// <remarks>Each node sends its own changes, so a repetition only replaces a lost message.</remarks>
internal sealed class Comparisons(VoterReplica replica)
{
    // Less than the time between two reviews, so that a timer that fires a little early does not cost a whole one.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(750);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    private readonly Dictionary<NodeName, (TimeSpan At, TimeSpan Pause)> _sent = [];
    private List<NodeName> _due = [];
    private Summary _summary;

    /// <summary>True while a comparison waits for the backlog of its node.</summary>
    public bool IsBusy => _due.Count > 0;

    private TimeSpan Now => replica.Shard.Now;

    /// <summary>Names the nodes that may know more, and compares with those whose turn it is.</summary>
    public void Review(IReadOnlyCollection<NodeName> nodes)
    {
        var summary = new Summary(replica.Shard.View.Ring.Version, replica.ChangeCount, replica.State.Disk, replica.OwnReadiness);
        if (summary != _summary || nodes.Count == 0) _sent.Clear();
        _summary = summary;
        _due = [.. nodes.Where(replica.Shard.Reachable.Contains).Where(IsDue)];
        Continue();
    }

    public void Continue()
    {
        if (!IsBusy) return;
        foreach (var node in _due.FindAll(replica.Backlogs.MayCompare)) Send(node);
    }

    /// <summary>A node is unreachable. It may lose messages, or return with another disk.</summary>
    public void Forget(NodeName node)
    {
        _sent.Remove(node);
        _due.Remove(node);
    }

    private bool IsDue(NodeName node) => !_sent.TryGetValue(node, out var last) || Now >= last.At + last.Pause;

    private void Send(NodeName node)
    {
        var pause = _sent.TryGetValue(node, out var last) ? 2 * last.Pause : FirstPause;
        _sent[node] = (Now, pause < PauseMax ? pause : PauseMax);
        _due.Remove(node);
        replica.CompareWith([node]);
    }

    private readonly record struct Summary(long Ring, int ChangeCount, ulong Disk, Readiness Readiness);
}
