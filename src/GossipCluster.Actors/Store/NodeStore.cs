using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Queries;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>Runs reads, writes and listings on the shards of this node. Its properties serve the other kinds of requests.</summary>
public sealed class NodeStore : IStore
{
    private readonly RunningShards _shards = new();
    private readonly StoreFeeds _feeds;
    private readonly StoreRepairs _repairs;
    private readonly OfferedTypes _offered;
    private readonly QueryRunner _queries;
    private readonly StorePurges _purges;

    /// <summary>Creates a store that takes no requests until the node publishes its shards.</summary>
    /// <param name="schema">The bucket types.</param>
    /// <param name="watch">The settings of the change feed.</param>
    public NodeStore(ISchema schema, WatchOptions? watch = null)
    {
        (Schema, _feeds) = (schema, new StoreFeeds(_shards, watch ?? new WatchOptions()));
        _repairs = new StoreRepairs(_shards, Traffic);
        (Audits, Exports) = (new StoreAudits(_shards), new StoreExports(_shards));
        _purges = new StorePurges(_shards);
        _offered = new OfferedTypes(schema);
        _queries = new QueryRunner(ScanAsync, SearchAsync, DecideAsync);
        Sizes = new StoreSizes(() => _shards.AskAllAsync<Sizes>((parts, reply) => parts.Sizes.Begin(reply)), TimeProvider.System);
    }

    /// <inheritdoc/>
    public ISchema Schema { get; }

    /// <inheritdoc/>
    public NodeStatus Status => _shards.Current.Status;

    /// <summary>The change feed.</summary>
    public IFeeds Feeds => _feeds;

    /// <summary>How many change feeds are open, and may be.</summary>
    public (int Count, int Max) Watchers => _feeds.Watchers;

    /// <summary>What the links have sent to other regions.</summary>
    internal Links.RegionTraffic Traffic { get; } = new();

    /// <summary>Sync, hints and handoff.</summary>
    public IRepairs Repairs => _repairs;

    /// <summary>Comparisons of replicas, item by item, and checks that each keeps the rules.</summary>
    public IAudits Audits { get; }

    /// <summary>Copies of replicas for backups.</summary>
    public IExports Exports { get; }

    /// <summary>Takes deleted data out of the files.</summary>
    public IPurges Purges => _purges;

    /// <summary>Slow requests and hot keys.</summary>
    public RequestProfile Profile { get; init; } = new(TimeProvider.System);

    /// <summary>Big keys, and memory by bucket.</summary>
    public StoreSizes Sizes { get; }

    /// <summary>Starts a feed of the names that change in a bucket type; null while the node takes no requests.</summary>
    public NameFeed? FollowNames(BucketType type) => _feeds.FollowNames(type);

    /// <inheritdoc cref="StorePurges.Use"/>
    internal void UseStorage(IActorRef storage) => _purges.Use(storage);

    /// <inheritdoc cref="StoreRepairs.HandoffAsync"/>
    internal ValueTask<HandoffState?> HandoffAsync(TimeSpan timeout, CancellationToken cancel) => _repairs.HandoffAsync(timeout, cancel);

    /// <summary>Called by the node when its state has changed.</summary>
    /// <param name="shards">The shards; empty while the node cannot take requests.</param>
    /// <param name="view">The ring and the members.</param>
    /// <param name="status">The status to show.</param>
    internal void Publish(ImmutableArray<IActorRef> shards, ClusterView? view, NodeStatus status)
    {
        _shards.Current = new RunningShards.State(shards, view, status);
        _feeds.EndFormer();
    }

    /// <inheritdoc/>
    public ValueTask<WriteReply> WriteAsync(WriteCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var state = _shards.Current;
        if (!state.TakesRequests) return Ended(new WriteReply.Unavailable(state.Status.RecoveryProgress, RunningShards.RetryAfter));
        var type = Schema.Find(command.Key.Type);
        if (type is null && BucketType.Offered(command.Key.Type) is { } offered) return WriteFirstAsync(offered, command);
        if (type?.Refuse(command.Operation) is { } retired) return Ended(new WriteReply.Refused(retired));
        var address = state.AddressOf(command.Key, command.Quorum.N);
        return new(_shards.Send(state, state.ShardOf(address.Partition), new PendingWrite(command, address)));
    }

    /// <inheritdoc/>
    public ValueTask<WriteReply[]> WriteAllAsync(WriteCommand[] commands)
    {
        ArgumentNullException.ThrowIfNull(commands);
        var state = _shards.Current;
        if (!state.TakesRequests || !AreOrdinary(commands)) return IStore.WriteEachAsync(this, commands);
        var pending = new PendingWrites(commands, state.View!.Ring, state.Shards);
        pending.Send();
        if (_shards.HaveChanged(state)) pending.Abandon();
        return new(pending.Task);
    }

    /// <inheritdoc/>
    public ValueTask<ReadReply> ReadAsync(ReadCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var state = _shards.Current;
        if (!state.TakesRequests) return Ended(new ReadReply.Unavailable(state.Status.RecoveryProgress, RunningShards.RetryAfter));
        var address = state.AddressOf(command.Key, command.Quorum.N);
        return new(_shards.Send(state, state.ShardOf(address.Partition), new PendingRead(command, address)));
    }

    /// <inheritdoc/>
    public Task<QueryReply> QueryAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel) =>
        _queries.RunAsync(query, read, cancel);

    /// <inheritdoc/>
    public NodeName? CoordinatorOf(Key key, int n)
    {
        if (_shards.Current is not { TakesRequests: true, View: { } view } state) return null;

        foreach (var primary in Coordinators.Of(key, n, view))
        {
            if (primary == view.Self || state.Status.Reachable.Contains(primary.Text)) return primary;
        }

        return null;
    }

    private async Task<ReadReply> DecideAsync(DecidedRead read) => DecidedRead.ReplyOf(await WriteAsync(read.ToDecision()));

    /// <summary>Little work lies between a survey and its search, so that stays on the event loop.</summary>
    private Task<ScanResult[]?> ScanAsync(QueryStep.Scan scan)
    {
        return scan.IsSurvey ? _shards.AskAllOnLoopAsync<ScanResult>(Begin) : _shards.AskAllAsync<ScanResult>(Begin);

        void Begin(ShardParts parts, IReply<ScanResult?> reply) => parts.Find<Surveys>().Begin(reply, scan);
    }

    private Task<Findings?> SearchAsync(SearchOrder order, TimeSpan timeout) => _shards.Current is { TakesRequests: true } state
        ? _shards.AskAsync<Findings>(state, order.Address.Partition, (parts, reply) => parts.Find<Searches>().Begin(reply, order, timeout))
        : Task.FromResult<Findings?>(null);

    /// <summary>True if there are commands, and the bucket type of each exists and accepts it.</summary>
    private bool AreOrdinary(WriteCommand[] commands)
    {
        BucketType? type = null;
        for (var i = 0; i < commands.Length; i++)
        {
            if (i == 0 || !commands[i].Key.TypeBytes.SequenceEqual(commands[i - 1].Key.TypeBytes)) type = Schema.Find(commands[i].Key.Type);
            if (type is null || type.Refuse(commands[i].Operation) is not null) return false;
        }

        return commands.Length > 0;
    }

    private async ValueTask<WriteReply> WriteFirstAsync(BucketType type, WriteCommand command) =>
        await (await _offered.CreateAsync(type, command) is { } refusal ? Ended(refusal) : WriteAsync(command));

    private static ValueTask<WriteReply> Ended(WriteReply reply)
    {
        StoreMetrics.Ended(reply, TimeSpan.Zero);
        return ValueTask.FromResult(reply);
    }

    private static ValueTask<ReadReply> Ended(ReadReply reply)
    {
        StoreMetrics.Ended(reply, TimeSpan.Zero);
        return ValueTask.FromResult(reply);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<IReadOnlyList<string>?> KeysAsync(string type, string bucket, CancellationToken cancel) =>
        List(type, bucket, partition: null, walk: null, cancel);

    /// <inheritdoc/>
    public IAsyncEnumerable<IReadOnlyList<string>?> NamesInAsync(
        string type, string? bucket, int partition, PartitionWalk walk, CancellationToken cancel) =>
        List(type, bucket, partition, walk, cancel);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>?> BucketsAsync(string type, CancellationToken cancel)
    {
        var buckets = new SortedSet<string>(StringComparer.Ordinal);
        await foreach (var part in List(type, bucket: null, partition: null, walk: null, cancel))
        {
            if (part is null) return null;
            buckets.UnionWith(part);
        }

        return [.. buckets];
    }

    private async IAsyncEnumerable<IReadOnlyList<string>?> List(
        string type, string? bucket, int? partition, PartitionWalk? walk,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        var state = _shards.Current;
        if (Schema.Find(type) is not { } bucketType) yield break;
        if (!state.TakesRequests) yield return null;
        foreach (var shard in partition is { } only && state.TakesRequests ? [state.ShardOf(only)] : state.Shards)
        {
            // Unbounded, because the names of one bucket limit it. If the client is slow, the names wait here; each node sends 48 KiB at a time.
            var parts = Channel.CreateUnbounded<IReadOnlyList<string>?>(new UnboundedChannelOptions { SingleReader = true });
            var listing = new PendingListing(bucketType.N, type, bucket, partition, parts.Writer) { Scope = walk?.ScopeIn(shard) };
            shard.Tell(listing, ActorRefs.NoSender);
            if (_shards.HaveChanged(state)) listing.Abandon();
            await foreach (var part in parts.Reader.ReadAllAsync(cancel)) yield return part;
        }
    }
}
