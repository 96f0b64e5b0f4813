using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The rules by which decisions fit the rest of a replica.</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class DecidingRules : DecisionRules
{
    public static readonly DecidingRules Default = new();

    /// <summary>A key that has expired for one command has expired for all later ones, whatever their clocks say.</summary>
    public virtual bool DeletesExpired => true;

    /// <summary>A copy that lacks a change which a shared decision has read would show an old value.</summary>
    public virtual bool MayReadOwnCopy(bool hasAll) => hasAll;

    /// <summary>A copy can have any subset of the changes after a shared decision. The key may never have had that value.</summary>
    public virtual bool MayReadOwnKey(bool isUnchanged) => isUnchanged;

    /// <summary>An id is not compacted while a proposal may add to it. A share of a counter would count twice.</summary>
    public virtual bool MayCompact(bool areIdsClosed) => areIdsClosed;

    /// <inheritdoc cref="Ballots.SettlesUpTo"/>
    public virtual long SettlesUpTo(Ballots ballots) => ballots.SettlesUpTo;
}
