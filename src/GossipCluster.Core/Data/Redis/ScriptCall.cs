using System.Globalization;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Redis;

/// <summary>What the node of the client allows a script to do. The numbers are on the wire.</summary>
[Flags]
public enum ScriptRights
{
    /// <summary>Nothing but reading and removing.</summary>
    None = 0,

    /// <summary>Commands that add data.</summary>
    Grow = 1,

    /// <summary>PUBLISH.</summary>
    Publish = 2,

    /// <summary>A result with the types of RESP3. Older nodes cannot unwrap them: see <see cref="ScriptResults"/>.</summary>
    Resp3Values = 4,
}

/// <summary>How the errors begin that say that a script needs more than this store offers.</summary>
public static class ScriptRefusals
{
    /// <summary>It has called a command that scripts do not have.</summary>
    public const string UnknownCommand = "ERR Unknown Redis command called from script, or the command is not allowed there";

    /// <summary>It has used a key that it has not declared.</summary>
    public const string OtherKey = "ERR A script can use only one key, which it must declare as KEYS[1]";
}

/// <summary>Runs one script, and its commands on the draft of its key.</summary>
/// <remarks>
/// The arguments are the <see cref="ScriptRights"/>, then those of EVAL. The reply is an array: the script's result, then channels and
/// messages in turn. The node of the client publishes those, because a draft may be discarded.
/// </remarks>
internal sealed class ScriptCall(KeyDraft key, ReadOnlyMemory<byte>[] keys, ScriptRights rights, bool mayWrite)
{
    // The work of a command and of computing, expressed in bytes. See KeyDraft.Work.
    private const int CommandBytes = 256;
    private const int StepsPerByte = 8;

    // A busy machine causes more pauses. So they shorten the slice, but count towards no limit.
    private const int PauseBytes = 16 << 10;

    // As for PUBLISH outside of scripts.
    private const int ChannelBytesMax = 1024;
    private const int MessageBytesMax = 512 << 10;

    // As for a transaction. All changes travel to the voters in one proposal.
    private const int WrittenBytesMax = 8 << 20;

    private readonly List<RedisReply> _reply = [Nil];
    private long _writtenBytes;

    public static KeyCommand[] Commands =>
    [
        new("EVAL.WRITE", -5, KeyUse.Edit, (key, args) => Run(key, args, mayWrite: true)) { Decides = true },
        new("EVAL.READ", -5, KeyUse.Read, (key, args) => Run(key, args, mayWrite: false)) { Decides = true },
        new("EVAL.KEYLESS", -5, KeyUse.Read, (key, args) => Run(key, args, mayWrite: false)),
    ];

    private static RedisCommandException WrongArity => new("ERR Wrong number of args calling Redis command from script");

    private static async Sliced<RedisReply> Run(KeyDraft key, Arguments args, bool mayWrite)
    {
        var engine = key.Scripts ?? throw new RedisCommandException("ERR The node that has this key runs no scripts.");
        var (rights, script, keyCount, words) = ((ScriptRights)args.NextInteger(), args.Next(), args.NextInteger(), args.Rest());
        var keys = keyCount >= 0 && keyCount <= words.Length ? words[..(int)keyCount] : throw RedisCommandException.Syntax;
        using var run = engine.Start(script.Span, keys, words.AsSpan(keys.Length), key.Random(int.MaxValue));

        // Only the result leaves this node, so the replies to the script need no room.
        (var room, key.Room) = (key.Room, long.MaxValue);
        var reply = await new ScriptCall(key, keys, rights, mayWrite).Finish(run);
        key.Room = room;
        try
        {
            return key.Require(reply);
        }
        catch (RedisCommandException needsRoom)
        {
            throw new ScriptAbortedException(needsRoom.Message);
        }
    }

    private async Sliced<RedisReply> Finish(IScriptRun run)
    {
        var workMax = key.Work + KeyCommand.ReplyBytesMax;
        var step = run.Advance(null);
        while (step.Result is null)
        {
            var before = key.Work;
            key.Work += step.Command?.Sum(word => Slicer.LookupBytes + word.Length) + CommandBytes ?? 0;
            var reply = step.Command is null ? null : await Answer(step.Command);
            if (key.Work > workMax) throw ScriptAbortedException.Exceeded($"{KeyCommand.ReplyBytesMax} bytes of commands and replies");
            await key.Slicer.Visit(step.Command is null ? PauseBytes : key.Work - before);
            step = run.Advance(reply);
        }

        key.Work += run.Steps / StepsPerByte;
        _reply[0] = rights.HasFlag(ScriptRights.Resp3Values) ? ScriptResults.Wrap(step.Result) : ScriptResults.InResp2(step.Result);
        return new Aggregate(_reply, ReplyShape.List);
    }

    private async Sliced<RedisReply> Answer(ReadOnlyMemory<byte>[] words)
    {
        try
        {
            return (new Arguments(words).Name.ToUpperInvariant(), words.Length) switch
            {
                ("TIME", 1) => Many([Digits(key.Now / 1000), Digits(key.Now % 1000 * 1000)]),
                ("PING", 1) => new Status("PONG"),
                ("PING" or "ECHO", 2) => new Bulk(words[1]),
                ("PUBLISH", 3) => Publish(words[1], words[2]),
                ("TIME" or "PING" or "ECHO" or "PUBLISH", _) => throw WrongArity,
                ("DEL" or "UNLINK", _) => await OnKey("DEL", words, keyStep: 1),
                ("EXISTS" or "TOUCH", _) => await OnKey("EXISTS", words, keyStep: 1),
                ("MGET", _) => Many([await OnKey("GET", words, keyStep: 1)]),
                ("MSET", _) => await OnKey("SET", words, keyStep: 2),
                ("MSETNX", _) => await OnKey("SETNX", words, keyStep: 2),
                var (name, _) => await OnKey(name, words, keyStep: words.Length),
            };
        }
        catch (RedisCommandException failure)
        {
            return new Failure(failure.Message);
        }

        static RedisReply Digits(long number) => Of(number.ToString(CultureInfo.InvariantCulture));
    }

    private Sliced<RedisReply> OnKey(string name, ReadOnlyMemory<byte>[] words, int keyStep)
    {
        if (name.Contains('.', StringComparison.Ordinal) || !KeyCommand.All.TryGetValue(name, out var command))
            throw new RedisCommandException($"{ScriptRefusals.UnknownCommand}: {name}");
        if (words.Length < Math.Abs(command.Arity) || (command.Arity > 0 && Math.Min(words.Length, 1 + keyStep) > command.Arity))
            throw WrongArity;
        if (words.Length > 1 + keyStep || keys.Length == 0 || !words[1].Span.SequenceEqual(keys[0].Span))
            throw new ScriptAbortedException($"{ScriptRefusals.OtherKey}. Nothing was changed.");
        if (command.Use != KeyUse.Read && !mayWrite)
            throw new RedisCommandException("ERR Write commands are not allowed from read-only scripts.");
        if (command.Grows && !rights.HasFlag(ScriptRights.Grow))
            throw new ScriptAbortedException("OOM This node is short of memory, and the script adds data. Nothing was changed.");
        if (command.Use != KeyUse.Read && (_writtenBytes += words.Sum(word => word.Length)) > WrittenBytesMax)
            throw ScriptAbortedException.Exceeded($"{WrittenBytesMax} bytes in commands that write");
        key.Args.Start([words[0], .. words.AsSpan(2)]);
        return command.Run(key, key.Args);
    }

    private RedisReply Publish(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> message)
    {
        if (!rights.HasFlag(ScriptRights.Publish))
            throw new RedisCommandException("NOPERM This script may not publish. It needs EVAL and the permission write:redis/channels.");
        if (channel.Length > ChannelBytesMax || message.Length > MessageBytesMax)
            throw new RedisCommandException($"ERR A channel's name has at most {ChannelBytesMax} bytes, and a message {MessageBytesMax}.");
        _reply.AddRange(new Bulk(channel), new Bulk(message));
        return Of(0);
    }
}
