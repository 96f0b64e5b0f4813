using Akka.Actor;
using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Actors.Dissemination;

/// <summary>The kind of an update. The numbers are on the wire and never change.</summary>
public enum UpdateKind : byte
{
    /// <summary>Changed metadata entries, as a <see cref="Core.Cluster.Metadata.MetadataEnvelope"/>.</summary>
    Metadata = 1,

    /// <summary>A node's load, as its report in binary form.</summary>
    Load = 2,

    /// <summary>Rumours of the failure detector. They go from links to links.</summary>
    Rumours = 3,

    /// <summary>A <see cref="Core.Cluster.Placement.MemoryReport"/>.</summary>
    Memory = 4,
}

/// <summary>Messages to and from the <see cref="DisseminationActor"/> of this node.</summary>
public static class DisseminationProtocol
{
    /// <summary>The maximum size of a body, in bytes.</summary>
    public const int BodyBytesMax = DisseminationWire.PayloadBytesMax - 1;

    /// <summary>Send an update to all other nodes. Each node that is reachable within a minute receives it at least once, in no particular order. No reply.</summary>
    /// <param name="Kind">Selects the listeners on other nodes.</param>
    /// <param name="Body">At most <see cref="BodyBytesMax"/> bytes. Must not change after sending.</param>
    public sealed record Publish(UpdateKind Kind, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>Send updates of this kind to this actor, as <see cref="Received"/>. No reply.</summary>
    public sealed record Listen(UpdateKind Kind, IActorRef Listener) : INoSerializationVerificationNeeded;

    /// <summary>To listeners: an update from another node.</summary>
    public sealed record Received(NodeName Origin, UpdateKind Kind, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    internal sealed record Due : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly Due Instance = new();
    }
}
