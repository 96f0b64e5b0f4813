using System.Buffers.Binary;
using Akka.Actor;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Links;

/// <summary>Carries <see cref="Broadcasts"/> over the links. A restart loses only who waits for confirmations.</summary>
/// <remarks>
/// <code>
/// message := 00 number(8)      please confirm
///          | 01 number(8)      all before that request is handled
///          | FE number(8) topic bytes      a question. A request to confirm follows, so a node need not know the topic
///          | FF number(8) bytes            its answer
///          | topic bytes
/// </code>
/// </remarks>
internal sealed class BroadcastActor : ReceiveActor
{
    private const byte Request = 0;
    private const byte Confirmation = 1;
    private const byte Question = 0xFE;
    private const byte Answer = 0xFF;
    private const int HeadBytes = 1 + sizeof(long);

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
        Receive<Confirm>(AskAll);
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

    private void AskAll(Confirm confirm)
    {
        var waiting = new Waiting(++_lastNumber, [.. _reachable], confirm.Done, confirm.Answers);
        _waiting.Add(waiting);

        var request = new byte[HeadBytes];
        request[0] = Request;
        BinaryPrimitives.WriteInt64LittleEndian(request.AsSpan(1), waiting.Number);
        if (confirm.Question is { } question) SendToAll([Question, .. request.AsSpan(1), .. question]);
        SendToAll(request);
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
            case [Question, ..] when message.Length > HeadBytes:
                var answer = _broadcasts.AnswerTo((BroadcastTopic)message.Span[HeadBytes], message[(HeadBytes + 1)..]);
                if (answer is not null) SendTo(from, [Answer, .. message.Span[1..HeadBytes], .. answer]);
                break;
            case [Answer, ..] when message.Length >= HeadBytes:
                TakeAnswer(BinaryPrimitives.ReadInt64LittleEndian(message.Span[1..]), message[HeadBytes..]);
                break;
            case [var topic, ..]:
                _broadcasts.Deliver((BroadcastTopic)topic, message[1..]);
                break;
        }
    }

    private void TakeAnswer(long number, ReadOnlyMemory<byte> answer) =>
        _waiting.Find(waiting => waiting.Number == number)?.Answers.Add(answer.ToArray());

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
    internal sealed record Confirm(TaskCompletionSource Done) : INoSerializationVerificationNeeded
    {
        /// <summary>A topic and its bytes; null if there is no question.</summary>
        public byte[]? Question { get; init; }

        /// <summary>The caller may read them once the actor has completed <see cref="Done"/>.</summary>
        public List<byte[]> Answers { get; } = [];
    }

    private sealed record Waiting(long Number, HashSet<NodeName> Missing, TaskCompletionSource Done, List<byte[]> Answers);
}
