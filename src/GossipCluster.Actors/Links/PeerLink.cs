using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The address of one peer and the messages that wait for it. Its <see cref="Link"/> says when they may leave.</summary>
internal sealed class PeerLink(NodeName self, Link link, LinkOptions options, ReassemblyRoom room)
{
    private static readonly TimeSpan ComplaintInterval = TimeSpan.FromMinutes(1);
    private readonly SendQueue _foreground = new(Lane.Foreground, options.QueueBytesMax);
    private readonly SendQueue _background = new(Lane.Background, options.QueueBytesMax);
    private readonly Reassembly _reassembly = new(options.MessageBytesMax, room);
    private long _locatedBy = long.MinValue;
    private long _metIncarnation;
    private long _noticesSent;
    private TimeSpan _clockDueAt = TimeSpan.MinValue;
    private TimeSpan _complainedAt = TimeSpan.MinValue;

    public NodeName Peer => link.Peer;

    public Link Link => link;

    /// <summary>Where the peer listens; null while unknown.</summary>
    public string? Address { get; private set; }

    /// <summary>True while frames arrive in both directions.</summary>
    public bool IsOpen => link.Phase == LinkPhase.Open;

    /// <summary>Whether the peer's last frame came through Akka.Remote. The peer then has no direct connection, whatever its facts say.</summary>
    public bool UsesRemote { get; set; }

    public RemoteProbe Probe { get; } = new(options.SilenceMax);

    /// <summary>Bytes dropped since the start.</summary>
    public long BytesDropped => _foreground.BytesDropped + _background.BytesDropped;

    public long BytesWaiting => _foreground.Bytes + _background.Bytes;

    public LinkCounts Counts =>
        new(Peer.Text, link.IsReachable, link.IsReachable && !UsesRemote, link.RoundTrip, BytesWaiting, BytesDropped, link.FramesLost)
        {
            IsOpen = IsOpen,
        };

    /// <summary>Takes the peer's address from metadata. Older facts are ignored, and so are all while its frames arrive.</summary>
    public void Locate(long factsIncarnation, string address)
    {
        if (factsIncarnation <= _locatedBy) return;
        _locatedBy = factsIncarnation;
        if (!IsOpen || Address is null) Address = address;
    }

    public bool Enqueue(Lane lane, PooledBytes messageRun, long bytesMaxNow = long.MaxValue) =>
        (lane == Lane.Foreground ? _foreground : _background).Add(messageRun, bytesMaxNow);

    /// <summary>True if a frame comes from another process than the one that is reachable under the name, such as a clone.</summary>
    public bool IsOfSecondProcess(in FrameHead head) =>
        link.IsReachable && head.Incarnation != link.PeerIncarnation && head.Address.Length > 0 && head.Address != Address;

    /// <summary>The link has accepted a frame with this head.</summary>
    public void Accept(in FrameHead head)
    {
        if (head.Address.Length > 0) Address = head.Address;
        if (head.Incarnation == _metIncarnation) return;

        _metIncarnation = head.Incarnation;
        _noticesSent = 0;
        _clockDueAt = TimeSpan.MinValue;
        _reassembly.Clear();
    }

    /// <summary>Receives a fragment. True if it completes its message.</summary>
    public bool TakeFragment(ReadOnlySpan<byte> body, out byte kind, out ReadOnlyMemory<byte> envelope) => _reassembly.Take(body, out kind, out envelope);

    /// <inheritdoc cref="Reassembly.RefusedStart"/>
    public ReadOnlyMemory<byte> RefusedStart => _reassembly.RefusedStart;

    /// <summary>The size of a message that was dropped because it is too large; null for none. The peer may send it again and again, so this reports one a minute.</summary>
    public int? TooLarge(TimeSpan now)
    {
        if (_reassembly.TooLarge is not (> 0 and var bytes) || (_complainedAt != TimeSpan.MinValue && now - _complainedAt < ComplaintInterval)) return null;
        (_complainedAt, _reassembly.TooLarge) = (now, 0);
        return bytes;
    }

    /// <summary>Makes the next heartbeat due at once.</summary>
    public void Greet()
    {
        link.Greet();
        _clockDueAt = TimeSpan.MinValue;
    }

    /// <summary>True if the frame that is sent now shall carry the time of day. The first frames of a link all do.</summary>
    public bool TakeClockTurn(TimeSpan now)
    {
        if (now < _clockDueAt) return false;
        if (link.IsPermanent || IsOpen) _clockDueAt = now + options.HeartbeatInterval;
        return true;
    }

    /// <summary>True if the frame that is sent now shall carry the <see cref="Notices"/> of this version.</summary>
    public bool TakeNoticeTurn(long version)
    {
        if (version == _noticesSent || link.IsPermanent || !link.IsReachable || link.Phase == LinkPhase.Opening) return false;
        _noticesSent = version;
        return true;
    }

    /// <summary>Writes the next frame. False if there is nothing to send, or too much is unacknowledged.</summary>
    public bool TryNextFrame(string ownAddress, TimeSpan now, WireWriter frame)
    {
        if (Address is null) return false;
        var hasMessages = BytesWaiting > 0 && link.HasRoom;
        if (link.NextHead(hasMessages, now) is not { } head) return false;

        frame.Clear();
        FrameHead.Of(self, Peer, head, ownAddress).Write(frame);
        if (!hasMessages) return true;
        _foreground.Fill(frame, options.FrameBytesMax);
        _background.Fill(frame, options.FrameBytesMax);
        return true;
    }

    /// <summary>Waiting messages for an unreachable node would arrive too late. Hints and sync deliver the data.</summary>
    public void DropWaiting()
    {
        _foreground.Clear();
        _background.Clear();
    }
}
