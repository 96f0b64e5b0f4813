using System.Diagnostics;

namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>Broadcasts along a tree that builds itself. Eager links carry payloads, lazy links carry announcements, and a node requests what the tree loses.</summary>
/// <remarks>
/// Based on Plumtree (Leitao, Pereira, Rodrigues, SRDS 2007), without its optimisation of paths. Each link starts eager. A payload that arrives a
/// second time makes its link lazy (Prune). A message that was announced and does not arrive makes the link of the announcer eager (Graft). The
/// remaining eager links form one tree for all publishers.
/// <code>
///   Gossip, new ------> deliver, push to the other eager neighbours, announce to the lazy ones (IHave, collected)
///   Gossip, known ----> Prune
///   IHave, unknown ---> after GraftDelay, if the message has not arrived: Graft to the first announcer, then to the next every GraftRetry
/// </code>
/// Announcements are sent once. If a payload and all its announcements are lost, <see cref="DigestExchange"/> delivers the message, and it continues from here.
/// That also creates a link, which joins separate trees after a split.
/// All senders share one tree, because one for each, as in Riak, multiplies the state. Plumtree's optimisation of paths would disturb it.
/// </remarks>
internal sealed class Plumtree(RecentMessages recent, Random random, DisseminationCounters counters)
{
    /// <summary>How long announcements are collected before they are sent in one message.</summary>
    public static readonly TimeSpan AnnounceInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>How long after the first announcement a node waits for the message itself: about the time in which the tree reaches 10,000 nodes.</summary>
    public static readonly TimeSpan GraftDelay = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a node waits for the answer to a graft before it asks the next announcer: two slow round trips.</summary>
    public static readonly TimeSpan GraftRetry = TimeSpan.FromMilliseconds(100);

    /// <summary>The most messages known only from announcements. The digest exchange delivers any more.</summary>
    public const int MissingMax = 4_096;

    // Added to GraftDelay at random. All nodes of a branch that is cut off receive an announcement at about the same time. One of them asks first,
    // and the others get the message from it.
    private static readonly TimeSpan GraftJitter = TimeSpan.FromMilliseconds(200);

    private readonly List<Neighbor> _neighbors = [];
    private readonly Dictionary<MessageId, Missing> _missing = [];
    private readonly PriorityQueue<MessageId, TimeSpan> _grafts = new();
    private TimeSpan _announceDue = TimeSpan.MaxValue;

    /// <summary>The neighbours that get payloads.</summary>
    public IEnumerable<PeerId> Eager => _neighbors.Where(neighbor => neighbor.IsEager).Select(neighbor => neighbor.Peer);

    /// <summary>The neighbours that get announcements.</summary>
    public IEnumerable<PeerId> Lazy => _neighbors.Where(neighbor => !neighbor.IsEager).Select(neighbor => neighbor.Peer);

    /// <summary>The number of messages that were announced and have not arrived.</summary>
    public int MissingCount => _missing.Count;

    /// <summary>When to call <see cref="Tick"/> next.</summary>
    public TimeSpan NextDue => _grafts.TryPeek(out _, out var due) && due < _announceDue ? due : _announceDue;

    /// <summary>Adds a neighbour. Its link is eager until it proves superfluous.</summary>
    public void Up(PeerId peer)
    {
        if (Find(peer) is null) _neighbors.Add(new Neighbor(peer));
    }

    /// <summary>Removes a neighbour. It can no longer be asked for what it announced.</summary>
    public void Down(PeerId peer)
    {
        _neighbors.RemoveAll(neighbor => neighbor.Peer == peer);
        foreach (var missing in _missing.Values) missing.Announcers.Remove(peer);
    }

    /// <summary>Forwards a message that was just added to the recent messages.</summary>
    public void Spread(DisseminationMessage.Gossip gossip, PeerId? from, TimeSpan now, Outbox outbox)
    {
        if (recent.ToSend(gossip.Id, now) is not { } push) return;
        foreach (var neighbor in _neighbors.Where(neighbor => neighbor.Peer != from))
        {
            if (neighbor.IsEager)
            {
                outbox.Send(neighbor.Peer, push);
                continue;
            }

            neighbor.Unannounced.Add(push.Id);
            if (neighbor.Unannounced.Count == DisseminationWire.IdsMax) Announce(neighbor, outbox);
            else if (_announceDue == TimeSpan.MaxValue) _announceDue = now + AnnounceInterval;
        }
    }

    /// <summary>Handles a message of the tree. The sender need not be a neighbour, or may no longer be one.</summary>
    public void Receive(PeerId from, DisseminationMessage.OfTree message, TimeSpan now, Outbox outbox)
    {
        switch (message)
        {
            case DisseminationMessage.Gossip gossip:
                OnGossip(from, gossip, now, outbox);
                break;
            case DisseminationMessage.IHave announced:
                foreach (var id in announced.Messages) OnAnnounced(from, id, now);
                break;
            case DisseminationMessage.Graft graft:
                SetEager(from, true);
                DigestExchange.SendWithinLimit(from, graft.Lacking.Select(id => recent.ToSend(id, now)).OfType<DisseminationMessage.Gossip>(), counters, outbox);
                break;
            case DisseminationMessage.Prune:
                SetEager(from, false);
                break;
            default:
                throw new UnreachableException($"No handler for message {message.GetType().Name}.");
        }
    }

    /// <summary>Sends the collected announcements, and requests messages that were announced and did not arrive.</summary>
    public void Tick(TimeSpan now, Outbox outbox)
    {
        if (now >= _announceDue)
        {
            _announceDue = TimeSpan.MaxValue;
            foreach (var neighbor in _neighbors) Announce(neighbor, outbox);
        }

        var asked = new List<(PeerId Peer, MessageId Id)>();
        while (_grafts.TryPeek(out var id, out var due) && due <= now)
        {
            _grafts.Dequeue();
            if (!_missing.TryGetValue(id, out var missing) || missing.Due != due) continue;
            if (missing.Announcers.Count == 0)
            {
                _missing.Remove(id);
                continue;
            }

            asked.Add((missing.Announcers[0], id));
            missing.Announcers.RemoveAt(0);
            Await(id, missing, now + GraftRetry);
        }

        foreach (var ofPeer in asked.GroupBy(one => one.Peer, one => one.Id))
        {
            foreach (var part in ofPeer.Chunk(DisseminationWire.IdsMax)) outbox.Send(ofPeer.Key, new DisseminationMessage.Graft([.. part]));
            SetEager(ofPeer.Key, true);
        }
    }

    private void OnGossip(PeerId from, DisseminationMessage.Gossip gossip, TimeSpan now, Outbox outbox)
    {
        if (!recent.TryAdd(gossip, now))
        {
            // Payloads sent in answer to a digest do not use the tree. Any other known payload came over a superfluous link, unless it is too old to tell.
            if (gossip.IsFromDigest || !recent.Has(gossip.Id) || Find(from) is null) return;
            SetEager(from, false);
            outbox.Send(from, DisseminationMessage.Prune.Instance);
            return;
        }

        counters.Delivered++;
        if (gossip.IsFromDigest) counters.DeliveredByExchange++;
        else SetEager(from, true);
        outbox.Deliver(gossip.Id, gossip.Payload);
        _missing.Remove(gossip.Id);
        Spread(gossip, from, now, outbox);
    }

    private void OnAnnounced(PeerId from, MessageId id, TimeSpan now)
    {
        if (recent.Has(id)) return;
        if (!_missing.TryGetValue(id, out var missing))
        {
            if (_missing.Count >= MissingMax)
            {
                counters.Dropped++;
                return;
            }

            missing = new Missing();
            _missing.Add(id, missing);
            Await(id, missing, now + GraftDelay + (GraftJitter * random.NextDouble()));
        }

        if (missing.Announcers.Count < HyParView.ActiveMax) missing.Announcers.Add(from);
    }

    private void Await(MessageId id, Missing missing, TimeSpan due)
    {
        missing.Due = due;
        _grafts.Enqueue(id, due);
    }

    private static void Announce(Neighbor neighbor, Outbox outbox)
    {
        if (neighbor.Unannounced.Count > 0) outbox.Send(neighbor.Peer, new DisseminationMessage.IHave([.. neighbor.Unannounced]));
        neighbor.Unannounced.Clear();
    }

    private Neighbor? Find(PeerId peer) => _neighbors.Find(neighbor => neighbor.Peer == peer);

    private void SetEager(PeerId peer, bool isEager)
    {
        if (Find(peer) is { } neighbor) neighbor.IsEager = isEager;
    }

    private sealed class Neighbor(PeerId peer)
    {
        public PeerId Peer => peer;

        public bool IsEager { get; set; } = true;

        public List<MessageId> Unannounced { get; } = [];
    }

    private sealed class Missing
    {
        public List<PeerId> Announcers { get; } = [];

        public TimeSpan Due { get; set; }
    }
}
