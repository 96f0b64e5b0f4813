using System.Collections.Frozen;
using System.Text;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Node.Redis;

/// <summary>A command on one key, and its reply once it has run.</summary>
/// <param name="command">The command.</param>
/// <param name="key">The key as the client sent it.</param>
/// <param name="args">The arguments after the key.</param>
internal sealed class KeyCall(KeyCommand command, ReadOnlyMemory<byte> key, params ReadOnlySpan<ReadOnlyMemory<byte>> args)
{
    private static readonly FrozenDictionary<KeyCommand, ReadOnlyMemory<byte>[]> Names = KeyCommand.All.Values
        .ToFrozenDictionary(command => command, command => new ReadOnlyMemory<byte>[] { Encoding.ASCII.GetBytes(command.Name) });

    public KeyCall(string command, ReadOnlyMemory<byte> key, params ReadOnlySpan<ReadOnlyMemory<byte>> args)
        : this(KeyCommand.All[command], key, args)
    {
    }

    public KeyCommand Command { get; } = command;

    /// <summary>The stored name of the key.</summary>
    public string Key { get; } = KeyOf(key);

    /// <summary>The name of the command and its arguments, without the key. Calls without arguments share them.</summary>
    public ReadOnlyMemory<byte>[] Words { get; } = args.IsEmpty ? Names[command] : [Names[command][0], .. args];

    public KeyUse Use => Command.Use;

    public bool Grows => Command.Grows;

    public Deciding Deciding => Command.Decides || Command.DecidesWith?.Invoke(Words) == true ? Deciding.Always
        : Command.Takes || Command.TakesWith?.Invoke(Words) == true ? Deciding.IfPossible : Deciding.Never;

    public bool IsInTransaction { get; set; }

    /// <summary>The next call in the same <see cref="KeyGroup"/>.</summary>
    public KeyCall? Next { get; set; }

    public RedisReply Reply { get; private set; } = RedisReply.Nil;

    /// <summary>False if the reply is an error of the store, such as a timeout, and not the result of the command.</summary>
    public bool HasRun { get; private set; }

    /// <summary>True once it has its reply.</summary>
    public bool IsDone { get; private set; }

    /// <summary>How many disks are known to have its effect.</summary>
    public int Copies { get; private set; }

    /// <summary>True if its reply can be large.</summary>
    public bool NeedsRoom => Use != KeyUse.Write;

    /// <summary>The bytes that it may use in its next request; 0 for no limit. See <see cref="ReplyRoom"/>.</summary>
    public long Room { get; set; }

    /// <summary>The bytes that it has asked for; 0 if it has not.</summary>
    public long Needed { get; set; }

    public static string KeyOf(ReadOnlyMemory<byte> name) => Encoding.UTF8.GetString(RedisText.ToStored(name).Span);

    /// <summary>A string or score from a reply, as an argument.</summary>
    public static ReadOnlyMemory<byte> WordOf(RedisReply item) =>
        item is RedisReply.Real score ? Encoding.ASCII.GetBytes(RedisText.Format(score.Value)) : ((RedisReply.Bulk)item).Bytes;

    public void Complete(RedisReply reply, int copies) => (Reply, Copies, HasRun, IsDone) = (reply, copies, true, true);

    public void Fail(string error) => (Reply, IsDone) = (new RedisReply.Failure(error), true);
}
