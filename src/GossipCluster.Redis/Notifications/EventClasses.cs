using System.Collections.Frozen;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis.Notifications;

/// <summary>The value of <c>notify-keyspace-events</c>: the classes of events that are published, and on which channels.</summary>
public sealed record EventClasses
{
    // In the order in which Redis shows them. A stands for the first group.
    private const string OfA = "g$lshzxetd";
    private const string Known = OfA + "nKE";

    private static readonly FrozenDictionary<string, char> ClassByEvent = new (char Class, string Events)[]
    {
        ('g', "del expire persist rename_from rename_to copy_to"),
        ('$', "set setrange append incrby incrbyfloat setbit pfadd"),
        ('l', "lpush rpush lpop rpop linsert lset lrem ltrim sortstore"),
        ('s', "sadd srem spop sinterstore sunionstore sdiffstore"),
        ('h', "hset hincrby hincrbyfloat hdel"),
        ('z', "zadd zincr zrem zremrangebyrank zremrangebyscore zremrangebylex zpopmin zpopmax"),
        ('z', "zinterstore zunionstore zdiffstore zrangestore geosearchstore georadiusstore"),
        ('t', "xadd xtrim xdel xsetid xgroup-create xgroup-setid xgroup-destroy xgroup-createconsumer xgroup-delconsumer"),
        ('x', KeyEvent.Expired),
        ('e', KeyEvent.Evicted),
        ('n', CommandEvents.New),
    }.SelectMany(group => group.Events.Split(' '), (group, name) => KeyValuePair.Create(name, group.Class))
        .ToFrozenDictionary(StringComparer.Ordinal);

    private readonly string _letters;

    private EventClasses(string letters)
    {
        _letters = letters;
        var hasChannel = OnKeyspace || OnKeyevent;
        HasWrites = hasChannel && "g$lshztn".Any(Has);
        HasEnds = hasChannel && "xe".Any(Has);
    }

    /// <summary>No notifications.</summary>
    public static EventClasses None { get; } = new(string.Empty);

    /// <summary>Each letter once, with <c>A</c> spelled out.</summary>
    public IEnumerable<char> Letters => _letters;

    /// <summary>True if each key has a channel, whose messages are events.</summary>
    public bool OnKeyspace => Has('K');

    /// <summary>True if each event has a channel, whose messages are keys.</summary>
    public bool OnKeyevent => Has('E');

    /// <summary>True if some events of commands are published.</summary>
    public bool HasWrites { get; }

    /// <summary>True if expiries or evictions are published.</summary>
    public bool HasEnds { get; }

    /// <summary>True if <see cref="Of"/> knows this letter.</summary>
    public static bool IsKnown(char letter) => letter == 'A' || Known.Contains(letter, StringComparison.Ordinal);

    /// <summary>Ignores unknown letters, which a later version may have stored.</summary>
    public static EventClasses Of(string letters)
    {
        ArgumentNullException.ThrowIfNull(letters);
        var given = letters.Contains('A', StringComparison.Ordinal) ? letters + OfA : letters;
        return new EventClasses(string.Concat(Known.Intersect(given)));
    }

    /// <summary>True if the class of this event is chosen.</summary>
    public bool Includes(string eventName) => ClassByEvent.TryGetValue(eventName, out var letter) && Has(letter);

    /// <summary>True if it has every letter of another value.</summary>
    public bool Covers(EventClasses other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return other._letters.All(Has);
    }

    /// <summary>The value for CONFIG GET.</summary>
    public override string ToString() => _letters.Replace(OfA, "A", StringComparison.Ordinal);

    private bool Has(char letter) => _letters.Contains(letter, StringComparison.Ordinal);
}
