using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;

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

    internal sealed record State(ImmutableArray<IActorRef> Shards, ClusterView? View, NodeStatus Status)
    {
        public bool TakesRequests => !Shards.IsEmpty && View is { Serves: true };

        public ReplicaAddress AddressOf(Key key, int n) => new(n, View!.Ring.PartitionOf(key.Hash));

        public IActorRef ShardOf(int partition) => Shards[partition % Shards.Length];

        /// <summary>Sends each shard a request of its own, and returns the requests.</summary>
        public T[] TellAll<T>(Func<T> create)
            where T : notnull
        {
            T[] requests = [.. Shards.Select(_ => create())];
            foreach (var (shard, request) in Shards.Zip(requests)) shard.Tell(request, ActorRefs.NoSender);
            return requests;
        }
    }
}
