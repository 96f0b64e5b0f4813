using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Gives a lone node and a new n_val their first voters (docs/deciding.md#the-first-configuration).</summary>
/// <remarks>
/// Every cluster has the n_val 3, and its voters are the <em>founders</em>. They choose the first configuration of another n_val as a part
/// of their own next configuration, and each successor passes it on. So a partition never gets two first configurations.
/// </remarks>
/// <param name="replica">The replica on this node: that of the founders, or one of another n_val.</param>
/// <param name="replicaOf">Finds this node's replica of the same partition for an n_val.</param>
internal sealed class Founding(VoterReplica replica, Func<int, VoterReplica?> replicaOf)
{
    public const int FoundersN = 3;

    private readonly GroupView _common = replica.ViewOf(VoterGroup.Common);

    /// <summary>True for the founders if this node can propose a first configuration.</summary>
    public bool IsDue => OpenNVals(replica.Shard.View.NVals).Any(n => VotersFor(n) is not null);

    /// <summary>True for the founders while an n_val has no first configuration.</summary>
    public bool HasOpenNVals => OpenNVals(replica.Shard.View.NVals).Any();

    /// <summary>True while this replica has no configuration, and the members may not choose one.</summary>
    public bool AwaitsFounders =>
        HasFounders && _common.Configuration is { Number: 0, Voters: [] } && Chosen is not { IsLeftToMembers: true };

    /// <summary>True if this replica is in the first configuration of a new n_val.</summary>
    public bool HasFirstPlace => HasFounders && _common is { Configuration.Number: 1, HasPlace: true };

    /// <summary>True if the founders will soon choose a configuration for this replica.</summary>
    public bool IsExpected => AwaitsFounders && Founders is var founders && founders.Count(replica.Shard.Reaches) > founders.Length / 2;

    private NodeName[] Founders => Homes.PrimariesOf(replica.Shard.View, replica.Hosted.Address with { N = FoundersN }, VoterGroup.Common);

    private int N => replica.Hosted.Address.N;

    private bool HasFounders => N != FoundersN && replica.Shard.View.NVals.Contains(FoundersN);

    private FirstConfiguration? Chosen => replicaOf(FoundersN)?.State.GroupOf(VoterGroup.Common).Configuration.FirstOf(N);

    /// <summary>Makes a node that has always been alone the only voter.</summary>
    /// <remarks>The node may have lost its disk. So the number is 0, and all that its cluster has chosen is newer.</remarks>
    public void BeginAlone()
    {
        if (replica.Shard.IsProvisional || _common.Configuration is not { Number: 0, Voters: [] }) return;
        var alone = new Configuration(Number: 0, replica.NewConfigurationId(), [new Voter(replica.Self, replica.State.Disk)]);
        replica.Learn([new VoterGroup(VoterGroup.Common, alone)]);
    }

    /// <summary>Takes the configuration that the founders have chosen for this replica, and sends it to its voters.</summary>
    public void Adopt()
    {
        if (!AwaitsFounders || Chosen?.ToConfiguration() is not { } first) return;
        Invariant.Require(!first.Voters.IsEmpty, "a replica adopts no first configuration that is left to the members");
        replica.Learn([new VoterGroup(VoterGroup.Common, first)]);
        replica.CompareWith(first.Names);
    }

    /// <summary>The first configurations in a successor that a majority of the present voters chooses.</summary>
    public ImmutableArray<FirstConfiguration> ChosenByVoters() =>
        _common.Configuration.FoundedInSuccessor(OtherNVals(replica.Shard.View.NVals), ProposalFor, replica.Rules);

    /// <summary>The first configurations in a successor of all members or of a lone node. Their n_vals may have had votes.</summary>
    public ImmutableArray<FirstConfiguration> ChosenByMembers(IEnumerable<int> knownNVals)
    {
        var used = OpenNVals(replica.Rules.MayHaveVotes(knownNVals));
        return _common.Configuration.Founded.AddRange(used.Select(FirstConfiguration.LeftToMembers));
    }

    private IEnumerable<int> OtherNVals(IEnumerable<int> nVals) =>
        N != FoundersN || replica.Shard.View.IsAlone ? [] : nVals.Distinct().Where(n => n != FoundersN);

    private IEnumerable<int> OpenNVals(IEnumerable<int> nVals) => OtherNVals(nVals).Where(n => _common.Configuration.FirstOf(n) is null);

    private FirstConfiguration? ProposalFor(int n) =>
        VotersFor(n) is { } voters ? new FirstConfiguration(n, replica.NewConfigurationId(), voters) : null;

    /// <summary>The primaries of an n_val; null until a majority has reported its disks. The places of the others stay vacant.</summary>
    private ImmutableArray<Voter>? VotersFor(int n)
    {
        if (replicaOf(n) is not { } other) return null;
        ImmutableArray<Voter> voters = [.. other.PrimariesOf(VoterGroup.Common).Select(node => new Voter(node, other.DiskOf(node) ?? 0))];
        return voters.Count(voter => voter.Disk != 0) > voters.Length / 2 ? voters : null;
    }
}
