using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Bitmaps;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Strings and numbers.</summary>
internal static class StringCommands
{
    public const string NotUnique =
        "No increment is lost. But in the databases 0 to 15, clients of different nodes can get the same number as their reply.";
    public const string Rounded =
        "Uses decimal arithmetic, so 0.1 plus 0.2 is exactly 0.3. Decimal places after the 15th digit of a result are rounded off.";
    private const string Rewrites =
        "Stores the whole new string, as `SET` does. If two nodes change it at the same time, only the later change remains.";

    // A short command makes a whole new string: as it is built, as a delta, in the log, and for other nodes.
    public const int CopiesOfRewrite = 8;

    public static KeyCommand[] All =>
    [
        new("GET", 2, Read, (key, _) => Of(Get(key))),
        new("STRLEN", 2, Read, (key, _) => Of(Bitmap.Of(key).Length)),
        new("GETRANGE", 4, Read, (key, args) => GetRange(key, args)),
        new("SUBSTR", 4, Read, (key, args) => GetRange(key, args)),
        new("DIGEST", 2, Read, (key, _) => Search(key) is { } text ? Of(StringCondition.DigestOf(text)) : Nil),
        new(
            "SET", -3, Write, Set,
            "Decides with `NX`, `IFEQ`, `IFNE`, `IFDEQ` or `IFDNE`, but not with `XX`. With the option `GET`, it behaves like `GETSET`.")
        {
            DecidesWith = words => HasOption(words, "NX") || HasOption(words, StringCondition.Options),
            TakesWith = words => HasOption(words, "GET"),
        },
        new("SETNX", 3, Edit, SetIfMissing) { Grows = true, Decides = true },
        new("DELIFEQ", 3, Edit, (key, args) => DeleteIf(key, new StringCondition("IFEQ", args.Next()))) { Decides = true },
        new(
            "DELEX", -2, Edit, Delete,
            "With a condition such as `IFEQ`, it decides. Without one, it is like `DEL`.")
        { DecidesWith = words => words.Length > 1 },
        new("SETEX", 4, Write, (key, args) => Replace(key, ExpiryCommands.TimeOf(key, args, "EX", args.Next()), args.Next())),
        new("PSETEX", 4, Write, (key, args) => Replace(key, ExpiryCommands.TimeOf(key, args, "PX", args.Next()), args.Next())),
        new("GETSET", 3, Edit, (key, args) => GetThen(key, () => Replace(key, key.DefaultTimeToLive, args.Next())), Collections.TakenTwice)
            { Grows = true, Takes = true },
        new("GETDEL", 2, Edit, (key, _) => GetThen(key, key.Delete), Collections.TakenTwice) { Takes = true },
        new("GETEX", -2, Edit, GetAndExpire),
        new("APPEND", 3, Edit, (key, args) => Overwrite(key, Bitmap.Of(key).Length, args.Next()), Rewrites) { Grows = true },
        new("SETRANGE", 4, Edit, SetRange, Rewrites) { Grows = true },
        new("INCR", 2, Write, (key, _) => StringPlace.OfKey.Increment(key, 1), NotUnique),
        new("DECR", 2, Write, (key, _) => StringPlace.OfKey.Increment(key, -1), NotUnique),
        new("INCRBY", 3, Write, (key, args) => StringPlace.OfKey.Increment(key, args.NextInteger()), NotUnique),
        new("DECRBY", 3, Write, (key, args) => StringPlace.OfKey.Increment(key, Negate(args.NextInteger())), NotUnique),
        new("INCRBYFLOAT", 3, Write, IncrementByReal, Rounded),
    ];

    private static ReadOnlyMemory<byte>? Get(KeyDraft key)
    {
        var text = Bitmap.Of(key);
        return text.Chunks is null ? text.Base : text.Read(key, 0, text.Length);
    }

    /// <summary>Redis reports a wrong type before a wrong number here, unlike in INCRBY.</summary>
    private static Sliced<RedisReply> IncrementByReal(KeyDraft key, Arguments args)
    {
        key.As(DataType.Register);
        return StringPlace.OfKey.Increment(key, args.NextReal());
    }

    /// <summary>The string, for a command that reads all of it and has a short reply.</summary>
    private static ReadOnlyMemory<byte>? Search(KeyDraft key)
    {
        var text = Get(key);
        key.Work += text?.Length ?? 0;
        return text;
    }

    /// <summary>The options of SET follow its name and its value.</summary>
    private static bool HasOption(ReadOnlyMemory<byte>[] words, params ReadOnlySpan<string> options)
    {
        for (var i = 2; i < words.Length; i++)
        {
            foreach (var option in options)
            {
                if (Ascii.EqualsIgnoreCase(words[i].Span, option)) return true;
            }
        }

        return false;
    }

    private static long Negate(long number) => number > long.MinValue ? -number : throw new RedisCommandException("ERR decrement would overflow");

    private static async Sliced<RedisReply> GetThen<T>(KeyDraft key, Func<Sliced<T>> change)
    {
        var before = key.Require(Of(Get(key)));
        await change();
        return before;
    }

    private static Bulk GetRange(KeyDraft key, Arguments args)
    {
        var (first, last) = (args.NextInteger(), args.NextInteger());
        var text = Bitmap.Of(key);

        // Unlike in lists, an end before the start of the string means its first byte.
        var (from, to) = (Math.Max(0, first < 0 ? first + text.Length : first), Math.Min(text.Length - 1, Math.Max(0, last < 0 ? last + text.Length : last)));
        return new Bulk(from > to || (last < first && first < 0) ? default : text.Read(key, (int)from, (int)to + 1));
    }

    private static async Sliced<RedisReply> Set(KeyDraft key, Arguments args)
    {
        var (value, returnsOld) = (args.Next(), false);
        (bool? mustExist, StringCondition? condition, ExpiryOption expiry) = (null, null, default);
        while (args.Left > 0)
        {
            if (mustExist != true && args.Take("NX")) mustExist = false;
            else if (mustExist != false && args.Take("XX")) mustExist = true;
            else if (args.Take("GET")) returnsOld = true;
            else if (condition is null && StringCondition.Take(args) is { } given) condition = given;
            else expiry = expiry.ReadNext(args, ExpiryOption.Keep);
        }

        if (mustExist is not null && condition is not null) throw RedisCommandException.Syntax;
        var timeToLive = expiry.TimeToLiveOf(key, args);
        if (mustExist is not null || condition is not null || returnsOld || timeToLive is null) key.RequireWholeKey();
        var old = returnsOld ? Of(Get(key)) : null;
        if ((mustExist is not null && mustExist != key.Exists) || condition?.HoldsFor(Search(key)) == false) return old ?? Nil;
        key.HasCondition |= mustExist == false || condition is not null;
        await Replace(key, timeToLive, value);
        return old ?? Ok;
    }

    private static async Sliced<RedisReply> SetIfMissing(KeyDraft key, Arguments args)
    {
        if (key.Exists) return Of(0);
        await Replace(key, key.DefaultTimeToLive, args.Next());
        return Of(1);
    }

    private static Sliced<RedisReply> Delete(KeyDraft key, Arguments args)
    {
        if (args.Left is not (0 or 2)) throw RedisCommandException.Arity(args.Name);
        var condition = StringCondition.Take(args);
        args.End();
        return DeleteIf(key, condition);
    }

    private static async Sliced<RedisReply> DeleteIf(KeyDraft key, StringCondition? condition) =>
        Of(condition?.HoldsFor(Search(key)) != false && await key.Delete());

    /// <summary>Replaces whatever the key contains. Without a time to live, it keeps its own.</summary>
    public static async Sliced<RedisReply> Replace(KeyDraft key, TimeSpan? timeToLive, ReadOnlyMemory<byte> value)
    {
        if (timeToLive == TimeToLive.Never && key.View.End is null && key.DefaultTimeToLive == TimeToLive.Never) timeToLive = null;
        if (timeToLive <= TimeSpan.Zero) await key.Delete();
        else await key.Apply(new Operation.UpdateMap([StringPlace.OfKey.Assign(value)], key.View.UsedFields(skipped: 1)), timeToLive);
        return Ok;
    }

    private static Sliced<RedisReply> GetAndExpire(KeyDraft key, Arguments args)
    {
        var expiry = default(ExpiryOption);
        while (args.Left > 0) expiry = expiry.ReadNext(args, ExpiryOption.Persist);
        if (expiry.Name is null || key.As(DataType.Register).Type is null) return Of(Get(key));
        var timeToLive = expiry.TimeToLiveOf(key, args)!.Value;

        // In an atomic bucket, no concurrent write can give the key an end.
        var isNeedless = key.Key.IsAtomic && timeToLive == TimeToLive.Never && key.View.End is null;
        return isNeedless ? Of(Get(key)) : GetThen(key, () => ExpiryCommands.Renew(key, timeToLive));
    }

    private static Sliced<RedisReply> SetRange(KeyDraft key, Arguments args)
    {
        var (offset, part) = (args.NextInteger(), args.Next());
        if (offset < 0) throw new RedisCommandException("ERR offset is out of range");
        return part.IsEmpty ? Of(Bitmap.Of(key).Length) : Overwrite(key, offset, part);
    }

    private static async Sliced<RedisReply> Overwrite(KeyDraft key, long offset, ReadOnlyMemory<byte> part)
    {
        var (before, bytesMax) = (Bitmap.Of(key), OperationLimits.Default.RegisterBytesMax);
        if (offset > bytesMax - part.Length) throw key.TooLarge($"ERR string exceeds maximum allowed size ({bytesMax} bytes)");
        var length = Math.Max(before.Length, offset + part.Length);
        key.Require(CopiesOfRewrite * length);
        var after = before.Copy(0, (int)length);
        (key.Work, key.Room) = (key.Work + length, key.Room - (CopiesOfRewrite * length));
        part.CopyTo(after.AsMemory((int)offset));
        await Replace(key, null, after);
        return Of(after.Length);
    }
}
