using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Whether a key of any type exists, and for how long.</summary>
internal static class ExpiryCommands
{
    private const int Second = 1000;

    // Times are limited to about 1,000 years, which the kernel can store.
    private const long MillisecondsMax = 1L << 45;

    public static KeyCommand[] All =>
    [
        new("EXISTS", 2, Read, (key, _) => Of(key.Exists)),
        new("TYPE", 2, Read, (key, _) => new Status(key.View.IsStream ? "stream" : NameOf(key.View.Type))),
        new("DEL", 2, Edit, async (key, _) => Of(await key.Delete())),
        new("EXPIRE", -3, Write, (key, args) => Expire(key, args, Second, key.Now)) { Grows = false },
        new("PEXPIRE", -3, Write, (key, args) => Expire(key, args, 1, key.Now)) { Grows = false },
        new("EXPIREAT", -3, Write, (key, args) => Expire(key, args, Second, 0)) { Grows = false },
        new("PEXPIREAT", -3, Write, (key, args) => Expire(key, args, 1, 0)) { Grows = false },
        new("PERSIST", 2, Edit, async (key, _) => Of(key.View.End is not null && await Renew(key, TimeToLive.Never))),
        new("TTL", 2, Read, (key, _) => EndOf(key, Second, key.Now)),
        new("PTTL", 2, Read, (key, _) => EndOf(key, 1, key.Now)),
        new("EXPIRETIME", 2, Read, (key, _) => EndOf(key, Second, 0)),
        new("PEXPIRETIME", 2, Read, (key, _) => EndOf(key, 1, 0)),
    ];

    /// <summary>Parses the number after EX, PX, EXAT or PXAT, as the time from now.</summary>
    public static TimeSpan TimeOf(KeyDraft key, Arguments args, string option, ReadOnlyMemory<byte> word) =>
        ReadTime(key, args, word, option[0] == 'E' ? Second : 1, option.Length == 2 ? key.Now : 0, least: 1);

    /// <summary>Returns false if the key does not exist.</summary>
    public static async Sliced<bool> Renew(KeyDraft key, TimeSpan timeToLive)
    {
        if (!key.Exists) return false;
        await key.Apply(timeToLive > TimeSpan.Zero ? Operation.Touch.Instance : Operation.Delete.Instance, timeToLive);
        return true;
    }

    private static string NameOf(DataType? type) => type switch
    {
        null => "none",
        DataType.Map => "hash",
        DataType.List => "list",
        DataType.Set => "set",
        DataType.SortedSet => "zset",
        DataType.Register or DataType.Hll => "string",
        _ => throw new UnreachableException($"Redis has no {type}."),
    };

    private static RedisReply EndOf(KeyDraft key, int unit, long origin) => Of(!key.Exists ? -2 : key.View.End is { } end ? (end - origin + (unit / 2)) / unit : -1);

    private static TimeSpan ReadTime(KeyDraft key, Arguments args, ReadOnlyMemory<byte> word, int unit, long origin, long least)
    {
        var number = RedisText.IntegerOf(word.Span) ?? throw new RedisCommandException(Arguments.NotInteger);
        if (number < least || number > (long.MaxValue - origin) / unit) throw new RedisCommandException($"ERR invalid expire time in '{args.Name.ToLowerInvariant()}' command");
        return TimeSpan.FromMilliseconds(Math.Clamp(origin + (number * unit), key.Now, MillisecondsMax) - key.Now);
    }

    private static async Sliced<RedisReply> Expire(KeyDraft key, Arguments args, int unit, long origin)
    {
        var conditions = args.Left == 1 ? null : ConditionsOf(args.Words.Skip(2));
        var time = ReadTime(key, args, args.Next(), unit, origin, long.MinValue / unit);
        if (!key.Exists || time == TimeSpan.Zero) key.RequireWholeKey();
        return Of((conditions is null || AllHold(conditions, key, time)) && await Renew(key, time));
    }

    private static bool AllHold(HashSet<string> conditions, KeyDraft key, TimeSpan time)
    {
        var before = key.View.End is { } end ? TimeSpan.FromMilliseconds(end - key.Now) : TimeToLive.Never;
        return conditions.All(condition => condition switch
        {
            "NX" => before == TimeToLive.Never,
            "XX" => before != TimeToLive.Never,
            "GT" => time > before,
            _ => time < before,
        });
    }

    private static HashSet<string> ConditionsOf(IEnumerable<ReadOnlyMemory<byte>> options)
    {
        var conditions = new HashSet<string>(StringComparer.Ordinal);
        foreach (var option in options.Select(Arguments.TextOf))
        {
            var condition = option.ToUpperInvariant();
            if (condition is not ("NX" or "XX" or "GT" or "LT")) throw new RedisCommandException($"ERR Unsupported option {option}");
            conditions.Add(condition);
        }

        if (conditions.Contains("NX") && conditions.Count > 1)
            throw new RedisCommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        if (conditions.Contains("GT") && conditions.Contains("LT"))
            throw new RedisCommandException("ERR GT and LT options at the same time are not compatible");
        return conditions;
    }
}
