using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Cluster.Detection;

/// <summary>The detector of node a, whose links to b and c have opened once and are closed.</summary>
public sealed class FailureDetectorTests : IDetectorEffects
{
    private const long Incarnation = 100;
    private static readonly LinkTerms Terms = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(2), FramesInFlightMax: 8);
    private static readonly NodeName A = NodeName.Of("a");
    private static readonly NodeName B = NodeName.Of("b");
    private static readonly NodeName C = NodeName.Of("c");

    private readonly FailureDetector _detector;
    private readonly List<(NodeName Peer, bool IsReachable)> _reports = [];
    private readonly List<Rumour> _spread = [];
    private readonly List<NodeName> _disconnected = [];
    private TimeSpan _now;

    public FailureDetectorTests()
    {
        _detector = new FailureDetector(A, Incarnation, Terms, this, new Random(1));
        _detector.Learn([A, B, C], _now);
        Tick(Terms.TickInterval);
        Answer(B, Incarnation);
        Answer(C, Incarnation);
        _reports.Clear();
    }

    private Link LinkToB => _detector.LinkTo(B, _now);

    [Theory]
    [InlineData(1, 8)]
    [InlineData(2, 4)]
    [InlineData(4, 2)]
    [InlineData(40, 2)]
    public void More_confirmations_leave_a_suspect_less_time(int confirmations, int seconds)
    {
        Hear(new Rumour(B, Incarnation, confirmations));

        Run(TimeSpan.FromSeconds(seconds) - Terms.TickInterval);
        Assert.Equal(LinkPhase.Closed, LinkToB.Phase);
        Tick(Terms.TickInterval);

        Assert.Equal(LinkPhase.Opening, LinkToB.Phase);
        Assert.Empty(_reports);
    }

    [Fact]
    public void A_connection_that_is_ready_after_its_probe_has_failed_gets_a_new_probe()
    {
        _detector.TryUse(LinkToB, _now);
        while (LinkToB.IsReachable) Tick(Terms.TickInterval);
        Assert.Equal(LinkPhase.Closed, LinkToB.Phase);

        _detector.NoteConnection(LinkToB, _now);

        Assert.Equal(LinkPhase.Opening, LinkToB.Phase);
    }

    [Fact]
    public void The_time_in_which_this_node_was_stalled_does_not_count_against_a_suspect()
    {
        Hear(new Rumour(B, Incarnation, Confirmations: 4));

        Tick(TimeSpan.FromMinutes(1));

        Assert.DoesNotContain(LinkToB, _detector.Connected);
    }

    [Fact]
    public void After_its_own_pause_a_node_keeps_a_peer_that_has_closed_the_connection_and_answers_on_a_new_one()
    {
        var lastFrame = OpenForGood();

        _now += TimeSpan.FromMinutes(1);
        Acknowledge(lastFrame);
        Assert.False(LinkToB.HasRoom);
        _detector.Disconnected(LinkToB, _now);
        Tick(Terms.TickInterval);
        Acknowledge(LinkToB.NextHead(hasMessages: false, _now)!.Value);

        Assert.True(LinkToB.HasRoom);
        Assert.DoesNotContain((B, false), _reports);
    }

    [Fact]
    public void A_peer_that_died_during_the_pause_is_unreachable_when_it_refuses_a_connection()
    {
        OpenForGood();

        Tick(TimeSpan.FromMinutes(1));
        _detector.Refused(LinkToB, _now);

        Assert.Contains((B, false), _reports);
    }

    [Fact]
    public void A_node_that_pauses_again_and_again_still_finds_a_silent_peer()
    {
        OpenForGood();

        for (var pauses = 0; pauses < 8; pauses++)
        {
            Tick(TimeSpan.FromSeconds(10));
            Run(TimeSpan.FromSeconds(1));
        }

        Assert.Contains((B, false), _reports);
    }

    [Fact]
    public void A_refutation_ends_a_suspicion_whichever_comes_first()
    {
        Hear(new Rumour(B, Incarnation, Confirmations: 4), new Rumour(B, Incarnation + 1, Confirmations: 0));
        Hear(new Rumour(C, Incarnation + 1, Confirmations: 0), new Rumour(C, Incarnation, Confirmations: 4));

        Run(TimeSpan.FromSeconds(30));

        Assert.Empty(_reports);
        Assert.Equal([B, C], _disconnected.Order());
    }

    [Fact]
    public void A_node_refutes_each_suspicion_once()
    {
        Hear(new Rumour(A, Incarnation - 1, 4), new Rumour(A, Incarnation, 4), new Rumour(A, Incarnation, 2));

        Tick(Terms.TickInterval);

        Assert.Equal([new Rumour(A, Incarnation + 1, Confirmations: 0)], _spread);
    }

    [Fact]
    public void A_restart_behind_a_closed_link_is_reported_as_an_outage()
    {
        LinkToB.Probe(_now);

        Answer(B, Incarnation + 1);

        Assert.Equal([(B, false), (B, true)], _reports);
    }

    [Fact]
    public void A_connection_that_ends_early_is_tried_again_and_a_refusal_counts_at_once()
    {
        _detector.Disconnected(LinkToB, _now);
        Assert.Empty(_reports);

        _detector.Refused(LinkToB, _now);

        Assert.Equal([(B, false)], _reports);
    }

    [Fact]
    public void A_connection_that_the_peer_closes_as_idle_means_nothing()
    {
        Run(Terms.DisconnectAfter - Terms.TickInterval);

        _detector.Disconnected(LinkToB, _now);

        Assert.True(LinkToB is { IsReachable: true, IsResting: true });
    }

    [Fact]
    public void The_connection_to_a_fellow_outlives_its_link_until_they_share_no_partition()
    {
        _detector.Fellows = new HashSet<NodeName> { B };

        Run(2 * Terms.DisconnectAfter);
        Assert.Equal([C], _disconnected);
        Assert.True(LinkToB.IsResting);

        _detector.Fellows = new HashSet<NodeName>();
        Tick(Terms.TickInterval);
        Assert.Equal([C, B], _disconnected);
    }

    [Fact]
    public void The_connection_to_an_unreachable_fellow_is_closed()
    {
        _detector.Fellows = new HashSet<NodeName> { B };
        LinkToB.Probe(_now);

        Run(TimeSpan.FromMinutes(2));

        Assert.Contains(B, _disconnected);
    }

    [Fact]
    public void A_node_accuses_nobody_if_no_helper_replies()
    {
        LinkToB.Probe(_now);

        Run(TimeSpan.FromSeconds(10));

        Assert.Equal([(B, false)], _reports);
        Assert.Empty(_spread);
    }

    [Fact]
    public void A_short_outage_after_a_long_one_is_retried_at_once()
    {
        LinkToB.Probe(_now);
        Run(TimeSpan.FromMinutes(5));
        while (LinkToB.Phase != LinkPhase.Opening) Tick(Terms.TickInterval);
        Answer(B, Incarnation);

        _detector.Disconnected(LinkToB, _now);
        _detector.Refused(LinkToB, _now);
        Run(TimeSpan.FromSeconds(1));

        Assert.Equal(LinkPhase.Opening, LinkToB.Phase);
    }

    [Fact]
    public void The_binary_forms_never_change()
    {
        DetectorMessage[] messages =
        [
            new DetectorMessage.ProbeRequest(B), new DetectorMessage.ProbeResult(B, Answers: true),
            new DetectorMessage.Rumours([new Rumour(C, Epoch: 300, Confirmations: 4)]),
        ];
        string[] golden = ["01010162", "0102016201", "0103010163AC0204"];

        Assert.Equal(golden, messages.Select(HexOf));
        foreach (var hex in golden)
        {
            var bytes = Convert.FromHexString(hex);
            Assert.True(DetectorMessage.Form.TryRead(bytes, out var read, out _));
            Assert.Equal(hex, HexOf(read));
            Assert.False(DetectorMessage.Form.TryRead(bytes.AsSpan(..^1), out _, out _));
        }
    }

    void IDetectorEffects.Report(NodeName peer, bool isReachable) => _reports.Add((peer, isReachable));

    void IDetectorEffects.Send(NodeName to, DetectorMessage message)
    {
        // No helper replies.
    }

    void IDetectorEffects.Spread(DetectorMessage message) => _spread.AddRange(((DetectorMessage.Rumours)message).All);

    void IDetectorEffects.Disconnect(NodeName peer) => _disconnected.Add(peer);

    private static string HexOf(DetectorMessage message)
    {
        var writer = new WireWriter();
        DetectorMessage.Form.Write(writer, message);
        return Convert.ToHexString(writer.Written);
    }

    private void Hear(params Rumour[] rumours) => _detector.Receive(C, new DetectorMessage.Rumours(rumours), _now);

    /// <summary>A peer answers the probe of its link, which then closes.</summary>
    private void Answer(NodeName peer, long incarnation)
    {
        var link = _detector.LinkTo(peer, _now);
        var probe = link.NextHead(hasMessages: false, _now)!.Value;
        _detector.Receive(link, new LinkHead(LinkSignal.Closed, incarnation, 0, Incarnation, probe.Sequence, _now, _now), _now);
        _detector.Judge(link, _now);
        link.NextHead(hasMessages: false, _now);
    }

    /// <summary>Makes the link to b permanent, and returns a frame with messages that is not acknowledged yet.</summary>
    private LinkHead OpenForGood()
    {
        _detector.Learn([], _now);
        Acknowledge(LinkToB.NextHead(hasMessages: false, _now)!.Value);
        return LinkToB.NextHead(hasMessages: true, _now)!.Value;
    }

    private void Acknowledge(LinkHead frame)
    {
        _detector.Receive(LinkToB, new LinkHead(LinkSignal.Permanent, Incarnation, 0, Incarnation, frame.Sequence, _now, _now), _now);
        _detector.Judge(LinkToB, _now);
    }

    private void Run(TimeSpan time)
    {
        for (var end = _now + time; _now < end;) Tick(Terms.TickInterval);
    }

    /// <summary>The time of day stands still, so no further member's turn comes.</summary>
    private void Tick(TimeSpan step)
    {
        _now += step;
        _detector.Tick(_now, DateTimeOffset.UnixEpoch);
    }
}
