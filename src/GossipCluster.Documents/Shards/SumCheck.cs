using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Documents.Shards;

/// <summary>Makes sure that a scan of one partition misses no value that only a merge gives, such as a sum.</summary>
/// <remarks>
/// If A has added 1 and B has added 2, no index has the 3. But the replica with the <see cref="Greatest"/> clock has the right sum of
/// every key that the others have not changed beyond that clock. So the others name the keys that they have changed.
/// </remarks>
/// <param name="own">This node's replica, which knows the present names of dots.</param>
internal sealed class SumCheck(Replica own)
{
    // What each replica had when it first answered. Later changes are concurrent with the query.
    private readonly Dictionary<NodeName, DotSet> _needed = [];
    private DotSet _named = DotSet.Empty;

    public DotSet Greatest { get; private set; } = DotSet.Empty;

    /// <summary>The first node that has shown the greatest clock; null if all clocks are empty.</summary>
    public NodeName? Holder { get; private set; }

    /// <summary>True if each change of a node is in the greatest clock, or its key was named.</summary>
    public bool Covers(NodeName node) =>
        _needed.TryGetValue(node, out var clock)
        && (ReferenceEquals(clock, Greatest) || own.Resolve(Greatest.Union(_named)).Dominates(own.Resolve(clock)));

    public void Add(NodeName node, DotSet clock, DotSet? named)
    {
        if (!_needed.TryGetValue(node, out var first) || IsRenamed(first, clock)) _needed[node] = clock;
        if (named is not null) _named = _named.Union(named);
        if (clock.Count <= Greatest.Count) return;

        Greatest = clock;
        Holder = node;
    }

    /// <summary>True after a compaction of ids. A node that is no primary never learns the new names of the first clock.</summary>
    private static bool IsRenamed(DotSet first, DotSet present) => present.Count >= first.Count && !present.Dominates(first);
}
