using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>The stored form of most hidden keys: a map that can expire, with one field. It exists while that field has content.</summary>
public static class HiddenMap
{
    private static readonly ReadOnlyMemory<byte> Name = "value"u8.ToArray();

    /// <summary>The path of the field, if that has this type.</summary>
    public static byte[] PathOf(DataType type)
    {
        var path = new ItemPath.Builder();
        path.Append([ItemPath.RootOf(DataType.Map, canExpire: true)]);
        path.EnterField(new FieldName(type, Name));
        return path.Bytes.ToArray();
    }

    /// <summary>The value of the field; null unless the key exists and has a register.</summary>
    internal static ReadOnlyMemory<byte>? RegisterIn(ItemTree tree, ReplicaTable table, long now)
    {
        var map = ValueReader.Read(tree, table, now) as DataValue.Map;
        return (map?[new FieldName(DataType.Register, Name)] as DataValue.Register)?.Value;
    }

    /// <summary>Changes the field. Without a time to live, the key keeps its own.</summary>
    public static Sliced<StageResult> Update(BucketDraft bucket, Key key, Operation operation, TimeSpan? timeToLive = null)
    {
        var update = new FieldUpdate(new FieldName(operation.Type!.Value, Name), operation);
        return Run(bucket, key, new Operation.UpdateMap([update], []), timeToLive);
    }

    internal static async Sliced Delete(BucketDraft bucket, Key key)
    {
        if (bucket.Drafts.BytesOf(key) == 0) return;

        await bucket.Use(key);
        if (bucket.Drafts.HasValue(key)) await Run(bucket, key, Operation.Delete.Instance, timeToLive: null);
    }

    private static Sliced<StageResult> Run(BucketDraft bucket, Key key, Operation operation, TimeSpan? timeToLive)
    {
        var life = new TimeToLive(TimeToLive.Never, timeToLive);
        return bucket.Run(DataType.Map, key, operation, new WriteContext(bucket.Context.Now, TimeToLive: life) { OmitsPresence = true });
    }
}
