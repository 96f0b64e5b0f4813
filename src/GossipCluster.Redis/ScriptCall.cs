using System.Globalization;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>What the node of the client allows a script to do. The numbers are on the wire, where 0.5 also sets 4.</summary>
[Flags]
public enum ScriptRights
{
    /// <summary>Nothing but reading and removing.</summary>
    None = 0,

    /// <summary>Commands that add data.</summary>
    Grow = 1,

    /// <summary>PUBLISH.</summary>
    Publish = 2,

    /// <summary>SPUBLISH, together with <see cref="Publish"/>. A node of 0.5 could not read such a message in the reply.</summary>
    Sharded = 8,

    /// <summary>To number the atomic databases from 0, as its client on the atomic port does.</summary>
    AtomicPort = 64,
}

/// <summary>How the errors begin that say that a script needs more than this store offers.</summary>
public static class ScriptRefusals
{
    /// <summary>It has called a command that scripts do not have.</summary>
    public const string UnknownCommand = "ERR Unknown Redis command called from script, or the command is not allowed there";

    /// <summary>It has used a key that it has not declared.</summary>
    public const string OtherKey = "ERR A script can use only one key, which it must declare as KEYS[1]";

    /// <summary>The last sentence of each refusal that an atomic database would not give.</summary>
    public const string Remedy = "Use an atomic database: 16 to 31.";
}

/// <summary>Runs one script. A subclass says which keys its commands can use.</summary>
/// <remarks>
/// The arguments are the <see cref="ScriptRights"/>, then those of EVAL. The reply is an array: the script's result, then channels and
/// messages in turn. The node of the client publishes those, because a draft may be discarded. A sharded channel is an
/// array with its name.
/// </remarks>
internal abstract class ScriptCall(ICommandScope scope, bool mayWrite)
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
    private const int AddedBytesMax = 8 << 20;

    private readonly List<RedisReply> _reply = [Nil];
    private ScriptRights _rights;
    private long _addedBytes;
    private bool _hasWritten;

    protected static RedisCommandException WrongArity => new("ERR Wrong number of args calling Redis command from script");

    protected bool IsFromAtomicPort => _rights.HasFlag(ScriptRights.AtomicPort);

    /// <summary>The keys that the script has declared.</summary>
    protected ReadOnlyMemory<byte>[] Keys { get; private set; } = [];

    public async Sliced<RedisReply> Run(Arguments args)
    {
        var engine = scope.Scripts ?? throw new RedisCommandException("ERR The node that has this key runs no scripts.");
        _rights = (ScriptRights)args.NextInteger();
        var script = args.Next();
        var keyCount = args.NextInteger();
        Keys = keyCount >= 0 ? args.Next(keyCount) : throw RedisCommandException.Syntax;
        using var run = engine.Start(script.Span, Keys, args.Rest(), scope.Random(int.MaxValue));
        return await Finish(run);
    }

    protected static RedisCommandException Unknown(string name) => new($"{ScriptRefusals.UnknownCommand}: {name}");

    /// <summary>Runs a command that may use keys. Its name is in capitals.</summary>
    protected abstract Sliced<RedisReply> OnKeys(string name, ReadOnlyMemory<byte>[] words);

    /// <summary>Throws unless the script may run such a command.</summary>
    protected void Admit(KeyUse use, bool grows, ReadOnlyMemory<byte>[] words)
    {
        if (use == KeyUse.Read) return;
        if (!mayWrite) throw new RedisCommandException("ERR Write commands are not allowed from read-only scripts.");

        // As in Redis, a script that has begun by removing may go on. Workers take and finish their jobs with such scripts.
        if (grows && !_hasWritten && !_rights.HasFlag(ScriptRights.Grow))
            throw new ScriptAbortedException("OOM This node is short of memory, and the script adds data. Nothing was changed.");

        _hasWritten = true;
        if (grows) _addedBytes += words.Sum(word => word.Length);
        if (_addedBytes > AddedBytesMax) throw ScriptAbortedException.Exceeded($"{AddedBytesMax} bytes in commands that add data");
    }

    private async Sliced<RedisReply> Finish(IScriptRun run)
    {
        var workMax = scope.Work + KeyCommand.ReplyBytesMax;
        var step = run.Advance(null);
        while (step.Result is null)
        {
            var before = scope.Work;
            scope.Work += step.Command?.Sum(word => Slicer.LookupBytes + word.Length) + CommandBytes ?? 0;
            var reply = step.Command is null ? null : await Answer(step.Command);
            if (scope.Work > workMax + scope.Credit)
                throw ScriptAbortedException.Exceeded($"{KeyCommand.ReplyBytesMax} bytes of commands and replies");
            await scope.Slicer.Visit(step.Command is null ? PauseBytes : scope.Work - before);
            step = run.Advance(reply);
        }

        scope.Work += run.Steps / StepsPerByte;
        _reply[0] = ScriptResults.Wrap(step.Result);
        return new Aggregate(_reply, ReplyShape.List);
    }

    private async Sliced<RedisReply> Answer(ReadOnlyMemory<byte>[] words)
    {
        try
        {
            return (new Arguments(words).Name.ToUpperInvariant(), words.Length) switch
            {
                ("TIME", 1) => Many([Digits(scope.Now / 1000), Digits(scope.Now % 1000 * 1000)]),
                ("PING", 1) => new Status("PONG"),
                ("PING" or "ECHO", 2) => new Bulk(words[1]),
                ("PUBLISH", 3) => Publish(words[1], words[2], isSharded: false),
                ("SPUBLISH", 3) when _rights.HasFlag(ScriptRights.Sharded) => Publish(words[1], words[2], isSharded: true),
                ("TIME" or "PING" or "ECHO" or "PUBLISH", _) or ("SPUBLISH", not 3) => throw WrongArity,
                var (name, _) => await OnKeys(name, words),
            };
        }
        catch (RedisCommandException failure)
        {
            return new Failure(failure.Message);
        }

        static RedisReply Digits(long number) => Of(number.ToString(CultureInfo.InvariantCulture));
    }

    private RedisReply Publish(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> message, bool isSharded)
    {
        if (!_rights.HasFlag(ScriptRights.Publish))
            throw new RedisCommandException("NOPERM This script may not publish. It needs EVAL and the permission write:redis/channels.");
        if (channel.Length > ChannelBytesMax || message.Length > MessageBytesMax)
            throw new RedisCommandException($"ERR A channel's name has at most {ChannelBytesMax} bytes, and a message {MessageBytesMax}.");
        _reply.AddRange(isSharded ? Many([new Bulk(channel)]) : new Bulk(channel), new Bulk(message));
        return Of(0);
    }
}
