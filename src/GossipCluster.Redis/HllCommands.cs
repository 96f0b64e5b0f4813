using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>HyperLogLogs.</summary>
internal static class HllCommands
{
    private const DataType Hll = DataType.Hll;
    private const string NoString = "String commands cannot read or write a HyperLogLog.";
    private const string ForImport =
        "Redis does not have these commands. `gossip import` uses them to copy the internal state of a HyperLogLog.";

    public static KeyCommand[] All =>
    [
        new("PFADD", -2, Write, (key, args) => Count(key, key.View.HllHash.Add(args.Rest())), NoString),
        new("PF.MERGE", 3, Write, (key, args) => Count(key, new Operation.AddToHll([]) { Merge = args.Next() })),
        new("PF.GET", 2, Read, (key, _) => RegistersOf(key)),
        new("PFEXPORT", 2, Read, (key, _) => key.Exists ? Many([Of(key.View.HllHash.Name), RegistersOf(key)]) : Nil, ForImport),
        new("PFIMPORT", 4, Edit, Import, ForImport) { Grows = true },
    ];

    /// <summary>In Redis, a HyperLogLog is a string, so other strings get an error of their own.</summary>
    private static KeyView HllOf(KeyDraft key) => key.View.Type == DataType.Register
        ? throw new RedisCommandException("WRONGTYPE Key is not a valid HyperLogLog string value.")
        : key.As(Hll);

    private static Bulk RegistersOf(KeyDraft key) =>
        new((HllOf(key).Read(Hll, KeyView.PathOf(Hll)) as DataValue.Hll ?? DataValue.Hll.Union([])).ToRegisters());

    private static async Sliced<RedisReply> Count(KeyDraft key, Operation.AddToHll operation)
    {
        var before = HllOf(key).Tree;
        await key.Update(operation);
        return Of(!key.View.Tree.IsSameAs(before));
    }

    /// <summary>Merges registers into the key. Only a new key takes their hash function.</summary>
    private static async Sliced<RedisReply> Import(KeyDraft key, Arguments args)
    {
        var name = args.Next();
        var hash = HllHash.Named(name.Span) ?? throw new RedisCommandException("ERR The hash function must be gossip, redis or garnet.");
        List<FieldUpdate> updates = [new(new FieldName(Hll, KeyView.Value), new Operation.AddToHll([]) { Merge = args.Next() })];
        if (key.As(Hll).HllHash != hash && !key.Exists) updates.Add(new FieldUpdate(KeyView.HllHashField, new Operation.Assign(name)));
        await key.Apply(new Operation.UpdateMap(updates, []));
        return Ok;
    }
}
