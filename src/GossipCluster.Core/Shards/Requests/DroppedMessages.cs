using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A peer has answered a call with a value for which this node has no memory. A read is refused, and a write times out.</summary>
internal sealed record AnswerDropped(ulong Call) : ShardEffect;

/// <summary>A peer has sent a replica changes for which this node has no memory. Reads do not wait for them.</summary>
internal sealed record ChangesDropped(ReplicaAddress Replica) : ShardEffect;
