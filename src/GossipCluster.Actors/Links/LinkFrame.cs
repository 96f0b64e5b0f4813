using Akka.Event;

namespace GossipCluster.Actors.Links;

/// <summary>What one node's links send to another's: a head (<see cref="FrameHead"/>) and messages, as flat bytes.</summary>
/// <param name="Bytes">At most <see cref="LinkOptions.FrameBytesMax"/>.</param>
public sealed record LinkFrame(byte[] Bytes);

/// <summary>A metadata update or load report that DistributedPubSub carries to all nodes: the bytes of a <see cref="Core.Cluster.Dissemination.DisseminationEnvelope"/>.</summary>
public sealed record UpdateBroadcast(byte[] Bytes) : IDeadLetterSuppression;
