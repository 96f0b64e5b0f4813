using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;

namespace GossipCluster.Core.Tests.Cluster.Detection;

/// <summary>A link that opens on demand.</summary>
public sealed class LinkTests
{
    private static readonly LinkTerms Terms = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(2), FramesInFlightMax: 8);

    private readonly Link _a = new(NodeName.Of("b"), incarnation: 1, Terms, new LocalHealth(Terms)) { IsPermanent = false };
    private readonly Link _b = new(NodeName.Of("a"), incarnation: 2, Terms, new LocalHealth(Terms)) { IsPermanent = false };
    private TimeSpan _now = TimeSpan.FromSeconds(1);

    public LinkTests()
    {
        _a.Probe(_now);
        Talk();
    }

    [Fact]
    public void A_probe_takes_four_frames_and_leaves_both_ends_reachable_and_closed()
    {
        Assert.Empty(Run(seconds: 60));

        _a.Probe(_now);

        Assert.Equal([LinkSignal.Asking, LinkSignal.Asking, LinkSignal.Idle, LinkSignal.Closed], Talk());
        Assert.True(_a is { IsReachable: true, IsResting: true } && _b is { IsReachable: true, IsResting: true });
    }

    [Fact]
    public void Messages_wait_for_an_answer_and_heartbeats_end_soon_after_them()
    {
        _a.Use(_now);
        Assert.False(_a.HasRoom);
        Talk();
        Assert.True(_a.HasRoom);

        Assert.Contains(LinkSignal.Busy, Run(seconds: 2));
        Assert.Equal(LinkSignal.Closed, Run(seconds: 2)[^1]);
        Assert.Empty(Run(seconds: 60));
    }

    [Fact]
    public void A_released_link_closes_with_its_next_heartbeat()
    {
        _a.Use(_now);
        Talk();

        _a.Release();

        Assert.Equal([LinkSignal.Idle, LinkSignal.Closed], Run(seconds: 60));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2.75)]
    public void A_peer_that_hangs_after_a_message_is_unreachable_after_two_seconds(double secondsUntilHang)
    {
        _a.Use(_now);
        Run(secondsUntilHang);
        var hungAt = _now;

        while (_a.IsReachable && _now < hungAt + (2 * Terms.SilenceMax))
        {
            _a.NextHead(hasMessages: false, _now);
            _now += Terms.TickInterval;
            _a.Judge(_now);
        }

        Assert.InRange((_now - hungAt).TotalSeconds, 1.5, 2.25);
    }

    [Fact]
    public void A_peer_that_sends_but_does_not_receive_is_not_reachable()
    {
        _b.Break(_now);

        for (var probe = 0; probe < 20; probe++)
        {
            _now += Terms.TickInterval;
            _a.Judge(_now);
            _a.Probe(_now);
            if (_a.NextHead(hasMessages: false, _now) is { } head) _b.Receive(head, _now);
            Assert.False(_b.Judge(_now));
            _b.NextHead(hasMessages: false, _now);
        }
    }

    [Fact]
    public void A_lost_last_frame_is_sent_again()
    {
        _a.Probe(_now);
        Pass(_a, _b);
        Pass(_b, _a);
        Pass(_a, _b);
        Assert.Equal(LinkSignal.Closed, _b.NextHead(hasMessages: false, _now)!.Value.Signal);

        Run(seconds: 5);

        Assert.True(_a is { IsReachable: true, IsResting: true } && _b is { IsReachable: true, IsResting: true });
    }

    [Fact]
    public void One_permanent_end_keeps_the_link_open()
    {
        _b.IsPermanent = true;
        _b.Probe(_now);

        Run(seconds: 60);

        Assert.True(_a is { Phase: LinkPhase.Open, StaysOpen: true } && _b.Phase == LinkPhase.Open);
    }

    private List<LinkSignal> Run(double seconds)
    {
        List<LinkSignal> signals = [];
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end;)
        {
            signals.AddRange(Talk());
            _now += Terms.TickInterval;
            Assert.False(_a.Judge(_now) && !_a.IsReachable);
            Assert.False(_b.Judge(_now) && !_b.IsReachable);
        }

        return signals;
    }

    /// <summary>Passes frames in both directions until none is due.</summary>
    private List<LinkSignal> Talk()
    {
        List<LinkSignal> signals = [];
        for (var before = -1; before < signals.Count;)
        {
            before = signals.Count;
            if (Pass(_a, _b) is { } ofA) signals.Add(ofA);
            if (Pass(_b, _a) is { } ofB) signals.Add(ofB);
        }

        return signals;
    }

    private LinkSignal? Pass(Link from, Link to)
    {
        if (from.NextHead(hasMessages: false, _now) is not { } head) return null;
        to.Receive(head, _now);
        to.Judge(_now);
        return head.Signal;
    }
}
