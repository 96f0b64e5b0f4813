using System.Buffers;
using System.Collections.Frozen;
using System.Text;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Bitmaps;
using GossipCluster.Redis.Notifications;
using GossipCluster.Redis.Streams;

namespace GossipCluster.Redis;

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
    /// <summary>The end of the error of a coordinator that does not know a command. It is the same in all versions.</summary>
    public const string Upgrade = "Upgrade all nodes.";

    // The replies may have to travel to another node in one message.
    internal const long ReplyBytesMax = 32 << 20;

    private const int NameLengthMax = 32;

    private readonly Func<KeyDraft, Arguments, Sliced<RedisReply>> _run;

    internal KeyCommand(string name, int arity, KeyUse use, Func<KeyDraft, Arguments, Sliced<RedisReply>> run, string? difference = null) =>
        (Name, Arity, Use, _run, Difference, Grows) = (name, arity, use, run, difference, use == KeyUse.Write);

    /// <summary>All commands by name, in any case. Names with a dot are parts of commands on several keys, and not for clients.</summary>
    public static FrozenDictionary<string, KeyCommand> All { get; } =
        new[] { StringCommands.All, ExpiryCommands.All, HashCommands.All, SetCommands.All, ListCommands.All, SortedSetCommands.All }
            .SelectMany(group => group).Concat(HllCommands.All).Concat(KeyScript.Commands).Append(ReplyRoom.Command)
            .Concat(KeyVersion.Commands).Concat(SortCommands.All).Concat(ListEditCommands.All).Concat(StreamCommands.All)
            .Append(SizeCommand.Command)
            .Concat(Geo.GeoCommands.All)
            .Concat(EventSteps.Commands)
            .Concat(BitCommands.All)
            .Append(KeySample.Command)
            .ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>The name in capitals.</summary>
    public string Name { get; }

    /// <summary>The number of words, including name and key. A negative number means at least so many.</summary>
    public int Arity { get; }

    /// <summary>What it does with its key.</summary>
    public KeyUse Use { get; }

    /// <summary>How it differs from Redis, for the reference; null if it does not.</summary>
    public string? Difference { get; }

    /// <summary>True if it can add data. Such commands are refused while memory is short.</summary>
    public bool Grows { get; internal init; }

    /// <summary>True if a majority of the key's primaries must agree to every call of it.</summary>
    public bool Decides { get; internal init; }

    /// <summary>For a command that decides only with some options: whether these words, without the key, have one.</summary>
    public Func<ReadOnlyMemory<byte>[], bool>? DecidesWith { get; internal init; }

    /// <summary>True if it returns what it removes. It decides while a majority is reachable, so that only one client gets that.</summary>
    public bool Takes { get; internal init; }

    /// <summary>Like <see cref="DecidesWith"/>, for <see cref="Takes"/>.</summary>
    public Func<ReadOnlyMemory<byte>[], bool>? TakesWith { get; internal init; }

    /// <summary>True if concurrent calls could not be merged, so that only atomic buckets have it.</summary>
    public bool IsOnlyAtomic { get; internal init; }

    /// <summary>True if its key must be a stream. For all other commands, a stream has the wrong type.</summary>
    internal bool IsOnStream { get; init; }

    /// <summary>True if its changes abort no transaction that watches the key, as in Redis.</summary>
    internal bool IsUnwatched { get; init; }

    /// <summary>False if its writes have no keyspace events, or only those of the commands that it runs.</summary>
    internal bool HasEvents { get; init; } = true;

    /// <summary>The name, as the first word of a call.</summary>
    internal byte[] Word => field ??= Encoding.ASCII.GetBytes(Name);

    /// <summary>The command with this name in any case; null if there is none.</summary>
    internal static KeyCommand? Find(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[NameLengthMax];
        return Ascii.ToUtf16(name, text, out var length) == OperationStatus.Done
            && All.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var command) ? command : null;
    }

    /// <summary>True if a call with these words, without the key, returns what it removes.</summary>
    internal bool IsTaking(IReadOnlyList<ReadOnlyMemory<byte>> words) => Takes || TakesWith?.Invoke([.. words]) == true;

    /// <summary>Runs the command. If it fails, it throws <see cref="RedisCommandException"/>.</summary>
    internal async Sliced<RedisReply> Run(KeyDraft key, Arguments args)
    {
        args.CheckArity(Arity - Math.Sign(Arity));
        await key.Refresh();
        key.WantsStream = IsOnStream;
        if (Name == ReplyRoom.Name) return await _run(key, args);
        if (Use == KeyUse.Edit || (Use == KeyUse.Read && !key.Exists)) key.RequireWholeKey();
        key.Guard?.Admit(this, args);
        var isObserved = key.Events is not null && HasEvents && Use != KeyUse.Read;
        var reply = await (isObserved ? key.Events!.Observe(Name, _run, key, args) : _run(key, args));
        key.Guard?.Note(this, reply);
        key.Work += reply.Size;
        if (Use == KeyUse.Read) key.Require(reply.Size <= key.ReplyBytesMax ? reply : throw key.ReplyTooLarge);
        key.Room -= reply.Size;
        return reply;
    }
}
