using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The links of a <see cref="LargeNode"/>: the real failure detector, with frames that carry objects.</summary>
/// <remarks>A node that is away never refuses a connection, so only silence shows its failure. That is the slowest case.</remarks>
internal sealed class LargeLinks : IDetectorEffects
{
    public static readonly LinkTerms Terms = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(2), FramesInFlightMax: 8);

    private readonly LargeCluster _cluster;
    private readonly LargeNode _node;
    private readonly FailureDetector _detector;
    private readonly Dictionary<NodeName, List<Action<LargeNode>>> _waiting = [];
    private readonly HashSet<Link> _unflushed = [];

    public LargeLinks(LargeCluster cluster, LargeNode node, long incarnation)
    {
        _cluster = cluster;
        _node = node;
        _detector = new FailureDetector(node.Name, incarnation, Terms, this, cluster.NewRandom()) { Rules = cluster.Plan.Detector };
        cluster.Every(Terms.TickInterval, Tick);
    }

    public HashSet<NodeName> Reachable { get; } = [];

    public int OpenCount => _detector.Connected.Count(link => link.Phase != LinkPhase.Closed);

    private TimeSpan Now => _cluster.Now;

    public void Learn(IReadOnlyList<NodeName> members)
    {
        _detector.Learn(members.Count > _cluster.Plan.MeshMembersMax ? members : [], Now);
        foreach (var member in members.Where(member => member != _node.Name)) _detector.LinkTo(member, Now);
        FlushAll();
    }

    /// <summary><paramref name="deliver"/> runs on the receiver.</summary>
    public void Send(NodeName to, object message, Action<LargeNode> deliver)
    {
        var link = _detector.LinkTo(to, Now);
        if (!_detector.TryUse(link, Now)) return;
        _cluster.Traffic?.Add(_node.Name, message);
        if (_waiting.TryGetValue(to, out var waiting)) waiting.Add(deliver);
        else _waiting.Add(to, [deliver]);
        FlushSoon(link);
    }

    public bool IsOpenTo(NodeName peer) => _detector.LinkTo(peer, Now).Phase != LinkPhase.Closed;

    public void NoteRequests() => _detector.NoteRequests(until: Now + TimeSpan.FromMilliseconds(400));

    public void Receive(NodeName from, in LinkHead head, List<Action<LargeNode>>? messages)
    {
        var link = _detector.LinkTo(from, Now);
        if (!_detector.Receive(link, head, Now)) return;
        _detector.Judge(link, Now);
        foreach (var deliver in messages ?? []) deliver(_node);
        if (messages is null) Flush(link);
        else FlushSoon(link);
    }

    public void Receive(NodeName from, DetectorMessage message)
    {
        var before = _detector.Connected.Count;
        _detector.Receive(from, message, Now);
        if (_detector.Connected.Count != before || message is DetectorMessage.ProbeRequest) FlushAll();
    }

    public void Report(NodeName peer, bool isReachable)
    {
        if (isReachable) Reachable.Add(peer);
        else Reachable.Remove(peer);
        if (!isReachable) _waiting.Remove(peer);
        _cluster.After(TimeSpan.Zero, () => _node.SeeReachability(peer, isReachable));
    }

    public void Send(NodeName to, DetectorMessage message) => Send(to, message, node => node.Links.Receive(_node.Name, message));

    public void Spread(DetectorMessage message) => _cluster.After(TimeSpan.Zero, () => _node.Gossip.Publish(message));

    public void Disconnect(NodeName peer)
    {
        // Frames need no connection here.
    }

    private void Tick()
    {
        if (_node.IsAway) return;
        _detector.Tick(Now, _cluster.WallClock);
        foreach (var link in _detector.Connected) Flush(link);
    }

    private void FlushAll()
    {
        foreach (var link in _detector.Connected.Where(link => link.Phase == LinkPhase.Opening)) FlushSoon(link);
    }

    private void FlushSoon(Link link)
    {
        if (_unflushed.Count == 0) _cluster.After(TimeSpan.Zero, FlushUnflushed);
        _unflushed.Add(link);
    }

    private void FlushUnflushed()
    {
        foreach (var link in _unflushed) Flush(link);
        _unflushed.Clear();
    }

    private void Flush(Link link)
    {
        if (link.IsResting) return;
        List<Action<LargeNode>>? messages = null;
        if (link.HasRoom) _waiting.Remove(link.Peer, out messages);
        if (link.NextHead(hasMessages: messages is not null, Now) is { } head) _cluster.Send(_node, link.Peer, head, messages);
    }
}
