using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>The rules by which configurations fit restarts, regions, other n_vals and plain writes.</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class VoterRules : ReconfigurationRules
{
    public static readonly VoterRules Default = new();

    /// <summary>After a restart, a voter trusts its disk without the records of the other voters only if one of them is away.</summary>
    public virtual bool TrustsDisk(bool isPeerAway) => isPeerAway;

    /// <summary>A home that breaks ties moves only in a reconfiguration. Otherwise both halves could give away the same stock.</summary>
    public virtual ulong HashOfHomes(ShardView view) => Homes.HashOf(view);

    /// <summary>The founders choose no voters for an n_val that a member has known in a time without configurations.</summary>
    public virtual IEnumerable<int> MayHaveVotes(IEnumerable<int> knownNVals) => knownNVals;

    /// <summary>A new primary votes once it has the plain writes of earlier rings, also of rings that no voter has seen.</summary>
    public virtual bool HasPlainWrites(bool hasSynced) => hasSynced;

    /// <summary>A voter leads only when it has the plain writes of the past primaries, also if these are unreachable.</summary>
    public virtual bool WaitsForPast(bool lacksPastWrites) => lacksPastWrites;
}
