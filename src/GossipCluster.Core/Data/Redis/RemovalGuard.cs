using System.Collections.Frozen;
using System.IO.Hashing;
using System.Text;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Refuses a command, script or transaction that returns what it removes, if the write can fail after its effect.</summary>
/// <remarks>
/// The client would get an error in place of the only copy of that data. The commands that <see cref="KeyCommand.Takes"/> describes are
/// always refused. Others are refused if the reply has a string or score that was read before a command that removes or replaces.
/// </remarks>
internal sealed class RemovalGuard
{
    private const string Refusal = "ERR Nothing was changed: this request returns what it removes, which a failure would lose with "
        + "regions=all, or with pw or node_confirms above a majority. Read first and remove in a second request, or change that property.";

    private static readonly FrozenSet<KeyCommand> Removing =
        ("DEL DELEX DELIFEQ SET SETEX PSETEX SETRANGE HSET HMSET HDEL LREM LTRIM SREM "
            + "ZADD ZREM ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREMRANGEBYLEX").Split(' ').Select(name => KeyCommand.All[name]).ToFrozenSet();

    // Hashes of what was read since the last removal, and before it.
    private readonly List<ulong> _read = [];
    private readonly HashSet<ulong> _removed = [];

    /// <summary>Call it before a command runs.</summary>
    public void Admit(KeyCommand command, Arguments args)
    {
        if (command.IsTaking(args.Words)) throw new ScriptAbortedException(Refusal);
        if (!Removing.Contains(command)) return;
        _removed.UnionWith(_read);
        _read.Clear();
    }

    /// <summary>A command has replied.</summary>
    public void Note(KeyCommand command, RedisReply reply)
    {
        if (command.Use == KeyUse.Read) _read.AddRange(HashesOf(reply));
    }

    /// <summary>A command, script or transaction ends with these replies. Throws if they have data that it may have removed.</summary>
    public void End(IEnumerable<RedisReply> replies)
    {
        var returnsRemoved = _removed.Count > 0 && replies.SelectMany(HashesOf).Any(_removed.Contains);
        _read.Clear();
        _removed.Clear();
        if (returnsRemoved) throw new ScriptAbortedException(Refusal);
    }

    /// <summary>A script gets a score as a string, so both have the same hash.</summary>
    private static IEnumerable<ulong> HashesOf(RedisReply reply) => reply switch
    {
        RedisReply.Bulk text => [XxHash3.HashToUInt64(text.Bytes.Span)],
        RedisReply.Real score => [XxHash3.HashToUInt64(Encoding.ASCII.GetBytes(RedisText.Format(score.Value)))],
        RedisReply.Aggregate many => many.Items.SelectMany(HashesOf),
        _ => [],
    };
}
