using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Gives a new n_val its first voters although members are away (docs/design.md#0057).</summary>
/// <remarks>
/// Every cluster has the n_val 3, so its voters are the founders. They choose the first list of another n_val as a part of their own next
/// list, and each successor passes it on. So a partition never gets two first lists.
/// </remarks>
/// <param name="replica">The replica on this node: that of the founders, or one of another n_val.</param>
/// <param name="replicaOf">Finds this node's replica of the same partition for an n_val.</param>
internal sealed class Founding(VoterReplica replica, Func<int, VoterReplica?> replicaOf)
{
    public const int FoundersN = 3;

    /// <summary>True for the founders if this node can propose a first list.</summary>
    public bool IsDue => OpenNVals(replica.Shard.View.NVals).Any(n => VotersFor(n) is not null);

    /// <summary>True for the founders while an n_val has no first list.</summary>
    public bool HasOpenNVals => OpenNVals(replica.Shard.View.NVals).Any();

    /// <summary>True while this replica has no list, and the members may not choose one.</summary>
    public bool AwaitsFounders => HasFounders && HasNoList && Chosen is not { IsLeftToMembers: true };

    /// <summary>True if this replica is in the first list of a new n_val.</summary>
    public bool HasFirstPlace => HasFounders && CommonListOf(replica) is { Number: 1 } list && replica.HasPlaceIn(list);

    /// <summary>True if the founders will soon choose a list for this replica.</summary>
    public bool IsExpected => AwaitsFounders && Founders is var founders && founders.Count(replica.Shard.Reaches) > founders.Length / 2;

    private NodeName[] Founders => Homes.PrimariesOf(replica.Shard.View, replica.Hosted.Address with { N = FoundersN }, VoterGroup.Common);

    private int N => replica.Hosted.Address.N;

    private bool HasFounders => N != FoundersN && replica.Shard.View.NVals.Contains(FoundersN);

    private bool HasNoList => CommonListOf(replica).Number == 0;

    private FirstList? Chosen => replicaOf(FoundersN) is { } founder ? FirstListOf(founder, N) : null;

    /// <summary>Takes the list that the founders have chosen for this replica, and tells the voters that are no founders.</summary>
    public void Adopt()
    {
        if (!AwaitsFounders || Chosen?.ToList() is not { } list) return;
        replica.Learn([new VoterGroup(VoterGroup.Common, list)]);
        replica.CompareWith(list.Names);
    }

    /// <summary>The first lists in a successor that a majority of the present voters chooses.</summary>
    public ImmutableArray<FirstList> ChosenByVoters()
    {
        var firstLists = replica.Rules.PassedOn(CommonListOf(replica).FirstLists);
        foreach (var n in OpenNVals(replica.Shard.View.NVals))
        {
            if (VotersFor(n) is { } voters) firstLists = firstLists.Add(new FirstList(n, replica.NewListId(), voters));
        }

        return firstLists;
    }

    /// <summary>The first lists in a successor that all members choose. The n_vals that they know may have had votes.</summary>
    public ImmutableArray<FirstList> ChosenByMembers(IEnumerable<int> knownNVals)
    {
        var used = OpenNVals(replica.Rules.MayHaveVotes(knownNVals));
        return CommonListOf(replica).FirstLists.AddRange(used.Select(FirstList.LeftToMembers));
    }

    private static VoterList CommonListOf(VoterReplica of) => of.State.GroupOf(VoterGroup.Common).List;

    private static FirstList? FirstListOf(VoterReplica founder, int n) =>
        CommonListOf(founder).FirstLists.FirstOrDefault(first => first.N == n);

    private IEnumerable<int> OpenNVals(IEnumerable<int> nVals) =>
        N != FoundersN ? [] : nVals.Distinct().Where(n => n != FoundersN && FirstListOf(replica, n) is null);

    /// <summary>The primaries of an n_val; null until a majority has reported its disks. The places of the others stay vacant.</summary>
    private ImmutableArray<Voter>? VotersFor(int n)
    {
        if (replicaOf(n) is not { } other) return null;
        ImmutableArray<Voter> voters = [.. other.WishOf(VoterGroup.Common).Select(node => new Voter(node, other.DiskOf(node) ?? 0))];
        return voters.Count(voter => voter.Disk != 0) > voters.Length / 2 ? voters : null;
    }
}
