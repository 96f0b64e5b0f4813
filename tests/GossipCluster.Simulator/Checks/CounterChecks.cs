using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Compares the value of a counter, or of the counter in a map, with the increments and resets that its clock has.</summary>
internal sealed class CounterChecks(Simulation world, Key key)
{
    private readonly Oracle _oracle = world.Oracles[world.PartitionOf(key)];
    private readonly CounterHistory _history = new(world.Oracles[world.PartitionOf(key)], key);
    private readonly List<WriteAttempt> _attempts =
        [.. world.Ops.Where(op => op.Key == key).SelectMany(op => op.Attempts).Where(attempt => attempt.MayBeApplied)];

    /// <summary>No increment counts twice, none is missing unless a reset saw it, and none that a reset saw is left.</summary>
    public void Run(DataValue? value, DotSet clock)
    {
        if (value is DataValue.Map map) value = map.Fields.Select(field => field.Value).OfType<DataValue.Counter>().SingleOrDefault();
        var sum = (value as DataValue.Counter)?.Sum ?? 0;

        var hasDiskFault = _oracle.WritesOf(key).Any(CounterHistory.HadDiskFault);
        var hasGap = _history.HasGap(clock);
        var certain = hasGap ? _history.LiveAt(clock) : _history.KnownAt(clock);
        var possible = _history.KnownAt(clock);

        // Nobody knows which item an attempt has made if it ended before it was durable. Any reset may have seen that item.
        var unknown = _attempts.Where(attempt => !attempt.IsCommitted).Select(attempt => attempt.Op.Repeats ?? attempt.Op).ToList();
        possible.UnionWith(unknown);
        foreach (var reset in _attempts.Where(attempt => CounterHistory.IsReset(attempt.Op.Operation)))
        {
            certain.ExceptWith(unknown);
            if (!reset.IsCommitted) certain.ExceptWith(_history.KnownAt(reset.Op.Observed ?? MayHaveHad(reset)));
            if (reset.Write is null) continue;

            var seen = _history.SeenBy(reset);
            certain.ExceptWith(seen);
            if (!reset.Write.IsIn(clock, _oracle) || world.Checks.Excuses(Promise.ResetsHold, hasGap)) continue;
            if (hasDiskFault) seen.RemoveWhere(op => world.Checks.Excuses(Promise.ResetsHold, IsFoldedPast(op, reset)));
            possible.ExceptWith(seen);
            world.Checks.Count(Promise.ResetsHold, 1);
        }

        var least = certain.Sum(op => CounterHistory.AmountOf(op.Operation));
        var optional = possible.Except(certain).Select(op => CounterHistory.AmountOf(op.Operation)).Where(by => by != 0).ToList();
        world.Checks.That(
            Promise.CounterSums,
            IsSumOfSome(sum - least, optional),
            $"{key} is {sum} at {clock}, but the sum of the increments is {least} and some of {string.Join(' ', optional)}");
    }

    /// <summary>True if a lost or older disk has made a reset see only a part of a fold, on a node that cannot know the fold.</summary>
    /// <remarks>That is a fallback, or a primary that lacks a folded write because it has started on an older disk.</remarks>
    private bool IsFoldedPast(ClientOp increment, WriteAttempt reset)
    {
        var beyond = _history.FoldedBeyond(increment, reset.Op.Observed ?? reset.Before);
        if (!reset.Primaries.Contains(reset.At.Name)) return reset.Op.Observed is not null && beyond.Any(CounterHistory.HadDiskFault);

        return beyond.Any(write => write.LostOn.Contains(reset.At.Name) && !write.IsIn(reset.Before, _oracle));
    }

    /// <summary>The change of an attempt that ended before it was durable is unknown. If it was deferred, so is what it found.</summary>
    private DotSet MayHaveHad(WriteAttempt reset) =>
        reset.WasDeferred ? _oracle.WritesOf(key).Aggregate(DotSet.Empty, (all, write) => all.Union(write.Own)) : reset.Before;

    /// <summary>Random runs increment by powers of four, so the sum shows which increments count, and few candidates remain.</summary>
    private static bool IsSumOfSome(Int128 sum, List<long> amounts)
    {
        HashSet<Int128> rests = [sum];
        var left = amounts.Aggregate(Int128.Zero, (all, amount) => all + Math.Abs(amount));
        foreach (var amount in amounts.OrderByDescending(Math.Abs))
        {
            left -= Math.Abs(amount);
            rests = [.. rests.SelectMany(rest => (Int128[])[rest, rest - amount]).Where(rest => Int128.Abs(rest) <= left)];
        }

        return rests.Contains(0);
    }
}
