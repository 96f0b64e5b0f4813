using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Profiling;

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

    /// <summary>True for what SCAN and the tools that look for big keys send to every key.</summary>
    public bool IsInspection => Command is "TYPE" or SizeCommand.Name;

    /// <summary>The commands of a request. A read over HTTP has no operation.</summary>
    public static IEnumerable<KeyAccess> AllOf(Key key, Operation? operation) => operation switch
    {
        Operation.RunCommands run => run.Commands.Select(words => OnKey(key, words)).Where(one => one.Command != ReplyRoom.Name),
        Operation.RunInBucket run => run.Commands.Select(words => InBucket(key, words)),
        Operation.AtomicBatch batch => batch.Steps.Select(step => OverHttp(SiblingOf(key, step.Name), step.Operation)),
        _ => [OverHttp(key, operation)],
    };

    private static KeyAccess OverHttp(Key key, Operation? operation) => operation?.WithoutConditions() switch
    {
        null => new(key, "read", IsRead: true),
        Operation.Delete => new(key, "delete", IsRead: false),
        _ => new(key, "write", IsRead: false),
    };

    private static KeyAccess OnKey(Key key, IReadOnlyList<ReadOnlyMemory<byte>> words)
    {
        var command = words.Count > 0 ? KeyCommand.Find(words[0].Span) : null;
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
        : new(key, command ?? "unknown", use == KeyUse.Read);

    private static bool IsScript(IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        words.Count > KeyCountWord && words[0].Span.StartsWith("EVAL."u8);

    private static Key SiblingOf(Key bucket, string name) => bucket.AtomicSibling(System.Text.Encoding.UTF8.GetBytes(name));
}
