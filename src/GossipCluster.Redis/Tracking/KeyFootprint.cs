using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Tracking;

/// <summary>Adds the <see cref="Footprint"/> to the replies of commands on one key.</summary>
internal static class KeyFootprint
{
    public static async Sliced<StageResult> Read(
        LocalWrites writes, Key key, ItemTree tree, RunCommands run, WriteContext context, Slicer slicer)
    {
        // While the read of a large key pauses, the clock gets dots that the read does not see.
        var life = Footprint.LifeOf(tree, writes.Durable.Table, context.Now.ToUnixTimeMilliseconds());
        var footprint = new Footprint(writes.Durable.Clock.ToSet(), ReadsOf(run, key, life, hasChanged: false), []);

        var read = await CommandRunner.Of(writes).Read(key, tree, run, context, slicer);
        return read.Result is RedisReplies replies ? read with { Result = replies with { Footprint = footprint } } : read;
    }

    public static async Sliced<StageResult> Conclude(
        LocalWrites writes, Key key, RunCommands run, Sliced<StageResult> staging, DateTimeOffset now)
    {
        var staged = await staging;
        if (staged.Result is not RedisReplies replies) return staged;

        var table = writes.Durable.Table;
        var life = Footprint.LifeOf(writes.Pending.TreeOf(key), table, now.ToUnixTimeMilliseconds());
        ChangedKey[] changes = staged.Delta is { } delta ? [new(key, Footprint.DotsOf(delta, table))] : [];
        var footprint = new Footprint(writes.Pending.Clock.ToSet(), ReadsOf(run, key, life, hasChanged: changes.Length > 0), changes);
        return staged with { Result = replies with { Footprint = footprint } };
    }

    /// <summary>All commands make one delta together, so the change counts as that of the last one which may write.</summary>
    private static List<ReadKey> ReadsOf(RunCommands run, Key key, long life, bool hasChanged)
    {
        var commands = run.Commands.Select(RunCommands.CommandOf).SkipWhile(command => command?.Name == RunCommands.RoomCommand).ToList();
        var lastWrite = hasChanged ? commands.FindLastIndex(command => command?.Use != KeyUse.Read) : -1;
        List<ReadKey> reads = [];
        foreach (var (place, command) in commands.Index())
        {
            var mayRead = command is not null && (command.Name == "EVAL.WRITE" || Footprint.IsRead(command.Name, command.Use));
            if (mayRead) reads.Add(new ReadKey(place, key, life, ChangesLater: place <= lastWrite));
        }

        return reads;
    }
}
