using GossipCluster.Actors.Links;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;
using GossipCluster.Node.Network;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Reads what one node has sent to another on a direct connection.</summary>
internal static class RecordedFrame
{
    /// <summary>The kinds of the messages in a frame. Null if one cannot be read.</summary>
    public static List<string>? KindsIn(byte[] frame)
    {
        if (FrameTransport.TryReadGreeting(frame, out _, out _)) return ["Greeting"];
        if (FrameCompression.Expand(frame) is { } expanded) return KindsIn(expanded.Memory.ToArray())?.Prepend("Brotli").ToList();
        var reader = new WireReader(frame);
        FrameHead.Read(ref reader);
        List<string> kinds = [];
        while (!reader.Failed && reader.Remaining > 0)
        {
            var kind = (MessageKind)reader.ReadByte();
            if (Read(kind, reader.ReadPrefixed()) is not { } message) return null;
            var decision = message is CoordinationMessage.Forward { Decides: true } forward ? $".{forward.Operation.GetType().Name}" : null;
            kinds.Add($"{kind}.{message.GetType().Name}{decision}");
        }

        Assert.False(reader.Failed, reader.Error.ToString());
        return kinds.Count == 0 ? ["Heartbeat"] : kinds;
    }

    // In these small clusters, the address of a replica takes two bytes.
    private static object? Read(MessageKind kind, ReadOnlySpan<byte> body) => kind switch
    {
        MessageKind.Replica when PeerMessageWire.TryRead(body[2..], out var message, out _) => message,
        MessageKind.Coordination when CoordinationWire.TryRead(body[2..], out var message, out _) => message,
        MessageKind.Audit when AuditWire.TryRead(body[2..], out var message, out _) => message,
        MessageKind.Metadata when MetadataEnvelope.TryRead(body, out var envelope, out _) => envelope.Message,
        MessageKind.Dissemination when DisseminationWire.TryRead(body, out var envelope, out _) => envelope.Message,
        MessageKind.Summary when SummaryMessage.Form.TryRead(body, out var message, out _) => message,
        _ => null,
    };
}
