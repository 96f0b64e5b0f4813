using System.Buffers.Binary;
using Akka.Actor;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Links;

/// <summary>Carries <see cref="Broadcasts"/> over the links. A restart loses only who waits for confirmations.</summary>
/// <remarks>
/// <code>
/// message := 00 number(8)      please confirm
///          | 01 number(8)      all before that request is handled
///          | topic bytes
/// </code>
/// </remarks>
internal sealed class BroadcastActor : ReceiveActor
{
    private const byte Request = 0;
    private const byte Confirmation = 1;

    private readonly IActorRef _links;
    private readonly Broadcasts _broadcasts;
    private readonly HashSet<NodeName> _reachable = [];
    private readonly List<Waiting> _waiting = [];
    private long _lastNumber;

    public BroadcastActor(IActorRef links, Broadcasts broadcasts)
    {
        _links = links;
        _broadcasts = broadcasts;

        Receive<Send>(send => SendToAll(send.Message));
        Receive<Confirm>(confirm => AskAll(confirm.Done));
        Receive<LinkProtocol.Delivered>(delivered => Handle(delivered.From, delivered.Body));
        Receive<LinkProtocol.ReachabilityChanged>(SetReachable);
    }

    public static Props CreateProps(IActorRef links, Broadcasts broadcasts) => Props.Create(() => new BroadcastActor(links, broadcasts));

    protected override void PreStart()
    {
        _links.Tell(new LinkProtocol.Subscribe(MessageKind.Broadcast, Self));
        _broadcasts.Attach(Self);
    }

    private void SendToAll(byte[] message)
    {
        foreach (var peer in _reachable) SendTo(peer, message);
    }

    // A flood in the other lane would make the links drop writes of clients.
    private void SendTo(NodeName peer, byte[] message) =>
        _links.Tell(new LinkProtocol.Send(peer, MessageKind.Broadcast, Lane.Background, message));

    private void AskAll(TaskCompletionSource done)
    {
        var waiting = new Waiting(++_lastNumber, [.. _reachable], done);
        _waiting.Add(waiting);

        var request = new byte[1 + sizeof(long)];
        request[0] = Request;
        BinaryPrimitives.WriteInt64LittleEndian(request.AsSpan(1), waiting.Number);
        foreach (var peer in waiting.Missing) SendTo(peer, request);
        EndComplete();
    }

    private void Handle(NodeName from, ReadOnlyMemory<byte> message)
    {
        switch (message.Span)
        {
            case [Request, .. { Length: sizeof(long) } number]:
                SendTo(from, [Confirmation, .. number]);
                break;
            case [Confirmation, .. { Length: sizeof(long) } number]:
                StopWaitingFor(from, BinaryPrimitives.ReadInt64LittleEndian(number));
                break;
            case [var topic, ..]:
                _broadcasts.Deliver((BroadcastTopic)topic, message[1..]);
                break;
        }
    }

    private void SetReachable(LinkProtocol.ReachabilityChanged changed)
    {
        if (changed.IsReachable)
        {
            _reachable.Add(changed.Node);
            return;
        }

        _reachable.Remove(changed.Node);
        StopWaitingFor(changed.Node, upTo: long.MaxValue);
    }

    private void StopWaitingFor(NodeName peer, long upTo)
    {
        foreach (var waiting in _waiting.Where(waiting => waiting.Number <= upTo)) waiting.Missing.Remove(peer);
        EndComplete();
    }

    private void EndComplete()
    {
        foreach (var waiting in _waiting.Where(waiting => waiting.Missing.Count == 0)) waiting.Done.TrySetResult();
        _waiting.RemoveAll(waiting => waiting.Done.Task.IsCompleted);
    }

    /// <summary>From <see cref="Broadcasts"/>: send this to all reachable nodes. No reply.</summary>
    internal sealed record Send(byte[] Message) : INoSerializationVerificationNeeded;

    /// <summary>From <see cref="Broadcasts"/>: complete this when they have handled all earlier messages.</summary>
    internal sealed record Confirm(TaskCompletionSource Done) : INoSerializationVerificationNeeded;

    private sealed record Waiting(long Number, HashSet<NodeName> Missing, TaskCompletionSource Done);
}
