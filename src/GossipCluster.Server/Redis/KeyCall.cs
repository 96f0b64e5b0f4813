using System.Collections.Frozen;
using System.Text;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Node.Redis;

/// <summary>A command on one key or a whole command in an atomic database, and its reply once it has run.</summary>
internal sealed class KeyCall
{
    private static readonly FrozenDictionary<KeyCommand, ReadOnlyMemory<byte>[]> Names = KeyCommand.All.Values
        .ToFrozenDictionary(command => command, command => new ReadOnlyMemory<byte>[] { Encoding.ASCII.GetBytes(command.Name) });

    private readonly KeyCommand? _onKey;
    private readonly BucketCommand? _whole;

    /// <param name="command">The command.</param>
    /// <param name="key">The key as the client sent it.</param>
    /// <param name="args">The arguments after the key.</param>
    public KeyCall(KeyCommand command, ReadOnlyMemory<byte> key, params ReadOnlySpan<ReadOnlyMemory<byte>> args)
    {
        _onKey = command;
        Key = KeyOf(key);
        Words = args.IsEmpty ? Names[command] : [Names[command][0], .. args];
    }

    public KeyCall(string command, ReadOnlyMemory<byte> key, params ReadOnlySpan<ReadOnlyMemory<byte>> args)
        : this(KeyCommand.All[command], key, args)
    {
    }

    public KeyCall(KeyStep step)
        : this(step.Command, step.Key, [.. step.Args])
    {
    }

    private KeyCall(ReadOnlyMemory<byte>[] words)
    {
        _whole = BucketCommand.All[new Arguments(words).Name];
        Words = words;
    }

    /// <summary>The stored name of the key. It is empty in an atomic database, so that all calls there form one group.</summary>
    public string Key { get; } = string.Empty;

    /// <summary>The name of the command and its arguments, without the key unless the call is atomic. Do not change them.</summary>
    public ReadOnlyMemory<byte>[] Words { get; }

    public bool IsAtomic => _whole is not null;

    public KeyUse Use => _onKey?.Use ?? _whole!.Use;

    public bool Grows => _onKey?.Grows ?? _whole!.Grows;

    public Deciding Deciding => _onKey is null || _onKey.Decides || _onKey.DecidesWith?.Invoke(Words) == true ? Deciding.Always
        : _onKey.Takes || _onKey.TakesWith?.Invoke(Words) == true ? Deciding.IfPossible : Deciding.Never;

    /// <inheritdoc cref="OnBucket.WaitTime"/>
    public TimeSpan Patience { get; set; }

    public bool IsInTransaction { get; set; }

    /// <summary>Null unless its client has tracking on.</summary>
    public TrackedCall? Tracking { get; set; }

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
    public bool NeedsRoom => Use != KeyUse.Write || IsAtomic;

    /// <summary>The bytes that it may use in its next request; 0 for no limit. See <see cref="RedisReply.RoomNeeded"/>.</summary>
    public long Room { get; set; }

    /// <summary>The bytes that it has asked for; 0 if it has not.</summary>
    public long Needed { get; set; }

    public static string KeyOf(ReadOnlyMemory<byte> name) => Encoding.UTF8.GetString(RedisText.ToStored(name).Span);

    /// <summary>A call for an atomic database, from the name of a <see cref="BucketCommand"/> and all its arguments.</summary>
    public static KeyCall Atomic(IEnumerable<ReadOnlyMemory<byte>> words) => new([.. words]);

    /// <inheritdoc cref="Atomic(IEnumerable{ReadOnlyMemory{byte}})"/>
    public static KeyCall Atomic(string command, params ReadOnlySpan<ReadOnlyMemory<byte>> args) =>
        new([RedisText.WordOf(command), .. args]);

    public void Complete(RedisReply reply, int copies) => (Reply, Copies, HasRun, IsDone) = (reply, copies, true, true);

    public void Fail(string error) => (Reply, IsDone) = (new RedisReply.Failure(error), true);
}
