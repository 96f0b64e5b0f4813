using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The part of a node's knowledge about the cluster that its shards need. Immutable: every change creates a new object.</summary>
/// <param name="Self">This node.</param>
/// <param name="Ring">Empty until a ring is known. Rings with equal versions are equal.</param>
public abstract record ShardView(NodeName Self, Ring Ring)
{
    /// <summary>The n_vals of all bucket types in ascending order. For each there is a replica of every partition.</summary>
    public ImmutableArray<int> NVals { get; init; } = [3];

    /// <summary>The n_vals of the bucket types that hold limits.</summary>
    public ImmutableArray<int> LimitNVals { get; init; } = [];

    /// <summary>The atomic bucket types, each with its n_val.</summary>
    public ImmutableArray<(string Name, int N)> AtomicTypes { get; init; } = [];

    /// <summary>The indexes of all bucket types.</summary>
    public ImmutableArray<IndexDefinition> Indexes { get; init; } = [];

    /// <summary>Repair priorities of bucket types. Higher goes first; types that are not listed have priority 0.</summary>
    public ImmutableDictionary<string, int> Priorities { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>How long writes with ids may be repeated: the longest time that any bucket type allows.</summary>
    public TimeSpan RetryWindow { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// An operator removed this node from the ring. The node hands off its data, accepts no new copies, and forwards requests to members.
    /// </summary>
    public bool HasLeft { get; init; }

    /// <summary>The nodes that operators removed from the ring. They may still have data that no member has.</summary>
    public ImmutableArray<NodeName> Departed { get; init; } = [];

    /// <summary>The bucket types whose keys are deleted before they expire if memory is short.</summary>
    public ImmutableArray<string> EvictingTypes { get; init; } = [];

    /// <summary>The bucket types whose values leave the memory when they are not in use.</summary>
    public ImmutableArray<string> DiskTypes { get; init; } = [];

    /// <summary>The region that decides for a bucket type, where an operator chose one. It changes only with the ring's version.</summary>
    public ImmutableDictionary<string, string> Homes { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The region with which the cluster began; empty if it has no name. It changes only with the ring's version.</summary>
    public string FirstRegion { get; init; } = string.Empty;

    /// <summary>The operator gave this node seeds other than itself.</summary>
    public bool HasOtherSeeds { get; init; }

    /// <summary>True if no other node was ever in this ring.</summary>
    public bool IsAlone => IsRingKnown && Ring.Members.Length == 1 && Departed.IsEmpty;

    /// <summary>
    /// True if this node is alone, although there are other seeds. This node may have lost its disk while they were
    /// silent, so it cannot conclude anything from being the only member (see <c>EnterDecision</c>).
    /// </summary>
    public bool IsProvisional => HasOtherSeeds && IsAlone;

    /// <summary>This node can handle requests, or forward them to members.</summary>
    public bool Serves => IsRingKnown || (HasLeft && HasRing);

    /// <summary>True if a ring is known, with or without this node. A node that left still hands off its data.</summary>
    public bool HasRing => Ring.Members.Length > 0;

    /// <summary>True if a ring that contains this node is known.</summary>
    public bool IsRingKnown => Ring.Contains(Self);

    /// <summary>True if a peer reported this capability. One that has not reported yet counts as the previous release.</summary>
    public abstract bool Can(NodeName peer, Capability capability);

    /// <summary>True if the bucket type of a key has a unique index.</summary>
    public bool HasUniqueIndex(Key key)
    {
        if (!key.IsAtomic) return false;

        foreach (var index in Indexes)
        {
            if (IndexDefinition.IsUnique(index.Name) && index.Type == key.Type) return true;
        }

        return false;
    }

    /// <summary>True if a member has reported that it lacks a capability. A node that has not reported is taken for a new one.</summary>
    public bool HasMemberWithout(Capability capability)
    {
        foreach (var member in Ring.Members)
        {
            if (member.Name != Self && HasReported(member.Name) && !Can(member.Name, capability)) return true;
        }

        return false;
    }

    /// <summary>False if nothing is known yet about the version of a peer.</summary>
    public virtual bool HasReported(NodeName peer) => true;
}

/// <summary>The view before anything is known about the cluster.</summary>
internal sealed record UnknownCluster(NodeName Self) : ShardView(Self, Ring.Of([]))
{
    public override bool Can(NodeName peer, Capability capability) => false;
}
