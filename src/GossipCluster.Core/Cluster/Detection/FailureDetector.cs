using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>Decides which peers are reachable, at a cost that does not grow with the cluster. It is pure.</summary>
/// <remarks>
/// Only its own <see cref="Link"/> makes a peer reachable or unreachable. Gossip says which closed links are worth opening
/// (SWIM: Das, Gupta, Motivala, 2002; docs/design.md#membership).
/// <code>
///   a link is slow or fails --> helpers probe too --> all fail: rumour --> not refuted in time --> every member probes it
///   most links fail at once --> probe all members
/// </code>
/// After each input, the caller sends what <see cref="Link.NextHead"/> returns for the <see cref="Connected"/> links.
/// <para>
/// Probes use the links, because UDP would need another port and its own encryption. So a closed link takes one round trip to open, and
/// more if it needs a connection. On the small side of a network partition, a node needs 5 s to learn which members it can still reach.
/// </para>
/// </remarks>
internal sealed class FailureDetector
{
    // So many links must fail at once, and this many times more than answer, before a node assumes that it is cut off.
    private const int CutOffLinksMin = 4;
    private const int CutOffRatio = 3;

    private readonly NodeName _self;
    private readonly long _incarnation;
    private readonly LinkTerms _terms;
    private readonly IDetectorEffects _effects;
    private readonly Random _random;
    private readonly Dictionary<NodeName, Link> _links = [];
    private readonly HashSet<Link> _connected = [];
    private readonly List<Link> _ticking = [];
    private readonly Suspicions _suspicions;
    private readonly IndirectProbes _indirect;
    private readonly ProbeSchedule _schedule;
    private readonly LocalHealth _health;
    private readonly List<Rumour> _unspread = [];

    // When each of the last links failed for which no rumour or sweep gave a reason.
    private readonly Queue<TimeSpan> _unexplained = new();
    private IReadOnlyList<NodeName> _members = [];
    private int _ownPlace;
    private long _epoch;
    private long _ticks;
    private TimeSpan _requestsUntil;
    private TimeSpan? _tickedAt;
    private TimeSpan? _ranAt;
    private TimeSpan? _stalledAt;
    private TimeSpan? _sweptAt;

    /// <param name="self">This node.</param>
    /// <param name="incarnation">Greater than at its earlier starts.</param>
    /// <param name="terms">The times.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <param name="random">Chooses helpers.</param>
    public FailureDetector(NodeName self, long incarnation, LinkTerms terms, IDetectorEffects effects, Random random)
    {
        _self = self;
        _incarnation = incarnation;
        _epoch = incarnation;
        _terms = terms;
        _effects = effects;
        _random = random;
        _suspicions = new Suspicions(terms);
        _health = new LocalHealth(terms);
        _indirect = new IndirectProbes(terms, _health, effects);
        _schedule = new ProbeSchedule(terms);
    }

    public DetectorRules Rules { get; init; } = DetectorRules.Standard;

    /// <summary>The peers that share a partition with this node. Their closed links keep the connection, which costs no traffic.</summary>
    public IReadOnlySet<NodeName> Fellows { get; set; } = new HashSet<NodeName>();

    /// <summary>The links that have a connection, or try to get one.</summary>
    public IReadOnlyCollection<Link> Connected => _connected;

    /// <inheritdoc cref="LocalHealth.Grace"/>
    public TimeSpan Grace => _health.Grace;

    /// <summary>Returns the link to a peer. A new one is permanent, and opens at once.</summary>
    public Link LinkTo(NodeName peer, TimeSpan now) => _links.GetValueOrDefault(peer) ?? Add(peer, isPermanent: true, now);

    /// <summary>Forgets an unreachable peer that is no member.</summary>
    public void Remove(Link link)
    {
        _links.Remove(link.Peer);
        _connected.Remove(link);
        _suspicions.Clear(link.Peer);
    }

    /// <summary>Names the members whose links open on demand, sorted by name and with this node. All other links are permanent.</summary>
    public void Learn(IReadOnlyList<NodeName> members, TimeSpan now)
    {
        var before = _members;
        _members = members;
        _ownPlace = members.TakeWhile(member => member != _self).Count();
        foreach (var link in before.Except(members).Select(_links.GetValueOrDefault).OfType<Link>())
        {
            link.IsPermanent = true;
            _schedule.EndOutage(link);
            Probe(link, now);
        }

        foreach (var member in members.Where(member => member != _self))
        {
            if (_links.TryGetValue(member, out var link)) link.IsPermanent = false;
            else Add(member, isPermanent: false, now);
        }
    }

    /// <summary>Opens a link for a message. False if the peer is unreachable: drop the message.</summary>
    public bool TryUse(Link link, TimeSpan now)
    {
        NoteRunning(now);
        if (!link.IsReachable) return false;
        if (link.Phase == LinkPhase.Closed) _connected.Add(link);
        link.Use(now);
        return true;
    }

    /// <summary>This node waits for answers at least until then. Only meanwhile do links send heartbeats after their messages.</summary>
    public void NoteRequests(TimeSpan until)
    {
        if (until > _requestsUntil) _requestsUntil = until;
    }

    /// <summary>Takes the head of a frame; <see cref="Judge"/> must follow. False if the frame is outdated.</summary>
    public bool Receive(Link link, in LinkHead head, TimeSpan now)
    {
        NoteRunning(now);
        var known = link.PeerIncarnation;
        if (link.Phase == LinkPhase.Closed) _connected.Add(link);
        if (!link.Receive(head, now)) return false;
        if (head.Incarnation == known) return true;

        // A closed link does not notice a restart. Report it as an outage, so that the replicas compare their data.
        _suspicions.Meet(link.Peer, head.Incarnation);
        if (link.IsPermanent || !link.IsReachable) return true;

        link.Distrust();
        _effects.Report(link.Peer, isReachable: false);
        return true;
    }

    /// <summary>Decides whether the peer of a link is reachable, and reports a change.</summary>
    public void Judge(Link link, TimeSpan now)
    {
        var wasOpen = link.Phase == LinkPhase.Open;
        if (link.Judge(now)) Changed(link, now);
        if (!wasOpen && link.Phase == LinkPhase.Open) SendSuspicion(link);
    }

    /// <summary>A connection is ready. On a slow network, the probe that has asked for it has failed by now.</summary>
    public void NoteConnection(Link link, TimeSpan now)
    {
        if (!link.IsReachable) Probe(link, now);
    }

    /// <summary>An attempt to connect has failed.</summary>
    public void Refused(Link link, TimeSpan now)
    {
        NoteRunning(now);
        if (link.IsOnTrial) Break(link, now);
    }

    /// <summary>The connection of a link has ended. That is normal some time after the link has closed.</summary>
    public void Disconnected(Link link, TimeSpan now)
    {
        NoteRunning(now);
        if (link.IsOnTrial) link.Greet();
        else if (link.Phase != LinkPhase.Closed || link.IsPermanent) Break(link, now);
        else if (link.IsReachable && link.ClosedFor(now) < _terms.DisconnectAfter / 2) Probe(link, now);
    }

    /// <summary>Handles a message that a peer has sent, or has disseminated.</summary>
    public void Receive(NodeName from, DetectorMessage message, TimeSpan now)
    {
        switch (message)
        {
            case DetectorMessage.ProbeRequest request when _links.TryGetValue(request.Target, out var target):
                _indirect.Accept(from, target, now);
                Probe(target, now);
                break;
            case DetectorMessage.ProbeResult result:
                _indirect.Receive(from, result);
                break;
            case DetectorMessage.Rumours rumours:
                foreach (var rumour in rumours.All) Learn(rumour, now);
                break;
        }
    }

    /// <summary>Call it every <see cref="LinkTerms.TickInterval"/>. The time of day only spreads the probes evenly.</summary>
    public void Tick(TimeSpan now, DateTimeOffset wallClock)
    {
        NoteRunning(now);
        var step = now - _tickedAt ?? TimeSpan.Zero;
        _tickedAt = now;
        if (step >= _terms.SlowAfter) _stalledAt = now;
        if (Rules.KnowsOwnHealth) _health.NoteTick(step);

        JudgeConnected(now);
        SweepIfCutOff(now);
        foreach (var (target, confirmations) in _indirect.Tick(now)) Accuse(target, confirmations, now);
        foreach (var suspect in _suspicions.Advance(_stalledAt == now ? TimeSpan.Zero : step / _health.Slowness)) Probe(suspect, now);
        if (++_ticks % _health.Slowness == 0) ProbeInTurn(now, wallClock);

        foreach (var rumours in _unspread.Chunk(DetectorMessage.Rumours.CountMax)) _effects.Spread(new DetectorMessage.Rumours(rumours));
        _unspread.Clear();
    }

    /// <summary>Any input can be the first after a pause of this process, so each one comes here before it judges a link.</summary>
    private void NoteRunning(TimeSpan now)
    {
        var pause = now - _ranAt ?? TimeSpan.Zero;
        _ranAt = now;
        if (pause <= _terms.SilenceMax || !Rules.KnowsOwnHealth) return;

        foreach (var link in _connected) link.Resume(now);
    }

    private Link Add(NodeName peer, bool isPermanent, TimeSpan now)
    {
        var link = new Link(peer, _incarnation, _terms, _health) { IsPermanent = isPermanent };
        _links.Add(peer, link);
        Probe(link, now);
        return link;
    }

    private void Probe(NodeName peer, TimeSpan now)
    {
        if (_links.TryGetValue(peer, out var link)) Probe(link, now);
    }

    private void Probe(Link link, TimeSpan now)
    {
        _connected.Add(link);
        link.Probe(now);
    }

    private void ProbeInTurn(TimeSpan now, DateTimeOffset wallClock)
    {
        if (_ownPlace < _members.Count && _schedule.TakeTurn(_members, _ownPlace, wallClock) is { } next) Probe(next, now);
        foreach (var link in _schedule.TakeRetries(now)) Probe(link, now);
    }

    private void JudgeConnected(TimeSpan now)
    {
        // Messages to helpers open more links.
        _ticking.AddRange(_connected);
        var hasRequests = now <= _requestsUntil + _health.Grace;
        foreach (var link in _ticking)
        {
            if (!hasRequests) link.Release();
            Judge(link, now);
            if (link.IsPermanent) continue;

            if (link.IsReachable && link.IsSlow(now)) Doubt(link, now);
            if (!link.IsReachable && link.Phase == LinkPhase.Closed) _schedule.NoteLost(link, now);
            if (link.ClosedFor(now) < _terms.DisconnectAfter) continue;
            if (link.IsReachable && Fellows.Contains(link.Peer)) continue;

            _connected.Remove(link);
            _effects.Disconnect(link.Peer);
        }

        _ticking.Clear();
    }

    private void Changed(Link link, TimeSpan now)
    {
        _effects.Report(link.Peer, link.IsReachable);
        if (link.IsReachable) Returned(link);
        else if (!link.IsPermanent) Failed(link, now);
    }

    private void Returned(Link link)
    {
        var wasLost = _schedule.EndOutage(link);
        if (wasLost && _health.Slowness == 1 && Rules.Hurries) _schedule.Hurry();

        // A node that has started since the last refutation knows only an older epoch, and nobody would believe it.
        if (_epoch != _incarnation) _effects.Send(link.Peer, new DetectorMessage.Rumours([new Rumour(_self, _epoch, Confirmations: 0)]));
    }

    private void Failed(Link link, TimeSpan now)
    {
        if (IsUnexplained(link, now)) _unexplained.Enqueue(now);
        Doubt(link, now);
    }

    private void Break(Link link, TimeSpan now)
    {
        var wasReachable = link.Break(now);
        if (wasReachable) Changed(link, now);
    }

    /// <summary>False if a rumour, a sweep or a request of another member has made this node open the link.</summary>
    private bool IsUnexplained(Link link, TimeSpan now) =>
        !(now - _sweptAt <= 2 * _terms.SilenceMax) && _suspicions.ConfirmationsOf(link.Peer) == 0 && !_indirect.ProbesForOthers(link);

    private void Doubt(Link link, TimeSpan now)
    {
        if (!IsUnexplained(link, now) || !_indirect.MayAsk(link.Peer)) return;
        if (Rules.AsksHelpers) _indirect.Ask(link.Peer, PickHelpers(link), now);
        else Accuse(link.Peer, Suspicions.ConfirmationsMax, now);
    }

    private List<NodeName> PickHelpers(Link target)
    {
        List<NodeName> helpers = [];
        for (var left = 4 * IndirectProbes.HelpersMax; left > 0 && helpers.Count < IndirectProbes.HelpersMax; left--)
        {
            var member = _members[_random.Next(_members.Count)];
            var isFit = _links.GetValueOrDefault(member) is { IsReachable: true } link && link != target;
            if (isFit && !helpers.Contains(member)) helpers.Add(member);
        }

        return helpers;
    }

    private void Accuse(NodeName target, int confirmations, TimeSpan now)
    {
        var isSilent = _links.TryGetValue(target, out var link) && (!link.IsReachable || link.IsSlow(now));
        if (!isSilent || _suspicions.ConfirmationsOf(target) == Suspicions.ConfirmationsMax) return;

        var rumour = new Rumour(target, _suspicions.EpochOf(target), confirmations);
        _suspicions.Learn(rumour);
        if (Rules.SpreadsSuspicions) _unspread.Add(rumour);
    }

    private void Learn(Rumour rumour, TimeSpan now)
    {
        if (rumour.Node == _self) Refute(rumour);
        if (!_links.TryGetValue(rumour.Node, out var link)) return;

        var isNew = _suspicions.Learn(rumour);
        if (isNew && rumour.Confirmations == 0 && !link.IsReachable) Probe(link, now);
    }

    private void Refute(Rumour rumour)
    {
        if (rumour.Confirmations == 0 || rumour.Epoch < _epoch || rumour.Epoch == long.MaxValue || !Rules.Refutes) return;
        _epoch = rumour.Epoch + 1;
        _health.NoteSuspicion();
        _unspread.Add(new Rumour(_self, _epoch, Confirmations: 0));
    }

    /// <summary>A suspect has answered. It learns of the suspicion at once, so that it can refute it (Lifeguard's buddy system).</summary>
    private void SendSuspicion(Link link)
    {
        if (!_suspicions.Clear(link.Peer)) return;
        _effects.Send(link.Peer, new DetectorMessage.Rumours([new Rumour(link.Peer, _suspicions.EpochOf(link.Peer), Confirmations: 1)]));
    }

    /// <summary>On the small side of a split, rumours would need minutes to name all members of the other side.</summary>
    private void SweepIfCutOff(TimeSpan now)
    {
        while (_unexplained.TryPeek(out var at) && now - at > _terms.SilenceMax) _unexplained.Dequeue();
        if (_unexplained.Count == 0 || now - _stalledAt <= _terms.SilenceMax || _health.Slowness > 1 || !Rules.Sweeps) return;

        var slow = _connected.Count(link => link.IsReachable && link.IsSlow(now) && IsUnexplained(link, now));
        var answering = _connected.Count(link => now - link.ReceivedAt < _terms.SlowAfter);
        if (_unexplained.Count + slow < Math.Max(CutOffLinksMin, CutOffRatio * answering)) return;

        _sweptAt = now;
        _unexplained.Clear();
        foreach (var link in _links.Values.Where(link => link.IsReachable)) Probe(link, now);
    }
}
