using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Modules;

/// <summary>All that a feature adds to the kernel. The host passes it to <see cref="Catalog.Register"/>.</summary>
/// <remarks>Once released, a number always means the same type, operation or message.</remarks>
public abstract class FeatureModule
{
    /// <summary>Its data types.</summary>
    public virtual IEnumerable<TypeDefinition> Types => [];

    /// <summary>The forms of its operations that belong to no data type, by their <see cref="Operation.Code"/>.</summary>
    public virtual IEnumerable<(byte Code, ICase<Operation> Form)> Operations => [];

    /// <summary>The forms of the messages between its parts on different nodes.</summary>
    public virtual IEnumerable<(byte Number, ICase<CallMessage> Form)> Messages => [];

    /// <summary>Its own receipts, which a purge must find; null if it has none.</summary>
    public virtual Receipts? Receipts => null;

    /// <summary>The form of its numbered steps of a batch; null if it has none. Only one module can have them.</summary>
    public virtual Form<KeyNumbering>? NumberingForm => null;

    /// <summary>True for a key whose clients read and write only parts, so that it may be larger than others.</summary>
    public virtual bool MayBeHuge(Key key, DataType type) => false;

    /// <summary>Reads a record of <see cref="IDerivedData.Freeze"/>, and returns what adds it to a replica.</summary>
    /// <returns>Null, with nothing read, if <paramref name="form"/>, the first byte of the record, is not one of this feature.</returns>
    public virtual Action? ReadDerived(byte form, ref WireReader reader, DurableState durable) => null;

    /// <summary>Adds its parts to a new shard, before those that run requests. Returns what it does in the shard's transactions.</summary>
    public abstract IBucketFeature AddParts(ShardContext shard, HostedReplicas replicas, SlicedWork work);

    /// <summary>Begins its share of a survey of sizes.</summary>
    public abstract FeatureSurvey NewSurvey();
}
