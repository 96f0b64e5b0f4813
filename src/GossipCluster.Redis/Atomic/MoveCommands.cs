using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>Commands in which a change of one key depends on another key.</summary>
/// <remarks>Moves do not count as growth, so that workers can empty a queue while memory is short.</remarks>
internal static class MoveCommands
{
    private static readonly (int, int, int) TwoKeys = (1, 2, 1);

    public static BucketCommand[] All =>
    [
        Moving("LMOVE", 5, args => new Move(args.Next(), args.Next(), NextIsLeft(args), NextIsLeft(args))),
        Moving("RPOPLPUSH", 3, args => new Move(args.Next(), args.Next(), FromLeft: false, ToLeft: true)),
        Moving("BLMOVE", 6, args => new Move(args.Next(), args.Next(), NextIsLeft(args), NextIsLeft(args), Pop.ReadTimeout(args))),
        Moving("BRPOPLPUSH", 4, args => new Move(args.Next(), args.Next(), FromLeft: false, ToLeft: true, Pop.ReadTimeout(args))),
        .. Pop.Commands.Select(command => Popping(command.Name, command.Arity, command.Read)),
        new("SMOVE", 4, Edit, MoveMember) { Keys = TwoKeys },
        new("MSETNX", -3, Write, SetIfAllAreMissing) { Keys = (1, -1, 2) },
        new("ZRANGESTORE", -5, Write, StoreRange) { Keys = TwoKeys },
    ];

    private static BucketCommand Moving(string name, int arity, Func<Arguments, Move> read) =>
        new(name, arity, Edit, (bucket, args) => MoveElement(bucket, read(args)))
        {
            Keys = TwoKeys,
            BlockingOf = name.StartsWith('B') ? args => read(args).ToBlocking() : null,
        };

    private static BucketCommand Popping(string name, int arity, Func<Arguments, Pop> read) =>
        new(name, arity, Edit, (bucket, args) => PopFirst(bucket, read(args)))
        {
            BlockingOf = name.StartsWith('B') ? args => Blocking.Of(read(args)) : null,
        };

    private static bool NextIsLeft(Arguments args) => args.NextWord() switch
    {
        "LEFT" => true,
        "RIGHT" => false,
        _ => throw RedisCommandException.Syntax,
    };

    /// <summary>The push comes first. Otherwise a list that rotates its only element would lose its expiry.</summary>
    private static async Sliced<RedisReply> MoveElement(DatabaseDraft bucket, Move move)
    {
        if (await bucket.Call("LINDEX", move.From, RedisText.WordOf(move.FromLeft ? 0 : -1)) is not Bulk element) return Nil;

        await bucket.Call(move.ToLeft ? "LPUSH" : "RPUSH", move.To, element.Bytes);
        return await bucket.Call(move.FromLeft ? "LPOP" : "RPOP", move.From);
    }

    private static async Sliced<RedisReply> PopFirst(DatabaseDraft bucket, Pop pop)
    {
        foreach (var key in pop.Keys)
        {
            if (pop.ReplyOf(key, await bucket.Call(pop.StepOn(key))) is Aggregate taken) return taken;
        }

        return Pop.Nothing;
    }

    private static async Sliced<RedisReply> MoveMember(DatabaseDraft bucket, Arguments args)
    {
        var from = args.Next();
        var to = args.Next();
        var member = args.Next();
        var isMember = await bucket.Call("SISMEMBER", from, member) == Of(true);
        if (await bucket.Call("EXISTS", from) == Of(false)) return Of(false);

        var isThere = await bucket.Call("SISMEMBER", to, member) == Of(true);
        if (!isMember || from.Span.SequenceEqual(to.Span)) return Of(isMember);

        if (!isThere) await bucket.Call("SADD", to, member);
        return await bucket.Call("SREM", from, member);
    }

    private static async Sliced<RedisReply> SetIfAllAreMissing(DatabaseDraft bucket, Arguments args)
    {
        var pairs = args.Pairs().ToArray();
        foreach (var (key, _) in pairs)
        {
            if (await bucket.Call("EXISTS", key) == Of(true)) return Of(false);
        }

        foreach (var (key, value) in pairs) await bucket.Call("SET", key, value);
        return Of(true);
    }

    private static async Sliced<RedisReply> StoreRange(DatabaseDraft bucket, Arguments args)
    {
        var target = args.Next();
        var source = args.Next();
        var range = args.Rest();

        // WITHSCORES becomes an unknown option, so that ZRANGE reports it in its turn.
        for (var i = 2; i < range.Length; i++)
        {
            if (System.Text.Ascii.EqualsIgnoreCase(range[i].Span, "WITHSCORES")) range[i] = default;
        }

        var members = (Aggregate)await bucket.Call("ZRANGE", source, range);
        ReadOnlyMemory<byte>[] names = [.. members.Items.Select(WordOf)];
        var scores = names.Length == 0 ? members : (Aggregate)await bucket.Call("ZMSCORE", source, names);
        return await bucket.Call("Z.STORE", target, [.. names.SelectMany((name, i) => new[] { WordOf(scores.Items[i]), name })]);
    }

    private sealed record Move(ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> To, bool FromLeft, bool ToLeft, TimeSpan Timeout = default)
    {
        public Blocking ToBlocking() => new([From], "list", Timeout) { IsMove = true };
    }
}
