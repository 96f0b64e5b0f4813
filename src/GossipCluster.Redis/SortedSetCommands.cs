using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Sorted sets.</summary>
internal static class SortedSetCommands
{
    private const DataType Sorted = DataType.SortedSet;

    private static readonly string[] AddOptions = ["NX", "XX", "GT", "LT", "CH", "INCR"];

    public static KeyCommand[] All =>
    [
        new(
            "ZADD", -4, Write, Add,
            "In the databases 0 to 15, `NX`, `XX`, `GT` and `LT` do not see a write that runs on another node at the same time. "
            + "Both writes can then succeed, and the later score remains."),
        new("ZINCRBY", 4, Write, (key, args) => Increment(key, ReadMember(args), []), StringCommands.NotUnique),
        new("ZREM", -3, Edit, (key, args) => Collections.Remove(key, Sorted, Collections.Named(key, Sorted, args))),
        new("ZREMRANGEBYRANK", 4, Edit, (key, args) => RemoveRange(key, args, RangeBy.Rank)),
        new("ZREMRANGEBYSCORE", 4, Edit, (key, args) => RemoveRange(key, args, RangeBy.Score)),
        new("ZREMRANGEBYLEX", 4, Edit, (key, args) => RemoveRange(key, args, RangeBy.Name)),
        new("ZPOPMIN", -2, Edit, (key, args) => Pop(key, args, fromEnd: false), Collections.TakenTwice) { Takes = true },
        new("ZPOPMAX", -2, Edit, (key, args) => Pop(key, args, fromEnd: true), Collections.TakenTwice) { Takes = true },
        new("ZSCORE", 3, Read, (key, args) => ScoreOf(key, args.Next())),
        new("ZMSCORE", -3, Read, (key, args) => key.Many(args.Rest().Select(name => ScoreOf(key, name)))),
        new("ZCARD", 2, Read, (key, _) => Collections.Count(key, Sorted)),
        new("ZCOUNT", 4, Read, (key, args) => Count(key, args, RangeBy.Score)),
        new("ZLEXCOUNT", 4, Read, (key, args) => Count(key, args, RangeBy.Name)),
        new("ZRANK", 3, Read, (key, args) => RankOf(key, args, fromEnd: false)),
        new("ZREVRANK", 3, Read, (key, args) => RankOf(key, args, fromEnd: true)),
        new("ZRANGE", -4, Read, (key, args) => Range(key, args, null, null)),
        new("ZREVRANGE", -4, Read, (key, args) => Range(key, args, RangeBy.Rank, fromEnd: true)),
        new("ZRANGEBYSCORE", -4, Read, (key, args) => Range(key, args, RangeBy.Score, fromEnd: false)),
        new("ZREVRANGEBYSCORE", -4, Read, (key, args) => Range(key, args, RangeBy.Score, fromEnd: true)),
        new("ZRANGEBYLEX", -4, Read, (key, args) => Range(key, args, RangeBy.Name, fromEnd: false)),
        new("ZREVRANGEBYLEX", -4, Read, (key, args) => Range(key, args, RangeBy.Name, fromEnd: true)),
        new("ZRANDMEMBER", -2, Read, (key, args) => Collections.Random(key, Sorted, args, "WITHSCORES")),
        new("ZSCAN", -3, Read, (key, args) => CollectionScan.Run(key, Sorted, args), Collections.WholeScan),
        new("Z.GET", 2, Read, (key, _) => Scores(key)),
        new("Z.STORE", -2, Edit, Store) { Grows = true },
    ];

    private static ScoredMember ReadMember(Arguments args) => new(Score: args.NextScore(), Name: args.Next());

    private static RedisReply ScoreOf(KeyDraft key, ReadOnlyMemory<byte> name) => Collections.ValueOf(key, Sorted, key.Find(Sorted, name));

    private static async Sliced<RedisReply> Add(KeyDraft key, Arguments args)
    {
        var options = ReadAddOptions(args);
        return await Add(key, await ReadMembers(key, args), options);
    }

    private static async Sliced<List<ScoredMember>> ReadMembers(KeyDraft key, Arguments args)
    {
        var members = new List<ScoredMember>(args.Left / 2);
        while (args.Left > 1)
        {
            members.Add(ReadMember(args));
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        return members;
    }

    /// <summary>Sets the scores of members, as ZADD does with these options.</summary>
    public static async Sliced<RedisReply> Add(KeyDraft key, List<ScoredMember> given, HashSet<string> options)
    {
        if (options.Any(option => option is not ("CH" or "INCR"))) key.RequireWholeKey();
        if (options.Contains("INCR")) return await Increment(key, given[0], options);
        var (members, count) = (new Dictionary<ReadOnlyMemory<byte>, ScoredMember>(ElementList.ByContent), 0);
        foreach (var member in given)
        {
            await key.Slicer.Visit(Slicer.LookupBytes);
            var before = (members.GetValueOrDefault(member.Name) ?? key.Find(Sorted, member.Name))?.Score;
            if (!Allows(options, before, member.Score) || IsNeedless(key, before, member.Score)) continue;
            members[member.Name] = member;
            if (before != member.Score) key.Events?.Add("zadd");
            if (before is null || (options.Contains("CH") && before != member.Score)) count++;
        }

        if (members.Count > 0) await key.Update(new Operation.UpdateSortedSet([.. members.Values], []));
        return Of(count);
    }

    private static HashSet<string> ReadAddOptions(Arguments args)
    {
        var options = new HashSet<string>(StringComparer.Ordinal);
        while (Array.Find(AddOptions, args.Take) is { } option) options.Add(option);
        if (args.Left == 0 || args.Left % 2 != 0) throw RedisCommandException.Syntax;
        if (options.Contains("NX") && options.Contains("XX")) throw new RedisCommandException("ERR XX and NX options at the same time are not compatible");
        if (options.Count(option => option is "NX" or "GT" or "LT") > 1) throw new RedisCommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        if (options.Contains("INCR") && args.Left > 2) throw new RedisCommandException("ERR INCR option supports a single increment-element pair");
        return options;
    }

    /// <summary>The same score is written again only to win against a concurrent write, which an atomic bucket does not have.</summary>
    private static bool IsNeedless(KeyDraft key, double? before, double after) => key.Key.IsAtomic && before == after;

    private static bool Allows(HashSet<string> options, double? before, double after) => before is null ? !options.Contains("XX")
        : !options.Contains("NX") && !(options.Contains("GT") && after <= before) && !(options.Contains("LT") && after >= before);

    private static async Sliced<RedisReply> Increment(KeyDraft key, ScoredMember by, HashSet<string> options)
    {
        var before = key.Find(Sorted, by.Name)?.Score;
        var after = (before ?? 0) + by.Score;
        if (!Allows(options, before, after)) return Nil;
        if (double.IsNaN(after)) throw new RedisCommandException("ERR resulting score is not a number (NaN)");
        if (!IsNeedless(key, before, after)) await key.Update(new Operation.UpdateSortedSet([by], []) { IsIncrement = true });
        if (before != after) key.Events?.Add("zincr");
        return ScoreOf(key, by.Name);
    }

    private static async Sliced<RedisReply> Pop(KeyDraft key, Arguments args, bool fromEnd)
    {
        var count = args.LastCount();
        var taken = await key.Slicer.ToList((await key.Members(Sorted)).Between((0, count ?? 1), fromEnd));
        var reply = key.Require(await Collections.Pairs(key, Sorted, taken, count is null ? ReplyShape.List : ReplyShape.Pairs));
        await Collections.Remove(key, Sorted, taken);
        return reply;
    }

    /// <summary>All members with their scores. The members of a set have the score 1.</summary>
    private static async Sliced<RedisReply> Scores(KeyDraft key)
    {
        var isSet = key.View.Type == DataType.Set;
        var members = await key.Members(isSet ? DataType.Set : Sorted);
        return await Collections.Pairs(key, Sorted, isSet ? members.Select(member => member with { Score = 1 }) : members, ReplyShape.List);
    }

    private static async Sliced<RedisReply> Store(KeyDraft key, Arguments args)
    {
        var members = await ReadMembers(key, args);
        return await Collections.Store(key, new Operation.UpdateSortedSet(members, []), members.Count);
    }

    private static async Sliced<RedisReply> RankOf(KeyDraft key, Arguments args, bool fromEnd)
    {
        if (key.Find(Sorted, args.Next()) is not { } member) return Nil;
        var members = await key.Members(Sorted);
        return Of(fromEnd ? members.Count - 1 - members.IndexOf(member) : members.IndexOf(member));
    }

    private static async Sliced<RedisReply> Count(KeyDraft key, Arguments args, RangeBy by)
    {
        var range = MemberRange.Read(args, by);
        var (from, to) = range.RanksIn(await key.Members(Sorted));
        return Of(to - from);
    }

    private static async Sliced<RedisReply> RemoveRange(KeyDraft key, Arguments args, RangeBy by)
    {
        var range = MemberRange.Read(args, by);
        var members = await key.Members(Sorted);
        return await Collections.Remove(key, Sorted, members.Between(range.RanksIn(members)));
    }

    /// <summary>What the name of the command does not say is null, and may come from an option.</summary>
    private static async Sliced<RedisReply> Range(KeyDraft key, Arguments args, RangeBy? by, bool? fromEnd)
    {
        var bounds = new Arguments([default, args.Next(), args.Next()]);
        var (withScores, offset, count) = (false, 0L, -1L);
        while (args.Left > 0)
        {
            if (args.Take("WITHSCORES")) withScores = true;
            else if (args.Left > 2 && args.Take("LIMIT")) (offset, count) = (args.NextInteger(), args.NextInteger());
            else if (fromEnd is null && args.Take("REV")) fromEnd = true;
            else if (by is null && args.Take("BYSCORE")) by = RangeBy.Score;
            else if (by is null && args.Take("BYLEX")) by = RangeBy.Name;
            else throw RedisCommandException.Syntax;
        }

        by ??= RangeBy.Rank;
        if (by == RangeBy.Rank && count != -1)
            throw new RedisCommandException("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        if (by == RangeBy.Name && withScores)
            throw new RedisCommandException("ERR syntax error, WITHSCORES not supported in combination with BYLEX");

        var range = MemberRange.Read(bounds, by.Value, fromEnd == true);
        var members = await key.Members(Sorted);
        var (from, to) = range.RanksIn(members);
        if (by != RangeBy.Rank) from = offset < 0 || offset > to - from ? to : from + (int)offset;
        var found = members.Between((from, count < 0 || count > to - from ? to : from + (int)count), fromEnd == true);
        return await (withScores ? Collections.Pairs(key, Sorted, found, ReplyShape.Pairs) : Collections.Names(key, Sorted, found));
    }
}
