using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis;

/// <summary>An interpreter for the scripts of Redis clients. Any thread may use it.</summary>
public interface IScriptEngine
{
    /// <summary>The most memory that one script can have.</summary>
    long ScriptBytesMax { get; }

    /// <summary>Prepares a run that shares no state with any other.</summary>
    /// <param name="script">The source text.</param>
    /// <param name="keys">The script's KEYS.</param>
    /// <param name="arguments">The script's ARGV.</param>
    /// <param name="seed">For the script's random numbers.</param>
    IScriptRun Start(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int seed);
}

/// <summary>One run of a script, in short steps.</summary>
public interface IScriptRun : IDisposable
{
    /// <summary>How much the script has computed so far, in the time of simple instructions.</summary>
    long Steps { get; }

    /// <summary>Runs the next step. Throws <see cref="ScriptAbortedException"/> if the script exceeds a budget.</summary>
    /// <param name="reply">The reply to the last step if that was a <see cref="ScriptStep.Command"/>, otherwise null.</param>
    ScriptStep Advance(RedisReply? reply);
}

/// <summary>How a step of a script ended. With neither value, the script has only paused to let other work run.</summary>
/// <param name="Command">The words of a command whose reply the script needs.</param>
/// <param name="Result">What the script returned, or its error.</param>
public readonly record struct ScriptStep(ReadOnlyMemory<byte>[]? Command = null, RedisReply? Result = null);

/// <summary>Ends a script and discards its changes. The script cannot catch it.</summary>
/// <param name="message">The error for the client, beginning with its code.</param>
public sealed class ScriptAbortedException(string message) : Exception(message)
{
    /// <summary>The reply to the command, if it is no part of a transaction.</summary>
    public RedisReply Reply { get; init; } = new RedisReply.Failure(message);

    /// <summary>The refusal of a transaction that has the command.</summary>
    internal OperationError OfTransaction => Reply is RedisReply.RoomNeeded needed
        ? OperationError.NeedsRoom(needed.Bytes)
        : OperationError.TooLarge(Message.Replace("ERR ", string.Empty, StringComparison.Ordinal), DataType.Map);

    /// <summary>The script has used too much of something.</summary>
    public static ScriptAbortedException Exceeded(string budget) => new($"ERR The script exceeded {budget}. Nothing was changed.");

    /// <summary>The script needs something that would give another result than in Redis.</summary>
    public static ScriptAbortedException Unsupported(string feature) => new($"ERR Scripts cannot use {feature}. Nothing was changed.");
}
