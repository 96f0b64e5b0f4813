using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;

namespace GossipCluster.Core.Tests.Cluster.Detection;

/// <summary>The detector of a node whose link to one peer is open. The peer then sends nothing more.</summary>
public sealed class LocalHealthTests : IDetectorEffects
{
    private static readonly LinkTerms Terms = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(2), FramesInFlightMax: 8);
    private static readonly NodeName Peer = NodeName.Of("b");

    private TimeSpan _now;
    private bool _isReachable;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_stalls_does_not_blame_its_peer(bool knowsOwnHealth)
    {
        var detector = Create(new DetectorRules { KnowsOwnHealth = knowsOwnHealth });

        Tick(detector, TimeSpan.FromSeconds(1.5));
        Tick(detector, TimeSpan.FromSeconds(1.5));

        Assert.Equal(knowsOwnHealth, _isReachable);
    }

    [Fact]
    public void A_node_that_is_always_late_still_notices_a_death()
    {
        var detector = Create(DetectorRules.Standard);

        Assert.Equal(TimeSpan.FromSeconds(8), TimeToNotice(detector, step: TimeSpan.FromSeconds(2)));
    }

    [Fact]
    public void A_node_that_is_punctual_again_waits_no_longer_than_before()
    {
        var detector = Create(DetectorRules.Standard);
        Tick(detector, TimeSpan.FromMinutes(1));
        for (var tick = 0; tick < 64; tick++) Tick(detector, Terms.TickInterval);
        Hear(detector);

        Assert.Equal(Terms.SilenceMax + Terms.TickInterval, TimeToNotice(detector, Terms.TickInterval));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(8, 8)]
    public void Only_several_slow_peers_make_a_node_doubt_itself(int peers, int slowness)
    {
        var health = new LocalHealth(Terms);

        for (var round = 0; round < 10; round++)
        {
            for (var peer = 0; peer < peers; peer++) health.NoteOpening(TimeSpan.FromSeconds(2), wasReachable: true);
            for (var tick = 0; tick < 8; tick++) health.NoteTick(Terms.TickInterval);
        }

        Assert.Equal(slowness, health.Slowness);
    }

    void IDetectorEffects.Report(NodeName peer, bool isReachable) => _isReachable = isReachable;

    void IDetectorEffects.Send(NodeName to, DetectorMessage message) => Assert.Fail("A full mesh has no indirect probes.");

    void IDetectorEffects.Spread(DetectorMessage message) => Assert.Fail("A full mesh has no rumours.");

    void IDetectorEffects.Disconnect(NodeName peer) => Assert.Fail("A full mesh keeps its connections.");

    private FailureDetector Create(DetectorRules rules)
    {
        var detector = new FailureDetector(NodeName.Of("a"), incarnation: 1, Terms, this, new Random(1)) { Rules = rules };
        Tick(detector, Terms.TickInterval);
        Hear(detector);
        return detector;
    }

    private void Hear(FailureDetector detector)
    {
        var link = detector.LinkTo(Peer, _now);
        detector.Receive(link, new LinkHead(LinkSignal.Permanent, 2, 0, 1, 0, _now, TimeSpan.Zero), _now);
        detector.Judge(link, _now);
        Assert.True(_isReachable);
    }

    private TimeSpan TimeToNotice(FailureDetector detector, TimeSpan step)
    {
        var start = _now;
        while (_isReachable && _now - start < TimeSpan.FromMinutes(1)) Tick(detector, step);
        return _now - start;
    }

    private void Tick(FailureDetector detector, TimeSpan step)
    {
        _now += step;
        detector.Tick(_now, DateTimeOffset.UnixEpoch);
    }
}
