using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Hashes.</summary>
internal static class HashCommands
{
    private const DataType Hash = DataType.Map;
    private const string ByName = "The reply is sorted by the names of the fields.";

    public static KeyCommand[] All =>
    [
        new("HSET", -4, Write, (key, args) => Set(key, args, null)),
        new("HMSET", -4, Write, (key, args) => Set(key, args, Ok)),
        new("HSETNX", 4, Edit, SetIfMissing) { Grows = true, Decides = true },
        new("HINCRBY", 4, Write, (key, args) => PlaceOf(args.Next()).Increment(key, args.NextInteger()), StringCommands.NotUnique),
        new("HINCRBYFLOAT", 4, Write, (key, args) => PlaceOf(args.Next()).Increment(key, args.NextReal()), StringCommands.Rounded),
        new("HDEL", -3, Edit, Delete),
        new("HGET", 3, Read, (key, args) => Of(Get(key, args.Next()))),
        new("HMGET", -3, Read, (key, args) => key.Many(args.Rest().Select(name => Of(Get(key, name))))),
        new("HEXISTS", 3, Read, (key, args) => Of(Get(key, args.Next()) is not null)),
        new("HSTRLEN", 3, Read, (key, args) => Of(Get(key, args.Next())?.Length ?? 0)),
        new("HLEN", 2, Read, (key, _) => Collections.Count(key, Hash)),
        new("HKEYS", 2, Read, async (key, _) => await Collections.Names(key, Hash, await key.Members(Hash)), ByName),
        new("HVALS", 2, Read, async (key, _) => await Collections.Values(key, Hash, await key.Members(Hash)), ByName),
        new("HGETALL", 2, Read, async (key, _) => await Collections.Pairs(key, Hash, await key.Members(Hash), ReplyShape.Map), ByName),
        new("HRANDFIELD", -2, Read, (key, args) => Collections.Random(key, Hash, args, "WITHVALUES")),
        new("HSCAN", -3, Read, (key, args) => CollectionScan.Run(key, Hash, args), Collections.WholeScan),
    ];

    private static StringPlace PlaceOf(ReadOnlyMemory<byte> name) => StringPlace.InHash(RedisText.ToStored(name));

    private static ReadOnlyMemory<byte>? Get(KeyDraft key, ReadOnlyMemory<byte> name) => PlaceOf(name).Read(key.As(Hash));

    private static async Sliced<RedisReply> Set(KeyDraft key, Arguments args, RedisReply? reply)
    {
        var (updates, increments, added) = (new List<FieldUpdate>(), new List<FieldName>(), 0);
        foreach (var (name, value) in args.Pairs().Reverse().DistinctBy(pair => pair.Name, ElementList.ByContent))
        {
            var place = PlaceOf(name);
            FieldName[] used = [.. place.UsedFields(key.As(Hash))];
            if (used.Length == 0) added++;
            increments.AddRange(used.Where(field => field.Type != DataType.Register));
            updates.Add(place.Assign(value));
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        await key.Update(new Operation.UpdateMap(updates, increments));
        return reply ?? Of(added);
    }

    private static async Sliced<RedisReply> SetIfMissing(KeyDraft key, Arguments args)
    {
        var place = PlaceOf(args.Next());
        if (place.UsedFields(key.As(Hash)).Any()) return Of(0);
        await key.Update(new Operation.UpdateMap([place.Assign(args.Next())], []));
        return Of(1);
    }

    private static async Sliced<RedisReply> Delete(KeyDraft key, Arguments args)
    {
        var (used, count) = (new List<FieldName>(), 0);
        foreach (var name in ElementList.Distinct(args.Rest()))
        {
            var before = used.Count;
            used.AddRange(PlaceOf(name).UsedFields(key.As(Hash)));
            if (used.Count > before) count++;
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        if (count > 0) await key.Update(new Operation.UpdateMap([], used));
        return Of(count);
    }
}
