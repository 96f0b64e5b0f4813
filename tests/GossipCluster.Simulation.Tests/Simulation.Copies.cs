using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    /// <summary>
    /// Rule 8 (causal order): a copy counts only if everything that the write builds on would survive the loss of its coordinator's
    /// disk, here or on another node.
    /// </summary>
    public void CheckCopy(SimNode holder, int partition, ulong number)
    {
        // A node that asks for rights to a limit writes without a client.
        if (Plan.HasLimits && !Attempts.ContainsKey(number)) return;
        var attempt = Attempts[number];
        var replica = holder.ReplicaOf(partition);
        Check.That(
            attempt.Write is null || IsIn(attempt.Write, replica, partition),
            $"{holder.Name} acknowledges op {attempt.Op.Number} but does not have it");

        // After a lost disk, earlier reports of its node prove nothing.
        if (Plan.W < 2 || DiskLosses > 0) return;
        CheckPast(attempt, holder: replica.Clock);
    }

    /// <summary>
    /// Checks a coordinator's acknowledgement: the stated number of distinct nodes have the write on disk, or had it and were allowed to
    /// delete it.
    /// </summary>
    public void CheckWritten(WriteAttempt attempt, WriteOutcome.Written written)
    {
        var (op, partition) = (attempt.Op, attempt.Op.Partition);
        var text = $"op {op.Number} is answered by {attempt.At.Name} as {written}";
        Check.That(attempt.IsCommitted, $"{text} before it is durable there");
        Check.That(
            written.Copies == attempt.Copies.Count && written.Durable == written.Copies,
            $"{text}, but {string.Join(' ', attempt.Copies)} have acknowledged it");
        Check.That(
            written.Primaries == attempt.Copies.Count(attempt.Primaries.Contains),
            $"{text}, but the primaries are {string.Join(' ', attempt.Primaries)}");
        Check.That(written.Short == (written.Copies < op.Quorum.W || written.Durable < op.Quorum.Dw), $"{text}, but the quorum is {op.Quorum}");
        Check.That(written.Primaries >= op.Quorum.Pw && written.Copies >= op.Quorum.NodeConfirms, $"{text}, but the quorum is {op.Quorum}");
        foreach (var name in attempt.Copies)
        {
            var node = Node(name);
            var everHad = node.ClockOf(partition).Union(node.Forgotten[partition]);
            Check.That(attempt.Write is null || node.EverLostDisk || attempt.Write.IsIn(everHad, Oracles[partition]), $"{text}, but {name} does not have it");
        }

        if (written.Short) CheckNobodyElse(attempt, attempt.Members, text);
        attempt.Settled = attempt.Copies.Except(attempt.Contested).Count(attempt.Primaries.Contains);
        if (attempt.Settled < op.Quorum.W && Now < attempt.PatientUntil) CheckNobodyElse(attempt, attempt.Primaries.Except(attempt.AskedAgain), text);
        if (written.Copies > 1 && Plan.W > 1 && DiskLosses == 0) CheckPast(attempt, holder: DotSet.Empty);
        Trace($"op {op.Number} is acknowledged by {string.Join(' ', attempt.Copies)}");
        attempt.Written = written;
        if (attempt.Write is null) _nothingToDo.Add(attempt);
        else attempt.Write.IsAcknowledged = true;
    }

    /// <summary>
    /// Fewer copies than requested, or fewer on primaries, are sufficient only if no other node was reachable. Slow nodes are no reason.
    /// </summary>
    private static void CheckNobodyElse(WriteAttempt attempt, IEnumerable<NodeName> among, string text)
    {
        foreach (var member in among)
        {
            var isThere = !attempt.At.Suspects(member) && !attempt.Shut.Contains(member);
            Check.That(!isThere || attempt.Copies.Contains(member), $"{text}, but {member} is reachable");
        }
    }

    /// <summary>
    /// Checks that everything that the write builds on, or the state that it found if it changed nothing, would survive the loss of its
    /// coordinator's disk.
    /// </summary>
    private void CheckPast(WriteAttempt attempt, DotSet holder)
    {
        var oracle = Oracles[attempt.Op.Partition];
        var others = _nodes.Where(node => node != attempt.At).Select(node => oracle.Present(node.ClockOf(attempt.Op.Partition))).ToList();
        holder = oracle.Present(holder);

        // Usually one other node has everything, so no check of single writes is needed.
        var before = oracle.Present(attempt.Before);
        if (holder.Dominates(before) || others.Exists(clock => clock.Dominates(before))) return;

        // Each dot has its own effect (rule 2), so the dots of one write may be on different nodes.
        var elsewhere = others.Aggregate(holder, (all, clock) => all.Union(clock));
        foreach (var write in oracle.WritesOf(attempt.Op.Key, before))
        {
            Check.That(
                elsewhere.Dominates(oracle.Present(write)),
                $"op {attempt.Op.Number} is acknowledged, but only {attempt.At.Name} has {write.Own}, on which it may build");
        }
    }

    /// <summary>
    /// Checks that a fallback deleted only data that every primary has, in the ring that they and the fallback saw when it decided.
    /// </summary>
    public void CheckForgotten(SimNode fallback, int partition, int view)
    {
        var forgotten = fallback.ReplicaOf(partition);
        List<string> lacks = [];
        var primaries = Rings[view].PreferenceList(partition).Primaries(Plan.N);
        foreach (var name in primaries)
        {
            var primary = Node(name);
            if (primary.EverLostDisk || primary.View != view) continue;
            var kept = primary.ReplicaOf(partition);
            var lacking = kept.Resolve(forgotten.Clock).Except(forgotten.Resolve(kept.Clock)).Except(kept.Clock);
            if (!lacking.IsEmpty) lacks.Add($"the primary {name} lacks {lacking}");
        }

        // Hints that cannot be attributed to keys are dropped as a whole once a write quorum has them.
        if (forgotten.CannotAttribute && primaries.Length - lacks.Count >= Plan.W) return;
        Check.That(lacks.Count == 0, $"{fallback.Name} empties itself, but {string.Join(", ", lacks)}");
    }
}
