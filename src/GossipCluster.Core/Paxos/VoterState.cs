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

    /// <summary>A state without past or seen primaries has the form that release 0.4 has stored.</summary>
    public static readonly Form<VoterState> Form = new(Read, Write);

    private const byte VersionWithoutPrimaries = 2;
    private const byte VersionWithPrimaries = 3;

    private static readonly Form<VoterState> FormWithoutPrimaries = FormOf(VoterGroup.FormWithoutPrimaries);
    private static readonly Form<VoterState> FormWithPrimaries = FormOf(VoterGroup.Form);

    private bool HasPrimaries => Groups.Any(group => group.HasPrimaries);

    /// <summary>The group that votes on a subject: its own one, else the common one.</summary>
    public VoterGroup GroupOf(string subject) => Groups[Math.Max(0, IndexOf(subject))];

    public bool HasGroup(string subject) => IndexOf(subject) >= 0;

    /// <summary>True if any configuration names a node with this disk.</summary>
    public bool IsListed(NodeName node) => Disk != 0 && Groups.Any(group => group.Configuration.DiskOf(node) == Disk);

    /// <summary>Returns this object if the groups contain nothing new.</summary>
    public VoterState Join(IEnumerable<VoterGroup> groups) => groups.Aggregate(this, (state, group) => state.Join(group));

    /// <summary>Calls <see cref="VoterGroup.See"/> for each group that decides. Returns this object if that changes nothing.</summary>
    public VoterState See(IVoterReader node, ReconfigurationRules rules)
    {
        var state = this;
        for (var index = 0; index < Groups.Length; index++)
        {
            var group = Groups[index];
            if (group.Subject != VoterGroup.Limits) state = state.With(index, group.See(node.Self, node.PrimariesOf(group.Subject), rules));
        }

        return state;
    }

    /// <summary>Asserts that a replica takes back nothing if it stores this state in place of an earlier one.</summary>
    public void RequireFollows(VoterState earlier)
    {
        Invariant.Require(Disk == earlier.Disk || Disk == 0 || earlier.Disk == 0, "a disk keeps its id until it retires");
        Invariant.Require(Groups.Length >= earlier.Groups.Length, "a group that has forked stays");
        foreach (var (group, before) in Groups.Zip(earlier.Groups)) group.RequireFollows(before);
    }

    public Record ToRecord()
    {
        var writer = new WireWriter(128);
        Form.Write(writer, this);
        return new Record(RecordKind.Voters, writer.ToArray());
    }

    private static Form<VoterState> FormOf(Form<VoterGroup> group) =>
        Fields(Fixed64, ArrayOf(group), (disk, groups) => new VoterState(disk, groups), state => (state.Disk, state.Groups))
            .Where(state => state.Groups is [{ Subject: VoterGroup.Common }, ..], "the common group first");

    private static VoterState Read(ref WireReader reader)
    {
        var version = reader.ReadByte();
        if (version == VersionWithPrimaries) return FormWithPrimaries.Read(ref reader);
        if (version != VersionWithoutPrimaries) reader.Fail("a state of voters of a known version");
        return FormWithoutPrimaries.Read(ref reader);
    }

    private static void Write(WireWriter writer, VoterState state)
    {
        var form = state.HasPrimaries ? FormWithPrimaries : FormWithoutPrimaries;
        writer.WriteByte(state.HasPrimaries ? VersionWithPrimaries : VersionWithoutPrimaries);
        form.Write(writer, state);
    }

    private VoterState Join(VoterGroup group)
    {
        var index = IndexOf(group.Subject);
        if (index < 0) return this with { Groups = Groups.Add(group with { SeenPrimaries = [] }) };
        return With(index, Groups[index].Join(group));
    }

    private VoterState With(int index, VoterGroup group) =>
        ReferenceEquals(group, Groups[index]) ? this : this with { Groups = Groups.SetItem(index, group) };

    private int IndexOf(string subject)
    {
        for (var index = 0; index < Groups.Length; index++)
        {
            if (Groups[index].Subject == subject) return index;
        }

        return -1;
    }
}
