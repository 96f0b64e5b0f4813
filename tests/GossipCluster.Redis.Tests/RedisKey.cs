using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Redis;

namespace GossipCluster.Redis.Tests;

/// <summary>Runs Redis commands on one key of a replica. Commands are written without their key, and separated by semicolons.</summary>
internal static class RedisKey
{
    public static readonly Key Key = Key.Of("redis", "0", "k");

    /// <summary>Runs commands as one write, and returns their replies.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="commands">Such as <c>SET 1; INCR</c>. A transaction begins with <c>MULTI</c>.</param>
    /// <param name="at">The time, in milliseconds after the start of the test.</param>
    /// <param name="isPrimary">False for a replica that may lack parts of the key.</param>
    public static string Run(this Replica replica, string commands, long at = 0, bool isPrimary = true)
    {
        var result = replica.Stage(commands, at, isPrimary);
        replica.CommitAll();
        return result;
    }

    /// <summary>Like <see cref="Run"/>, but the write stays pending.</summary>
    public static string Stage(this Replica replica, string commands, long at = 0, bool isPrimary = true) =>
        Text(replica.Stage(DataType.Map, Key, Parse(commands), ContextOf(at, isPrimary)));

    /// <summary>Runs commands on the durable state.</summary>
    public static string RunReads(this Replica replica, string commands, long at = 0, bool isPrimary = true) =>
        Text(replica.StartReads(commands, Slicer.Unlimited, at, isPrimary).GetResult());

    public static Sliced<StageResult> StartReads(
        this Replica replica, string commands, Slicer slicer, long at = 0, bool isPrimary = true) =>
        replica.RunReads(Key, Parse(commands) with { OnlyReads = true }, ContextOf(at, isPrimary), slicer);

    public static string Text(StageResult result) =>
        result.Error is { } error ? $"{error.Problem}" : string.Join("; ", result.Replies!.Select(Text));

    public static RunCommands Parse(string commands)
    {
        var isAtomic = commands.StartsWith("MULTI", StringComparison.Ordinal);
        var words = commands.Split("; ").Skip(isAtomic ? 1 : 0).Select(command => Operation.Utf8(command.Split(' ')));
        return new RunCommands([.. words], OnlyReads: false, R: 1, Seed: 1, isAtomic);
    }

    public static WriteContext ContextOf(long at, bool isPrimary = true) => new(
        DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000 + at), MayRemove: isPrimary, TimeToLive: new(TimeToLive.Never));

    /// <summary>An error is shown as its code.</summary>
    private static string Text(RedisReply reply) => reply switch
    {
        RedisReply.Status status => status.Text,
        RedisReply.RoomNeeded => "LARGE",
        RedisReply.Failure failure => failure.Text.Split(' ')[0],
        RedisReply.Whole whole => $"{whole.Value}",
        RedisReply.Real real => RedisText.Format(real.Value),
        RedisReply.Bulk bulk => Encoding.UTF8.GetString(bulk.Bytes.Span),
        RedisReply.Aggregate many => $"[{string.Join(' ', many.Items.Select(Text))}]",
        _ => "nil",
    };
}
