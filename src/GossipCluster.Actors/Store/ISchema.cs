using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Store;

/// <summary>The bucket types and bucket properties of the cluster. They are durable, and reads do not wait.</summary>
public interface ISchema
{
    /// <summary>The bucket type with this name; null if there is none.</summary>
    BucketType? Find(string type);

    /// <summary>All bucket types, ordered by name.</summary>
    ImmutableArray<BucketType> Types { get; }

    /// <summary>The buckets that have properties of their own, in no particular order.</summary>
    IEnumerable<(string Type, string Bucket)> Buckets { get; }

    /// <summary>The properties that apply to a bucket: its own, or those of its type if it has none.</summary>
    BucketProperties PropertiesOf(BucketType type, string bucket);

    /// <summary>
    /// Creates a type or replaces the properties of an existing one. The caller must have validated it. When the task ends, the change is
    /// durable and in force on this node and on the reachable nodes that answered in time. The other nodes receive it later. The change is
    /// refused if another node has changed the type at the same moment and that change wins.
    /// </summary>
    ValueTask<SchemaReply> ChangeTypeAsync(TypeChange change, CancellationToken cancel);

    /// <summary>Like <see cref="ChangeTypeAsync"/>. An existing type keeps its indexes.</summary>
    ValueTask<SchemaReply> PutTypeAsync(BucketType type, CancellationToken cancel) => ChangeTypeAsync(new TypeChange(type), cancel);

    /// <summary>Replaces the properties of a bucket; null removes them, so that those of the type apply. Otherwise like <see cref="PutTypeAsync"/>.</summary>
    ValueTask<SchemaReply> PutBucketAsync(string type, string bucket, BucketProperties? properties, CancellationToken cancel);

    /// <summary>False while a member of the ring runs a version that lacks this.</summary>
    bool AllNodesCan(Capability capability) => true;
}

/// <summary>The result of a change to the schema.</summary>
/// <param name="Refusal">Why the change was refused, as a sentence; null if it was made.</param>
/// <param name="Nodes">The number of nodes that have confirmed the change; 0 if it was refused.</param>
public readonly record struct SchemaReply(string? Refusal, int Nodes)
{
    /// <summary>True if the change is valid, but the node cannot make it now.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>True if the node has begun the change, and does not know its result.</summary>
    public bool MayStillHappen { get; init; }
}

/// <summary>A bucket type: the data type and the replication of all its buckets.</summary>
/// <param name="Name">The name, 1 to 128 bytes.</param>
/// <param name="DataType">The data type. It never changes.</param>
/// <param name="N">n_val: the number of copies, 1 to 16. It never changes.</param>
/// <param name="Properties">The properties that can change and that a bucket can override.</param>
public sealed record BucketType(string Name, DataType DataType, int N, BucketProperties Properties)
{
    /// <summary>The type with the records of subscriptions. Their leases are in the bucket of this name in <c>registers</c>.</summary>
    public const string OfSubscriptions = "gossipcluster-subscriptions";

    /// <summary>The types that exist in every cluster: one for each data type of version 0.1, and <c>caches</c> for registers that can expire.</summary>
    public static ImmutableArray<BucketType> BuiltIn { get; } =
    [
        new("caches", DataType.Register, 3, BucketProperties.Standard with { TimeToLive = TimeToLive.Never, Evict = true }),
        new("counters", DataType.Counter, 3, BucketProperties.Standard),
        new("flags", DataType.Flag, 3, BucketProperties.Standard),
        new("gsets", DataType.GSet, 3, BucketProperties.Standard),
        new("hlls", DataType.Hll, 3, BucketProperties.Standard),
        new("limits", DataType.Limit, 3, BucketProperties.Standard with { TimeToLive = TimeToLive.Never }),
        new("maps", DataType.Map, 3, BucketProperties.Standard),
        new("registers", DataType.Register, 3, BucketProperties.Standard),
        new("sets", DataType.Set, 3, BucketProperties.Standard),
    ];

    /// <summary>The type for Redis clients, as their first command creates it. A database is a bucket.</summary>
    public static BucketType Redis { get; } = new("redis", DataType.Map, 3, BucketProperties.Standard with { TimeToLive = TimeToLive.Never });

    /// <summary>The type of the atomic Redis databases, as their first command creates it.</summary>
    public static BucketType RedisAtomic { get; } =
        Redis with { Name = "redis-atomic", IsAtomic = true, Properties = Redis.Properties with { DecidesAll = true } };

    /// <summary>True if each bucket lives in one partition, so that a request can change several of its keys. It never changes.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>The unique indexes whose declaration has not succeeded yet: see <see cref="UniqueDeclarations"/>.</summary>
    public IndexList UnconfirmedIndexes { get; init; } = IndexList.None;

    /// <summary>The type that the first command of a Redis client creates; null for other names.</summary>
    public static BucketType? OfferedToRedis(string name) => name == Redis.Name ? Redis : name == RedisAtomic.Name ? RedisAtomic : null;

    /// <summary>The type that its first write creates, if there is none with this name; null for other names.</summary>
    /// <remarks>Not built in, because users may want other types with these names.</remarks>
    public static BucketType? Offered(string name) => name switch
    {
        "lists" => new(name, DataType.List, 3, BucketProperties.Standard),
        "sortedsets" => new(name, DataType.SortedSet, 3, BucketProperties.Standard),
        "documents" => new(name, DataType.Document, 3, BucketProperties.Standard),
        OfSubscriptions => new(name, DataType.Set, 3, BucketProperties.Standard with { DecidesAll = true })
        {
            IsAtomic = true,
        },
        _ => null,
    };

    /// <summary>True if Redis clients use this type. Only its maps can have fields that version 0.1 cannot read.</summary>
    public bool IsRedis => Name == (IsAtomic ? RedisAtomic : Redis).Name && DataType == Redis.DataType && Properties.TimeToLive is not null;

    /// <summary>The indexes, as shards know them.</summary>
    internal IEnumerable<IndexDefinition> Indexes => Properties.Indexes.Names.Select(index => new IndexDefinition(Name, N, index));

    /// <summary>Creates a key of this type. On failure, says which name is wrong.</summary>
    public bool TryKey(string bucket, string name, out Key key, [NotNullWhen(false)] out string? error)
    {
        if (!Key.TryCreate(Name, bucket, name, out key, out error)) return false;
        if (IsAtomic) key = key.ToAtomic();
        return true;
    }

    /// <summary>The properties that this type or its bucket cannot have, each with the reason.</summary>
    public IEnumerable<(string Property, string Reason)> ConflictsOf(BucketProperties properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        if (properties.Indexes.ConflictWith(DataType) is { } conflict) yield return ("indexes", conflict);
        else if (!IsAtomic && properties.Indexes.Names.Any(IndexDefinition.IsUnique))
            yield return ("indexes", "can be unique only in an atomic type. Elsewhere, both sides of a split could take the same value");
        if (properties.IsOnDisk && DataType == DataType.Limit) yield return ("storage", "is always 'memory' for limits");
        if (properties.IsOnDisk && properties.Evict) yield return ("storage", "is always 'memory' with evict, which frees memory itself");
        if (!IsAtomic) yield break;
        if (DataType == DataType.Limit) yield return ("atomic", "is not for limits, which never decide");
        if (properties.Evict) yield return ("evict", "would delete single keys of a transaction in an atomic type");
        if (properties is { DecidesAll: false, OverridesDecide: true } || !Properties.DecidesAll)
            yield return ("decide", "is always 'all' in an atomic type");
        if (properties.WaitsForRegions) yield return ("regions", "is always 'local' in an atomic type, whose home region decides");

        var majority = (N / 2) + 1;
        if (!WriteQuorum.TryResolve(N, QuorumParameters.None, properties.Quorums, [], out var quorum)) yield break;
        (string Name, int Count)[] counts = [("w", quorum.W), ("dw", quorum.Dw), ("pw", quorum.Pw), ("node_confirms", quorum.NodeConfirms)];
        foreach (var (name, _) in counts.Where(one => one.Count > majority).Take(1))
            yield return (name, $"can be at most {majority} in an atomic type, which waits for a majority");
    }

    /// <summary>
    /// Why the type refuses an operation; null if it accepts it. Only the node that the client writes to asks, so that operations in
    /// progress can finish.
    /// </summary>
    public OperationError? Refuse(Operation operation) => Properties.Retired
        && operation.WithoutConditions()
            is not (null or Operation.Delete or { IsRead: true }
                or ForgetDevice or RestoreDevices)
        ? new OperationError(OperationProblem.Retired, $"The bucket type '{Name}' is retired: its keys can be read and deleted. To write to it again, set its property \"retired\" to false.", DataType)
        : null;
}

/// <summary>The properties of a bucket type that can change and that a bucket can override.</summary>
/// <param name="Quorums">r, w, pr, pw, dw, node_confirms, notfound_ok, basic_quorum.</param>
/// <param name="HllPrecision">The precision that an hll type reports. Sketches always use 14 bits, which is also the maximum. The value
/// can be lowered but not raised.</param>
public sealed record BucketProperties(QuorumProperties Quorums, int HllPrecision = 14)
{
    /// <summary>The priority of this type's keys in syncs and in hinted handoff. A bucket cannot override it.</summary>
    /// <value>0 to <see cref="Core.Data.Replicas.Replica.PriorityMax"/>; higher values go first. Default: 0.</value>
    public int Priority { get; init; }

    /// <summary>The type accepts only deletes. This can be undone. A bucket cannot override it.</summary>
    public bool Retired { get; init; }

    /// <summary>How long a client may repeat a write that has an idempotency key. A bucket cannot override it.</summary>
    /// <value>10 s to 1 day. Default: 5 minutes. Notes about removed items are kept for that long.</value>
    public TimeSpan RetryWindow { get; init; } = RetryWindowDefault;

    /// <summary>The default of <see cref="RetryWindow"/>.</summary>
    public static readonly TimeSpan RetryWindowDefault = TimeSpan.FromMinutes(5);

    /// <summary>The limits of <see cref="RetryWindow"/>, in seconds.</summary>
    public const int RetrySecondsMin = 10, RetrySecondsMax = 86_400;

    /// <summary>
    /// How long a new key exists if its first write does not say; <see cref="Core.Data.Types.TimeToLive.Never"/> if it does not expire.
    /// Null if the items of its keys have no times (see <c>Covers</c>): that never changes. A bucket cannot override it.
    /// </summary>
    /// <value>Whole seconds, up to 10 years. Default: null.</value>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>If memory is short, the keys that expire first are deleted. A bucket cannot override it.</summary>
    /// <value>Only for types whose keys can expire, except limits. Default: false, but true for the built-in type <c>caches</c>.</value>
    public bool Evict { get; init; }

    /// <summary>True if writes wait for a quorum in every region. Only the value of the bucket type counts.</summary>
    public bool WaitsForRegions { get; init; }

    /// <summary><c>decide=all</c>: every read and write of a key decides, and is refused without a majority. Not for limits.</summary>
    public bool DecidesAll { get; init; }

    /// <summary><c>multi=one-key</c>: a Redis transaction over several keys is refused, because it would not be atomic.</summary>
    public bool RefusesMultiKey { get; init; }

    /// <summary>True if <c>decide</c> was set for this bucket. Otherwise the bucket follows its type.</summary>
    public bool OverridesDecide { get; init; }

    /// <summary>True if <c>multi</c> was set for this bucket. Otherwise the bucket follows its type.</summary>
    public bool OverridesMulti { get; init; }

    /// <summary>The indexes that queries can use. Only the value of the bucket type counts.</summary>
    public IndexList Indexes { get; init; } = IndexList.None;

    /// <summary>The most documents that a query may read for one answer if no index fits it. Only that of the bucket type counts.</summary>
    /// <value>0 or more. Default: 100,000.</value>
    public int ScanBudget { get; init; } = ScanBudgetDefault;

    /// <summary>True if nodes keep only the recently used values in memory: <c>storage=disk</c>. Belongs to the type.</summary>
    /// <value>Not for limits, and not with <see cref="Evict"/>. Default: false.</value>
    public bool IsOnDisk { get; init; }

    /// <summary>The default of <see cref="ScanBudget"/>.</summary>
    public const int ScanBudgetDefault = 100_000;

    /// <summary>The longest time to live, in seconds: 10 years.</summary>
    public const int TimeToLiveSecondsMax = 315_360_000;

    /// <summary>The properties of a type that sets none itself.</summary>
    public static BucketProperties Standard { get; } = new(QuorumProperties.Standard);

    /// <summary>Adds the type's <c>decide</c> and <c>multi</c> to the stored properties of a bucket, unless it overrides them.</summary>
    public BucketProperties InheritFrom(BucketType type)
    {
        ArgumentNullException.ThrowIfNull(type);
        var result = type.Properties.DecidesAll && !OverridesDecide ? this with { DecidesAll = true } : this;
        return type.Properties.RefusesMultiKey && !OverridesMulti ? result with { RefusesMultiKey = true } : result;
    }
}
