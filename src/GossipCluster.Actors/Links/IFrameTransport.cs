using Akka.Actor;

namespace GossipCluster.Actors.Links;

/// <summary>Opens direct connections between nodes. They carry frames without Akka.Remote. No method blocks.</summary>
/// <remarks>
/// Akka.Remote passes each frame through several actors and wraps it in protobuf, and links need neither. The cost is twice as many
/// connections. Nodes outside the ring get frames through Akka.Remote until they connect. When a link switches between the two kinds of
/// connection, frames that arrive out of order are dropped, and the next sync repairs that loss.
/// </remarks>
public interface IFrameTransport
{
    /// <summary>
    /// For each connection, this actor receives <see cref="Opened"/>, then each <see cref="Received"/>, then <see cref="Closed"/>. While it is null, connections are refused.
    /// </summary>
    IActorRef? Links { get; set; }

    /// <summary>Tries to connect to the Akka address of a node.</summary>
    void Connect(string address);

    /// <summary>True while Akka.Remote, which shares the port, is opening a connection to this address.</summary>
    bool IsAssociating(string address);

    /// <summary>A connection is ready, whichever side opened it.</summary>
    sealed record Opened(IFrameConnection Connection) : INoSerializationVerificationNeeded;

    /// <summary>Nothing listens at the address of a <see cref="Connect"/>. Other failures are not reported.</summary>
    sealed record Refused(string Address) : INoSerializationVerificationNeeded;

    /// <summary>A frame has arrived. The receiver owns it.</summary>
    sealed record Received(PooledBytes Frame) : INoSerializationVerificationNeeded;

    /// <summary>A connection has ended.</summary>
    sealed record Closed(IFrameConnection Connection) : INoSerializationVerificationNeeded
    {
        /// <summary>True if no frame has arrived on it.</summary>
        public bool WasUnused { get; init; }
    }
}

/// <summary>A direct connection to another node, for both directions.</summary>
public interface IFrameConnection
{
    /// <summary>The Akka address of the other node.</summary>
    string Address { get; }

    /// <summary>Sends a copy of a frame. If too many bytes are waiting for the other node, the connection closes.</summary>
    void Send(ReadOnlySpan<byte> frame);

    /// <summary>Closes the connection at once.</summary>
    void Close();
}
