using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>What the final value must show of a client's write that only adds something.</summary>
internal enum Fate
{
    /// <summary>No node has applied the write.</summary>
    Absent,

    /// <summary>Deletes have covered the write on every node that applied it, and all later writes that included it.</summary>
    Deleted,

    /// <summary>The write counts once or not at all: a delete may have covered it, or nobody knows whether it was applied.</summary>
    Open,

    /// <summary>The write counts once or not at all: it, or the write that it found done, was lost with every disk that had it.</summary>
    Lost,

    /// <summary>The write counts exactly once.</summary>
    Present,
}

/// <summary>A client's write with all its retries.</summary>
internal sealed record ClientWrite(Operation Operation, Fate Fate, IReadOnlyList<Write> Writes)
{
    /// <summary>Returns all writes of clients to a key, with their fates at the final clock.</summary>
    public static List<ClientWrite> All(Simulation world, Key key, DotSet clock)
    {
        var oracle = world.Oracles[world.PartitionOf(key)];
        var lost = world.Lost.Of(key, clock).ToList();
        var live = oracle.StateAt(clock, [key]);
        var hasDeletes = oracle.WritesOf(key).Any(MayDelete);
        return [.. world.Ops.Where(op => op.Key == key).GroupBy(op => op.Repeats ?? op, (first, retries) =>
        {
            var attempts = retries.SelectMany(op => op.Attempts).Where(attempt => attempt.MayBeApplied).ToList();
            var writes = attempts.Select(attempt => attempt.Write).OfType<Write>().ToList();
            return new ClientWrite(first.Operation, FateOf(attempts, writes), writes);
        })];

        Fate FateOf(List<WriteAttempt> attempts, List<Write> writes)
        {
            if (attempts.Count == 0) return Fate.Absent;

            // The change of an attempt that ended before it was durable is unknown, so any delete may have covered it.
            if (hasDeletes && attempts.Exists(attempt => !attempt.IsCommitted)) return Fate.Open;
            if (writes.Exists(IsDeleted)) return writes.Exists(LivesOn) ? Fate.Open : Fate.Deleted;
            if (writes.Exists(write => write.IsIn(clock, oracle))) return Fate.Present;
            if (writes.Count > 0 || attempts.Exists(ReliesOnLostWrite)) return lost.Count > 0 ? Fate.Lost : Fate.Present;
            return attempts.Exists(attempt => attempt.IsCommitted) && !hasDeletes ? Fate.Present : Fate.Open;
        }

        bool ReliesOnLostWrite(WriteAttempt attempt) => attempt.IsCommitted && lost.Exists(write => write.IsIn(attempt.Found, oracle));

        // The registers of a HyperLogLog move on to the writes that supersede them.
        IEnumerable<Write> Successors(Write write) =>
            write.Items.Where(item => !item.IsNote).SelectMany(item => oracle.KillersOf(item.Dot)).Distinct();

        bool IsDeleted(Write write) => Successors(write).Any(next => MayDelete(next) || IsDeleted(next));

        bool LivesOn(Write write) =>
            write.Items.Any(item => !item.IsNote && live.ContainsKey(oracle.Present(item.Dot))) || Successors(write).Any(LivesOn);
    }

    private static bool MayDelete(Write write) =>
        write.Op is { } op ? op.Operation is Operation.Delete : write.Event is not null && write.Items.All(item => item.IsNote);
}
