using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Records which nodes were the voters, and when a node was away.</summary>
internal sealed class VoterHistory(Simulation world)
{
    private readonly List<(TimeSpan ChosenAt, VoterList List)> _lists = [];
    private readonly List<(TimeSpan At, NodeName Node)> _absences = [];

    public void NoteDurable(Record record)
    {
        if (record.Kind != RecordKind.Voters || !VoterState.Form.TryRead(record.Bytes.Span, out var voters, out _)) return;
        var list = voters.GroupOf(VoterGroup.Common).List;
        if (_lists.Count == 0 || list.Number > _lists[^1].List.Number) _lists.Add((world.Now, list));
    }

    /// <summary>A failure detector holds the node for unreachable, or has done so until now.</summary>
    public void NoteAway(NodeName node) => _absences.Add((world.Now, node));

    /// <summary>True if a plain write is only on primaries that never became voters, and a majority of them was away since.</summary>
    /// <remarks>The voters cannot tell these nodes from absent members that hold nothing, and must not wait for those.</remarks>
    public bool IsOutOfReach(Call write, Call decision)
    {
        var primaries = write.Primaries;
        var chosen = _lists.FindAll(entry => entry.ChosenAt <= decision.End);
        var inForce = Math.Max(0, chosen.FindLastIndex(entry => entry.ChosenAt <= write.End));
        var lists = chosen.Skip(inForce).Select(entry => entry.List).ToList();
        if (lists is [] or [.., { Voters.IsEmpty: true }] || lists.Exists(list => list.Consists(primaries))) return false;

        var away = _absences.Where(absence => absence.At > write.End && absence.At <= decision.End).Select(absence => absence.Node);
        return primaries.Intersect(away).Count() > primaries.Length / 2;
    }
}
