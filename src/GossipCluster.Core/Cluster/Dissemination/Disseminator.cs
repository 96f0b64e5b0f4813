namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>Disseminates messages from any node to all others. A pure state machine for all routes: <see cref="DisseminationRoute"/>.</summary>
/// <remarks>
/// <code>
///   Publish(payload) --> Send ...                                     on another node: Receive --> Deliver, Send ...
///   Learn(members), Suspect(peer), Tick(now) at NextDue --> Send ...
///
///   members, keepalives --> HyParView --neighbour up, down--> Plumtree --> payloads, announcements, requests       cooperative route
///                               ^                                |
///                       missed messages                  RecentMessages
///                               |                                |
///                           DigestExchange with random members, on every route
/// </code>
/// Delivery is best effort. Digests deliver lost messages to every member that is reachable within <see cref="RecentMessages.AgeMax"/>. Data that must
/// never be missed belongs in a table that nodes also exchange as a whole. Nodes with different routes understand each other's payloads and digests.
///
/// <c>now</c> is the time of a monotonic clock. Every method may be called at any time and returns its effects in the order in which to carry them out. Not thread-safe.
/// </remarks>
public sealed class Disseminator
{
    /// <summary><see cref="DisseminationRoute.Auto"/> uses the tree above this number of members.</summary>
    public const int DirectMembersMax = 50;

    private readonly DisseminationRoute _route;
    private readonly Random _random;
    private readonly RecentMessages _recent;
    private readonly DigestExchange _exchange;
    private MemberList _members = MemberList.Empty;
    private ulong _published;

    /// <summary>Creates the state of a node that knows no members yet.</summary>
    /// <param name="route">The route of the messages that this node publishes or passes on.</param>
    /// <param name="self">This node. Its epoch must be greater than that of every earlier incarnation.</param>
    /// <param name="exchangeInterval">The time between two digests that this node sends.</param>
    /// <param name="random">A seeded generator: the same seed and inputs give the same effects.</param>
    public Disseminator(DisseminationRoute route, PeerId self, TimeSpan exchangeInterval, Random random)
    {
        (_route, Self, _random) = (route, self, random);
        IsCooperative = route == DisseminationRoute.Cooperative;
        _recent = new RecentMessages(Counters);
        _exchange = new DigestExchange(exchangeInterval, _recent, random, Counters);
        Views = new HyParView(self, random);
        Tree = new Plumtree(_recent, random, Counters);
    }

    /// <summary>The current incarnation of this node.</summary>
    public PeerId Self { get; }

    /// <summary>The counters since the process started.</summary>
    public DisseminationCounters Counters { get; } = new();

    /// <summary>When to call <see cref="Tick"/> next, as of the last call.</summary>
    public TimeSpan NextDue => new[] { _exchange.NextDue, Views.NextDue, Tree.NextDue }.Min();

    /// <summary>True while messages follow the tree.</summary>
    public bool IsCooperative { get; private set; }

    /// <summary>The neighbours. Only the cooperative route has any.</summary>
    internal HyParView Views { get; }

    internal Plumtree Tree { get; }

    /// <summary>Takes a new member list. The first one connects this node to the others.</summary>
    public IReadOnlyList<DisseminationEffect> Learn(MemberList members, TimeSpan now)
    {
        _members = members;
        _exchange.Start(now);
        var outbox = new Outbox();
        if (_route == DisseminationRoute.Auto) ChooseRoute(outbox);
        if (IsCooperative) Views.Learn(members, now, outbox);
        return Done(now, outbox);
    }

    /// <summary>Publishes a message of this node to all other nodes. It is not delivered on this node.</summary>
    /// <remarks>In a small cluster, <see cref="DisseminationRoute.Auto"/> broadcasts a message that <paramref name="canWait"/>.</remarks>
    public IReadOnlyList<DisseminationEffect> Publish(ReadOnlyMemory<byte> payload, TimeSpan now, bool canWait = false)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, DisseminationWire.PayloadBytesMax, nameof(payload));
        var gossip = new DisseminationMessage.Gossip(new MessageId(Self, ++_published), TimeSpan.Zero, IsFromDigest: false, payload);
        Counters.Published++;
        _recent.TryAdd(gossip, now);
        var outbox = new Outbox();
        var hasTree = _route == DisseminationRoute.Cooperative || Views.Active.Any();
        var prefersBroadcast = canWait && _route == DisseminationRoute.Auto && !IsCooperative && _members.Count > 1;
        if (_route == DisseminationRoute.PubSub || prefersBroadcast) outbox.Broadcast(gossip);
        else if (hasTree) Tree.Spread(gossip, from: null, now, outbox);
        else foreach (var peer in _members.Peers.Where(peer => peer.Node != Self.Node)) outbox.Send(peer, gossip);

        return Done(now, outbox);
    }

    /// <summary>Handles a received message. A message from or to an earlier incarnation is dropped.</summary>
    public IReadOnlyList<DisseminationEffect> Receive(DisseminationEnvelope envelope, TimeSpan now)
    {
        var from = envelope.From;
        if (envelope.To != Self || from.Node == Self.Node || _members.KnowsLater(from) || Views.IsEarlierIncarnation(from)) return [];
        var outbox = new Outbox();
        if (IsCooperative) Views.NoteActivity(from, now, outbox);
        switch (envelope.Message)
        {
            case DisseminationMessage.Digest digest:
                _exchange.Receive(from, digest, now, outbox);
                break;
            case DisseminationMessage.Gossip gossip:
                // The tree did not bring this message. The sender may be in a separate overlay, for example after a network cut.
                if (IsCooperative && gossip.IsFromDigest && !_recent.Has(gossip.Id)) Views.Connect(from, now, outbox);
                Tree.Receive(from, gossip, now, outbox);
                break;
            case DisseminationMessage.OfViews ofViews when IsCooperative:
                Views.Receive(from, ofViews, now, outbox);
                break;
            case DisseminationMessage.OfTree ofTree when IsCooperative:
                Tree.Receive(from, ofTree, now, outbox);
                break;
        }

        return Done(now, outbox);
    }

    /// <summary>Reports that a failure detector or a closed connection found this peer unreachable. Optional: without it, silence has the same effect later.</summary>
    public IReadOnlyList<DisseminationEffect> Suspect(PeerId peer, TimeSpan now)
    {
        var outbox = new Outbox();
        if (IsCooperative) Views.Suspect(peer, now, outbox);
        return Done(now, outbox);
    }

    /// <summary>Carries out what is due.</summary>
    public IReadOnlyList<DisseminationEffect> Tick(TimeSpan now)
    {
        var outbox = new Outbox();
        if (_exchange.TakeDue(now) && (IsCooperative ? Views.PickForExchange() : _members.PickOther(Self.Node, _random)) is { } peer)
            _exchange.Ask(peer, wantsAnswer: true, now, outbox);
        if (IsCooperative) Views.Tick(now, outbox);
        Tree.Tick(now, outbox);
        return Done(now, outbox);
    }

    private void ChooseRoute(Outbox outbox)
    {
        var usesTree = _members.Count > DirectMembersMax;
        if (IsCooperative && !usesTree) Views.Leave(outbox);
        IsCooperative = usesTree;
    }

    // Two new neighbours first exchange digests, so that each gets what it missed of the messages on the other's tree.
    private List<DisseminationEffect> Done(TimeSpan now, Outbox outbox)
    {
        while (outbox.TryTakeChange(out var change))
        {
            if (!change.IsUp)
            {
                Tree.Down(change.Peer);
                continue;
            }

            Tree.Up(change.Peer);
            if (Self < change.Peer) _exchange.Ask(change.Peer, wantsAnswer: true, now, outbox);
        }

        return outbox.Effects;
    }
}
