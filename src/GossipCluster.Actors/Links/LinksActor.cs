using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>All links of a node: packs messages into frames, unpacks frames, and decides which nodes are reachable. See <see cref="PeerLink"/>.</summary>
/// <remarks>
/// One actor serves all peers. All messages that arise for a peer at one moment leave in one frame, because the cost is per frame and not per byte.
/// Frames use <see cref="DirectConnections"/>, or Akka.Remote if either node lacks them.
/// A restart loses all waiting messages, as a broken connection does, and every peer is unreachable until its next frame. Subscribers and shards stay known.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of the metrics.")]
internal sealed class LinksActor : ReceiveActor, IWithTimers
{
    // Peers that are joining, or that have left the ring and hand off their data.
    private const int NewPeersMax = 256;

    // Unfinished messages of the largest size, over all peers.
    private const int LargeMessagesMax = 4;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeName _self;
    private readonly long _incarnation;
    private readonly LinkOptions _options;
    private readonly string _ownAddress;
    private readonly IRemoteActorRefProvider _provider = (IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider;
    private readonly Dictionary<NodeName, PeerLink> _links = [];
    private readonly Dictionary<NodeName, (string Address, IActorRef Ref)> _remotes = [];
    private readonly Served _served;
    private readonly WireWriter _frame = new();
    private readonly LinkMetrics _metrics = new();
    private readonly SilentConnections _connections;
    private readonly IFrameTransport? _transport;
    private readonly DirectConnections _direct;
    private readonly ReassemblyRoom _room;
    private readonly RegionTraffic _traffic;
    private readonly WireWriter _compressed = new();
    private List<LinkProtocol.Envelope>?[] _arrived = [];
    private bool _flushing;

    public LinksActor(
        NodeName self, long incarnation, LinkOptions options, IFrameTransport? transport, RegionTraffic traffic, Served served)
    {
        (_self, _incarnation, _options, _traffic, _served) = (self, incarnation, options, traffic, served);
        _arrived = new List<LinkProtocol.Envelope>?[served.Shards.Length];
        _room = new ReassemblyRoom(LargeMessagesMax * (long)options.MessageBytesMax);
        _ownAddress = _provider.DefaultAddress.ToString();
        _connections = new SilentConnections(options.ResetAfter);
        (_transport, _direct) = (transport, new DirectConnections(transport, options.ResetAfter));

        Receive<LinkProtocol.SendRun>(send => Enqueue(send.To, send.Lane, send.Run));
        Receive<IFrameTransport.Received>(received => ReceiveFrame(received.Frame, usesRemote: false));
        Receive<LinkFrame>(ReceiveRemote);
        Receive<LinkProtocol.Send>(Send);
        Receive<Flush>(_ => SendFrames());
        Receive<Beat>(_ => JudgeAll());
        Receive<ViewChanged>(changed => Locate(changed.View));
        Receive<LinkProtocol.RouteToShards>(route => RouteTo(route.Shards));
        Receive<LinkProtocol.Subscribe>(Subscribe);
        Receive<LinkProtocol.Asked>(asked => _connections.Asked(asked.Address.ToString()));
        Receive<LinkProtocol.Answered>(answered => _connections.Answered(answered.Address.ToString()));
        Receive<IFrameTransport.Opened>(opened => Add(opened.Connection));
        Receive<IFrameTransport.Closed>(closed => Remove(closed.Connection));
        Receive<AssociatedEvent>(made => _connections.Made(made.RemoteAddress.ToString(), Now));
        Receive<AssociationErrorEvent>(failed => Break(failed.RemoteAddress.ToString()));
        Receive<DisassociatedEvent>(failed => Break(failed.RemoteAddress.ToString()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => NodeClock.Now;

    /// <summary>Creates the links of a node.</summary>
    /// <param name="self">Its name.</param>
    /// <param name="incarnation">Greater than at earlier starts: milliseconds since 1970.</param>
    /// <param name="options">Limits and timeouts.</param>
    /// <param name="transport">Null to send all frames through Akka.Remote.</param>
    /// <param name="traffic">Receives the number of bytes sent; null if nobody reads it.</param>
    /// <param name="lineage">What the disk says, until the first view arrives.</param>
    /// <param name="clock">The time of day, which the links compare with that of the peers.</param>
    public static Props CreateProps(
        NodeName self, long incarnation, LinkOptions options, IFrameTransport? transport = null, RegionTraffic? traffic = null,
        Lineage? lineage = null, ClusterClock? clock = null)
    {
        var served = new Served { Lineage = lineage ?? Lineage.None, Clock = clock ?? new ClusterClock(TimeProvider.System) };
        var sent = traffic ?? new RegionTraffic();
        return Props.Create(() => new LinksActor(self, incarnation, options, transport, sent, served));
    }

    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);
        foreach (var peer in _served.Reachable) TellAll(new LinkProtocol.ReachabilityChanged(peer, false));
        _served.Reachable.Clear();
        if (_served.View is { } view) Locate(view);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(AssociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Timers.StartPeriodicTimer(Beat.Instance, Beat.Instance, _options.HeartbeatInterval / 2);
        _transport?.Links = Self;
        JudgeClock();
    }

    protected override void PostStop()
    {
        _transport?.Links = null;
        _direct.CloseAll();
        _metrics.Dispose();
    }

    private void Add(IFrameConnection connection)
    {
        _direct.Add(connection, Now);
        foreach (var link in LinksAt(connection.Address)) link.Greet();
        FlushSoon();
    }

    private void Remove(IFrameConnection connection)
    {
        if (_direct.Remove(connection)) Break(connection.Address);
    }

    private void ReceiveRemote(LinkFrame frame)
    {
        if (frame.Bytes is not [var probe]) ReceiveFrame(PooledBytes.CopyOf(new(frame.Bytes)), usesRemote: true);
        else foreach (var link in LinksAt(Sender.Path.Address.ToString())) link.Probe.Receive(probe, Now);
    }

    private void Send(LinkProtocol.Send send)
    {
        var run = new PooledBytes(send.Body.Length + 16);
        MessageRun.Write(run.Writer, send.Kind, send.Body.Span);
        Enqueue(send.To, send.Lane, run);
    }

    private void Enqueue(NodeName to, Lane lane, PooledBytes run)
    {
        var link = LinkTo(to);
        if (!link.IsReachable || !link.Enqueue(lane, run)) return;
        FlushSoon();
    }

    private void ReceiveFrame(PooledBytes frame, bool usesRemote)
    {
        var expanded = FrameCompression.Expand(frame.Memory.Span);
        TakeApart(expanded ?? frame, usesRemote);
        expanded?.Release();
        frame.Release();
    }

    private void TakeApart(PooledBytes frame, bool usesRemote)
    {
        var reader = new WireReader(frame.Memory.Span);
        var head = FrameHead.Read(ref reader);
        if (reader.Failed || head.To != _self || head.From == _self)
        {
            _log.Debug("Ignored a frame that is not for this node: {Reason}", reader.Failed ? reader.Error.ToString() : $"it is for {head.To}");
            return;
        }

        if (!_links.ContainsKey(head.From) && _links.Count >= NewPeersMax + (_served.View?.Ring.Members.Length ?? 0))
        {
            _log.Warning("Ignored a message from {Node}: too many nodes that are not in the ring have connected", head.From);
            return;
        }

        var link = LinkTo(head.From);
        if (head.Incarnation != link.PeerIncarnation && !_served.Lineage.Admits(OriginIn(frame.Memory[reader.Position..]))) return;
        if (link.IsOfSecondProcess(head))
        {
            var second = new LinkProtocol.SecondProcess(head.From, head.Address, link.Address!);
            foreach (var subscriber in _served.Subscribers.GetValueOrDefault(MessageKind.Metadata, [])) subscriber.Tell(second);
            return;
        }

        if (!link.Receive(head, Now)) return;
        link.UsesRemote = usesRemote;
        var rest = frame.Memory[reader.Position..];
        if (!link.IsReachable && head.AckedIncarnation == _incarnation) ReadClock(head, rest);
        Judge(link);
        FlushSoon();

        // Messages for an earlier incarnation of this node must not be carried out by this one: some may be carried out only once.
        if (head.AckedIncarnation != _incarnation) return;
        while (!rest.IsEmpty && MessageRun.TryNext(ref rest, out var kind, out var body))
        {
            if (kind == (byte)MessageKind.Clock) _served.Clock.Receive(head, body.Span, Now);
            else if (kind != MessageRun.Fragment || link.TakeFragment(body.Span, out kind, out body))
                Deliver(head.From, (MessageKind)kind, body);
        }

        for (var shard = 0; shard < _arrived.Length; shard++)
        {
            if (_arrived[shard] is not { Count: > 0 } messageRun) continue;
            var clockAhead = head.SentAt - head.SentAtThere;
            _served.Shards[shard].Tell(new LinkProtocol.Arrived(head.From, [.. messageRun], clockAhead, frame.Share()));
            messageRun.Clear();
        }
    }

    /// <summary>A node is ready once it reaches its peers. By then it must know whether its clock is wrong.</summary>
    private void ReadClock(in FrameHead head, ReadOnlyMemory<byte> messages)
    {
        while (!messages.IsEmpty && MessageRun.TryNext(ref messages, out var kind, out var body))
        {
            if (kind == (byte)MessageKind.Clock) _served.Clock.Receive(head, body.Span, Now);
        }

        JudgeClock();
    }

    private void JudgeClock()
    {
        var members = _served.View?.Ring.Members.Select(member => member.Name).ToHashSet() ?? [];
        if (!_served.Clock.Judge(_self, members)) return;
        if (_served.Clock.MachineAhead is not { } ahead) _log.Info("The clock of this machine is right again, and the node uses it");
        else _log.Warning("The clock of this machine is off by {Ahead}. The node uses the time of the cluster instead", ahead);
    }

    private static ClusterOrigin? OriginIn(ReadOnlyMemory<byte> messages) =>
        MessageRun.TryNext(ref messages, out var kind, out var body) && kind == (byte)MessageKind.Origin
            ? ClusterOrigin.FromBytes(body.Span)
            : null;

    private void Deliver(NodeName from, MessageKind kind, ReadOnlyMemory<byte> body)
    {
        if (kind is MessageKind.Replica or MessageKind.Coordination or MessageKind.Audit or MessageKind.Trace)
        {
            var reader = new WireReader(body.Span);
            var address = new ReplicaAddress(reader.ReadInt(Core.Shards.Coordination.QuorumProperties.NMax, "n_val"), reader.ReadInt(Partitions.CountMax - 1, "a partition"));
            if (reader.Failed || address.N < 1 || _served.Shards.IsEmpty) return;
            (_arrived[address.Partition % _served.Shards.Length] ??= []).Add(new LinkProtocol.Envelope(kind, address, body[reader.Position..]));
            return;
        }

        if (!_served.Subscribers.TryGetValue(kind, out var subscribers)) return;

        // A copy, because subscribers may keep the bytes.
        var delivered = new LinkProtocol.Delivered(from, kind, body.ToArray());
        foreach (var subscriber in subscribers) subscriber.Tell(delivered);
    }

    /// <summary>Sends when the mailbox is worked off, so that messages leave together.</summary>
    private void FlushSoon()
    {
        if (_flushing) return;
        _flushing = true;
        Self.Tell(Flush.Instance);
    }

    private void SendFrames()
    {
        _flushing = false;
        foreach (var link in _links.Values) SendFrames(link);
    }

    private void SendFrames(PeerLink link)
    {
        if (link.Address is not { } address) return;
        var connection = _direct.To(address);
        if (connection is null && MayConnect(link))
        {
            _direct.Connect(address, Now);

            // Frames that took Akka.Remote meanwhile would be overtaken and lost.
            if (!link.UsesRemote) return;
        }

        // A reachable peer has received the address of this incarnation.
        var isDistant = IsInOtherRegion(link.Peer);
        while (link.TryNextFrame(isDistant && link.IsReachable ? string.Empty : _ownAddress, Now, _frame))
        {
            if (!link.IsReachable && _served.Lineage.Own is { } origin) MessageRun.Write(_frame, MessageKind.Origin, origin.ToBytes());
            var hasRoom = _frame.Length + ClusterClock.MessageBytesMax <= _options.FrameBytesMax;
            if (hasRoom && link.TakeClockTurn(Now)) _served.Clock.WriteTo(_frame, Now);
            var frame = isDistant ? FrameCompression.Compress(_frame.Written, _compressed) : _frame.Written;
            _traffic.Add(link.Peer, frame.Length);
            if (connection is not null) connection.Send(frame);
            else RemoteOf(link).Tell(new LinkFrame(frame.ToArray()), Self);
        }
    }

    /// <summary>A ring has several regions only if all members have <see cref="Capability.Regions"/>.</summary>
    private bool IsInOtherRegion(NodeName peer) =>
        _served.View?.Ring is { Regions.Length: > 1 } ring
        && ring.Find(peer) is { } other && ring.Find(_self) is { } own && other.Region != own.Region;

    private bool MayConnect(PeerLink link) => _transport is not null && _served.View?.Can(link.Peer, Capability.DirectLinks) == true;

    private IEnumerable<PeerLink> LinksAt(string address) => _links.Values.Where(link => link.Address == address);

    private void CheckRemote(PeerLink link, string address)
    {
        var isDirect = _direct.To(address) is not null;
        if (isDirect && link.Probe.Next(Now) is { } probe) RemoteOf(link).Tell(new LinkFrame(probe), Self);
        if (_connections.MustReset(address, isDirect ? link.Probe.Works(Now) : link.IsReachable, Now)) Reset(address);
    }

    private IActorRef RemoteOf(PeerLink link)
    {
        var address = link.Address!;
        if (_remotes.TryGetValue(link.Peer, out var known) && known.Address == address) return known.Ref;
        var remote = _provider.ResolveActorRef($"{address}{Self.Path.ToStringWithoutAddress()}");
        _remotes[link.Peer] = (address, remote);
        return remote;
    }

    private void JudgeAll()
    {
        // A node that left the ring and is unreachable gets no more heartbeats. If it comes back, it connects to this node.
        if (_served.View is { HasRing: true } view)
        {
            foreach (var gone in _links.Values.Where(link => !link.IsReachable && !view.Ring.Contains(link.Peer)).ToArray()) _links.Remove(gone.Peer);
        }

        foreach (var link in _links.Values)
        {
            Judge(link);
            if (link.TooLarge(Now) is { } bytes) _log.Warning("Dropped a message of {Bytes} bytes from {Node}: the limit on this node is {BytesMax}. Set links.message-bytes-max to the same value on both nodes; until then this node lacks that data", bytes, link.Peer, _options.MessageBytesMax);
            if (link.Address is { } address) CheckRemote(link, address);
            SendFrames(link);
        }

        JudgeClock();
        foreach (var address in _connections.Unanswered(Now)) Reset(address);
        var reachable = _links.Values.Where(link => link.IsReachable).Select(link => link.Address).ToHashSet(StringComparer.Ordinal);
        foreach (var address in _direct.CloseSilent(reachable, Now)) ReportReset(address);

        _traffic.Sum(_served.View?.Ring, _self, Now);
        _metrics.Publish([.. _links.Values.Select(link => link.Counts)], _traffic.Regions, _served.Clock.MachineAhead);
    }

    private void Judge(PeerLink link)
    {
        if (link.Judge(Now)) Announce(link);
    }

    private void Break(string address)
    {
        if (_direct.To(address) is not null) return;
        foreach (var link in LinksAt(address))
        {
            if (link.Break()) Announce(link);
        }
    }

    /// <summary>A quarantine without a uid excludes nobody: Akka.Remote closes the connections to the address, and connects again after <c>retry-gate-closed-for</c>.</summary>
    private void Reset(string address)
    {
        ReportReset(address);
        _provider.Quarantine(Address.Parse(address), uid: null);
    }

    private void ReportReset(string address)
    {
        _log.Info("{Address} is connected but sends nothing: its connections are reset", address);
        LinkMetrics.Resets.Add(1);
    }

    private void Announce(PeerLink link)
    {
        _log.Info("{Node} is {Reachability}", link.Peer, link.IsReachable ? "reachable" : "unreachable");
        if (link.IsReachable) _served.Reachable.Add(link.Peer);
        else _served.Reachable.Remove(link.Peer);
        if (!link.IsReachable) _served.Clock.Forget(link.Peer);
        TellAll(new LinkProtocol.ReachabilityChanged(link.Peer, link.IsReachable));
    }

    private void TellAll(LinkProtocol.ReachabilityChanged changed)
    {
        foreach (var subscriber in _served.Subscribers.Values.SelectMany(subscribers => subscribers).Concat(_served.Shards).Distinct()) subscriber.Tell(changed);
    }

    private void Locate(ClusterView view)
    {
        _served.View = view;
        if (view.Lineage.Own is not null) _served.Lineage = view.Lineage;
        foreach (var (name, facts) in view.Peers)
        {
            if (name != _self) LinkTo(name).Locate(facts.Incarnation, facts.Remote.ToString());
        }

        JudgeClock();
    }

    private void RouteTo(ImmutableArray<IActorRef> shards)
    {
        _served.Shards = shards;
        _arrived = new List<LinkProtocol.Envelope>?[shards.Length];
        foreach (var shard in shards) TellWhoIsReachable(shard);
    }

    private void Subscribe(LinkProtocol.Subscribe subscribe)
    {
        if (!_served.Subscribers.TryGetValue(subscribe.Kind, out var subscribers)) _served.Subscribers[subscribe.Kind] = subscribers = [];
        if (!subscribers.Contains(subscribe.Subscriber)) subscribers.Add(subscribe.Subscriber);
        TellWhoIsReachable(subscribe.Subscriber);
    }

    private void TellWhoIsReachable(IActorRef subscriber)
    {
        foreach (var link in _links.Values)
        {
            if (link.IsReachable) subscriber.Tell(new LinkProtocol.ReachabilityChanged(link.Peer, true));
        }
    }

    private PeerLink LinkTo(NodeName peer)
    {
        if (!_links.TryGetValue(peer, out var link)) _links[peer] = link = new PeerLink(_self, peer, _incarnation, _options, _room);
        return link;
    }

    /// <summary>The receivers of messages and what they know. It survives a restart of the actor.</summary>
    internal sealed class Served
    {
        public Dictionary<MessageKind, List<IActorRef>> Subscribers { get; } = [];

        public ImmutableArray<IActorRef> Shards { get; set; } = [];

        public ClusterView? View { get; set; }

        /// <summary>Decides whose frames are read at all.</summary>
        public Lineage Lineage { get; set; } = Lineage.None;

        public required ClusterClock Clock { get; init; }

        /// <summary>Peers that subscribers know as reachable.</summary>
        public HashSet<NodeName> Reachable { get; } = [];
    }

    private sealed record Flush : INoSerializationVerificationNeeded
    {
        public static readonly Flush Instance = new();
    }

    private sealed record Beat : INoSerializationVerificationNeeded
    {
        public static readonly Beat Instance = new();
    }
}
