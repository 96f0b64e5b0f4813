using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A node in a <see cref="VoterList"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Disk">The <see cref="VoterState.Disk"/> with which it may vote; 0 if it was away, so that its place is vacant.</param>
internal readonly record struct Voter(NodeName Name, ulong Disk)
{
    public static readonly Form<Voter> Form =
        Fields(NodeName.Form, Fixed64, (name, disk) => new Voter(name, disk), voter => (voter.Name, voter.Disk));
}

/// <summary>The nodes whose majority decides: a configuration, in the words of Raft (docs/design.md#0057).</summary>
/// <param name="Number">One more than that of the list before.</param>
/// <param name="Id">A random number that votes carry; 0 for a list without voters.</param>
/// <param name="Voters">Empty before the first list, and while the cluster has older nodes.</param>
/// <param name="Homes">A hash of the homes if they break ties among these voters; otherwise 0. Other homes need another list.</param>
internal sealed record VoterList(long Number, long Id, ImmutableArray<Voter> Voters, ulong Homes = 0)
{
    public static readonly VoterList None = new(0, 0, []);

    public static readonly Form<VoterList> Form = Fields(
        Long, Long, ArrayOf(Voter.Form), Varint, ArrayOf(FirstList.Form),
        (number, id, voters, homes, firstLists) => new VoterList(number, id, voters, homes) { FirstLists = firstLists },
        list => (list.Number, list.Id, list.Voters, list.Homes, list.FirstLists));

    /// <summary>What these voters and those before them have chosen for other n_vals.</summary>
    public ImmutableArray<FirstList> FirstLists { get; init; } = [];

    public int Majority => (Voters.Length / 2) + 1;

    public IEnumerable<NodeName> Names => Voters.Select(voter => voter.Name);

    /// <summary>Equal numbers have different ids only if the nodes of one list were removed by force and went on voting.</summary>
    public (long Number, long Id) Rank => (Number, Id);

    /// <summary>The disk with which a node may vote; 0 if it may not.</summary>
    public ulong DiskOf(NodeName node)
    {
        foreach (var voter in Voters)
        {
            if (voter.Name == node) return voter.Disk;
        }

        return 0;
    }

    /// <summary>True if the list names exactly these nodes, in any order.</summary>
    public bool Consists(NodeName[] nodes)
    {
        foreach (var voter in Voters)
        {
            if (!nodes.Contains(voter.Name)) return false;
        }

        return Voters.Length == nodes.Length;
    }
}
