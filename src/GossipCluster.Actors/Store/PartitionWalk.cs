using Akka.Actor;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Store;

/// <summary>One request that lists partition after partition. Use it for one listing at a time, and for no later request.</summary>
public sealed class PartitionWalk
{
    private readonly Dictionary<IActorRef, ListingScope> _scopes = [];

    /// <summary>Only that shard touches the scope.</summary>
    internal ListingScope ScopeIn(IActorRef shard)
    {
        _scopes.TryAdd(shard, new ListingScope());
        return _scopes[shard];
    }
}
