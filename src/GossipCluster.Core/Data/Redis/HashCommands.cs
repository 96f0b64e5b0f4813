using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Data.Redis.KeyUse;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Hashes.</summary>
internal static class HashCommands
{
    private const DataType Hash = DataType.Map;
    private const string ByName = "Fields are in the order of their names.";

    public static KeyCommand[] All =>
    [
        new("HSET", -4, Write, (key, args) => Set(key, args, null)),
        new("HMSET", -4, Write, (key, args) => Set(key, args, Ok)),
        new("HINCRBY", 4, Write, (key, args) => PlaceOf(args.Next()).Increment(key, args.NextInteger()), StringCommands.NotUnique),
        new("HINCRBYFLOAT", 4, Write, (key, args) => PlaceOf(args.Next()).Increment(key, args.NextReal()), StringCommands.Rounded),
        new("HDEL", -3, Edit, Delete),
        new("HGET", 3, Read, (key, args) => Of(Get(key, args.Next()))),
        new("HMGET", -3, Read, (key, args) => Many(args.Rest().Select(name => Of(Get(key, name))))),
        new("HEXISTS", 3, Read, (key, args) => Of(Get(key, args.Next()) is not null)),
        new("HSTRLEN", 3, Read, (key, args) => Of(Get(key, args.Next())?.Length ?? 0)),
        new("HLEN", 2, Read, (key, _) => Of(key.Members(Hash).Count)),
        new("HKEYS", 2, Read, (key, _) => Collections.Names(Hash, key.Members(Hash)), ByName),
        new("HVALS", 2, Read, (key, _) => Collections.Values(key, Hash, key.Members(Hash)), ByName),
        new("HGETALL", 2, Read, (key, _) => Collections.Pairs(key, Hash, key.Members(Hash), ReplyShape.Map), ByName),
        new("HRANDFIELD", -2, Read, (key, args) => Collections.Random(key, Hash, args, "WITHVALUES")),
        new("HSCAN", -3, Read, (key, args) => Collections.Scan(key, Hash, args), Collections.WholeScan),
    ];

    private static StringPlace PlaceOf(ReadOnlyMemory<byte> name) => StringPlace.InHash(RedisText.ToStored(name));

    private static ReadOnlyMemory<byte>? Get(KeyDraft key, ReadOnlyMemory<byte> name) => PlaceOf(name).Read(key.As(Hash));

    private static RedisReply Set(KeyDraft key, Arguments args, RedisReply? reply)
    {
        var (updates, increments, added) = (new List<FieldUpdate>(), new List<FieldName>(), 0);
        foreach (var (name, value) in args.Pairs().Reverse().DistinctBy(pair => pair.Name, ElementList.ByContent))
        {
            var place = PlaceOf(name);
            FieldName[] used = [.. place.UsedFields(key.As(Hash))];
            if (used.Length == 0) added++;
            increments.AddRange(used.Where(field => field.Type != DataType.Register));
            updates.Add(place.Assign(value));
        }

        key.Update(new Operation.UpdateMap(updates, increments));
        return reply ?? Of(added);
    }

    private static RedisReply Delete(KeyDraft key, Arguments args)
    {
        FieldName[] used = [.. args.Rest().SelectMany(name => PlaceOf(name).UsedFields(key.As(Hash)))];
        if (used.Length > 0) key.Update(new Operation.UpdateMap([], used));
        return Of(used.DistinctBy(field => field.Bytes, ElementList.ByContent).Count());
    }
}
