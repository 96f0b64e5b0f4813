using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Shards;

/// <summary>Decodes messages from other nodes and passes them to the shard.</summary>
internal sealed class ShardInbox(Shard shard, Outbox outbox, HeapUse heap)
{
    private readonly LinkMemory _memory = new(heap);

    /// <summary>Passes on all messages for the shard from one frame. Malformed messages are counted and dropped.</summary>
    /// <returns>Their size in bytes.</returns>
    public int Receive(LinkProtocol.Arrived arrived)
    {
        var bytes = 0;
        foreach (var envelope in arrived.MessageRun)
        {
            bytes += envelope.Body.Length;
            if (!TryReceive(arrived.From, envelope, arrived.ClockAhead)) shard.Malformed++;
            if (envelope.Kind != MessageKind.Trace) outbox.Joins.ForgetContexts();
            shard.RunEffects();
        }

        // Decoders read spans, so nothing refers to the frame any more.
        arrived.Frame.Release();
        return bytes;
    }

    private bool TryReceive(NodeName from, in LinkProtocol.Envelope envelope, TimeSpan clockAhead)
    {
        var replica = envelope.Replica;
        var body = envelope.Body.Span;
        var lacksMemory = envelope.IsCut || !_memory.HasRoomToRead(body.Length);
        switch (envelope.Kind)
        {
            case MessageKind.Replica when lacksMemory:
                shard.LoseChanges(replica);
                return true;
            case MessageKind.Replica when PeerMessageWire.TryRead(body, out var message, out _):
                if (message is PeerMessage.Copies copies) outbox.Joins.Begin(from, copies, replica);
                shard.Receive(from, replica, message, body.Length);
                return true;
            case MessageKind.Coordination when lacksMemory:
                if (CoordinationWire.CallOfValueIn(body) is { } call) shard.LoseAnswer(call);
                return true;
            case MessageKind.Coordination when CoordinationWire.TryRead(body, out var message, out _):
                shard.Receive(from, replica, message, clockAhead, TraceOf(from, replica, message));
                return true;
            case MessageKind.Audit when lacksMemory:
                return true;
            case MessageKind.Audit when AuditWire.TryRead(body, out var message, out _):
                shard.Receive(from, replica, message, body.Length);
                return true;
            case MessageKind.Trace:
                return outbox.Joins.TryReceive(from, body);
            default:
                return false;
        }
    }

    private WriteTrace? TraceOf(NodeName from, ReplicaAddress replica, CallMessage message) =>
        message is CoordinationMessage.Forward ? WriteTrace.Begin(outbox.Joins.ContextOf(from, message.Call), replica, outbox) : null;
}
