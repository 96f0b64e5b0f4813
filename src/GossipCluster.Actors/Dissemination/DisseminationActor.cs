using System.Diagnostics.CodeAnalysis;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Dissemination;

/// <summary>Carries updates from this node to all others, and updates from others to the actors that listen for them. <see cref="Disseminator"/> decides.</summary>
/// <remarks>
/// <code>
///   Publish --> | Disseminator | -- Send --> links ... links -- Delivered --> | Disseminator | -- Deliver --> Received, to listeners
/// </code>
/// A broadcast goes through the <see cref="PubSubTopic"/>, and over links to nodes that it does not reach.
/// The members are the nodes whose facts are known. A node is suspected as soon as its link is down. The state of <see cref="Disseminator"/> survives a restart of the actor,
/// because its message ids must not start again.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of the metrics.")]
internal sealed class DisseminationActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Disseminator _disseminator;
    private readonly IActorRef _links;
    private readonly PubSubTopic _topic;
    private readonly Dictionary<UpdateKind, List<IActorRef>> _listeners;
    private readonly DisseminationMetrics _metrics;
    private MemberList _members = MemberList.Empty;
    private TimeSpan _dueAt = TimeSpan.MaxValue;

    public DisseminationActor(
        Disseminator disseminator, IActorRef links, PubSubTopic topic, Dictionary<UpdateKind, List<IActorRef>> listeners)
    {
        _disseminator = disseminator;
        _links = links;
        _topic = topic;
        _listeners = listeners;
        _metrics = new DisseminationMetrics(disseminator.Counters);

        Receive<DisseminationProtocol.Publish>(Publish);
        Receive<DisseminationProtocol.Listen>(Listen);
        Receive<LinkProtocol.Spread>(spread => Publish(new DisseminationProtocol.Publish(UpdateKind.Rumours, spread.Body)));
        Receive<LinkProtocol.Delivered>(delivered => Take(delivered.From, delivered.Body));
        Receive<UpdateBroadcast>(Take);
        Receive<SubscribeAck>(_ => { });
        Receive<LinkProtocol.ReachabilityChanged>(Suspect);
        Receive<ViewChanged>(changed => Learn(changed.View));
        Receive<DisseminationProtocol.Due>(_ => Tick());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Creates the actor.</summary>
    /// <param name="self">This node.</param>
    /// <param name="start">The incarnation, the same as in the node's facts.</param>
    /// <param name="options">The route and the intervals.</param>
    /// <param name="links">Receives <see cref="LinkProtocol.Subscribe"/> and <see cref="LinkProtocol.Send"/>.</param>
    /// <param name="mediator">Starts the mediator of DistributedPubSub, or returns the running one.</param>
    /// <param name="reachedByMediator">Lists the nodes in the Akka.Cluster of this node; null if the mediator reaches none.</param>
    public static Props CreateProps(
        NodeName self, long start, DisseminationSettings options, IActorRef links, Func<IActorRef> mediator,
        Func<IEnumerable<NodeName>>? reachedByMediator = null)
    {
        var topic = new PubSubTopic(options.Route == DisseminationRoute.PubSub, mediator, reachedByMediator ?? (() => []));
        var disseminator = new Disseminator(options.Route, new PeerId(self, (ulong)start), options.ExchangeInterval, new Random());
        var listeners = new Dictionary<UpdateKind, List<IActorRef>>();
        return Props.Create(() => new DisseminationActor(disseminator, links, topic, listeners));
    }

    protected override void PreStart()
    {
        _links.Tell(new LinkProtocol.Subscribe(MessageKind.Dissemination, Self));
        _topic.Start(Self);
        WakeWhenDue();
    }

    protected override void PostStop() => _metrics.Dispose();

    private void Publish(DisseminationProtocol.Publish update)
    {
        var payload = new byte[1 + update.Body.Length];
        payload[0] = (byte)update.Kind;
        update.Body.CopyTo(payload.AsMemory(1));

        // Load reports are only shown to operators. Nodes decide by all other updates.
        Carry(_disseminator.Publish(payload, NodeClock.Now, canWait: update.Kind == UpdateKind.Load));
    }

    private void Listen(DisseminationProtocol.Listen listen)
    {
        if (!_listeners.TryGetValue(listen.Kind, out var listeners)) _listeners[listen.Kind] = listeners = [];
        if (!listeners.Contains(listen.Listener)) listeners.Add(listen.Listener);
    }

    private void Take(NodeName from, ReadOnlyMemory<byte> bytes)
    {
        if (!DisseminationWire.TryRead(bytes.Span, out var envelope, out var error) || envelope.From.Node != from)
        {
            _log.Warning("Refused a dissemination message from {Node} ({Error}). It may run another version: GET /cluster/members lists the versions", from, error);
            return;
        }

        Carry(_disseminator.Receive(envelope, NodeClock.Now));
    }

    /// <summary>A broadcast names no receiver, and its publisher receives it too.</summary>
    private void Take(UpdateBroadcast update)
    {
        if (!DisseminationWire.TryRead(update.Bytes, out var envelope, out var error)) _log.Debug("Refused a broadcast: {Error}", error);
        else if (envelope.From.Node != _disseminator.Self.Node && _topic.Accept(envelope.From, _members))
            Carry(_disseminator.Receive(envelope with { To = _disseminator.Self }, NodeClock.Now));
    }

    private void Suspect(LinkProtocol.ReachabilityChanged changed)
    {
        if (changed.IsReachable) return;
        foreach (var peer in _members.Peers.Where(peer => peer.Node == changed.Node)) Carry(_disseminator.Suspect(peer, NodeClock.Now));
    }

    private void Learn(ClusterView view)
    {
        _members = MemberList.Of(view.Peers.Select(peer => new PeerId(peer.Key, (ulong)peer.Value.Start)).Append(_disseminator.Self));
        Carry(_disseminator.Learn(_members, NodeClock.Now));
    }

    private void Tick()
    {
        _dueAt = TimeSpan.MaxValue;
        Carry(_disseminator.Tick(NodeClock.Now));
    }

    private void Carry(IReadOnlyList<DisseminationEffect> effects)
    {
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case DisseminationEffect.Send send:
                    Send(send.To, send.Message);
                    break;
                case DisseminationEffect.Broadcast broadcast:
                    Broadcast(broadcast.Message);
                    break;
                case DisseminationEffect.Deliver deliver:
                    Deliver(deliver);
                    break;
                default:
                    throw new UnreachableException($"No code for effect {effect.GetType().Name}.");
            }
        }

        WakeWhenDue();
    }

    private void Send(PeerId to, DisseminationMessage message) =>
        _links.Tell(new LinkProtocol.Send(to.Node, MessageKind.Dissemination, Lane.Foreground, BytesOf(to, message)));

    private void Broadcast(DisseminationMessage message)
    {
        var update = new UpdateBroadcast(BytesOf(_disseminator.Self, message));
        var missed = _topic.Publish(update, _members, Self);
        foreach (var peer in missed.Where(peer => peer.Node != _disseminator.Self.Node)) Send(peer, message);
    }

    private byte[] BytesOf(PeerId to, DisseminationMessage message)
    {
        var writer = new WireWriter();
        DisseminationWire.Write(writer, new DisseminationEnvelope(_disseminator.Self, to, message));
        return writer.ToArray();
    }

    /// <summary>An update of a kind that only newer nodes know has no listener here. It is still passed on.</summary>
    private void Deliver(DisseminationEffect.Deliver update)
    {
        if (update.Payload.Span is [(byte)UpdateKind.Rumours, ..])
            _links.Tell(new LinkProtocol.SpreadBy(update.Id.Origin.Node, update.Payload[1..]));
        if (update.Payload.IsEmpty || !_listeners.TryGetValue((UpdateKind)update.Payload.Span[0], out var listeners)) return;
        var received = new DisseminationProtocol.Received(update.Id.Origin.Node, (UpdateKind)update.Payload.Span[0], update.Payload[1..]);
        foreach (var listener in listeners) listener.Tell(received);
    }

    private void WakeWhenDue()
    {
        var due = _disseminator.NextDue;
        if (due >= _dueAt || due == TimeSpan.MaxValue) return;
        _dueAt = due;
        var wait = due - NodeClock.Now;
        Timers.StartSingleTimer(DisseminationProtocol.Due.Instance, DisseminationProtocol.Due.Instance, wait > TimeSpan.FromMilliseconds(1) ? wait : TimeSpan.FromMilliseconds(1));
    }
}
