using System.Diagnostics.Metrics;
using GossipCluster.Actors.Telemetry;

namespace GossipCluster.Actors.Links;

/// <summary>Metrics of the links. The links actor publishes them with each heartbeat; any thread may read them.</summary>
internal sealed class LinkMetrics : IDisposable
{
    private static readonly Meter Meter = new("GossipCluster.Links");
    private static readonly Sources<LinkMetrics> Links = new();

    /// <summary>Connections that were reset because nothing arrived over them.</summary>
    public static readonly Tally Resets = new(Meter, "gossipcluster.links.resets", "{reset}", "Times that the connections to a peer were reset, because they were open and nothing arrived.");

    private volatile IReadOnlyList<LinkCounts> _peers = [];
    private volatile IReadOnlyList<RegionBytes> _regions = [];
    private double _clockAhead;

    static LinkMetrics()
    {
        Meter.CreateObservableGauge("gossipcluster.links.reachable", () => Each(peer => peer.IsReachable ? 1L : 0), "{peer}", "1 where the peer is reachable by link.");
        Meter.CreateObservableGauge(
            "gossipcluster.links.open", () => Links.Many<long>(links => [new(links._peers.Count(peer => peer.IsOpen))]), "{link}",
            "Links that send heartbeats. In a large ring, links close while they are not used.");
        Meter.CreateObservableGauge("gossipcluster.links.direct", () => Each(peer => peer.IsDirect ? 1L : 0), "{peer}", "1 where frames from the peer arrive on a direct connection, and not through Akka.Remote.");
        Meter.CreateObservableGauge(
            "gossipcluster.links.round_trip", () => Each(peer => peer.RoundTrip.TotalSeconds), "s", "From this node to the peer and back, smoothed over about ten frames. It includes the time in both mailboxes.");
        Meter.CreateObservableGauge("gossipcluster.links.waiting", () => Each(peer => peer.BytesWaiting), "By", "Bytes that are waiting to be sent.");
        Meter.CreateObservableCounter(
            "gossipcluster.links.dropped", () => Each(peer => peer.BytesDropped), "By", "Bytes that were dropped, because the peer was unreachable or its queue was full. Repaired later.");
        Meter.CreateObservableCounter("gossipcluster.links.frames.lost", () => Each(peer => peer.FramesLost), "{frame}", "Frames that the peer did not acknowledge in time.");
        Meter.CreateObservableCounter("gossipcluster.regions.sent", SentToRegions, "By", "Bytes that the links sent to another region.");
        Meter.CreateObservableGauge(
            "gossipcluster.clock.error", () => Links.Many<double>(links => [new(Volatile.Read(ref links._clockAhead))]), "s",
            "How far the machine's clock is ahead, while the node uses the time of the cluster instead; otherwise 0.");
    }

    public LinkMetrics() => Links.Add(this);

    public void Publish(IReadOnlyList<LinkCounts> peers, IReadOnlyList<RegionBytes> regions, TimeSpan? clockAhead)
    {
        _peers = peers;
        _regions = regions;
        Volatile.Write(ref _clockAhead, clockAhead?.TotalSeconds ?? 0);
    }

    public void Dispose() => Links.Remove(this);

    private static IEnumerable<Measurement<long>> SentToRegions() => Links.Many(links =>
        links._regions.Select(sent => new Measurement<long>(sent.Bytes, new("from", sent.From), new("region", sent.Region))));

    private static IEnumerable<Measurement<T>> Each<T>(Func<LinkCounts, T> value)
        where T : struct =>
        Links.Many(links => links._peers.Select(peer => new Measurement<T>(value(peer), new KeyValuePair<string, object?>("peer", peer.Peer))));
}

/// <summary>One link at the last heartbeat.</summary>
internal readonly record struct LinkCounts(
    string Peer, bool IsReachable, bool IsDirect, TimeSpan RoundTrip, long BytesWaiting, long BytesDropped, long FramesLost)
{
    public bool IsOpen { get; init; }
}
