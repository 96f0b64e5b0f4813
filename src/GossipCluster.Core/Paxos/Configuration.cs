using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>A node in a <see cref="Configuration"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Disk">The <see cref="VoterState.Disk"/> with which it may vote; 0 for a vacant place, in which nobody can vote.</param>
internal readonly record struct Voter(NodeName Name, ulong Disk)
{
    public static readonly Form<Voter> Form =
        Fields(NodeName.Form, Fixed64, (name, disk) => new Voter(name, disk), voter => (voter.Name, voter.Disk));
}

/// <summary>The nodes whose majority decides (docs/deciding.md#configurations).</summary>
/// <param name="Number">One more than that of the configuration before; 0 for that of a lone node.</param>
/// <param name="Id">A random number that votes carry; 0 without voters.</param>
/// <param name="Voters">Empty before the first configuration.</param>
/// <param name="Homes">A hash of the homes if they break ties among these voters; otherwise 0.</param>
internal sealed record Configuration(long Number, long Id, ImmutableArray<Voter> Voters, ulong Homes = 0)
{
    public static readonly Configuration None = new(0, 0, []);

    public static readonly Form<Configuration> Form = Fields(
        Long, Long, ArrayOf(Voter.Form), Varint, ArrayOf(FirstConfiguration.Form),
        (number, id, voters, homes, founded) => new Configuration(number, id, voters, homes) { Founded = founded },
        each => (each.Number, each.Id, each.Voters, each.Homes, each.Founded));

    /// <summary>What these voters and those before them have chosen for other n_vals.</summary>
    public ImmutableArray<FirstConfiguration> Founded { get; init; } = [];

    public int Majority => (Voters.Length / 2) + 1;

    public IEnumerable<NodeName> Names => Voters.Select(voter => voter.Name);

    /// <summary>Equal numbers have different ids only if voters were removed by force and went on voting.</summary>
    public (long Number, long Id) Rank => (Number, Id);

    /// <summary>What the founders have chosen for an n_val; null if nothing.</summary>
    public FirstConfiguration? FirstOf(int n) => Founded.FirstOrDefault(first => first.N == n);

    /// <summary>The <see cref="Founded"/> of a successor: all earlier choices, and a proposal for each n_val that has none.</summary>
    public ImmutableArray<FirstConfiguration> FoundedInSuccessor(
        IEnumerable<int> nVals, Func<int, FirstConfiguration?> proposalFor, ReconfigurationRules rules)
    {
        var proposals = nVals.Where(n => FirstOf(n) is null).Select(proposalFor);
        return [.. rules.PassedOn(Founded), .. proposals.OfType<FirstConfiguration>()];
    }

    /// <summary>The disk with which a node may vote; 0 if it may not.</summary>
    public ulong DiskOf(NodeName node)
    {
        foreach (var voter in Voters)
        {
            if (voter.Name == node) return voter.Disk;
        }

        return 0;
    }

    /// <summary>True if a node is a voter, also in a vacant place.</summary>
    public bool Includes(NodeName node)
    {
        foreach (var voter in Voters)
        {
            if (voter.Name == node) return true;
        }

        return false;
    }

    /// <summary>True if the voters are exactly these nodes, in any order.</summary>
    public bool Consists(NodeName[] nodes)
    {
        foreach (var voter in Voters)
        {
            if (!nodes.Contains(voter.Name)) return false;
        }

        return Voters.Length == nodes.Length;
    }
}
