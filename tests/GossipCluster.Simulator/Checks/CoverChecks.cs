using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Checks which items the cover of a write names (see <c>Covers</c>). The checks of expiry rely on that.</summary>
internal static class CoverChecks
{
    /// <summary>Call it when the write has become durable on its coordinator.</summary>
    public static void Run(Oracle oracle, WriteAttempt attempt, Write write)
    {
        if (write.Items.FirstOrDefault(item => item.Covered is not null) is not { } cover) return;
        var others = oracle.WritesOf(write.Key).Where(other => other != write).SelectMany(other => other.Items)
            .Where(item => item.Covered is not null).ToList();

        // A cover takes over what the replaced ones name, also if that has not arrived.
        var known = others.Aggregate(attempt.Found, (all, other) => all.Union(other.Covered!));
        var unseen = oracle.Present(cover.Covered!).Except(oracle.Present(known));
        Check.That(unseen.IsEmpty, $"the cover of op {attempt.Op.Number} names {unseen}, which {attempt.At.Name} has not seen");

        // An item that has expired stays with the cover that hides it.
        var replaced = oracle.Present(write.Superseded);
        var left = others.Where(other => !replaced.Contains(oracle.Present(other.Dot))).Append(cover).ToList();
        foreach (var item in ItemsAtWrite(oracle, attempt, write).Where(item => Needs(item, cover)))
        {
            Check.That(
                left.Exists(each => each.Covers(item, oracle)),
                $"the cover of op {attempt.Op.Number} does not name {item.Dot}, which {attempt.At.Name} has");
        }
    }

    /// <summary>An item with a time of its own needs the cover only if it would outlive the key.</summary>
    private static bool Needs(Oracle.LiveItem item, Oracle.LiveItem cover) => !ItemPath.IsTimed(item.Path[0])
        || (item.Lifespan.From >= cover.Lifespan.Until && item.Lifespan.Until > item.Lifespan.From);

    /// <summary>The items of the value that the coordinator certainly had once it had staged the write.</summary>
    private static IEnumerable<Oracle.LiveItem> ItemsAtWrite(Oracle oracle, WriteAttempt attempt, Write write)
    {
        var before = attempt.WasDeferred ? DotSet.Empty : attempt.Before;
        var had = oracle.Present(before.Union(write.Own));
        return oracle.StateAt(attempt.Found, [write.Key]).Values.Where(item => !item.IsNote && had.Contains(oracle.Present(item.Dot)));
    }
}
