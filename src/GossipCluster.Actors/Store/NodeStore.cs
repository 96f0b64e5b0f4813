using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>
/// Runs requests on the shards of this node. It uses the state that the node has last published, so that no request has to ask an actor
/// for it.
/// </summary>
public sealed partial class NodeStore : IStore, IRepairs
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EntropyPatience = TimeSpan.FromSeconds(10);
    private volatile State _state = new([], null, new NodeStatus(string.Empty, false, false, "The node is starting.", []));

    /// <summary>Creates a store that takes no requests until the node publishes its shards.</summary>
    /// <param name="schema">The bucket types.</param>
    /// <param name="watch">The settings of the change feed.</param>
    public NodeStore(ISchema schema, WatchOptions? watch = null)
    {
        (Schema, _watch) = (schema, watch ?? new WatchOptions());
        _pace = new FeedPace(_watch);
    }

    /// <inheritdoc/>
    public ISchema Schema { get; }

    /// <inheritdoc/>
    public NodeStatus Status => _state.Status;

    /// <summary>Called by the node when its state has changed.</summary>
    /// <param name="shards">The shards; empty while the node cannot take requests.</param>
    /// <param name="view">The ring and the members.</param>
    /// <param name="status">The status to show.</param>
    internal void Publish(ImmutableArray<IActorRef> shards, ClusterView? view, NodeStatus status)
    {
        _state = new State(shards, view, status);
        EndFeeds(shards);
    }

    /// <inheritdoc/>
    public ValueTask<WriteReply> WriteAsync(WriteCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var state = _state;
        if (!state.TakesRequests) return Ended(new WriteReply.Unavailable(state.Status.RecoveryProgress, RetryAfter));
        if (Schema.Find(command.Key.Type)?.Refuse(command.Operation) is { } retired) return Ended(new WriteReply.Refused(retired));
        var pending = new PendingWrite(command, state.AddressOf(command.Key, command.Quorum.N));
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        if (HasLeft(state)) pending.Abandon();
        return new ValueTask<WriteReply>(pending.Task);
    }

    /// <inheritdoc/>
    public ValueTask<ReadReply> ReadAsync(ReadCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var state = _state;
        if (!state.TakesRequests) return Ended(new ReadReply.Unavailable(state.Status.RecoveryProgress, RetryAfter));
        var pending = new PendingRead(command, state.AddressOf(command.Key, command.Quorum.N));
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        if (HasLeft(state)) pending.Abandon();
        return new ValueTask<ReadReply>(pending.Task);
    }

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
    public async IAsyncEnumerable<IReadOnlyList<string>?> KeysAsync(
        string type, string bucket, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var part in List(type, bucket, null, cancel)) yield return part;
    }

    /// <summary>The keys of a bucket in one partition. Otherwise like <see cref="KeysAsync"/>.</summary>
    public IAsyncEnumerable<IReadOnlyList<string>?> KeysInAsync(string type, string bucket, int partition, CancellationToken cancel) => List(type, bucket, partition, cancel);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>?> BucketsAsync(string type, CancellationToken cancel)
    {
        var buckets = new SortedSet<string>(StringComparer.Ordinal);
        await foreach (var part in List(type, null, null, cancel))
        {
            if (part is null) return null;
            buckets.UnionWith(part);
        }

        return [.. buckets];
    }

    /// <inheritdoc/>
    public async ValueTask<NodeEntropy?> EntropyAsync(CancellationToken cancel)
    {
        var state = _state;
        if (state.Shards.IsEmpty) return null;
        var pending = state.Shards.Select(shard =>
        {
            var pending = new PendingEntropy();
            shard.Tell(pending, ActorRefs.NoSender);
            return pending.Task;
        }).ToArray();
        if (await AllOfAsync(pending, EntropyPatience, cancel) is not { } parts) return null;
        return new NodeEntropy(
            state.Status.Name,
            [.. parts.SelectMany(part => part!.Replicas).OrderBy(replica => (replica.N, replica.Partition))],
            parts.Select(part => part!.Repair).Aggregate((a, b) => a + b),
            parts.Select(part => part!.Hints).Aggregate((a, b) => a + b));
    }

    /// <inheritdoc/>
    public async ValueTask<(DataValue? Value, DotSet Clock)?> CopyAsync(Key key, int n, CancellationToken cancel)
    {
        var state = _state;
        if (!state.TakesRequests) return null;
        var pending = new PendingCopy(state.AddressOf(key, n), key);
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        return (await AllOfAsync([pending.Task], EntropyPatience, cancel))?[0];
    }

    /// <inheritdoc/>
    public ValueTask<ConvergenceReply?> ConvergenceAsync(TokenPlace place, DotSet clock, TimeSpan wait)
    {
        var state = _state;
        if (!state.TakesRequests) return ValueTask.FromResult<ConvergenceReply?>(null);
        var pending = new PendingConvergence(new ReplicaAddress(place.N, state.View!.Ring.PartitionOf(place.KeyHash)), clock, wait);
        state.ShardOf(pending.Address.Partition).Tell(pending, ActorRefs.NoSender);
        if (HasLeft(state)) pending.Abandon();
        return new ValueTask<ConvergenceReply?>(pending.Task);
    }

    /// <inheritdoc/>
    public async ValueTask<int?> HintsLeftAsync(TimeSpan wait, CancellationToken cancel)
    {
        var waits = _state.Shards.Select(shard =>
        {
            var pending = new PendingHints(wait);
            shard.Tell(pending, ActorRefs.NoSender);
            return pending.Task;
        }).ToArray();
        return await AllOfAsync(waits, wait + EntropyPatience, cancel) is { } left ? left.Sum() : null;
    }

    /// <summary>All replies, or null if one of them is null or does not arrive in time.</summary>
    private static async Task<T[]?> AllOfAsync<T>(Task<T>[] answers, TimeSpan patience, CancellationToken cancel)
    {
        try
        {
            var all = await Task.WhenAll(answers).WaitAsync(patience, cancel);
            return all.Any(answer => answer is null) ? null : all;
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public void SyncNow() => TellAll(ShardProtocol.SyncAll.Instance);

    /// <inheritdoc/>
    public void PauseHandoff(bool isPaused) => TellAll(new ShardProtocol.PauseHandoff(isPaused));

    /// <inheritdoc/>
    public void DropHints() => TellAll(ShardProtocol.DropHints.Instance);

    private void TellAll(object message)
    {
        foreach (var shard in _state.Shards) shard.Tell(message, ActorRefs.NoSender);
    }

    /// <summary>What this node still has to hand off and to receive; null if it cannot tell yet.</summary>
    /// <exception cref="AskTimeoutException">A shard did not reply within <paramref name="timeout"/>.</exception>
    internal async ValueTask<HandoffState?> HandoffAsync(TimeSpan timeout, CancellationToken cancel)
    {
        if (_state is not { Shards: { IsEmpty: false } shards, View: not null }) return null;
        var answers = await Task.WhenAll(shards.Select(shard => shard.Ask<HandoffProgress>(ShardProtocol.AskHandoff.Instance, timeout, cancel)));

        // Some shards have not received the new ring yet, so their handoff has not started.
        if (answers.Select(answer => answer.RingVersion).Distinct().Count() > 1) return null;
        return new HandoffState(answers[0].HasLeft, answers[0].RingVersion, answers.Sum(answer => answer.Replicas), answers.Sum(answer => answer.Keys), answers.Sum(answer => answer.Unsynced));
    }

    private async IAsyncEnumerable<IReadOnlyList<string>?> List(
        string type, string? bucket, int? partition, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        var state = _state;
        if (Schema.Find(type) is not { } bucketType) yield break;
        if (!state.TakesRequests) yield return null;
        foreach (var shard in partition is { } only && state.TakesRequests ? [state.ShardOf(only)] : state.Shards)
        {
            // Unbounded, because the names of one bucket limit it. If the client is slow, the names wait here; each node sends 48 KiB at a time.
            var parts = Channel.CreateUnbounded<IReadOnlyList<string>?>(new UnboundedChannelOptions { SingleReader = true });
            shard.Tell(new PendingListing(bucketType.N, type, bucket, parts.Writer, partition), ActorRefs.NoSender);
            if (HasLeft(state)) parts.Writer.TryComplete();
            await foreach (var part in parts.Reader.ReadAllAsync(cancel)) yield return part;
        }
    }

    /// <summary>
    /// Whether the node has replaced or stopped the shards since the request was made. The request may have reached its shard too late for
    /// an answer, so the caller must end it. Requests that were in the mailbox before the drain message are answered.
    /// </summary>
    private bool HasLeft(State state) => _state.Shards != state.Shards;

    private sealed record State(ImmutableArray<IActorRef> Shards, ClusterView? View, NodeStatus Status)
    {
        public bool TakesRequests => !Shards.IsEmpty && View is { Serves: true };

        public ReplicaAddress AddressOf(Key key, int n) => new(n, View!.Ring.PartitionOf(key.Hash));

        public IActorRef ShardOf(int partition) => Shards[partition % Shards.Length];
    }
}
