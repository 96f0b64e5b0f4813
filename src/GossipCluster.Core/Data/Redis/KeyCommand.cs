using System.Collections.Frozen;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Redis;

/// <summary>What a command does with its key.</summary>
public enum KeyUse
{
    /// <summary>It changes nothing.</summary>
    Read,

    /// <summary>Its effect does not depend on the value, so any node can take it.</summary>
    Write,

    /// <summary>It removes or rewrites what is there, so it needs a primary.</summary>
    Edit,
}

/// <summary>A Redis command on one key. It runs on the replica that coordinates it.</summary>
public sealed class KeyCommand
{
    // The replies may have to travel to another node in one message.
    private const long ReplyBytesMax = 32 << 20;

    private readonly Func<KeyDraft, Arguments, RedisReply> _run;

    internal KeyCommand(string name, int arity, KeyUse use, Func<KeyDraft, Arguments, RedisReply> run, string? difference = null) =>
        (Name, Arity, Use, _run, Difference) = (name, arity, use, run, difference);

    /// <summary>All commands by name, in any case. Names with a dot are parts of commands on several keys, and not for clients.</summary>
    public static FrozenDictionary<string, KeyCommand> All { get; } =
        new[] { StringCommands.All, ExpiryCommands.All, HashCommands.All, SetCommands.All, ListCommands.All, SortedSetCommands.All }
            .SelectMany(group => group).ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>The name in capitals.</summary>
    public string Name { get; }

    /// <summary>The number of words, including name and key. A negative number means at least so many.</summary>
    public int Arity { get; }

    /// <summary>What it does with its key.</summary>
    public KeyUse Use { get; }

    /// <summary>How it differs from Redis, for the reference; null if it does not.</summary>
    public string? Difference { get; }

    /// <summary>Runs commands in order. One that fails does not stop the others, as in Redis.</summary>
    internal static RedisReply[] Run(KeyDraft key, Operation.RunCommands run)
    {
        var (replies, size) = (new RedisReply[run.Commands.Count], 0L);
        for (var i = 0; i < replies.Length; i++)
        {
            try
            {
                if (size > ReplyBytesMax) throw new RedisCommandException($"ERR The command did not run: earlier replies for this key exceed {ReplyBytesMax} bytes. Send a shorter pipeline.");
                replies[i] = Run(key, new Arguments(run.Commands[i]), run.OnlyReads);
                size += replies[i].Size;
            }
            catch (RedisCommandException error)
            {
                replies[i] = new RedisReply.Failure(error.Message);
            }
        }

        return replies;
    }

    private static RedisReply Run(KeyDraft key, Arguments args, bool onlyReads)
    {
        if (!All.TryGetValue(args.Name, out var command) || (onlyReads && command.Use != KeyUse.Read))
            throw new RedisCommandException($"ERR The node that has this key does not know '{args.Name}'. Upgrade all nodes.");
        args.CheckArity(command.Arity - Math.Sign(command.Arity));
        if (command.Use == KeyUse.Edit || (command.Use == KeyUse.Read && !key.Exists)) key.RequireWholeKey();
        var reply = command._run(key, args);
        return command.Use != KeyUse.Read || reply.Size <= ReplyBytesMax ? reply : throw new RedisCommandException($"ERR The reply exceeds {ReplyBytesMax} bytes. Read a part of the key.");
    }
}
