using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Data.Redis.KeyUse;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Lists. The name of a member is its position.</summary>
internal static class ListCommands
{
    private const DataType List = DataType.List;

    public static KeyCommand[] All =>
    [
        new("LPUSH", -3, Write, (key, args) => Push(key, args, atEnd: false)),
        new("RPUSH", -3, Write, (key, args) => Push(key, args, atEnd: true)),
        new("LPUSHX", -3, Edit, (key, args) => key.Exists ? Push(key, args, atEnd: false) : Of(0)) { Grows = true },
        new("RPUSHX", -3, Edit, (key, args) => key.Exists ? Push(key, args, atEnd: true) : Of(0)) { Grows = true },
        new("LPOP", -2, Edit, (key, args) => Pop(key, args, fromEnd: false), Collections.TakenTwice),
        new("RPOP", -2, Edit, (key, args) => Pop(key, args, fromEnd: true), Collections.TakenTwice),
        new("LTRIM", 4, Edit, Trim),
        new("LREM", 4, Edit, Remove),
        new("LLEN", 2, Read, (key, _) => Of(key.Members(List).Count)),
        new("LINDEX", 3, Read, At),
        new("LRANGE", 4, Read, (key, args) => Collections.Values(key, List, key.Members(List).Slice(args.NextRange(key.Members(List).Count)))),
    ];

    private static RedisReply Push(KeyDraft key, Arguments args, bool atEnd)
    {
        var (values, length) = (args.Rest(), key.Members(List).Count);
        key.Update(atEnd ? new Operation.UpdateList([], values) : new Operation.UpdateList([.. Enumerable.Reverse(values)], []));
        return Of(length + values.Length);
    }

    private static RedisReply Pop(KeyDraft key, Arguments args, bool fromEnd)
    {
        var count = args.LastCount();
        if (!key.Exists) return new Absent(IsArray: count is not null);
        var taken = key.Members(List).Slice((0, count ?? 1), fromEnd);
        var reply = count is null ? Collections.ValueOf(key, List, taken.FirstOrDefault()) : Collections.Values(key, List, taken);
        Collections.Remove(key, List, taken);
        return reply;
    }

    private static RedisReply Trim(KeyDraft key, Arguments args)
    {
        var members = key.Members(List);
        var (from, to) = args.NextRange(members.Count);
        Collections.Remove(key, List, [.. members.Slice((0, from)), .. members.Slice((to, members.Count))]);
        return Ok;
    }

    private static RedisReply Remove(KeyDraft key, Arguments args)
    {
        var (count, value, members) = (args.NextInteger(), args.Next(), key.Search(List));
        var equal = (count < 0 ? members.Reverse() : members).Where(member => Collections.ValueOf(key, List, member) is Bulk element && element.Bytes.Span.SequenceEqual(value.Span));
        return Collections.Remove(key, List, [.. count == 0 ? equal : equal.Take(int.CreateSaturating(Int128.Abs(count)))]);
    }

    private static RedisReply At(KeyDraft key, Arguments args)
    {
        var (members, index) = (key.Members(List), args.NextInteger());
        if (index < 0) index += members.Count;
        return index >= 0 && index < members.Count ? Collections.ValueOf(key, List, members[(int)index]) : Nil;
    }
}
