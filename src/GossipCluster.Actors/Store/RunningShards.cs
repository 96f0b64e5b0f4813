using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Store;

/// <summary>The shards and the ring that the node has last published. Any thread reads them, so that no request has to ask an actor for them.</summary>
internal sealed class RunningShards
{
    /// <summary>When a client may try again if the node takes no requests.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>How long a shard may take for a report.</summary>
    public static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    private volatile State _current = new([], null, new NodeStatus(string.Empty, false, false, "The node is starting.", []));

    public State Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>
    /// Whether the node has replaced or stopped the shards since the request was made. The request may have reached its shard too late for
    /// an answer, so the caller must end it. Requests that were in the mailbox before the drain message are answered.
    /// </summary>
    public bool HaveChanged(State state) => _current.Shards != state.Shards;

    public Task<T> Send<T>(State state, IActorRef shard, PendingRequest<T> request)
    {
        shard.Tell(request, ActorRefs.NoSender);
        if (HaveChanged(state)) request.Abandon();
        return request.Task;
    }

    /// <summary>Passes a request to the shard of a partition. The reply is the default value if that shard stops first.</summary>
    public Task<T?> AskAsync<T>(State state, int partition, Action<ShardParts, IReply<T?>> start) =>
        Send(state, state.ShardOf(partition), new ShardRequest<T>(start));

    /// <summary>Passes a request to all shards. Null if none runs, or if one has no reply.</summary>
    public async Task<T[]?> AskAllAsync<T>(Action<ShardParts, IReply<T?>> start)
    {
        var state = _current;
        var replies = await Task.WhenAll(state.Shards.Select(shard => Send(state, shard, new ShardRequest<T>(start))));
        return replies.Length == 0 || Array.Exists(replies, reply => reply is null) ? null : [.. replies.Select(reply => reply!)];
    }

    /// <summary>Like <see cref="AskAllAsync"/>, but the caller continues on an event loop: see <see cref="OnLoop{T}"/>.</summary>
    public async Task<T[]?> AskAllOnLoopAsync<T>(Action<ShardParts, IReply<T?>> start)
    {
        var state = _current;
        var asked = state.Shards.Select(shard => Send(state, shard, new ShardRequest<T>(start))).ToArray();
        var replies = new T[asked.Length];
        for (var place = 0; place < asked.Length; place++)
        {
            if (await new OnLoop<T?>(new ValueTask<T?>(asked[place]), isAllowed: true) is not { } reply) return null;
            replies[place] = reply;
        }

        return replies.Length == 0 ? null : replies;
    }

    public void TellAll(Action<Shard> input)
    {
        foreach (var shard in _current.Shards) shard.Tell(new ShardCommand(input), ActorRefs.NoSender);
    }

    internal sealed record State(ImmutableArray<IActorRef> Shards, ClusterView? View, NodeStatus Status)
    {
        public bool TakesRequests => !Shards.IsEmpty && View is { Serves: true };

        public ReplicaAddress AddressOf(Key key, int n) => new(n, View!.Ring.PartitionOf(key.PlacementHash));

        public IActorRef ShardOf(int partition) => Shards[partition % Shards.Length];
    }
}
