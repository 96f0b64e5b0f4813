using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Records which nodes were the voters, and which nodes each node could not reach.</summary>
internal sealed class VoterHistory(Simulation world)
{
    private readonly List<(TimeSpan ChosenAt, Configuration List)> _lists = [];
    private readonly List<(TimeSpan At, NodeName Judge, NodeName[] Away)> _absences = [];

    public void NoteDurable(Record record)
    {
        if (record.Kind != RecordKind.Voters || !VoterState.Form.TryRead(record.Bytes.Span, out var voters, out _)) return;
        var list = voters.GroupOf(VoterGroup.Common).Configuration;
        if (_lists.Count == 0 || list.Number > _lists[^1].List.Number) _lists.Add((world.Now, list));
    }

    /// <summary>Records the nodes that the failure detector of a node holds for unreachable now.</summary>
    public void NoteAbsences(SimNode judge)
    {
        if (world.Plan.Deciding is null || !judge.IsAlive || !judge.SuspectsAny) return;
        _absences.Add((world.Now, judge.Name, [.. world.Nodes.Select(node => node.Name).Where(judge.Suspects)]));
    }

    /// <summary>True if a voter missed a whole write quorum at once, which no list of voters had to ask.</summary>
    /// <remarks>The voter cannot tell these nodes from absent members that hold nothing, and must not wait for those.</remarks>
    public bool IsOutOfReach(Call write, Call decision)
    {
        var chosen = _lists.FindAll(entry => entry.ChosenAt <= decision.End);
        var inForce = Math.Max(0, chosen.FindLastIndex(entry => entry.ChosenAt <= write.End));
        var lists = chosen.Skip(inForce).Select(entry => entry.List).ToList();
        if (lists is [] or [.., { Voters.IsEmpty: true }]) return false;

        var since = _absences.Where(absence => absence.At > write.End && absence.At <= decision.End);
        var ofVoters = since.Where(absence => lists.Exists(list => list.Names.Contains(absence.Judge)));
        return ofVoters.Any(absence => lists.TrueForAll(list => HidesQuorum(absence.Away, write.Primaries, list)));
    }

    /// <summary>True if a majority of the primaries is absent, and shares no node with some majority of the voters.</summary>
    private static bool HidesQuorum(NodeName[] away, NodeName[] primaries, Configuration list)
    {
        var absent = primaries.Intersect(away).ToList();
        var voters = absent.Count(list.Names.Contains);
        var spareVoters = Math.Max(0, list.Voters.Length - list.Majority);
        return absent.Count - voters + Math.Min(voters, spareVoters) > primaries.Length / 2;
    }
}
