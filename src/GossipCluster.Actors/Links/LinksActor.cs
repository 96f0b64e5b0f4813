using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Links;

/// <summary>All links of a node: carries messages to and from other nodes, and decides which of them are reachable.</summary>
/// <remarks>
/// <code>
///   message --> PeerLinks --> OutgoingFrames --> DirectConnections, or RemoteConnections if either node lacks them
///   frame   --> IncomingFrames --> PeerLinks --> LinkDelivery --> shards, subscribers
/// </code>
/// One actor serves all peers. All messages that arise for a peer at one moment leave in one frame, because the cost is per frame and not
/// per byte. A restart loses all waiting messages, as a broken connection does. Only <see cref="LinkState"/> survives it.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of the metrics.")]
internal sealed class LinksActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LinkMetrics _metrics = new();
    private readonly NodeName _self;
    private readonly LinkOptions _options;
    private readonly IFrameTransport? _transport;
    private readonly RegionTraffic _traffic;
    private readonly LinkState _state;
    private readonly PeerLinks _links;
    private readonly DirectConnections _direct;
    private readonly RemoteConnections _remote;
    private readonly IncomingFrames _incoming;
    private readonly OutgoingFrames _outgoing;

    // The links that may have something to send. A flush is on its way while there are any.
    private readonly HashSet<PeerLink> _unflushed = [];

    public LinksActor(
        NodeName self, long incarnation, LinkOptions options, IFrameTransport? transport, RegionTraffic traffic, LinkState state)
    {
        _self = self;
        _options = options;
        _transport = transport;
        _traffic = traffic;
        _state = state;
        var delivery = new LinkDelivery(state);
        _direct = new DirectConnections(transport, options.ResetAfter);
        _links = new PeerLinks(self, incarnation, options, state, delivery, _direct, _log);
        _remote = new RemoteConnections(Context, transport, options.ResetAfter, _log);
        _incoming = new IncomingFrames(self, incarnation, state, _links, delivery, _log);
        _outgoing = new OutgoingFrames(self, options, state, _direct, _remote, traffic);

        Receive<LinkProtocol.SendRun>(send => Enqueue(send.To, send.Lane, send.Run));
        Receive<IFrameTransport.Received>(received => ReceiveFrame(received.Frame, usesRemote: false));
        Receive<LinkFrame>(ReceiveRemote);
        Receive<LinkProtocol.Send>(Send);
        Receive<Flush>(_ => SendFrames());
        Receive<LinkProtocol.RequestsAreOpen>(open => _links.NoteRequests(open.For));
        Receive<Beat>(_ => JudgeAll());
        Receive<ViewChanged>(changed => Locate(changed.View));
        Receive<LinkProtocol.SpreadBy>(ReceiveSpread);
        Receive<LinkProtocol.Post>(state.Notices.Add);
        Receive<LinkProtocol.RouteToShards>(route => delivery.RouteTo(route.Shards, _links.Reachable));
        Receive<LinkProtocol.Subscribe>(subscribe => delivery.Subscribe(subscribe, _links.Reachable));
        Receive<LinkProtocol.Asked>(asked => _remote.Silent.Asked(asked.Address.ToString()));
        Receive<LinkProtocol.Answered>(answered => _remote.Silent.Answered(answered.Address.ToString()));
        Receive<MembershipProtocol.SilentMembers>(silent => _remote.Silent.SetSilentMembers(silent.Addresses.Select(one => $"{one}")));
        Receive<IFrameTransport.Opened>(opened => Add(opened.Connection));
        Receive<IFrameTransport.Closed>(Remove);
        Receive<IFrameTransport.Refused>(refused => Refuse(refused.Address));
        Receive<AssociatedEvent>(made => _remote.Silent.Made(made.RemoteAddress.ToString(), Now));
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
        var state = new LinkState { Lineage = lineage ?? Lineage.None, Clock = clock ?? new ClusterClock(TimeProvider.System) };
        var sent = traffic ?? new RegionTraffic();
        return Props.Create(() => new LinksActor(self, incarnation, options, transport, sent, state));
    }

    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);
        _links.Restart();
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(AssociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Timers.StartPeriodicTimer(Beat.Instance, Beat.Instance, _options.Terms.TickInterval);
        _transport?.Links = Self;
        _links.JudgeClock();
    }

    protected override void PostStop()
    {
        _transport?.Links = null;
        _direct.CloseAll();
        _links.ReleaseMemory();
        _metrics.Dispose();
    }

    private void Add(IFrameConnection connection)
    {
        _direct.Add(connection, Now);
        foreach (var link in _links.At(connection.Address))
        {
            _links.NoteConnection(link);
            link.Greet();
            FlushSoon(link);
        }
    }

    private void Remove(IFrameTransport.Closed closed)
    {
        if (_direct.Remove(closed.Connection, closed.WasUnused)) Break(closed.Connection.Address);
    }

    private void ReceiveRemote(LinkFrame frame)
    {
        if (frame.Bytes is not [var probe]) ReceiveFrame(PooledBytes.CopyOf(new(frame.Bytes)), usesRemote: true);
        else foreach (var link in _links.At(Sender.Path.Address.ToString())) link.Probe.Receive(probe, Now);
    }

    private void Send(LinkProtocol.Send send)
    {
        var run = new PooledBytes(send.Body.Length + 16);
        MessageRun.Write(run.Writer, send.Kind, send.Body.Span);
        Enqueue(send.To, send.Lane, run);
    }

    private void Enqueue(NodeName to, Lane lane, PooledBytes run)
    {
        if (_links.Enqueue(to, lane, run) is { } link) FlushSoon(link);
    }

    private void ReceiveFrame(PooledBytes frame, bool usesRemote)
    {
        if (_incoming.Receive(frame, usesRemote) is { } link) FlushSoon(link);
        FlushForDetector();
    }

    private void ReceiveSpread(LinkProtocol.SpreadBy spread)
    {
        _links.Receive(spread.Origin, spread.Body.Span);
        FlushForDetector();
    }

    private void Locate(ClusterView view)
    {
        _links.Locate(view);
        FlushForDetector();
    }

    private void FlushForDetector()
    {
        if (!_links.NeedsFlush) return;
        _links.NeedsFlush = false;
        foreach (var link in _links.Connected) FlushSoon(link);
    }

    /// <summary>Sends when the mailbox is worked off, so that messages leave together.</summary>
    private void FlushSoon(PeerLink link)
    {
        if (_unflushed.Count == 0) Self.Tell(Flush.Instance);
        _unflushed.Add(link);
    }

    private void SendFrames()
    {
        foreach (var link in _unflushed) _outgoing.Send(link);
        _unflushed.Clear();
    }

    private void JudgeAll()
    {
        _links.Tick();
        _direct.Grace = _links.Grace;
        _remote.Silent.Grace = _links.Grace;
        _links.NeedsFlush = false;
        var reachable = new HashSet<string?>(StringComparer.Ordinal);
        foreach (var link in _links.Connected)
        {
            if (link.TooLarge(Now) is { } bytes) WarnOfDropped(link.Peer, bytes);
            if (link.Address is { } address) _remote.Check(link, address, isDirect: _direct.To(address) is not null);
            if (link.Link.IsReachable) reachable.Add(link.Address);
            _outgoing.Send(link);
        }

        _remote.ResetUnanswered();
        foreach (var address in _direct.CloseSilent(reachable, Now)) _remote.ReportReset(address);

        _traffic.Sum(_state.View?.Ring, _self, Now);
        _metrics.Publish([.. _links.All.Select(link => link.Counts)], _traffic.Regions, _state.Clock.MachineAhead);
    }

    private void WarnOfDropped(NodeName peer, long bytes) => _log.Warning(
        "Dropped a message of {Bytes} bytes from {Node}: the limit on this node is {BytesMax}. "
        + "Set links.message-bytes-max to the same value on both nodes; until then this node lacks that data",
        bytes, peer, _options.MessageBytesMax);

    private void Break(string address)
    {
        if (_direct.To(address) is not null) return;
        _links.Disconnected(address);
        foreach (var link in _links.At(address).Where(link => !link.Link.IsPermanent)) FlushSoon(link);
        FlushForDetector();
    }

    private void Refuse(string address)
    {
        if (_direct.To(address) is null) _links.Refused(address);
        FlushForDetector();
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
