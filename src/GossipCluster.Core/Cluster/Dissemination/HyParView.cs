using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>Chooses the few members that are this node's neighbours. The partial views keep the overlay connected even if many nodes fail at once.</summary>
/// <remarks>
/// Based on HyParView (Leitao, Pereira, Rodrigues, DSN 2007). The active view is small and symmetric: a node sends messages to its members. The
/// passive view holds replacements. Differences from the paper:
/// - A member list exists. It fills the passive view and provides the first contact, so no node depends on its neighbours alone.
/// - A peer enters the active view only when it has answered. Keepalives detect failed neighbours, and links that only one side knows.
/// - A node looks for neighbours below <see cref="ActiveTarget"/> and accepts them up to <see cref="ActiveMax"/>, so that a full network is quiet.
/// - After a network cut, overlays can be separate although the member list names all nodes. Then only digests bring messages from one to the other,
///   and the node that receives such a message asks its sender for a link that cannot be refused (<see cref="Connect"/>).
/// - Peers have epochs. A message from a new incarnation of a node removes the earlier one from both views.
/// </remarks>
internal sealed partial class HyParView(PeerId self, Random random)
{
    /// <summary>A node looks for more neighbours while it has fewer than this: log10 of 10,000 plus one (Leitao et al.).</summary>
    public const int ActiveTarget = 5;

    /// <summary>The most neighbours. One above the target, because the last nodes that look for neighbours would otherwise find all others full.</summary>
    public const int ActiveMax = 6;

    /// <summary>The most other peers kept as replacements: six times <see cref="ActiveTarget"/> (Leitao et al.).</summary>
    public const int PassiveMax = 30;

    /// <summary>The number of hops of a join's random walk (ARWL in the paper).</summary>
    public const int JoinWalkMax = 6;

    /// <summary>A joining node is added to the passive view of the node where its walk has this many hops left (PRWL in the paper).</summary>
    public const int JoinNotedAt = 3;

    /// <summary>The time between two keepalives to each neighbour.</summary>
    public static readonly TimeSpan KeepaliveInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A neighbour that has been silent for this long is removed. At a loss of 10 percent, five keepalives are lost once in 100,000 times.</summary>
    public static readonly TimeSpan SilenceMax = 5 * KeepaliveInterval;

    /// <summary>How long a node waits for the answer to a neighbour request: several round trips. After that, it removes the peer from the passive view.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(300);

    // With each shuffle, one member of the member list is added to the passive view.
    private static readonly TimeSpan ShuffleInterval = TimeSpan.FromSeconds(5);
    private const int ShuffleWalkMax = 4;
    private const int ShuffleActiveCount = 3;
    private const int ShufflePassiveCount = 4;

    // A request that joins two overlays is repeated, because nothing else joins them before the next message.
    private const int ConnectRepeatsMax = 5;

    private readonly List<Neighbor> _active = new(ActiveMax);
    private readonly List<PeerId> _passive = new(PassiveMax);
    private readonly List<Request> _requests = [];
    private readonly List<NodeName> _refusedBy = [];
    private MemberList _members = MemberList.Empty;
    private TimeSpan _keepaliveDue = TimeSpan.MaxValue;
    private TimeSpan _shuffleDue = TimeSpan.MaxValue;
    private TimeSpan _refusalsEnd;

    /// <summary>The neighbours, in no particular order.</summary>
    public IEnumerable<PeerId> Active => _active.Select(neighbor => neighbor.Peer);

    /// <summary>The replacements, in no particular order.</summary>
    public IReadOnlyList<PeerId> Passive => _passive;

    /// <summary>When to call <see cref="Tick"/> next.</summary>
    public TimeSpan NextDue
    {
        get
        {
            var due = _keepaliveDue < _shuffleDue ? _keepaliveDue : _shuffleDue;
            foreach (var request in _requests)
            {
                if (request.Deadline < due) due = request.Deadline;
            }

            return due;
        }
    }

    /// <summary>Takes the new member list. Removes neighbours that are no longer members or have restarted.</summary>
    public void Learn(MemberList members, TimeSpan now, Outbox outbox)
    {
        var before = _members;
        _members = members;
        _passive.RemoveAll(IsGone);
        foreach (var peer in Active.Where(IsGone).ToList()) Drop(peer, now, outbox);
        _requests.RemoveAll(request => IsGone(request.Peer));
        for (var left = 2 * PassiveMax; left > 0 && _passive.Count < PassiveMax && _passive.Count < members.Count; left--) NoteMember();
        if (_keepaliveDue == TimeSpan.MaxValue)
        {
            _keepaliveDue = now + (KeepaliveInterval * random.NextDouble());
            _shuffleDue = now + (ShuffleInterval * random.NextDouble());
        }

        Fill(now, outbox);

        bool IsGone(PeerId peer) => members.KnowsLater(peer) || (before.Contains(peer) && !members.Contains(peer));
    }

    /// <summary>Gives up all neighbours, and looks for none until the next <see cref="Learn"/>.</summary>
    public void Leave(Outbox outbox)
    {
        foreach (var peer in Active.ToList())
        {
            outbox.Send(peer, DisseminationMessage.Disconnect.Instance);
            Remove(peer, outbox);
        }

        _requests.Clear();
        _keepaliveDue = TimeSpan.MaxValue;
        _shuffleDue = TimeSpan.MaxValue;
    }

    /// <summary>Records that a message came from this peer: it is alive, and earlier incarnations of it are not.</summary>
    public void NoteActivity(PeerId from, TimeSpan now, Outbox outbox)
    {
        for (var i = 0; i < _active.Count; i++)
        {
            var peer = _active[i].Peer;
            if (peer.Node != from.Node) continue;
            if (peer.Epoch == from.Epoch) _active[i] = _active[i] with { ReceivedAt = now };
            else if (from.Succeeds(peer)) Drop(peer, now, outbox);
            break;
        }
    }

    /// <summary>Returns true if a view or the member list has a later incarnation of the peer.</summary>
    public bool IsEarlierIncarnation(PeerId peer) => _members.KnowsLater(peer) || _active.Exists(neighbor => neighbor.Peer.Succeeds(peer));

    /// <summary>Removes a peer that another component found unreachable.</summary>
    public void Suspect(PeerId peer, TimeSpan now, Outbox outbox)
    {
        _passive.Remove(peer);
        _requests.RemoveAll(request => request.Peer == peer);
        if (IndexOf(peer) >= 0) Drop(peer, now, outbox);
        else Fill(now, outbox);
    }

    /// <summary>Sends keepalives and shuffles, and removes peers that did not answer.</summary>
    public void Tick(TimeSpan now, Outbox outbox)
    {
        for (var i = _requests.Count - 1; i >= 0; i--)
        {
            var request = _requests[i];
            if (request.Deadline > now) continue;
            _requests.RemoveAt(i);
            if (request.RepeatsLeft > 0) Ask(request.Peer, isHigh: true, now, outbox, request.RepeatsLeft - 1);
            else _passive.Remove(request.Peer);
        }

        if (now >= _keepaliveDue)
        {
            _keepaliveDue = now + KeepaliveInterval;
            foreach (var neighbor in _active.Where(neighbor => now - neighbor.ReceivedAt > SilenceMax).ToList())
            {
                outbox.Send(neighbor.Peer, DisseminationMessage.Disconnect.Instance);
                Drop(neighbor.Peer, now, outbox);
            }

            foreach (var neighbor in _active) outbox.Send(neighbor.Peer, DisseminationMessage.Keepalive.Instance);
            if (now >= _refusalsEnd)
            {
                _refusalsEnd = now + (4 * KeepaliveInterval);
                _refusedBy.Clear();
            }

            Fill(now, outbox);
        }

        if (now >= _shuffleDue)
        {
            _shuffleDue = now + ShuffleInterval;
            NoteMember();
            Shuffle(outbox);
        }

        if (_active.Count + _requests.Count < ActiveTarget) Fill(now, outbox);
    }

    /// <summary>
    /// Picks the peer to compare digests with. A peer outside the tree is best, because neighbours may lack the same messages. The choice is limited
    /// to the views, so that the number of links stays small.
    /// </summary>
    public PeerId? PickForExchange() =>
        _passive.Count > 0 ? _passive[random.Next(_passive.Count)] : _active.Count > 0 ? _active[random.Next(_active.Count)].Peer : null;

    /// <summary>Asks a peer for a link that it cannot refuse, unless it is a neighbour.</summary>
    public void Connect(PeerId peer, TimeSpan now, Outbox outbox)
    {
        if (IndexOf(peer) < 0 && !IsRequested(peer) && _requests.Count < ActiveMax) Ask(peer, isHigh: true, now, outbox, ConnectRepeatsMax);
    }

    // Requests neighbours from the passive view until there are enough, or no candidate is left.
    private void Fill(TimeSpan now, Outbox outbox)
    {
        while (_active.Count + _requests.Count < ActiveTarget)
        {
            if (PickCandidate() is not { } peer) return;
            if (_active.Count == 0 && _requests.Count == 0)
            {
                outbox.Send(peer, DisseminationMessage.Join.Instance);
                _requests.Add(new Request(peer, now + RequestTimeout));
                return;
            }

            // A node without neighbours sends one Join at a time and takes the first node that answers.
            if (_active.Count == 0) return;
            Ask(peer, isHigh: false, now, outbox);
        }
    }

    private PeerId? PickCandidate()
    {
        if (_passive.Count == 0) NoteMember();
        var start = _passive.Count == 0 ? 0 : random.Next(_passive.Count);
        for (var i = 0; i < _passive.Count; i++)
        {
            var peer = _passive[(start + i) % _passive.Count];
            if (!IsRequested(peer) && (_active.Count == 0 || !_refusedBy.Contains(peer.Node))) return peer;
        }

        return null;
    }

    private void Ask(PeerId peer, bool isHigh, TimeSpan now, Outbox outbox, int repeats = 0)
    {
        _requests.Add(new Request(peer, now + RequestTimeout, repeats));
        outbox.Send(peer, new DisseminationMessage.Neighbor(isHigh));
    }

    private void Add(PeerId peer, TimeSpan now, Outbox outbox)
    {
        _requests.RemoveAll(request => request.Peer.Node == peer.Node);
        _passive.RemoveAll(other => other.Node == peer.Node);
        if (_active.Count >= ActiveMax)
        {
            var displaced = _active[random.Next(_active.Count)].Peer;
            outbox.Send(displaced, DisseminationMessage.Disconnect.Instance);
            Remove(displaced, outbox);
            Note(displaced);
        }

        _active.Add(new Neighbor(peer, now));
        outbox.Change(peer, isUp: true);
        outbox.Send(peer, DisseminationMessage.Keepalive.Instance);
    }

    private void Drop(PeerId peer, TimeSpan now, Outbox outbox)
    {
        Remove(peer, outbox);
        Fill(now, outbox);
    }

    private void Remove(PeerId peer, Outbox outbox)
    {
        var index = IndexOf(peer);
        if (index < 0) return;
        _active.RemoveAt(index);
        outbox.Change(peer, isUp: false);
    }

    private void NoteMember()
    {
        if (_members.PickOther(self.Node, random) is { } peer) Note(peer);
    }

    // Adds a peer to the passive view, which holds one incarnation of each node. If it is full, another peer is removed, first one of those just sent in a shuffle.
    private void Note(PeerId peer, List<PeerId>? givenAway = null)
    {
        if (peer.Node == self.Node || IsEarlierIncarnation(peer)) return;
        if (_active.Exists(neighbor => neighbor.Peer.Node == peer.Node)) return;
        var known = _passive.FindIndex(other => other.Node == peer.Node);
        if (known >= 0)
        {
            if (peer.Epoch > _passive[known].Epoch) _passive[known] = peer;
            return;
        }

        if (_passive.Count >= PassiveMax)
        {
            var place = -1;
            while (place < 0 && givenAway is { Count: > 0 })
            {
                place = _passive.IndexOf(givenAway[^1]);
                givenAway.RemoveAt(givenAway.Count - 1);
            }

            _passive.RemoveAt(place >= 0 ? place : random.Next(_passive.Count));
        }

        _passive.Add(peer);
    }

    // Remembers not to ask this node again for some time. The list is no longer than both views together.
    private void Refused(PeerId by)
    {
        if (_refusedBy.Count < PassiveMax + ActiveMax && !_refusedBy.Contains(by.Node)) _refusedBy.Add(by.Node);
    }

    private bool IsRequested(PeerId peer) => _requests.Exists(request => request.Peer == peer);

    private int IndexOf(PeerId peer) => _active.FindIndex(neighbor => neighbor.Peer == peer);

    private readonly record struct Neighbor(PeerId Peer, TimeSpan ReceivedAt);

    private readonly record struct Request(PeerId Peer, TimeSpan Deadline, int RepeatsLeft = 0);
}
