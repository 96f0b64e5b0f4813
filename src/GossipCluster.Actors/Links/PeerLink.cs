using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>This node's end of the link to one peer: waiting messages, unacknowledged frames, and whether the peer is reachable. Pure: time comes in as an argument.</summary>
/// <remarks>
/// Links never send a frame twice: the protocols above repeat or repair. Acknowledgements only limit how many frames are on the way.
/// A peer is reachable while frames arrive in both directions. Each of its frames names the incarnation of this node that it knows; where that is an earlier one,
/// no frame of this process has reached it yet. A peer that stops acknowledging does not receive anything: from then on heartbeats are numbered like frames with
/// messages, and the first acknowledgement makes the peer reachable again.
/// </remarks>
internal sealed class PeerLink(NodeName self, NodeName peer, long incarnation, LinkOptions options, ReassemblyRoom room)
{
    private static readonly TimeSpan ComplaintInterval = TimeSpan.FromMinutes(1);
    private readonly SendQueue _foreground = new(Lane.Foreground, options.QueueBytesMax);
    private readonly SendQueue _background = new(Lane.Background, options.QueueBytesMax);
    private readonly Reassembly _reassembly = new(options.MessageBytesMax, room);
    private long _locatedBy = long.MinValue;
    private long _sent;
    private long _acked;
    private long _ackSeen;
    private TimeSpan _ackedAt;
    private TimeSpan _sentAt = TimeSpan.MinValue;
    private TimeSpan _clockDueAt = TimeSpan.MinValue;
    private TimeSpan _receivedAt = TimeSpan.MinValue;
    private long _received;
    private long _receivedAcked;
    private TimeSpan _timeThere;
    private TimeSpan _complainedAt = TimeSpan.MinValue;
    private bool _isDeaf;
    private bool _knowsThisIncarnation;

    public NodeName Peer => peer;

    /// <summary>The peer's incarnation; 0 until its first frame.</summary>
    public long PeerIncarnation { get; private set; }

    /// <summary>Where the peer listens; null while unknown.</summary>
    public string? Address { get; private set; }

    public bool IsReachable { get; private set; }

    /// <summary>Whether the peer's last frame came through Akka.Remote. The peer then has no direct connection, whatever its facts say.</summary>
    public bool UsesRemote { get; set; }

    public RemoteProbe Probe { get; } = new(options.SilenceMax);

    /// <summary>Round-trip time, smoothed as in TCP (RFC 6298); zero until it is known.</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>Bytes dropped since the start.</summary>
    public long BytesDropped => _foreground.BytesDropped + _background.BytesDropped;

    public long BytesWaiting => _foreground.Bytes + _background.Bytes;

    /// <summary>Frames that the peer did not acknowledge in time, since the start.</summary>
    public long FramesLost { get; private set; }

    public LinkCounts Counts => new(peer.Text, IsReachable, IsReachable && !UsesRemote, RoundTrip, BytesWaiting, BytesDropped, FramesLost);

    /// <summary>Takes the peer's address from metadata. Older facts are ignored, and so are all while the peer is reachable: its frames carry its address.</summary>
    public void Locate(long factsIncarnation, string address)
    {
        if (factsIncarnation <= _locatedBy) return;
        _locatedBy = factsIncarnation;
        if (!IsReachable || Address is null) Address = address;
    }

    public bool Enqueue(Lane lane, PooledBytes messageRun) => (lane == Lane.Foreground ? _foreground : _background).Add(messageRun);

    /// <summary>True if a frame comes from another process than the one that is reachable under the name, such as a clone.</summary>
    public bool IsOfSecondProcess(in FrameHead head) =>
        IsReachable && head.Incarnation != PeerIncarnation && head.Address.Length > 0 && head.Address != Address;

    /// <summary>Receives a frame's head. False if the frame is from an earlier incarnation, or a later frame came first on another connection: ignore it.</summary>
    /// <remarks>The greater incarnation is the later one, except if the node's clock was set back. Then the greater one has stopped sending.</remarks>
    public bool Receive(in FrameHead head, TimeSpan now)
    {
        var isOld = head.Incarnation < PeerIncarnation || (head.Incarnation == PeerIncarnation && head.SentAt < _timeThere);
        if (isOld && _receivedAt != TimeSpan.MinValue && now - _receivedAt <= options.SilenceMax) return false;
        if (head.Incarnation != PeerIncarnation) MeetNewIncarnation(head.Incarnation, now);
        if (head.Address.Length > 0) Address = head.Address;
        (_receivedAt, _timeThere) = (now, head.SentAt);
        _knowsThisIncarnation = head.AckedIncarnation == incarnation;

        // The peer returns the time of this node's last frame, plus the time since it arrived. The rest was spent on the way.
        if (_knowsThisIncarnation && head.SentAtThere > TimeSpan.Zero && now > head.SentAtThere)
            RoundTrip = RoundTrip == TimeSpan.Zero ? now - head.SentAtThere : (RoundTrip * 7 + (now - head.SentAtThere)) / 8;
        if (head.AckedIncarnation == incarnation && head.Acked > _ackSeen && head.Acked <= _sent)
        {
            // This may acknowledge frames that counted as lost: the peer was slow, and it receives.
            (_ackSeen, _acked) = (head.Acked, Math.Max(_acked, head.Acked));
            _ackedAt = now;
            _isDeaf = false;
        }

        if (head.Sequence > 0) _received = head.Sequence;
        return true;
    }

    /// <summary>Receives a fragment. True if it completes its message.</summary>
    public bool TakeFragment(ReadOnlySpan<byte> body, out byte kind, out ReadOnlyMemory<byte> envelope) => _reassembly.Take(body, out kind, out envelope);

    /// <summary>The size of a message that was dropped because it is too large; null for none. The peer may send it again and again, so this reports one a minute.</summary>
    public int? TooLarge(TimeSpan now)
    {
        if (_reassembly.TooLarge is not (> 0 and var bytes) || (_complainedAt != TimeSpan.MinValue && now - _complainedAt < ComplaintInterval)) return null;
        (_complainedAt, _reassembly.TooLarge) = (now, 0);
        return bytes;
    }

    /// <summary>Decides whether the peer is reachable. True if that has changed.</summary>
    public bool Judge(TimeSpan now)
    {
        if (_sent > _acked && now - _ackedAt > options.SilenceMax)
        {
            FramesLost += _sent - _acked;
            (_acked, _ackedAt, _isDeaf) = (_sent, now, true);
        }

        var reachable = _receivedAt != TimeSpan.MinValue && now - _receivedAt <= options.SilenceMax && _knowsThisIncarnation && !_isDeaf;
        if (reachable == IsReachable) return false;
        IsReachable = reachable;
        if (!reachable) Forget();
        return true;
    }

    /// <summary>The connection is refused or broken: the peer is unreachable until its next frame. True if it was reachable.</summary>
    public bool Break()
    {
        (_receivedAt, _isDeaf) = (TimeSpan.MinValue, false);
        if (!IsReachable) return false;
        IsReachable = false;
        Forget();
        return true;
    }

    /// <summary>Makes the next heartbeat due at once.</summary>
    public void Greet()
    {
        _sentAt = TimeSpan.MinValue;
        _clockDueAt = TimeSpan.MinValue;
    }

    /// <summary>True if the frame that is sent now shall carry the time of day.</summary>
    public bool TakeClockTurn(TimeSpan now)
    {
        if (now < _clockDueAt) return false;
        _clockDueAt = now + options.HeartbeatInterval;
        return true;
    }

    /// <summary>Writes the next frame. False if there is nothing to send, or too much is unacknowledged.</summary>
    public bool TryNextFrame(string ownAddress, TimeSpan now, WireWriter frame)
    {
        if (Address is null) return false;
        var hasMessages = BytesWaiting > 0 && _sent - _acked < options.FramesInFlightMax && IsReachable;
        var mustAck = _received - _receivedAcked >= Math.Max(1, options.FramesInFlightMax / 2);
        var mustBeat = _sentAt == TimeSpan.MinValue || now - _sentAt >= options.HeartbeatInterval;
        if (!hasMessages && !mustAck && !mustBeat) return false;

        frame.Clear();
        var wantsAck = hasMessages || _isDeaf;
        if (wantsAck && _sent == _acked) _ackedAt = now;
        if (wantsAck) _sent++;
        _receivedAcked = _received;
        _sentAt = now;
        var there = _receivedAt == TimeSpan.MinValue ? TimeSpan.Zero : _timeThere + (now - _receivedAt);
        new FrameHead(self, peer, incarnation, wantsAck ? _sent : 0, PeerIncarnation, _received, now, there, ownAddress).Write(frame);
        if (!hasMessages) return true;
        _foreground.Fill(frame, options.FrameBytesMax);
        _background.Fill(frame, options.FrameBytesMax);
        return true;
    }

    private void MeetNewIncarnation(long peerIncarnation, TimeSpan now)
    {
        PeerIncarnation = peerIncarnation;
        (_received, _receivedAcked) = (0, 0);
        (_acked, _ackedAt, _isDeaf) = (_sent, now, false);

        // Answer at once: the peer counts this node as unreachable until then.
        Greet();
        _reassembly.Clear();
    }

    /// <summary>Waiting messages for an unreachable node would arrive too late. Hints and sync deliver the data.</summary>
    private void Forget()
    {
        _foreground.Clear();
        _background.Clear();
        _acked = _sent;
    }
}
