using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Checks the final state of a partition: what the client of a remove had seen of the element is gone.</summary>
internal sealed class RemoveChecks(Simulation world, int partition, Replica replica)
{
    private readonly Oracle _oracle = world.Oracles[partition];
    private readonly Dictionary<Dot, Oracle.LiveItem> _live = world.Oracles[partition].StateAt(replica.Clock);

    public void Run()
    {
        foreach (var attempt in world.Ops.Where(op => op.Partition == partition).SelectMany(op => op.Attempts))
        {
            if (attempt is not { Op.RemovedPath: { } path, Observed: { } observed }) continue;
            if (attempt.Write is null && !attempt.IsAcknowledged) continue;

            // Whether the remove itself may be lost is the subject of another check.
            if (world.Checks.Excuses(Promise.RemovesHold, attempt.Write?.IsIn(replica.Clock, _oracle) == false)) continue;
            var seen = _oracle.PresentInContext(observed);
            var left = _live.Values.Where(item => item.Key == attempt.Op.Key && item.Path.AsSpan().StartsWith(path) && !item.IsNote)
                .Where(item => seen.Contains(_oracle.Present(item.Dot)) && !IsHidden(item, _live));
            world.Checks.None(
                Promise.RemovesHold,
                left,
                item => WasGoneByLostWrite(item, attempt),
                item => $"{item.Dot} of {item.Key} was observed and removed by op {attempt.Op.Number}, but still exists");
        }
    }

    /// <summary>True if the remove did not find the item, because of an earlier write that was lost with every disk that had it.</summary>
    private bool WasGoneByLostWrite(Oracle.LiveItem item, WriteAttempt attempt)
    {
        var past = attempt.Write is null ? attempt.Found : attempt.Before.Union(attempt.Found.Except(attempt.Write.Own));
        var found = _oracle.StateAt(past, [item.Key]);
        return (!found.ContainsKey(_oracle.Present(item.Dot)) || IsHidden(item, found))
            && world.Lost.Of(item.Key, replica.Clock).Any(lost => lost.IsIn(past, _oracle) && world.Lost.Outnumbers(lost, attempt));
    }

    /// <summary>If a note hides an item, it also hides what the same write did on other nodes.</summary>
    private bool IsHidden(Oracle.LiveItem item, Dictionary<Dot, Oracle.LiveItem> live) => live.Values.Any(note => live.Values.Any(same =>
        (same == item || same.IsOfSameWrite(item)) && note.Removes(same, _oracle) && note.Removes(item with { Dot = same.Dot }, _oracle)));
}
