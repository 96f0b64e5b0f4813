using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>A pop from the first of several keys that has an element.</summary>
/// <param name="Name">The pop on one key.</param>
/// <param name="Keys">The keys.</param>
/// <param name="Count">How many elements; null for the commands that take one.</param>
/// <param name="Timeout">Null if it does not block.</param>
public sealed record Pop(string Name, IReadOnlyList<ReadOnlyMemory<byte>> Keys, long? Count, TimeSpan? Timeout)
{
    /// <summary>The reply if no key has an element.</summary>
    public static readonly RedisReply Nothing = new Absent(IsArray: true);

    // Timers cannot wait much longer, so a longer timeout means none.
    private const int SecondsMax = 4_000_000;

    /// <summary>The commands, each with its arity and the parser of its arguments.</summary>
    public static IReadOnlyList<(string Name, int Arity, Func<Arguments, Pop> Read)> Commands { get; } =
    [
        Blocking("LPOP"), Blocking("RPOP"), Blocking("ZPOPMIN"), Blocking("ZPOPMAX"),
        ("LMPOP", -4, args => ReadCounted(args, isList: true)),
        ("ZMPOP", -4, args => ReadCounted(args, isList: false)),
        ("BLMPOP", -5, args => ReadBlocking(args, isList: true)),
        ("BZMPOP", -5, args => ReadBlocking(args, isList: false)),
    ];

    /// <summary>The reply to TYPE for a key that it can pop from.</summary>
    public string Type => IsList ? "list" : "zset";

    private bool IsList => Name is "LPOP" or "RPOP";

    /// <summary>The pop on one key.</summary>
    public KeyStep StepOn(ReadOnlyMemory<byte> key) => KeyStep.Of(Name, key, RedisText.WordOf(Count ?? 1));

    /// <summary>The reply of the command, from that of <see cref="StepOn"/>.</summary>
    public RedisReply ReplyOf(ReadOnlyMemory<byte> key, RedisReply popped) =>
        popped is not Aggregate { Items: [_, ..] items } ? popped as Failure ?? Nothing
        : Count is null ? Many([Of(key), .. items])
        : Many([Of(key), Many(IsList ? items : items.Chunk(2).Select(pair => Many(pair)))]);

    /// <summary>Puts the elements of a reply back. In reverse order, each score comes before its member.</summary>
    public KeyStep Undo(Aggregate reply)
    {
        ArgumentNullException.ThrowIfNull(reply);
        var key = WordOf(reply.Items[0]);
        var words = reply.Items.Skip(1).SelectMany(LeavesOf).Reverse().Select(WordOf);
        return IsList ? KeyStep.Of($"{Name[0]}PUSH", key, [.. words]) : KeyStep.Of("ZADD", key, [RedisText.WordOf("NX"), .. words]);

        static IEnumerable<RedisReply> LeavesOf(RedisReply item) => item is Aggregate many ? many.Items.SelectMany(LeavesOf) : [item];
    }

    /// <summary>Reads a timeout in seconds.</summary>
    internal static TimeSpan ReadTimeout(Arguments args) => TimeoutOf(args.Next().Span);

    internal static TimeSpan TimeoutOf(double seconds) => seconds switch
    {
        < 0 => throw new RedisCommandException("ERR timeout is negative"),
        0 or > SecondsMax => System.Threading.Timeout.InfiniteTimeSpan,
        _ => TimeSpan.FromSeconds(seconds),
    };

    private static (string, int, Func<Arguments, Pop>) Blocking(string name) =>
        ("B" + name, -3, args => new Pop(name, args.Next(args.Left - 1), Count: null, ReadTimeout(args)));

    private static TimeSpan TimeoutOf(ReadOnlySpan<byte> seconds) =>
        TimeoutOf(FloatArgument.Of(seconds) ?? throw new RedisCommandException("ERR timeout is not a float or out of range"));

    /// <summary>The timeout is the first argument, but Redis checks it last.</summary>
    private static Pop ReadBlocking(Arguments args, bool isList)
    {
        var seconds = args.Next();
        return ReadCounted(args, isList) with { Timeout = TimeoutOf(seconds.Span) };
    }

    private static Pop ReadCounted(Arguments args, bool isList)
    {
        var keys = args.NextKeys();
        var name = (isList, args.NextWord()) switch
        {
            (true, "LEFT") => "LPOP",
            (true, "RIGHT") => "RPOP",
            (false, "MIN") => "ZPOPMIN",
            (false, "MAX") => "ZPOPMAX",
            _ => throw RedisCommandException.Syntax,
        };
        var count = args.Take("COUNT") ? args.NextPositive("count") : 1;
        args.End();
        return new Pop(name, keys, count, Timeout: null);
    }
}
