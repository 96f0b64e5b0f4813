using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    /// <summary>
    /// Rule 8 (causal order): a copy counts only if everything that the write builds on would survive the loss of its coordinator's
    /// disk, here or on another node.
    /// </summary>
    public void CheckCopy(SimNode holder, int partition, ulong number)
    {
        // A node that asks for rights to a limit writes without a client. So does one that deletes expired keys, with the number 0.
        if (number == 0 || ((Plan.HasLimits || Ops.Count == 0) && !Attempts.ContainsKey(number))) return;
        var attempt = Attempts[number];
        var replica = holder.ReplicaOf(partition);
        Check.That(
            attempt.Write is null || IsIn(attempt.Write, replica, partition),
            $"{holder.Name} acknowledges op {attempt.Op.Number} but does not have it");

        if (Plan.W > 1) CheckPast(attempt, holder: replica.Clock);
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
        foreach (var node in attempt.Copies.Select(Node))
        {
            if (attempt.Write is not { } write) break;
            var lacking = Oracles[partition].Present(write).Except(EverHad(node, partition));
            CheckHad(Promise.CopiesAreOnDisk, node, partition, lacking, $"{text}, but {node.Name} does not have it");
        }

        if (written.Short) CheckNobodyElse(attempt, attempt.Members, text);
        attempt.Settled = attempt.Copies.Except(attempt.Contested).Count(attempt.Primaries.Contains);
        if (attempt.Settled < op.Quorum.W && Now < attempt.PatientUntil) CheckNobodyElse(attempt, attempt.Primaries.Except(attempt.AskedAgain), text);
        if (written.Copies > 1 && Plan.W > 1) CheckPast(attempt, holder: DotSet.Empty);
        Trace($"op {op.Number} is acknowledged by {string.Join(' ', attempt.Copies)}");
        attempt.Written = written;
        attempt.Write?.IsAcknowledged = true;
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
        var (partition, oracle) = (attempt.Op.Partition, Oracles[attempt.Op.Partition]);
        if (oracle.WritesOf(attempt.Op.Key).All(write => write == attempt.Write)) return;
        var others = _nodes.Where(node => node != attempt.At).ToList();

        // Each dot has its own effect (rule 2), so the dots of one write may be on different nodes.
        var elsewhere = oracle.Present(others.Aggregate(holder, (all, node) => all.Union(node.ClockOf(partition))));
        var before = oracle.Present(attempt.Before);
        var past = elsewhere.Dominates(before) ? [] : oracle.WritesOf(attempt.Op.Key, before);

        // The coordinator may rely on the report of a node that has lost the write with its disk since.
        Checks.None(
            Promise.PastIsOnTwoDisks,
            past.Where(write => !write.IsIn(elsewhere, oracle)),
            write => others.Exists(node => write.LostOn.Contains(node.Name)) || WasHeldAlone(attempt, write),
            write => $"op {attempt.Op.Number} is acknowledged, but only {attempt.At.Name} has {write.Own}, on which it may build");
    }

    /// <summary>
    /// A ring of one member has one disk. That member counts its data as stable, also after others have joined (see <c>DeltaPast</c>).
    /// And if the ring shrinks to it during a write, the others hand their copies off.
    /// </summary>
    private bool WasHeldAlone(WriteAttempt attempt, Write earlier)
    {
        var (at, partition, oracle) = (attempt.At, attempt.Op.Partition, Oracles[attempt.Op.Partition]);
        bool IsAloneIn(Ring ring) => ring.Members is [var only] && only.Name == at.Name;
        if (Rings.Take(at.View + 1).Any(IsAloneIn) && earlier.IsIn(at.ReplicaOf(partition).Log.Stable.ToSet(), oracle)) return true;
        return Rings.Skip(attempt.Ring + 1).Any(IsAloneIn) && _nodes.Any(node => earlier.IsIn(node.Forgotten[partition], oracle));
    }

    /// <summary>Checks that a fallback deleted only data that the primaries had, in the ring that it saw when it decided.</summary>
    /// <param name="fallback">The node.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="view">The index of the ring.</param>
    /// <param name="dots">What the node deleted.</param>
    /// <param name="needsAll">False if the node made room for hints. Then a write quorum of the primaries is enough.</param>
    public void CheckForgotten(SimNode fallback, int partition, int view, DotSet dots, bool needsAll)
    {
        var primaries = Rings[view].PreferenceList(partition).Primaries(Plan.N).ToArray().Select(Node)
            .Select(node => (Has: HadIn(view, node, partition), Lost: Lost.On(node, partition))).ToList();
        var needed = needsAll ? primaries.Count : Math.Min(Plan.W, primaries.Count);
        Checks.None(
            Promise.FallbacksDeleteCopies,
            Oracles[partition].Present(dots).Dots().Where(dot => primaries.Count(primary => primary.Has.Contains(dot)) < needed),
            dot => primaries.Count(primary => primary.Has.Contains(dot) || primary.Lost.Contains(dot)) >= needed,
            dot => $"{fallback.Name} empties itself, but primaries lack {dot}");
    }

    /// <summary>Checks that reachable primaries have everything that a node reports as handed off before it stops.</summary>
    public void CheckDrained(SimNode stopping, IReadOnlyList<DotSet> clocks, IReadOnlySet<NodeName> suspected)
    {
        for (var partition = 0; partition < clocks.Count; partition++)
        {
            foreach (var primary in stopping.Ring.PreferenceList(partition).Primaries(Plan.N))
            {
                if (primary == stopping.Name || suspected.Contains(primary)) continue;
                var lacking = Oracles[partition].Present(clocks[partition]).Except(HadIn(stopping.View, Node(primary), partition));
                CheckHad(Promise.StopsHandOff, Node(primary), partition, lacking, $"{stopping.Name} has drained, but {primary} lacks data");
            }
        }
    }

    /// <summary>A node may lack what it has reported only if it has lost that with a disk.</summary>
    private void CheckHad(Promise promise, SimNode node, int partition, DotSet lacking, string otherwise) =>
        Checks.None(promise, lacking.Dots(), dot => Lost.On(node, partition).Contains(dot), dot => $"{otherwise}: {dot}");

    /// <summary>What a primary of a ring has. If it sees another ring, it may have handed its data to the primaries of that one.</summary>
    private DotSet HadIn(int view, SimNode node, int partition) =>
        node.View == view ? Oracles[partition].Present(node.ClockOf(partition)) : EverHad(node, partition);

    private DotSet EverHad(SimNode node, int partition) =>
        Oracles[partition].Present(node.ClockOf(partition).Union(node.Forgotten[partition]));
}
