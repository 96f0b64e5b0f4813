using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>A store of one node in memory: the real replica code, one partition, no disk. Tests set the errors of a cluster.</summary>
internal sealed class MemoryStore(TimeProvider clock) : IStore
{
    private readonly Lock _gate = new();
    private readonly Replica _replica =
        new(new ReplicaId(NodeName.Of("a"), 0x1000), now: () => clock.GetUtcNow().ToUnixTimeMilliseconds());

    public MemorySchema Types { get; } = new();

    /// <summary>Answers writes instead of the store, unless it returns null.</summary>
    public Func<WriteCommand, WriteReply?> OnWrite { get; set; } = _ => null;

    /// <summary>Like <see cref="OnWrite"/>, but asynchronous.</summary>
    public Func<WriteCommand, ValueTask<WriteReply?>>? OnWriteAsync { get; set; }

    /// <summary>Answers reads instead of the store, unless it returns null.</summary>
    public Func<ReadCommand, ReadReply?> OnRead { get; set; } = _ => null;

    /// <summary>The reply to every query.</summary>
    public QueryReply QueryReply { get; set; } = new QueryReply.Page([], Next: null);

    /// <summary>Lists keys instead of the store, unless it returns null.</summary>
    public Func<string, string, IEnumerable<IReadOnlyList<string>?>?> OnKeys { get; set; } = (_, _) => null;

    public ISchema Schema => Types;

    public NodeStatus Status { get; set; } = new("a", RingKnown: true, Recovered: true, string.Empty, [new MemberStatus("a", true, "http://127.0.0.1:1", null)]);

    public async ValueTask<WriteReply> WriteAsync(WriteCommand command)
    {
        if (OnWriteAsync is { } slow && await slow(command) is { } slowly) return slowly;
        return OnWrite(command) ?? (Types.Find(command.Key.Type)?.Refuse(command.Operation) is { } retired ? new WriteReply.Refused(retired) : Write(command));
    }

    private WriteReply Write(WriteCommand command)
    {
        // A shard gives every increment of a limit an id.
        if (command.Type == DataType.Limit) command = command with { Id = command.Id ?? WriteId.Of(Guid.CreateVersion7().ToByteArray(bigEndian: true)) };
        lock (_gate)
        {
            var staged = _replica.Stage(command.Type, command.Key, command.Operation, new WriteContext(clock.GetUtcNow(), command.Observed, Id: command.Id, TimeToLive: command.TimeToLive));
            if (staged.Error is { } error) return new WriteReply.Refused(error);
            _replica.Commit(_replica.Seal());
            return new WriteReply.Written(1, _replica.Clock, command.ReturnValue ? _replica.Read(command.Key) : null)
            {
                ExpiresAt = _replica.SnapshotOf(command.Key).ExpiresAt,
            };
        }
    }

    public Task<QueryReply> QueryAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel) =>
        Task.FromResult(QueryReply);

    public ValueTask<ReadReply> ReadAsync(ReadCommand command)
    {
        if (OnRead(command) is { } said) return new(said);
        lock (_gate)
        {
            if (command.AtLeast is { } wanted && !_replica.Clock.Dominates(wanted)) return new(new ReadReply.Unsatisfied("No replica has seen all that the context has seen."));
            return new(_replica.Read(command.Key) is { } value ? new ReadReply.Found(value, _replica.Clock) { ExpiresAt = _replica.SnapshotOf(command.Key).ExpiresAt } : new ReadReply.NotFound(_replica.Clock));
        }
    }

    public async IAsyncEnumerable<IReadOnlyList<string>> KeysAsync(string type, string bucket, [EnumeratorCancellation] CancellationToken cancel)
    {
        await Task.Yield();
        if (OnKeys(type, bucket) is { } parts)
        {
            foreach (var part in parts)
            {
                await Task.Yield();
                cancel.ThrowIfCancellationRequested();
                yield return part!;
            }

            yield break;
        }

        foreach (var part in Names(key => key.Type == type && key.Bucket == bucket, key => key.Name).Chunk(2)) yield return part;
    }

    public ValueTask<IReadOnlyList<string>?> BucketsAsync(string type, CancellationToken cancel) => new(Names(key => key.Type == type, key => key.Bucket));

    public IAsyncEnumerable<IReadOnlyList<string>?> NamesInAsync(
        string type, string? bucket, int partition, PartitionWalk walk, CancellationToken cancel) =>
        partition > 0 ? AsyncEnumerable.Empty<IReadOnlyList<string>?>()
        : bucket is null ? Names(key => key.Type == type, key => key.Bucket).Chunk(2).ToAsyncEnumerable()
        : KeysAsync(type, bucket, cancel);

    private List<string> Names(Func<Key, bool> filter, Func<Key, string> name)
    {
        lock (_gate) return [.. _replica.Keys.Where(filter).Select(name).Distinct()];
    }
}

/// <summary>Bucket types and bucket properties in memory.</summary>
internal sealed class MemorySchema : ISchema
{
    private ImmutableDictionary<string, BucketType> _types = BucketType.BuiltIn.ToImmutableDictionary(type => type.Name);
    private ImmutableDictionary<(string, string), BucketProperties> _buckets = ImmutableDictionary<(string, string), BucketProperties>.Empty;

    /// <summary>If set, refuses every change with this message.</summary>
    public string? Refusal { get; set; }

    public ImmutableArray<BucketType> Types => [.. _types.Values.OrderBy(type => type.Name, StringComparer.Ordinal)];

    public IEnumerable<(string Type, string Bucket)> Buckets => _buckets.Keys;

    public BucketType? Find(string type) => _types.GetValueOrDefault(type);

    public BucketProperties PropertiesOf(BucketType type, string bucket) =>
        _buckets.GetValueOrDefault((type.Name, bucket))?.InheritFrom(type) ?? (Find(type.Name) ?? type).Properties;

    public ValueTask<SchemaReply> ChangeTypeAsync(TypeChange change, CancellationToken cancel)
    {
        var type = change.ApplyTo(Find(change.Type.Name));
        if (Refusal is null) ImmutableInterlocked.Update(ref _types, types => types.SetItem(type.Name, type));
        return new(new SchemaReply(Refusal, Refusal is null ? 3 : 0));
    }

    public ValueTask<SchemaReply> PutBucketAsync(string type, string bucket, BucketProperties? properties, CancellationToken cancel)
    {
        if (Refusal is null)
        {
            ImmutableInterlocked.Update(
                ref _buckets, buckets => properties is null ? buckets.Remove((type, bucket)) : buckets.SetItem((type, bucket), properties));
        }

        return new(new SchemaReply(Refusal, Refusal is null ? 3 : 0));
    }
}
