using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>A command on one key, as a part of a command on several.</summary>
/// <param name="Command">The command.</param>
/// <param name="Key">The key as the client sent it.</param>
/// <param name="Args">The arguments after the key.</param>
public readonly record struct KeyStep(KeyCommand Command, ReadOnlyMemory<byte> Key, IReadOnlyList<ReadOnlyMemory<byte>> Args)
{
    /// <summary>A step with the command of this name.</summary>
    public static KeyStep Of(string command, ReadOnlyMemory<byte> key, params ReadOnlyMemory<byte>[] args) =>
        new(KeyCommand.All[command], key, args);

    /// <summary>The same command without arguments on each key.</summary>
    public static IEnumerable<KeyStep> Each(string command, IEnumerable<ReadOnlyMemory<byte>> keys) => keys.Select(key => Of(command, key));
}

/// <summary>What a command does to each of its keys, and how their replies make its reply.</summary>
/// <remarks>In an atomic bucket, the proposer runs the steps in order. Elsewhere, the node of the client sends each to its key.</remarks>
public sealed class KeyPlan
{
    private readonly Func<RedisReply[], Slicer, Sliced<RedisReply>> _combine;

    internal KeyPlan(IEnumerable<KeyStep> steps, Func<RedisReply[], Slicer, Sliced<RedisReply>> combine)
    {
        Steps = [.. steps];
        _combine = combine;
    }

    /// <summary>The steps. None depends on the reply of another.</summary>
    public IReadOnlyList<KeyStep> Steps { get; }

    /// <summary>Makes the plan that stores the result, whose reply is that of the command; null if there is none.</summary>
    public Func<RedisReply, KeyPlan>? Then { get; internal set; }

    /// <summary>Says which errors of steps are a normal result. Any other one is the reply of the plan.</summary>
    internal Func<string, bool> Tolerates { get; init; } = static _ => false;

    /// <summary>The bytes that combining the replies allocates and fills; null if they are no more than the replies have.</summary>
    public Func<RedisReply[], long>? WorkOf { get; internal init; }

    /// <summary>Runs a command on each key, and adds up the replies.</summary>
    public static KeyPlan Count(string command, IEnumerable<ReadOnlyMemory<byte>> keys) =>
        new(KeyStep.Each(command, keys), (counts, _) => RedisReply.Of(counts.Sum(count => ((RedisReply.Whole)count).Value)));

    /// <summary>The reply of the plan, from those of its steps.</summary>
    public RedisReply Combine(RedisReply[] replies) => Combine(replies, Slicer.Unlimited).GetResult();

    internal static KeyPlan Of(KeyStep step, RedisReply? reply = null) => new([step], (replies, _) => reply ?? replies[0]);

    internal Sliced<RedisReply> Combine(RedisReply[] replies, Slicer slicer) =>
        Array.Find(replies, reply => reply is RedisReply.Failure failure && !Tolerates(failure.Text)) ?? _combine(replies, slicer);
}
