using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Links;

/// <summary>Sends frames through Akka.Remote, and resets those of its connections that are open but carry nothing.</summary>
/// <remarks>
/// Akka.Remote 1.5.74 can keep such a connection (<c>EndpointManager.HandleInboundAssociation</c>). After a late handshake, it stops
/// reading the working connection forever (<c>LateHandshakeSpec</c>). It writes to a half-open connection, or to the former process of a
/// restarted node, for 20 to 24 s (<c>HalfOpenTests</c>). A faster failure detector misses the first case, and
/// <c>use-passive-connections = off</c> misses restarts.
/// <para>
/// After a pause or split of more than 5 s, reconnecting takes up to 4 s. Akka.Remote does not say which of two connections has closed, so
/// a working link can count as broken for 500 ms.
/// </para>
/// </remarks>
internal sealed class RemoteConnections
{
    private readonly IActorRef _self;
    private readonly ILoggingAdapter _log;
    private readonly IRemoteActorRefProvider _provider;
    private readonly Dictionary<NodeName, (string Address, IActorRef Ref)> _remotes = [];

    public RemoteConnections(IActorContext context, IFrameTransport? transport, TimeSpan resetAfter, ILoggingAdapter log)
    {
        _self = context.Self;
        _log = log;
        _provider = (IRemoteActorRefProvider)((ExtendedActorSystem)context.System).Provider;
        OwnAddress = _provider.DefaultAddress.ToString();
        Silent = new SilentConnections(resetAfter) { IsOpening = address => transport?.IsAssociating(address) == true };
    }

    public string OwnAddress { get; }

    public SilentConnections Silent { get; }

    private static TimeSpan Now => NodeClock.Now;

    public void Send(PeerLink link, byte[] frame) => RemoteOf(link).Tell(new LinkFrame(frame), _self);

    /// <summary>While the frames of a link use a direct connection, only probes show whether Akka.Remote still works.</summary>
    /// <remarks>
    /// After a failure, they also make it connect again at once. Links that open on demand send none, because Akka.Remote never closes an
    /// idle connection.
    /// </remarks>
    public void Check(PeerLink link, string address, bool isDirect)
    {
        if (!link.Link.StaysOpen) return;
        if ((isDirect || !link.UsesRemote) && link.Probe.Next(Now) is { } probe) Send(link, probe);
        if (Silent.MustReset(address, isDirect ? link.Probe.Works(Now) : link.Link.IsReachable, Now)) Reset(address);
    }

    public void ResetUnanswered()
    {
        foreach (var address in Silent.Unanswered(Now)) Reset(address);
    }

    public void ReportReset(string address)
    {
        _log.Info("{Address} is connected but sends nothing: its connections are reset", address);
        LinkMetrics.Resets.Add(1);
    }

    /// <summary>Akka.Remote closes the connections to the address, and connects again after <c>retry-gate-closed-for</c>.</summary>
    private void Reset(string address)
    {
        ReportReset(address);

        // A quarantine without a uid excludes nobody.
        _provider.Quarantine(Address.Parse(address), uid: null);
    }

    private IActorRef RemoteOf(PeerLink link)
    {
        var address = link.Address!;
        if (_remotes.TryGetValue(link.Peer, out var known) && known.Address == address) return known.Ref;
        var remote = _provider.ResolveActorRef($"{address}{_self.Path.ToStringWithoutAddress()}");
        _remotes[link.Peer] = (address, remote);
        return remote;
    }
}
