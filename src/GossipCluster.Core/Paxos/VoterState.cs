using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>What a replica knows about the voters of its partition (docs/deciding.md#configurations).</summary>
/// <param name="Disk">
/// A random id for this copy of the replica; 0 while it is no voter. A replica that has one deletes no data, so an empty replica never has
/// the id of a voter.
/// </param>
/// <param name="Groups">They travel together, so a node that knows a configuration also knows the groups that forked before.</param>
internal sealed record VoterState(ulong Disk, ImmutableArray<VoterGroup> Groups)
{
    public static readonly VoterState None = new(0, [new VoterGroup(VoterGroup.Common, Configuration.None)]);

    public static readonly Form<VoterState> Form = Versioned("a state of voters", 2, Fields(
        Fixed64, ArrayOf(VoterGroup.Form), (disk, groups) => new VoterState(disk, groups), state => (state.Disk, state.Groups))
        .Where(state => state.Groups is [{ Subject: VoterGroup.Common }, ..], "the common group first"));

    /// <summary>The group that votes on a subject: its own one, else the common one.</summary>
    public VoterGroup GroupOf(string subject) => Groups[Math.Max(0, IndexOf(subject))];

    public bool HasGroup(string subject) => IndexOf(subject) >= 0;

    /// <summary>True if any configuration names a node with this disk.</summary>
    public bool IsListed(NodeName node) => Disk != 0 && Groups.Any(group => group.Configuration.DiskOf(node) == Disk);

    /// <summary>Returns this object if the groups contain nothing new.</summary>
    public VoterState Join(IEnumerable<VoterGroup> groups) => groups.Aggregate(this, (state, group) => state.Join(group));

    public Record ToRecord()
    {
        var writer = new WireWriter(128);
        Form.Write(writer, this);
        return new Record(RecordKind.Voters, writer.ToArray());
    }

    private VoterState Join(VoterGroup group)
    {
        var index = IndexOf(group.Subject);
        if (index < 0) return this with { Groups = Groups.Add(group) };

        var joined = Groups[index].Join(group);
        return ReferenceEquals(joined, Groups[index]) ? this : this with { Groups = Groups.SetItem(index, joined) };
    }

    private int IndexOf(string subject)
    {
        for (var index = 0; index < Groups.Length; index++)
        {
            if (Groups[index].Subject == subject) return index;
        }

        return -1;
    }
}
