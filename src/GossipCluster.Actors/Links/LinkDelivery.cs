using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>Passes messages and changes of reachability to the actors of this node: to shards by partition, to others by kind.</summary>
internal sealed class LinkDelivery(LinkState state)
{
    // The messages of the current frame, for each shard.
    private List<LinkProtocol.Envelope>?[] _arrived = new List<LinkProtocol.Envelope>?[state.Shards.Length];

    public void RouteTo(ImmutableArray<IActorRef> shards, IEnumerable<NodeName> reachable)
    {
        state.Shards = shards;
        _arrived = new List<LinkProtocol.Envelope>?[shards.Length];
        foreach (var shard in shards) TellReachable(shard, reachable);
    }

    public void Subscribe(LinkProtocol.Subscribe subscribe, IEnumerable<NodeName> reachable)
    {
        state.Subscribers.TryAdd(subscribe.Kind, []);
        var subscribers = state.Subscribers[subscribe.Kind];
        if (!subscribers.Contains(subscribe.Subscriber)) subscribers.Add(subscribe.Subscriber);
        TellReachable(subscribe.Subscriber, reachable);
    }

    /// <summary>A message for a shard waits for <see cref="EndFrame"/>.</summary>
    public void Deliver(NodeName from, MessageKind kind, ReadOnlyMemory<byte> body)
    {
        if (kind is MessageKind.Replica or MessageKind.Coordination or MessageKind.Audit or MessageKind.Trace)
        {
            KeepForShard(kind, body);
            return;
        }

        if (!state.Subscribers.TryGetValue(kind, out var subscribers)) return;

        // A copy, because subscribers may keep the bytes.
        var delivered = new LinkProtocol.Delivered(from, kind, LargeBytes.CopyOf(body.Span));
        foreach (var subscriber in subscribers) subscriber.Tell(delivered);
    }

    /// <summary>Takes the first bytes of a message that found no memory. A client may be waiting for it.</summary>
    public void DeliverRefused(MessageKind kind, ReadOnlyMemory<byte> start)
    {
        if (kind is MessageKind.Replica or MessageKind.Coordination) KeepForShard(kind, start, isCut: true);
    }

    /// <summary>Sends each shard its messages of one frame together.</summary>
    public void EndFrame(in FrameHead head, PooledBytes frame)
    {
        for (var shard = 0; shard < _arrived.Length; shard++)
        {
            if (_arrived[shard] is not { Count: > 0 } messageRun) continue;
            var clockAhead = head.SentAt - head.SentAtThere;
            var arrived = new LinkProtocol.Arrived(head.From, [.. messageRun], clockAhead, frame.Share());
            LinkMemory.CountWaiting(arrived, sign: 1);
            state.Shards[shard].Tell(arrived);
            messageRun.Clear();
        }
    }

    public void Report(LinkProtocol.SecondProcess second) => TellMetadata(second);

    public void Report(LinkProtocol.OldMember old) => TellMetadata(old);

    public void Report(LinkProtocol.Spread spread)
    {
        foreach (var subscriber in state.Subscribers.GetValueOrDefault(MessageKind.Dissemination, [])) subscriber.Tell(spread);
    }

    public void Report(LinkProtocol.ReachabilityChanged changed)
    {
        // The shards are first, because a subscriber may let requests in that need the peer.
        var receivers = state.Shards.Concat(state.Subscribers.Values.SelectMany(subscribers => subscribers)).Distinct();
        foreach (var receiver in receivers) receiver.Tell(changed);
    }

    private static void TellReachable(IActorRef subscriber, IEnumerable<NodeName> reachable)
    {
        foreach (var peer in reachable) subscriber.Tell(new LinkProtocol.ReachabilityChanged(peer, true));
    }

    private void TellMetadata(object message)
    {
        foreach (var subscriber in state.Subscribers.GetValueOrDefault(MessageKind.Metadata, [])) subscriber.Tell(message);
    }

    private void KeepForShard(MessageKind kind, ReadOnlyMemory<byte> body, bool isCut = false)
    {
        var reader = new WireReader(body.Span);
        var n = reader.ReadInt(QuorumProperties.NMax, "n_val");
        var partition = reader.ReadInt(Partitions.CountMax - 1, "a partition");
        if (reader.Failed || n < 1 || state.Shards.IsEmpty) return;

        var messageRun = _arrived[partition % state.Shards.Length] ??= [];
        messageRun.Add(new LinkProtocol.Envelope(kind, new ReplicaAddress(n, partition), body[reader.Position..]) { IsCut = isCut });
    }
}
