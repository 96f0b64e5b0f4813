using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Sets.</summary>
internal static class SetCommands
{
    private const DataType Set = DataType.Set;

    public static KeyCommand[] All =>
    [
        new("SADD", -3, Write, Add),
        new("SREM", -3, Edit, (key, args) => Collections.Remove(key, Set, Collections.Named(key, Set, args))),
        new("SPOP", -2, Edit, Pop, Collections.TakenTwice) { Takes = true },
        new("SISMEMBER", 3, Read, (key, args) => Of(key.Find(Set, args.Next()) is not null)),
        new("SMISMEMBER", -3, Read, (key, args) => key.Many(args.Rest().Select(name => Of(key.Find(Set, name) is not null)))),
        new("SCARD", 2, Read, (key, _) => Collections.Count(key, Set)),
        new("SMEMBERS", 2, Read, async (key, _) => await Collections.Names(key, Set, await key.Members(Set), ReplyShape.Set)),
        new("SRANDMEMBER", -2, Read, (key, args) => Collections.Random(key, Set, args, null)),
        new("SSCAN", -3, Read, (key, args) => CollectionScan.Run(key, Set, args), Collections.WholeScan),
        new("S.STORE", -2, Edit, (key, args) => Store(key, args.Rest())) { Grows = true },
    ];

    private static async Sliced<RedisReply> Add(KeyDraft key, Arguments args)
    {
        var (names, view, added) = (args.Rest(), key.As(Set), 0);
        var seen = ElementList.NewSeen(names.Length);
        foreach (var name in names)
        {
            if (seen?.Add(name) != false && !view.Has(Set, name)) added++;
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        // Existing members are added again, so that they survive a concurrent remove. An atomic bucket has no concurrent writes.
        if (added > 0 || !key.Key.IsAtomic) await key.Update(new Operation.UpdateSet(names, []));
        return Of(added);
    }

    private static async Sliced<RedisReply> Pop(KeyDraft key, Arguments args)
    {
        var count = args.LastCount();
        var members = await Collections.Sample(key, Set, count ?? 1);
        var reply = count is null ? Of(members.FirstOrDefault()?.Name) : await Collections.Names(key, Set, members, ReplyShape.Set);
        key.Require(reply);
        await Collections.Remove(key, Set, members);
        return reply;
    }

    private static Sliced<RedisReply> Store(KeyDraft key, ReadOnlyMemory<byte>[] names) =>
        Collections.Store(key, new Operation.UpdateSet(names, []), names.Length);
}
