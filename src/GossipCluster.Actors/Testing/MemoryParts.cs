using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Testing;

/// <summary>The store and the bucket types of a single node in memory, for the unit tests of applications.</summary>
public sealed class MemoryParts : ISchema, IDisposable
{
    private static readonly NodeName Self = NodeName.Of("memory");
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly Ring _ring = Ring.Of([new RingMember(Self)], 1, 1);
    private readonly ImmutableArray<IActorRef> _shards;
    private readonly ITimer _ticks;
    private volatile Schema _schema = Schema.Initial;

    /// <summary>Creates a store that is ready.</summary>
    /// <param name="clock">Decides when keys expire.</param>
    public MemoryParts(TimeProvider clock)
    {
        _shards = [new MemoryShard(Self, clock)];
        Store = new NodeStore(this);
        Publish();
        _ticks = TimeProvider.System.CreateTimer(_ => _shards[0].Tell(MemoryShard.Tick, ActorRefs.NoSender), null, TickInterval, TickInterval);
    }

    /// <summary>Takes reads, writes, listings and watches.</summary>
    public NodeStore Store { get; }

    /// <inheritdoc/>
    public ImmutableArray<BucketType> Types => _schema.All;

    /// <inheritdoc/>
    public IEnumerable<(string Type, string Bucket)> Buckets => _schema.Buckets.Keys;

    /// <inheritdoc/>
    public BucketType? Find(string type) => _schema.Types.GetValueOrDefault(type);

    /// <inheritdoc/>
    public BucketProperties PropertiesOf(BucketType type, string bucket) =>
        _schema.Buckets.GetValueOrDefault((type.Name, bucket))?.InheritFrom(type) ?? type.Properties;

    /// <inheritdoc/>
    public ValueTask<SchemaReply> ChangeTypeAsync(TypeChange change, CancellationToken cancel)
    {
        lock (_gate)
        {
            var type = change.ApplyTo(Find(change.Type.Name));
            var indexes = _schema.Refuse(type) is null ? _schema.EntriesFor(type, change.ConfirmedIndex).ToList() : [];
            foreach (var index in indexes) _schema = _schema.With(MetadataEntry.Of(index.Name, 1, Self, index.ToValue()));
            return new(Put(MetadataName.Type(type.Name), SchemaValue.Of(type), schema => schema.Refuse(type)));
        }
    }

    /// <inheritdoc/>
    public ValueTask<SchemaReply> PutBucketAsync(string type, string bucket, BucketProperties? properties, CancellationToken cancel) =>
        new(Put(new MetadataProtocol.PutBucket(type, bucket, properties).EntryName, SchemaValue.Of(properties), schema => schema.Refuse(type, properties)));

    /// <inheritdoc/>
    public void Dispose()
    {
        _ticks.Dispose();
        Store.Publish([], null, new NodeStatus(Self.Text, RingKnown: false, Recovered: false, "The node has stopped.", []));
    }

    private SchemaReply Put(string name, byte[] value, Func<Schema, MetadataError?> refuse)
    {
        lock (_gate)
        {
            if (refuse(_schema) is { } error) return new SchemaReply(error.Sentence, 0);
            _schema = _schema.With(MetadataEntry.Of(name, 1, Self, value));
            Publish();
            return new SchemaReply(null, 1);
        }
    }

    private void Publish()
    {
        var view = new ClusterView(Self, _ring, ImmutableDictionary<NodeName, PeerFacts>.Empty)
        {
            NVals = [.. Types.Select(type => type.N).Distinct()],
            Indexes = [.. Types.SelectMany(type => type.Indexes)],
        };
        _shards[0].Tell(view with { LimitNVals = view.NVals, RetryWindow = TimeSpan.FromSeconds(BucketProperties.RetrySecondsMax) }, ActorRefs.NoSender);
        Store.Publish(_shards, view, new NodeStatus(Self.Text, RingKnown: true, Recovered: true, string.Empty, []));
    }
}
