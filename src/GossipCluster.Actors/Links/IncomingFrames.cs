using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>Checks the frames that arrive, and takes them apart into messages.</summary>
internal sealed class IncomingFrames(
    NodeName self, long incarnation, LinkState state, PeerLinks links, LinkDelivery delivery, ILoggingAdapter log)
{
    private static TimeSpan Now => NodeClock.Now;

    /// <summary>Reads a frame and releases it. Returns the link that has accepted it, and so may have something to send.</summary>
    public PeerLink? Receive(PooledBytes frame, bool usesRemote)
    {
        var expanded = FrameCompression.Expand(frame.Memory.Span);
        var link = TakeApart(expanded ?? frame, usesRemote);
        expanded?.Release();
        frame.Release();
        return link;
    }

    private static ClusterOrigin? OriginIn(ReadOnlyMemory<byte> messages) =>
        MessageRun.TryNext(ref messages, out var kind, out var body) && kind == (byte)MessageKind.Origin
            ? ClusterOrigin.FromBytes(body.Span)
            : null;

    private static bool HasClock(ReadOnlyMemory<byte> messages)
    {
        while (!messages.IsEmpty && MessageRun.TryNext(ref messages, out var kind, out _))
        {
            if (kind == (byte)MessageKind.Clock) return true;
        }

        return false;
    }

    private PeerLink? TakeApart(PooledBytes frame, bool usesRemote)
    {
        var reader = new WireReader(frame.Memory.Span);
        var head = FrameHead.Read(ref reader);
        if (reader.Failed || head.To != self || head.From == self)
        {
            var reason = reader.Failed ? reader.Error.ToString() : $"it is for {head.To}";
            log.Debug("Ignored a frame that is not for this node: {Reason}", reason);
            return null;
        }

        var messages = frame.Memory[reader.Position..];
        if (Admit(head, messages) is not { } link || !links.Receive(link, head)) return null;
        link.UsesRemote = usesRemote;
        if (!link.Link.IsReachable && head.AckedIncarnation == incarnation) ReadClock(head, messages);
        links.Judge(link);

        // Messages for an earlier incarnation of this node must not be carried out by this one: some may be carried out only once.
        if (head.AckedIncarnation != incarnation) return link;
        while (!messages.IsEmpty && MessageRun.TryNext(ref messages, out var kind, out var body))
        {
            if (kind == (byte)MessageKind.Clock) state.Clock.Receive(head, body.Span, Now);
            else if (kind != MessageRun.Fragment || link.TakeFragment(body.Span, out kind, out body))
                Deliver(head.From, (MessageKind)kind, body);
            else if (!link.RefusedStart.IsEmpty) delivery.DeliverRefused((MessageKind)kind, link.RefusedStart);
        }

        delivery.EndFrame(head, frame);
        return link;
    }

    private void Deliver(NodeName from, MessageKind kind, ReadOnlyMemory<byte> body)
    {
        if (kind == MessageKind.Detection) links.Receive(from, body.Span);
        else delivery.Deliver(from, kind, body);
    }

    /// <summary>The link to the sender; null if this node does not read its frames.</summary>
    private PeerLink? Admit(in FrameHead head, ReadOnlyMemory<byte> messages)
    {
        if (!links.HasRoomFor(head.From))
        {
            log.Warning("Ignored a message from {Node}: too many nodes that are not in the ring have connected", head.From);
            return null;
        }

        if (state.View?.IsTooOld(head.From, head.Incarnation) == true)
        {
            delivery.Report(new LinkProtocol.OldMember(head.From));
            return null;
        }

        var link = links.To(head.From);
        if (head.Incarnation != link.Link.PeerIncarnation && !AdmitsProcess(head.From, messages)) return null;
        if (!link.IsOfSecondProcess(head)) return link;

        // Behind a closed link, the first process may have died unnoticed. The sender repeats its frame until that is known.
        if (link.IsOpen) delivery.Report(new LinkProtocol.SecondProcess(head.From, head.Address, link.Address!));
        links.KeepOpen(link);
        return null;
    }

    /// <summary>Heartbeats have the time of day, and until a link is open also the origin. Nodes before 0.4 send neither.</summary>
    private bool AdmitsProcess(NodeName from, ReadOnlyMemory<byte> messages)
    {
        var origin = OriginIn(messages);
        if (origin is not null || HasClock(messages) || state.Lineage.Own is null) return state.Lineage.Admits(origin);
        if (state.View?.Peers.GetValueOrDefault(from) is { Capabilities.IsTooOld: true }) delivery.Report(new LinkProtocol.OldMember(from));
        return false;
    }

    /// <summary>A node is ready once it reaches its peers. By then it must know whether its clock is wrong.</summary>
    private void ReadClock(in FrameHead head, ReadOnlyMemory<byte> messages)
    {
        while (!messages.IsEmpty && MessageRun.TryNext(ref messages, out var kind, out var body))
        {
            if (kind == (byte)MessageKind.Clock) state.Clock.Receive(head, body.Span, Now);
        }

        links.JudgeClock();
    }
}
