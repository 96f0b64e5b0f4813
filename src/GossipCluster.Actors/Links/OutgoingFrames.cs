using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>Packs what waits on a link into frames, and sends them directly or through Akka.Remote.</summary>
internal sealed class OutgoingFrames(
    NodeName self, LinkOptions options, LinkState state, DirectConnections direct, RemoteConnections remote, RegionTraffic traffic)
{
    private readonly WireWriter _frame = new();
    private readonly WireWriter _compressed = new();

    private static TimeSpan Now => NodeClock.Now;

    public void Send(PeerLink link)
    {
        if (link.Address is not { } address || link.Link.IsResting) return;
        var connection = direct.To(address);
        if (connection is null && MayConnect(link))
        {
            direct.Connect(address, Now);

            // Frames that took Akka.Remote meanwhile would be overtaken and lost.
            if (!link.UsesRemote) return;
        }

        // The peer of an open link has received the address of this incarnation.
        var isDistant = IsInOtherRegion(link.Peer);
        while (link.TryNextFrame(isDistant && link.IsOpen ? string.Empty : remote.OwnAddress, Now, _frame))
        {
            if (!link.IsOpen && state.Lineage.Own is { } origin) MessageRun.Write(_frame, MessageKind.Origin, origin.ToBytes());
            var notices = state.Notices;
            var hasRoom = _frame.Length + notices.Bytes.Length + ClusterClock.MessageBytesMax <= options.FrameBytesMax;
            if (hasRoom && link.TakeNoticeTurn(notices.Version)) _frame.WriteBytes(notices.Bytes);
            if (hasRoom && link.TakeClockTurn(Now)) state.Clock.WriteTo(_frame, Now);
            var frame = isDistant ? FrameCompression.Compress(_frame.Written, _compressed) : _frame.Written;
            traffic.Add(link.Peer, frame.Length);
            if (connection is not null) connection.Send(frame);
            else remote.Send(link, frame.ToArray());
        }
    }

    private bool IsInOtherRegion(NodeName peer) =>
        state.View?.Ring is { Regions.Length: > 1 } ring
        && ring.Find(peer) is { } other && ring.Find(self) is { } own && other.Region != own.Region;

    private bool MayConnect(PeerLink link) => direct.HasTransport && state.View?.HasReported(link.Peer) == true;
}
