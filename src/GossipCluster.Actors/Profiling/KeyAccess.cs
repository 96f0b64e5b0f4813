using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Devices;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Actors.Profiling;

/// <summary>One command of a request, as an operator sees it.</summary>
/// <param name="Key">Its first key. A command without one has the key of its atomic bucket, whose name is empty.</param>
/// <param name="Command">A Redis command, or <c>read</c>, <c>write</c> or <c>delete</c>.</param>
/// <param name="IsRead">True if it changes nothing.</param>
internal readonly record struct KeyAccess(Key Key, string Command, bool IsRead)
{
    // The words of a script's call: see ScriptCall.
    private const int ScriptWord = 2;
    private const int KeyCountWord = 3;

    /// <summary>The text of a script; empty for other commands.</summary>
    public ReadOnlyMemory<byte> Script { get; init; }

    /// <summary>The length of a Redis command.</summary>
    public int WordCount { get; init; }

    /// <summary>True for what the tools that look for big keys send to every key.</summary>
    public bool IsInspection => Command is "TYPE" or "MEMORY";

    /// <summary>The commands of a request. A read over HTTP has no operation.</summary>
    public static IEnumerable<KeyAccess> AllOf(Key key, Operation? operation) => operation switch
    {
        RunCommands run => run.Commands.Where(IsOfClient).Select(words => OnKey(key, words)),
        RunInBucket run => run.Commands.Where(IsOfClient).Select(words => InBucket(key, words)),
        AtomicBatch batch => OfSteps(key, batch.Steps),
        SyncDevice { OnlyReads: false } sync => sync.Changes.SelectMany(change => OfSteps(key, change.Steps)),
        OnDevices { OnlyReads: true } => [OverHttp(key, operation: null)],
        _ => [OverHttp(key, operation)],
    };

    private static IEnumerable<KeyAccess> OfSteps(Key bucket, IReadOnlyList<BatchStep> steps) =>
        steps.Select(step => OverHttp(SiblingOf(bucket, step.Name), step.Operation));

    private static KeyAccess OverHttp(Key key, Operation? operation) => operation?.WithoutConditions() switch
    {
        null => new(key, "read", IsRead: true),
        Operation.Delete => new(key, "delete", IsRead: false),
        _ => new(key, "write", IsRead: false),
    };

    private static KeyAccess OnKey(Key key, IReadOnlyList<ReadOnlyMemory<byte>> words)
    {
        var command = KeyCommand.Find(words[0].Span);
        return Of(key, command?.Name, command?.Use, words);
    }

    private static KeyAccess InBucket(Key bucket, IReadOnlyList<ReadOnlyMemory<byte>> words)
    {
        var command = BucketCommand.All.GetValueOrDefault(new Arguments(words).Name);
        var declaresKeys = IsScript(words) && RedisText.IntegerOf(words[KeyCountWord].Span) > 0;
        var place = declaresKeys ? KeyCountWord + 1 : command?.Keys.First ?? 0;
        var hasKey = place > 0 && place < words.Count && words[place].Length <= Key.NameBytesMax;
        var key = hasKey ? bucket.AtomicSibling(RedisText.ToStored(words[place]).Span) : bucket;
        return Of(key, command?.Name, command?.Use, words);
    }

    private static KeyAccess Of(Key key, string? command, KeyUse? use, IReadOnlyList<ReadOnlyMemory<byte>> words) => IsScript(words)
        ? new(key, "EVAL", use == KeyUse.Read) { Script = words[ScriptWord] }
        : new(key, NameForClients(command), use == KeyUse.Read) { WordCount = words.Count };

    private static bool IsOfClient(IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        words is [var name, ..] && !Ascii.Equals(name.Span, ReplyRoom.Name) && !Ascii.Equals(name.Span, KeyVersion.Check);

    /// <summary>A name with a dot is a step of other commands. Operators see the command of Redis that does the same to one key.</summary>
    private static string NameForClients(string? command) => command switch
    {
        null => "unknown",
        "PF.GET" => "PFCOUNT",
        "PF.MERGE" => "PFMERGE",
        "S.STORE" => "SADD",
        "Z.GET" => "ZRANGE",
        "Z.STORE" => "ZADD",
        "SCAN.DELETE" => "FLUSHDB",
        "KEYS.READY" => "BLPOP",
        "PENDING.ASK" or "PENDING.PLACE" or "PENDING.WITHDRAW" => "BLMOVE",
        "X.GET" or "X.LAST" => "XREAD",
        _ => command.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? command[..dot] : command,
    };

    private static bool IsScript(IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        words.Count > KeyCountWord && words[0].Span.StartsWith("EVAL."u8);

    private static Key SiblingOf(Key bucket, string name) => bucket.AtomicSibling(Encoding.UTF8.GetBytes(name));
}
