using Akka.Event;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The link to each peer. It carries out what the <see cref="FailureDetector"/> decides, and lets peers judge the clock.</summary>
internal sealed class PeerLinks : IDetectorEffects
{
    // Peers that are joining, or that have left the ring and hand off their data.
    private const int NewPeersMax = 256;

    // Unfinished messages of the largest size, over all peers.
    private const int LargeMessagesMax = 4;

    private readonly NodeName _self;
    private readonly LinkOptions _options;
    private readonly LinkState _state;
    private readonly LinkDelivery _delivery;
    private readonly DirectConnections _direct;
    private readonly ILoggingAdapter _log;
    private readonly FailureDetector _detector;
    private readonly Dictionary<NodeName, PeerLink> _links = [];
    private readonly LinkMemory _memory = new(HeapUse.OfProcess);
    private readonly ReassemblyRoom _room;
    private HashSet<NodeName> _members = [];

    public PeerLinks(
        NodeName self, long incarnation, LinkOptions options, LinkState state, LinkDelivery delivery, DirectConnections direct,
        ILoggingAdapter log)
    {
        _self = self;
        _options = options;
        _state = state;
        _delivery = delivery;
        _direct = direct;
        _log = log;
        _detector = new FailureDetector(self, incarnation, options.Terms, this, new Random());
        _room = new ReassemblyRoom(LargeMessagesMax * (long)options.MessageBytesMax, _memory);
    }

    public Dictionary<NodeName, PeerLink>.ValueCollection All => _links.Values;

    /// <inheritdoc cref="FailureDetector.Connected"/>
    public IEnumerable<PeerLink> Connected => _detector.Connected.Select(link => _links[link.Peer]);

    public IEnumerable<NodeName> Reachable => _state.Reachable;

    /// <inheritdoc cref="FailureDetector.Grace"/>
    public TimeSpan Grace => _detector.Grace;

    /// <summary>True if the detector may have something to send on any link. The caller resets it.</summary>
    public bool NeedsFlush { get; set; }

    private static TimeSpan Now => NodeClock.Now;

    /// <summary>Creates the link if there is none.</summary>
    public PeerLink To(NodeName peer)
    {
        if (_links.TryGetValue(peer, out var known)) return known;
        var link = new PeerLink(_self, _detector.LinkTo(peer, Now), _options, _room);
        _links[peer] = link;
        return link;
    }

    public IEnumerable<PeerLink> At(string address) => All.Where(link => link.Address == address);

    public bool HasRoomFor(NodeName peer) => _links.ContainsKey(peer) || _links.Count < NewPeersMax + _members.Count;

    /// <summary>Returns the link on which the messages wait; null if they are dropped.</summary>
    public PeerLink? Enqueue(NodeName to, Lane lane, PooledBytes run)
    {
        var link = To(to);
        if (!_detector.TryUse(link.Link, Now)) return null;
        if (link.BytesWaiting <= LinkMemory.ShortQueueBytes) return link.Enqueue(lane, run) ? link : null;

        ReportMemory();
        return link.Enqueue(lane, run, _memory.QueueBytesMaxFor(run.Memory.Length)) ? link : null;
    }

    /// <summary>The links end, and their queues become garbage.</summary>
    public void ReleaseMemory() => _memory.Report(0);

    /// <summary>Sends heartbeats on the link to a reachable peer for some seconds.</summary>
    public void KeepOpen(PeerLink link)
    {
        NoteRequests(_options.SilenceMax);
        NeedsFlush |= _detector.TryUse(link.Link, Now);
    }

    /// <inheritdoc cref="FailureDetector.NoteRequests"/>
    public void NoteRequests(TimeSpan duration) => _detector.NoteRequests(until: Now + duration);

    /// <summary>Takes the addresses of the peers from a view, and which of their links open on demand.</summary>
    public void Locate(ClusterView view)
    {
        _state.View = view;
        if (view.Lineage.Own is not null) _state.Lineage = view.Lineage;
        var members = view.Ring.Members.Select(member => member.Name).ToList();
        _members = [.. members];
        var isOnDemand = view is { IsLarge: true, IsRingKnown: true };
        _detector.Learn(isOnDemand ? members.FindAll(member => member == _self || view.HasReported(member)) : [], Now);
        if (isOnDemand) _detector.Fellows = view.Ring.FellowsOf(_self, view.NVals.Max());
        foreach (var (name, facts) in view.Peers)
        {
            if (name != _self) To(name).Locate(facts.Incarnation, facts.Remote.ToString());
        }

        NeedsFlush |= isOnDemand;
        JudgeClock();
    }

    /// <summary>After a restart of the actor, every peer is unreachable until its next frame.</summary>
    public void Restart()
    {
        foreach (var peer in _state.Reachable) _delivery.Report(new LinkProtocol.ReachabilityChanged(peer, false));
        _state.Reachable.Clear();
        if (_state.View is { } view) Locate(view);
    }

    public void Tick()
    {
        RemoveDeparted();
        _detector.Tick(Now, _state.Clock.GetUtcNow());
        ReportMemory();
        JudgeClock();
    }

    /// <summary>Takes the head of a frame; <see cref="Judge"/> must follow. False if the frame is outdated.</summary>
    public bool Receive(PeerLink link, in FrameHead head)
    {
        if (!_detector.Receive(link.Link, head.OfLink, Now)) return false;
        link.Accept(head);
        return true;
    }

    /// <summary>Handles a message of the failure detector of another node.</summary>
    public void Receive(NodeName from, ReadOnlySpan<byte> bytes)
    {
        if (DetectorMessage.Form.TryRead(bytes, out var message, out var error)) _detector.Receive(from, message, Now);
        else _log.Debug("Ignored a message of the failure detector of {Node}: {Error}", from, error);
        NeedsFlush = true;
    }

    public void Judge(PeerLink link) => _detector.Judge(link.Link, Now);

    /// <inheritdoc cref="FailureDetector.NoteConnection"/>
    public void NoteConnection(PeerLink link) => _detector.NoteConnection(link.Link, Now);

    /// <summary>The last connection to an address has ended.</summary>
    public void Disconnected(string address)
    {
        foreach (var link in At(address).ToList()) _detector.Disconnected(link.Link, Now);
    }

    /// <summary>An attempt to connect to an address has failed.</summary>
    public void Refused(string address)
    {
        foreach (var link in At(address).Where(link => !link.UsesRemote).ToList()) _detector.Refused(link.Link, Now);
    }

    public void JudgeClock()
    {
        if (!_state.Clock.Judge(_self, _members)) return;
        if (_state.Clock.MachineAhead is not { } ahead) _log.Info("The clock of this machine is right again, and the node uses it");
        else _log.Warning("The clock of this machine is off by {Ahead}. The node uses the time of the cluster instead", ahead);
    }

    void IDetectorEffects.Report(NodeName peer, bool isReachable)
    {
        _log.Info("{Node} is {Reachability}", peer, isReachable ? "reachable" : "unreachable");
        if (isReachable)
        {
            _state.Reachable.Add(peer);
        }
        else
        {
            _state.Reachable.Remove(peer);
            _state.Clock.Forget(peer);
            _links[peer].DropWaiting();
        }

        _delivery.Report(new LinkProtocol.ReachabilityChanged(peer, isReachable));
    }

    void IDetectorEffects.Send(NodeName to, DetectorMessage message)
    {
        var run = new PooledBytes();
        MessageRun.Write(run.Writer, MessageKind.Detection, BytesOf(message));
        Enqueue(to, Lane.Foreground, run);
        NeedsFlush = true;
    }

    void IDetectorEffects.Spread(DetectorMessage message) => _delivery.Report(new LinkProtocol.Spread(BytesOf(message)));

    void IDetectorEffects.Disconnect(NodeName peer)
    {
        // Another node may have taken over the address of a dead one.
        if (_links[peer].Address is { } address && !Connected.Any(link => link.Address == address)) _direct.Close(address);
    }

    private static byte[] BytesOf(DetectorMessage message)
    {
        var writer = new WireWriter();
        DetectorMessage.Form.Write(writer, message);
        return writer.ToArray();
    }

    /// <summary>A node that left the ring and is unreachable gets no more heartbeats. If it comes back, it connects to this node.</summary>
    private void RemoveDeparted()
    {
        if (_members.Count == 0) return;
        foreach (var gone in _detector.Connected.Where(link => !link.IsReachable && !_members.Contains(link.Peer)).ToArray())
        {
            _links.Remove(gone.Peer);
            _detector.Remove(gone);
        }
    }

    private void ReportMemory() => _memory.Report(_room.Bytes + Connected.Sum(link => link.BytesWaiting));
}
