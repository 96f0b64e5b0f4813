using System.Collections.Immutable;
using System.Numerics;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The nodes that can take part in one operation, as its coordinator sees them: order, roles and reachability.</summary>
/// <remarks>
/// <para>
/// There are at most <see cref="CountMax"/> nodes, so that any set of them fits into one 64-bit word: bit i is the i-th node of the
/// preference list. A coordination then stores a dozen sets in a dozen words, and counts and selects nodes without a loop.
/// </para>
/// <para>
/// If the preference list is longer, the primaries, the coordinator itself, and then the first fallbacks are kept, reachable ones before
/// others. The omitted nodes could matter only if more than 40 reachable nodes failed during one request.
/// </para>
/// Immutable: one object can serve all operations on a partition until reachability changes.
/// </remarks>
public sealed class Candidates
{
    /// <summary>The most nodes that one operation considers.</summary>
    public const int CountMax = 64;

    private readonly ImmutableArray<NodeName> _nodes;

    private Candidates(ImmutableArray<NodeName> nodes, int n, int self, ulong down)
    {
        _nodes = nodes;
        N = n;
        All = nodes.Length == 64 ? ulong.MaxValue : (1UL << nodes.Length) - 1;
        Primaries = All & ((1UL << n) - 1);
        Self = self < 0 ? 0 : 1UL << self;
        Down = down & ~Self;
    }

    /// <summary>n_val: the intended number of replicas, even if the ring has fewer nodes.</summary>
    public int N { get; }

    /// <summary>The set of all nodes.</summary>
    public ulong All { get; }

    /// <summary>The set of the primaries.</summary>
    public ulong Primaries { get; }

    /// <summary>The coordinator's own bit; 0 if it is not in the ring.</summary>
    internal ulong Self { get; }

    /// <summary>Nodes that the failure detector considers unreachable. Never contains the coordinator itself.</summary>
    public ulong Down { get; }

    /// <summary>The primary that this primary asks first (<see cref="NextByName"/>); 0 if this node is no primary.</summary>
    internal ulong FirstPeer => (Self & Primaries) == 0 ? 0 : NextByName(Primaries & ~Self, after: First(Self));

    internal ulong Fallbacks => All & ~Primaries;

    internal NodeName? FirstReachablePrimary => (Primaries & ~Down) is var up and not 0 ? First(up) : null;

    /// <summary>Creates the candidates of a partition. Allocates nothing for rings of up to <see cref="CountMax"/> nodes.</summary>
    /// <param name="self">The node that coordinates.</param>
    /// <param name="preference">The partition's whole preference list: not empty, no duplicates.</param>
    /// <param name="n">n_val, 1 to <see cref="QuorumProperties.NMax"/>: the first n are primaries.</param>
    /// <param name="unreachable">Nodes that the failure detector considers unreachable.</param>
    /// <exception cref="ArgumentException">The list is missing or empty: a programming error.</exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="n"/> is out of range: a programming error.</exception>
    public static Candidates Of(NodeName self, ImmutableArray<NodeName> preference, int n, IReadOnlySet<NodeName> unreachable)
    {
        ArgumentNullException.ThrowIfNull(unreachable);
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(n, QuorumProperties.NMax);
        if (preference.IsDefaultOrEmpty) throw new ArgumentException("A preference list has at least one node.", nameof(preference));
        if (preference.Length > CountMax) preference = Shorten(self, preference, n, unreachable);

        var down = 0UL;
        for (var index = 0; unreachable.Count > 0 && index < preference.Length; index++)
        {
            if (unreachable.Contains(preference[index])) down |= 1UL << index;
        }

        return new Candidates(preference, n, preference.IndexOf(self), down);
    }

    /// <summary>The set that contains only this node; empty if the node is no candidate.</summary>
    internal ulong BitOf(NodeName node)
    {
        var index = _nodes.IndexOf(node);
        return index < 0 ? 0 : 1UL << index;
    }

    /// <summary>The first node of a set, which must not be empty.</summary>
    public NodeName First(ulong set) => _nodes[BitOperations.TrailingZeroCount(set)];

    internal ImmutableArray<NodeName> NodesOf(ulong set)
    {
        var nodes = ImmutableArray.CreateBuilder<NodeName>(Count(set));
        for (; set != 0; set &= set - 1) nodes.Add(First(set));
        return nodes.MoveToImmutable();
    }

    /// <summary>The node of a set whose name follows another name, or else the first by name. 0 if the set is empty.</summary>
    /// <remarks>
    /// If a node asks its peers in this order, the partitions of a turn ask the same peer, which needs one frame for all. Each node begins
    /// after its own name, so that no peer gets the questions of all nodes.
    /// </remarks>
    internal ulong NextByName(ulong set, NodeName after)
    {
        var next = FirstOf(set);
        for (; set != 0; set &= set - 1)
        {
            if (RankOf(First(set)).CompareTo(RankOf(First(next))) < 0) next = FirstOf(set);
        }

        return next;

        (bool, NodeName) RankOf(NodeName node) => (node.CompareTo(after) < 0, node);
    }

    /// <summary>The set that contains only the first node of a set.</summary>
    public static ulong FirstOf(ulong set) => set & (~set + 1);

    /// <summary>How many nodes a set has.</summary>
    public static int Count(ulong set) => BitOperations.PopCount(set);

    private static ImmutableArray<NodeName> Shorten(
        NodeName self, ImmutableArray<NodeName> preference, int n, IReadOnlySet<NodeName> unreachable)
    {
        var nodes = ImmutableArray.CreateBuilder<NodeName>(CountMax);
        nodes.AddRange(preference.AsSpan()[..n]);
        var room = CountMax - (preference.IndexOf(self) >= n ? 1 : 0);
        foreach (var wanted in (ReadOnlySpan<bool>)[false, true])
        {
            foreach (var node in preference.AsSpan()[n..])
            {
                if (node == self && !wanted)
                {
                    nodes.Add(node);
                    room++;
                }
                else if (node != self && unreachable.Contains(node) == wanted && nodes.Count < room) nodes.Add(node);
            }
        }

        return nodes.ToImmutable();
    }
}
