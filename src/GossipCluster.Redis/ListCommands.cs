using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Lists. The name of a member is its position.</summary>
internal static class ListCommands
{
    private const DataType List = DataType.List;

    private const string RankIsZero = "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
        + "or use negative to start from the end of the list";

    public static KeyCommand[] All =>
    [
        new("LPUSH", -3, Write, (key, args) => Push(key, args, atEnd: false)),
        new("RPUSH", -3, Write, (key, args) => Push(key, args, atEnd: true)),
        new("LPUSHX", -3, Edit, (key, args) => key.Exists ? Push(key, args, atEnd: false) : Of(0)) { Grows = true },
        new("RPUSHX", -3, Edit, (key, args) => key.Exists ? Push(key, args, atEnd: true) : Of(0)) { Grows = true },
        new("LPOP", -2, Edit, (key, args) => Pop(key, args, fromEnd: false), Collections.TakenTwice) { Takes = true },
        new("RPOP", -2, Edit, (key, args) => Pop(key, args, fromEnd: true), Collections.TakenTwice) { Takes = true },
        new("LTRIM", 4, Edit, Trim),
        new("LREM", 4, Edit, Remove),
        new("LLEN", 2, Read, (key, _) => Collections.Count(key, List)),
        new("LINDEX", 3, Read, At),
        new("LRANGE", 4, Read, Range),
        new("LPOS", -3, Read, Find),
    ];

    private static async Sliced<RedisReply> Push(KeyDraft key, Arguments args, bool atEnd)
    {
        var (values, length) = (args.Rest(), (await key.Members(List)).Count);
        await key.Update(atEnd ? new Operation.UpdateList([], values) : new Operation.UpdateList([.. Enumerable.Reverse(values)], []));
        return Of(length + values.Length);
    }

    private static async Sliced<RedisReply> Pop(KeyDraft key, Arguments args, bool fromEnd)
    {
        if (args.Left > 1) throw RedisCommandException.Arity(args.Name);
        var count = args.LastCount();
        if (!key.Exists) return new Absent(IsArray: count is not null);
        var taken = await key.Slicer.ToList((await key.Members(List)).Between((0, count ?? 1), fromEnd));
        var reply = count is null ? Collections.ValueOf(key, List, taken.FirstOrDefault()) : await Collections.Values(key, List, taken);
        key.Require(reply);
        await Collections.Remove(key, List, taken);
        return reply;
    }

    private static async Sliced<RedisReply> Trim(KeyDraft key, Arguments args)
    {
        var range = MemberRange.Read(args, RangeBy.Rank);
        var members = await key.Members(List);
        var (from, to) = range.RanksIn(members);
        await Collections.Remove(key, List, members.Between((0, from)).Concat(members.Between((to, members.Count))));
        return Ok;
    }

    private static async Sliced<RedisReply> Remove(KeyDraft key, Arguments args)
    {
        var count = args.NextInteger();
        var countMax = count == 0 ? long.MaxValue : long.CreateSaturating(Int128.Abs(count));
        return await Collections.Remove(key, List, await ListSearch.Find(key, args.Next(), fromEnd: count < 0, countMax));
    }

    private static async Sliced<RedisReply> Find(KeyDraft key, Arguments args)
    {
        (var value, var rank, int? count, var length) = (args.Next(), 1L, null, int.MaxValue);
        while (args.Left > 0)
        {
            if (args.Take("RANK")) rank = args.NextInteger() is not 0 and var given ? given : throw new RedisCommandException(RankIsZero);
            else if (args.Take("COUNT")) count = args.NextLimit("COUNT");
            else length = args.Take("MAXLEN") ? args.NextLimit("MAXLEN") : throw RedisCommandException.Syntax;
        }

        var members = await key.Members(List);
        var skipped = int.CreateSaturating(Int128.Abs(rank) - 1);
        var last = length >= members.Count ? null : members[rank < 0 ? members.Count - length : length - 1];
        var matches = await ListSearch.Find(key, value, fromEnd: rank < 0, (long)skipped + (count ?? 1), last);
        var found = await key.Slicer.ToList(matches.Skip(skipped).Select(member => Of(members.IndexOf(member))));
        return count is null ? found.FirstOrDefault(Nil) : Many(found);
    }

    private static async Sliced<RedisReply> Range(KeyDraft key, Arguments args)
    {
        var range = MemberRange.Read(args, RangeBy.Rank);
        var members = await key.Members(List);
        return await Collections.Values(key, List, members.Between(range.RanksIn(members)));
    }

    private static async Sliced<RedisReply> At(KeyDraft key, Arguments args)
    {
        if (!key.Exists) return Nil;
        var (members, index) = (await key.Members(List), args.NextInteger());
        if (index < 0) index += members.Count;
        return index >= 0 && index < members.Count ? Collections.ValueOf(key, List, members[(int)index]) : Nil;
    }
}
