namespace GossipCluster.Core.Cluster.Detection;

/// <summary>What the sender of a frame wants of its link. The numbers are the first byte of a frame, and never change.</summary>
public enum LinkSignal : byte
{
    /// <summary>The link stays open.</summary>
    Permanent = 2,

    /// <summary>The sender needs an acknowledgement at once, because it opens the link or has missed heartbeats.</summary>
    Asking = 4,

    /// <summary>The sender has sent a message a moment ago, and may wait for an answer.</summary>
    Busy = 5,

    /// <summary>The sender closes the link if the receiver is idle too.</summary>
    Idle = 6,

    /// <summary>The sender sends no more heartbeats.</summary>
    Closed = 7,
}

/// <summary>The part of a frame's head from which a <see cref="Link"/> learns whether its peer is reachable.</summary>
/// <param name="Signal">What the sender wants of the link.</param>
/// <param name="Incarnation">The sender's incarnation.</param>
/// <param name="Sequence">The number that the receiver must acknowledge; 0 for none.</param>
/// <param name="AckedIncarnation">The receiver's incarnation as the sender knows it; 0 for none.</param>
/// <param name="Acked">The last sequence that arrived from that incarnation.</param>
/// <param name="SentAt">When the frame was sent, on the sender's monotonic clock.</param>
/// <param name="SentAtThere">The same moment on the receiver's clock, or earlier; zero if that is unknown.</param>
internal readonly record struct LinkHead(
    LinkSignal Signal, long Incarnation, long Sequence, long AckedIncarnation, long Acked, TimeSpan SentAt, TimeSpan SentAtThere);
