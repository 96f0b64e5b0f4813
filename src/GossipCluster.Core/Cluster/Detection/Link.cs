using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

internal enum LinkPhase : byte
{
    /// <summary>No heartbeats are sent or expected. The peer stays as reachable as it was.</summary>
    Closed,

    /// <summary>Messages wait until the peer answers.</summary>
    Opening,

    Open,
}

/// <summary>This node's end of the link to one peer: decides when to send a frame, and whether the peer is reachable.</summary>
/// <remarks>
/// <code>
///   Closed -- a message, a probe, or the peer asks --> Opening -- an answer --> Open -- both ends idle --> Closed
///                                                         `-- silence, in both phases: unreachable
/// </code>
/// A peer is reachable while frames arrive in both directions. Each of its frames names the incarnation of this node that it knows, so an
/// earlier one shows that no frame of this process has reached it. If it stops acknowledging, heartbeats are numbered like frames with
/// messages, and the first acknowledgement makes it reachable again. No frame is sent twice.
/// </remarks>
internal sealed class Link(NodeName peer, long incarnation, LinkTerms terms, LocalHealth health)
{
    private long _sent;
    private long _acked;
    private long _ackSeen;
    private long _received;
    private long _receivedAcked;
    private TimeSpan _ackedAt;
    private TimeSpan _timeThere;
    private TimeSpan _sentAt = TimeSpan.MinValue;
    private TimeSpan _phaseSince;
    private TimeSpan _busyUntil;
    private LinkSignal _peerSignal = LinkSignal.Closed;
    private bool _needsAck;
    private bool _isResuming;
    private bool _knowsThisIncarnation;
    private bool _mayClose;
    private bool _owesLastFrame;

    public NodeName Peer => peer;

    /// <summary>The peer's incarnation; 0 until its first frame.</summary>
    public long PeerIncarnation { get; private set; }

    public LinkPhase Phase { get; private set; }

    public bool IsReachable { get; private set; }

    /// <summary>True if this end sends heartbeats for as long as the link exists, also to an unreachable peer.</summary>
    public bool IsPermanent { get; set; } = true;

    /// <summary>True if the link stays open because either end wants that.</summary>
    public bool StaysOpen => IsPermanent || _peerSignal == LinkSignal.Permanent;

    /// <summary>True if the link is opening, and its failure would be news. It gets another connection if the present one ends.</summary>
    public bool IsOnTrial => Phase == LinkPhase.Opening && (IsReachable || !IsPermanent);

    /// <summary>True if the link has nothing to send until it is opened again.</summary>
    public bool IsResting => Phase == LinkPhase.Closed && !_owesLastFrame;

    /// <summary>When the last frame arrived; null if none has since the connection broke.</summary>
    public TimeSpan? ReceivedAt { get; private set; }

    /// <summary>Round-trip time, smoothed as in TCP (RFC 6298); zero until it is known.</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>Frames that the peer did not acknowledge in time, since the start.</summary>
    public long FramesLost { get; private set; }

    /// <summary>True if the next frame may carry messages.</summary>
    public bool HasRoom => Phase == LinkPhase.Open && _sent - _acked < terms.FramesInFlightMax;

    private TimeSpan SilenceMax => terms.SilenceMax + health.Grace;

    private TimeSpan SlowAfter => terms.SlowAfter + health.Grace;

    /// <summary>Zero unless the link is closed.</summary>
    public TimeSpan ClosedFor(TimeSpan now) => Phase == LinkPhase.Closed ? now - _phaseSince : TimeSpan.Zero;

    /// <summary>True if an answer is late, but not yet so late that the peer is unreachable.</summary>
    public bool IsSlow(TimeSpan now) => Phase switch
    {
        LinkPhase.Opening => now - _phaseSince >= SlowAfter,
        LinkPhase.Open => now - ReceivedAt >= SlowAfter || (_sent > _acked && now - _ackedAt >= SlowAfter),
        _ => false,
    };

    /// <summary>Finds out whether the peer answers. The link then closes, unless it is used.</summary>
    public void Probe(TimeSpan now)
    {
        if (Phase != LinkPhase.Closed) return;
        Enter(LinkPhase.Opening, now);
        _needsAck = !IsPermanent;
        _owesLastFrame = false;
        Greet();
    }

    /// <summary>This process was paused for so long that the peer may have given it up. The silence says nothing about the peer.</summary>
    /// <remarks>
    /// Frames that waited in the socket are old, so only the answer to a new frame opens the link again. A further pause before that
    /// answer gives no more time, so a node that pauses all the time still finds a dead peer.
    /// </remarks>
    public void Resume(TimeSpan now)
    {
        if (!IsReachable || Phase == LinkPhase.Closed || _isResuming) return;

        Enter(LinkPhase.Opening, now);
        _acked = _sent;
        _ackSeen = _sent;
        _isResuming = true;
        Greet();
    }

    /// <summary>A message is waiting.</summary>
    public void Use(TimeSpan now)
    {
        _busyUntil = now + terms.IdleAfter;
        _mayClose = false;
        Probe(now);
    }

    /// <summary>Nothing waits for an answer to the messages so far. The link closes once they are acknowledged.</summary>
    public void Release() => _busyUntil = TimeSpan.Zero;

    /// <summary>Makes the next heartbeat due at once.</summary>
    public void Greet() => _sentAt = TimeSpan.MinValue;

    /// <summary>Takes the head of a frame. False if it is from an earlier incarnation, or a later frame came first: ignore it.</summary>
    /// <remarks>The greater incarnation is the later one, unless a clock was set back. Then the greater one has stopped sending.</remarks>
    public bool Receive(in LinkHead head, TimeSpan now)
    {
        var isOld = head.Incarnation < PeerIncarnation || (head.Incarnation == PeerIncarnation && head.SentAt < _timeThere);
        if (isOld && now - ReceivedAt <= terms.SilenceMax) return false;

        var wasClosed = Phase == LinkPhase.Closed;
        Follow(head.Signal, now);
        if (head.Incarnation != PeerIncarnation) MeetNewIncarnation(head.Incarnation, now);
        ReceivedAt = now;
        _timeThere = head.SentAt;
        _knowsThisIncarnation = head.AckedIncarnation == incarnation;
        if (head.Sequence > 0) _received = head.Sequence;
        if (!_knowsThisIncarnation) return true;

        // The peer returns the time of this node's last frame, plus the time since it arrived. The rest was spent on the way.
        if (!wasClosed && head.SentAtThere > TimeSpan.Zero && now > head.SentAtThere) NoteRoundTrip(now - head.SentAtThere);
        if (head.Acked > _ackSeen && head.Acked <= _sent) NoteAck(head.Acked, now);
        return true;
    }

    /// <summary>Decides whether the peer is reachable. True if that has changed.</summary>
    public bool Judge(TimeSpan now)
    {
        if (Phase == LinkPhase.Closed) return false;
        if (_sent > _acked && now - _ackedAt > SilenceMax)
        {
            FramesLost += _sent - _acked;
            _acked = _sent;
            _ackedAt = now;
            _needsAck = true;
        }

        // The grace keeps a link open, but only a recent frame opens one.
        var silenceMax = Phase == LinkPhase.Open ? SilenceMax : terms.SilenceMax;
        if (now - ReceivedAt <= silenceMax && _knowsThisIncarnation && !_needsAck && !_isResuming)
        {
            if (Phase != LinkPhase.Open) Open(now);
            return SetReachable(true);
        }

        if (Phase == LinkPhase.Opening && now - _phaseSince <= SilenceMax) return false;
        return Fail(now);
    }

    /// <summary>The connection is refused or broken: the peer is unreachable until its next frame. True if it was reachable.</summary>
    public bool Break(TimeSpan now)
    {
        ReceivedAt = null;
        _needsAck = false;
        return Fail(now);
    }

    /// <summary>The peer is unreachable until <see cref="Judge"/> finds that it answers.</summary>
    public void Distrust() => IsReachable = false;

    /// <summary>Returns the head of the next frame; null if none is due.</summary>
    /// <param name="hasMessages">True if the frame carries messages. That needs <see cref="HasRoom"/>.</param>
    /// <param name="now">Monotonic time.</param>
    public LinkHead? NextHead(bool hasMessages, TimeSpan now)
    {
        if (hasMessages) Use(now);
        if (_mayClose && !IsPermanent && Phase == LinkPhase.Open && _sent == _acked) Close(now);
        if (Phase == LinkPhase.Closed)
        {
            if (!_owesLastFrame) return null;
            _owesLastFrame = false;
            return HeadOf(LinkSignal.Closed, isNumbered: false, now);
        }

        var signal = SignalAt(now);
        var pause = signal == LinkSignal.Asking ? terms.TickInterval / 2 * health.Slowness : terms.HeartbeatInterval;
        var mustBeat = _sentAt == TimeSpan.MinValue || now - _sentAt >= pause;
        var mustAck = _received - _receivedAcked >= Math.Max(1, terms.FramesInFlightMax / 2);
        if (!hasMessages && !mustAck && !mustBeat) return null;
        return HeadOf(signal, isNumbered: hasMessages || _needsAck || _isResuming || signal == LinkSignal.Asking, now);
    }

    private LinkSignal SignalAt(TimeSpan now)
    {
        if (IsPermanent) return LinkSignal.Permanent;
        if (Phase == LinkPhase.Opening || IsSlow(now)) return LinkSignal.Asking;
        return now < _busyUntil ? LinkSignal.Busy : LinkSignal.Idle;
    }

    private LinkHead HeadOf(LinkSignal signal, bool isNumbered, TimeSpan now)
    {
        if (isNumbered && _sent == _acked) _ackedAt = now;
        if (isNumbered) _sent++;
        _receivedAcked = _received;
        _sentAt = now;
        var there = _timeThere + (now - ReceivedAt) ?? TimeSpan.Zero;
        return new LinkHead(signal, incarnation, isNumbered ? _sent : 0, PeerIncarnation, _received, now, there);
    }

    /// <summary>A link closes only in answer to a frame. So a peer that hangs after a request is noticed.</summary>
    private void Follow(LinkSignal signal, TimeSpan now)
    {
        var isPeerDone = signal is LinkSignal.Idle or LinkSignal.Closed;
        _peerSignal = signal;
        _mayClose = isPeerDone && !IsPermanent && now >= _busyUntil;
        if (signal == LinkSignal.Asking || (signal == LinkSignal.Closed && !_mayClose)) Greet();
        if (Phase != LinkPhase.Closed) return;

        if (isPeerDone && IsReachable) _owesLastFrame = signal == LinkSignal.Idle;
        else Probe(now);
    }

    private void MeetNewIncarnation(long peerIncarnation, TimeSpan now)
    {
        PeerIncarnation = peerIncarnation;
        _received = 0;
        _receivedAcked = 0;
        _acked = _sent;
        _ackedAt = now;
        _needsAck = false;

        // The peer counts this node as unreachable until it has an answer.
        Greet();
    }

    private void NoteRoundTrip(TimeSpan time) => RoundTrip = RoundTrip == TimeSpan.Zero ? time : ((RoundTrip * 7) + time) / 8;

    /// <summary>This may acknowledge frames that counted as lost: the peer was slow, and it receives.</summary>
    private void NoteAck(long sequence, TimeSpan now)
    {
        _ackSeen = sequence;
        _acked = Math.Max(_acked, sequence);
        _ackedAt = now;
        _needsAck = false;
        _isResuming = false;
    }

    private void Open(TimeSpan now)
    {
        if (!IsPermanent) health.NoteOpening(now - _phaseSince, IsReachable);
        Enter(LinkPhase.Open, now);
    }

    private void Close(TimeSpan now)
    {
        Enter(LinkPhase.Closed, now);
        _mayClose = false;
        _owesLastFrame = _peerSignal != LinkSignal.Closed;
    }

    private bool Fail(TimeSpan now)
    {
        if (Phase == LinkPhase.Open || !IsPermanent) _acked = _sent;
        _isResuming = false;
        Enter(IsPermanent ? LinkPhase.Opening : LinkPhase.Closed, now);
        return SetReachable(false);
    }

    private void Enter(LinkPhase phase, TimeSpan now)
    {
        Phase = phase;
        _phaseSince = now;
    }

    private bool SetReachable(bool isReachable)
    {
        var hasChanged = isReachable != IsReachable;
        IsReachable = isReachable;
        return hasChanged;
    }
}
