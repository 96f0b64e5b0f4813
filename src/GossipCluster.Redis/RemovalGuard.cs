using System.Collections.Frozen;
using System.IO.Hashing;
using System.Text;

namespace GossipCluster.Redis;

/// <summary>Refuses a command, script or transaction that returns what it removes, if the write can fail after its effect.</summary>
/// <remarks>
/// The client would get an error in place of the only copy of that data. The commands that <see cref="KeyCommand.Takes"/> describes are
/// always refused. A script can give what it has read any form. So after it has read a string or score, and then deleted something, it
/// may return only whether it succeeded. One that overwrites, as a rate limiter does, must only not return the old strings. A pipeline is
/// not refused: its removal waits for the next write.
/// <para>
/// A write can fail after its effect if a strict quorum, such as <c>pw</c>, is more than a majority. W is not strict: if a pop was chosen
/// and has fewer than W copies, the client still gets its element.
/// </para>
/// </remarks>
internal sealed class RemovalGuard
{
    private const string Refusal = "ERR Nothing was changed: this request returns what it removes. "
        + "With regions=all, or with pw or node_confirms above a majority, it could fail after the removal, and the value would be lost. "
        + "Read first and remove in a second request, or change that property.";

    // The name, the rights, the script, the number of keys, and the key.
    private const int WordsBeforeArguments = 5;

    private static readonly FrozenSet<KeyCommand> Deleting =
        Commands("DEL DELEX DELIFEQ HDEL LREM LTRIM SREM ZREM ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREMRANGEBYLEX");

    private static readonly FrozenSet<KeyCommand> Removing = [.. Deleting, .. Commands("SET SETEX PSETEX SETRANGE HSET HMSET ZADD GEOADD")];

    private static readonly KeyCommand WritingScript = KeyCommand.All["EVAL.WRITE"];

    // Hashes of the values that were read since the last removal, and of those that were read before it.
    private readonly List<ulong> _read = [];
    private readonly HashSet<ulong> _removed = [];

    // Hashes of the script's arguments. The client has these values already, so a lost reply does not lose them.
    private readonly HashSet<ulong> _sent = [];
    private bool _hasRead;
    private bool _hasDeletedRead;

    /// <summary>True if the client must get the replies of a pipeline so far before this command may run.</summary>
    public bool Defers(IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        _hasRead && words is [var name, ..] && KeyCommand.Find(name.Span) is { } command
        && (command == WritingScript || Removing.Contains(command));

    /// <summary>Call it before a command runs.</summary>
    public void Admit(KeyCommand command, Arguments args)
    {
        if (command.IsTaking(args.Words)) throw new ScriptAbortedException(Refusal);
        if (command == WritingScript) _sent.UnionWith(args.Words.Skip(WordsBeforeArguments).Select(word => HashOf(word.Span)));
        if (!Removing.Contains(command)) return;
        _removed.UnionWith(_read);
        _read.Clear();
        _hasDeletedRead |= _removed.Count > 0 && Deleting.Contains(command);
    }

    /// <summary>A command has replied.</summary>
    public void Note(KeyCommand command, RedisReply reply)
    {
        if (command.Use != KeyUse.Read) return;
        _read.AddRange(HashesOf(reply).Where(hash => !_sent.Contains(hash)));
        _hasRead |= _read.Count > 0;
    }

    /// <summary>A command, script or transaction ends with these replies. Throws if they can have data that it may have removed.</summary>
    public void End(IEnumerable<RedisReply> replies)
    {
        var losesData = _hasDeletedRead
            ? replies.Any(MayHaveData)
            : _removed.Count > 0 && replies.SelectMany(HashesOf).Any(_removed.Contains);
        if (losesData) throw new ScriptAbortedException(Refusal);
        _hasDeletedRead = false;
        _read.Clear();
        _removed.Clear();
        _sent.Clear();
    }

    private static FrozenSet<KeyCommand> Commands(string names) => names.Split(' ').Select(name => KeyCommand.All[name]).ToFrozenSet();

    private static ulong HashOf(ReadOnlySpan<byte> text) => XxHash3.HashToUInt64(text);

    /// <summary>A script gets a score as a string, so both have the same hash.</summary>
    private static IEnumerable<ulong> HashesOf(RedisReply reply) => reply switch
    {
        RedisReply.Bulk text => [HashOf(text.Bytes.Span)],
        RedisReply.Real score => [HashOf(Encoding.ASCII.GetBytes(score.Text))],
        RedisReply.Aggregate many => many.Items.SelectMany(HashesOf),
        _ => [],
    };

    private bool MayHaveData(RedisReply reply) => reply switch
    {
        RedisReply.Absent or RedisReply.Status { Text: "OK" } => false,
        RedisReply.Whole { Value: 0 or 1 } flag => _removed.Contains(HashOf(flag.Value == 0 ? "0"u8 : "1"u8)),
        RedisReply.Aggregate many => many.Items.Any(MayHaveData),
        _ => true,
    };
}
