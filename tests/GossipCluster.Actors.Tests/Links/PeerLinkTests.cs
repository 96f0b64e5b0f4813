using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Tests.Links;

public sealed class PeerLinkTests
{
    private static readonly NodeName A = NodeName.Of("a");
    private static readonly NodeName B = NodeName.Of("b");
    private static readonly LinkOptions Options = new() { FrameBytesMax = 16 << 10, FramesInFlightMax = 4, QueueBytesMax = 1 << 20, MessageBytesMax = 1 << 20 };
    private readonly WireWriter _frame = new();
    private TimeSpan _now;

    [Fact]
    public void A_node_is_reachable_while_frames_arrive_in_both_directions()
    {
        var (a, b) = Pair();

        Assert.False(a.Link.IsReachable);
        Exchange(b, a);
        Assert.False(Judge(a));
        Exchange(a, b);
        Assert.True(Judge(b));
        Exchange(b, a);
        Assert.True(Judge(a));
        Assert.True(a.Link.IsReachable && b.Link.IsReachable);

        _now += Options.SilenceMax + TimeSpan.FromMilliseconds(1);
        Assert.True(Judge(a));
        Assert.False(a.Link.IsReachable);
    }

    [Fact]
    public void The_first_frame_of_a_peer_is_answered_at_once()
    {
        var (a, b) = Pair();
        Assert.Single(FramesOf(a));
        Assert.Empty(FramesOf(a));

        Exchange(b, a);

        Assert.Equal(2, Head(Assert.Single(FramesOf(a))).AckedIncarnation);
        Assert.Empty(FramesOf(a));
    }

    [Fact]
    public void A_peer_that_sends_but_never_receives_is_never_reachable()
    {
        var (a, b) = Pair();
        for (var i = 0; i < 20; i++)
        {
            _now += Options.HeartbeatInterval;
            FramesOf(a);
            Exchange(b, a);
            Assert.False(Judge(a));
        }
    }

    [Slow]
    [Fact]
    public void Messages_of_any_size_arrive_whole_and_in_order_in_each_lane()
    {
        var (a, b) = Connected();
        var random = new Random(1);
        List<byte[]> sent = [.. Enumerable.Range(0, 60).Select(i => Bytes(random, i % 7 == 0 ? random.Next(10_000, 90_000) : random.Next(0, 300)))];
        var foreground = sent.Where((_, i) => i % 3 != 0).ToList();
        foreach (var (body, i) in sent.Select((body, i) => (body, i)))
        {
            Assert.True(a.Enqueue(i % 3 == 0 ? Lane.Background : Lane.Foreground, Run(i % 3 == 0 ? MessageKind.Metadata : MessageKind.Replica, body)));
        }

        var got = new List<(MessageKind Kind, byte[] Body)>();
        for (var round = 0; round < 500 && a.BytesWaiting > 0; round++)
        {
            Exchange(a, b, got);
            Exchange(b, a);
            _now += TimeSpan.FromMilliseconds(600);
            Judge(a);
            Judge(b);
        }

        Exchange(a, b, got);
        Assert.Equal(foreground, got.Where(envelope => envelope.Kind == MessageKind.Replica).Select(envelope => envelope.Body));
        Assert.Equal(sent.Where((_, i) => i % 3 == 0), got.Where(envelope => envelope.Kind == MessageKind.Metadata).Select(envelope => envelope.Body));
        Assert.Equal(0, a.BytesDropped);
    }

    [Fact]
    public void A_run_is_released_when_its_last_bytes_are_in_a_frame()
    {
        var (a, b) = Connected();
        var random = new Random(1);
        byte[][] sent = [Bytes(random, 7_000), Bytes(random, 30_000), Bytes(random, 7_000), Bytes(random, 90_000)];
        var run = Run(MessageKind.Replica, sent);
        var got = new List<(MessageKind Kind, byte[] Body)>();
        a.Enqueue(Lane.Foreground, run);

        while (a.BytesWaiting > 0)
        {
            Assert.False(run.Memory.IsEmpty);
            Exchange(a, b, got);
            Exchange(b, a);
        }

        Assert.Equal(sent, got.Select(envelope => envelope.Body));
        Assert.Throws<ObjectDisposedException>(() => run.Memory);
    }

    [Fact]
    public void A_message_above_the_limit_is_dropped_and_reported_once_a_minute()
    {
        var (a, b) = Connected(Options with { MessageBytesMax = 50_000 });
        var got = new List<(MessageKind Kind, byte[] Body)>();

        Assert.Null(Told(50_000, after: TimeSpan.Zero));
        Assert.Equal(50_001, Told(50_001, after: TimeSpan.Zero));
        Assert.Null(Told(60_000, after: TimeSpan.Zero));
        Assert.Equal(70_000, Told(70_000, after: TimeSpan.FromMinutes(1)));
        Assert.Equal(50_000, Assert.Single(got).Body.Length);

        int? Told(int size, TimeSpan after)
        {
            _now += after;
            Exchange(b, a);
            a.Enqueue(Lane.Background, Run(MessageKind.Replica, new byte[size]));
            while (a.BytesWaiting > 0)
            {
                Exchange(a, b, got);
                _now += Options.HeartbeatInterval;
                Exchange(b, a);
            }

            return b.TooLarge(_now);
        }
    }

    [Fact]
    public void No_frame_is_larger_than_the_limit()
    {
        var (a, _) = Connected();
        var random = new Random(2);
        for (var i = 0; i < 30; i++) a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, Bytes(random, random.Next(1, 30_000))));

        while (a.TryNextFrame("akka.tcp://x@h:1", _now, _frame)) Assert.InRange(_frame.Length, 1, Options.FrameBytesMax);
    }

    [Fact]
    public void The_number_of_unacknowledged_frames_is_limited_and_acknowledgements_allow_more()
    {
        var (a, b) = Connected();
        for (var i = 0; i < 100; i++) a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, new byte[7_000]));

        var frames = FramesOf(a);
        Assert.Equal(Options.FramesInFlightMax, frames.Count);
        Assert.Empty(FramesOf(a));

        foreach (var frame in frames) Assert.True(Receive(b, Head(frame)));
        Exchange(b, a);
        Assert.Equal(Options.FramesInFlightMax, FramesOf(a).Count);
    }

    [Fact]
    public void A_peer_that_sends_but_does_not_receive_is_unreachable_until_it_acknowledges_a_heartbeat()
    {
        var (a, b) = Connected();
        for (var i = 0; i < 100; i++) a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, new byte[7_000]));
        Assert.Equal(Options.FramesInFlightMax, FramesOf(a).Count);

        // What a sends is lost, and what b sends arrives.
        for (var i = 0; i < 10; i++)
        {
            _now += TimeSpan.FromMilliseconds(600);
            Exchange(b, a);
            Judge(a);
            FramesOf(a);
        }

        Assert.True(a.Link.FramesLost >= Options.FramesInFlightMax);
        Assert.False(a.Link.IsReachable);

        _now += TimeSpan.FromMilliseconds(600);
        Exchange(a, b);
        _now += TimeSpan.FromMilliseconds(600);
        Exchange(b, a);
        Assert.True(Judge(a));
        Assert.True(a.Link.IsReachable);
        a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, new byte[7_000]));
        Assert.Single(FramesOf(a), frame => Head(frame).Sequence > 0);
    }

    [Fact]
    public void A_late_acknowledgement_shows_that_the_peer_receives()
    {
        var (a, b) = Connected();
        for (var i = 0; i < 4; i++) a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, new byte[7_000]));
        var late = FramesOf(a);
        for (var i = 0; i < 5; i++)
        {
            _now += TimeSpan.FromMilliseconds(600);
            Exchange(b, a);
            Judge(a);
            FramesOf(a);
        }

        Assert.False(a.Link.IsReachable);
        foreach (var frame in late) Assert.True(Receive(b, Head(frame)));
        _now += TimeSpan.FromMilliseconds(600);
        Exchange(b, a);

        Assert.True(Judge(a));
        Assert.True(a.Link.IsReachable);
    }

    [Fact]
    public void A_peer_that_acknowledges_slowly_stays_reachable()
    {
        var (a, b) = Connected();
        for (var i = 0; i < 100; i++) a.Enqueue(Lane.Foreground, Run(MessageKind.Replica, new byte[7_000]));
        var route = new Queue<byte[]>(FramesOf(a));

        for (var i = 0; i < 20; i++)
        {
            _now += Options.SilenceMax - TimeSpan.FromMilliseconds(100);
            if (route.TryDequeue(out var frame)) Assert.True(Receive(b, Head(frame)));
            Exchange(b, a);
            Assert.False(Judge(a));
            foreach (var next in FramesOf(a)) route.Enqueue(next);
        }

        Assert.Equal(0, a.Link.FramesLost);
    }

    [Fact]
    public void A_full_queue_refuses_messages_and_counts_their_bytes()
    {
        var (a, _) = Connected();
        var run = Run(MessageKind.Replica, new byte[200_000]);
        while (a.Enqueue(Lane.Foreground, run)) Assert.InRange(a.BytesWaiting, 0, Options.QueueBytesMax);

        Assert.Equal(run.Memory.Length, a.BytesDropped);
    }

    [Fact]
    public void Frames_of_an_earlier_incarnation_are_ignored_and_a_new_one_starts_afresh()
    {
        var (a, _) = Connected();
        var reborn = NewLink(B, A, incarnation: 9, Options);
        reborn.Locate(1, "akka.tcp://x@a:1");
        Assert.True(reborn.TryNextFrame("akka.tcp://x@b:2", _now, _frame));
        Assert.True(Receive(a, Head(_frame.ToArray())));

        Assert.Equal("akka.tcp://x@b:2", a.Address);
        Assert.False(Receive(a, new FrameHead(B, A, 2, 5, 1, 0, _now, _now, "akka.tcp://x@b:1")));
        Assert.Equal("akka.tcp://x@b:2", a.Address);
    }

    [Theory(DisplayName = "The estimate of how far the sender's clock is ahead may be too high by the time of two frames, and is never too low")]
    [InlineData(0, 0, 0)]
    [InlineData(3_600, 0.001, 0.002)]
    [InlineData(-3_600, 0.4, 0)]
    [InlineData(-3_600, 0, 20)]
    public void How_far_a_clock_is_ahead(double ahead, double wayThere, double wayBack)
    {
        var (a, b) = Pair();
        var (start, offset) = (TimeSpan.FromSeconds(10_000), TimeSpan.FromSeconds(ahead));
        _now = start;
        var fromB = Assert.Single(FramesOf(b));
        _now = start + offset + TimeSpan.FromSeconds(wayThere);
        Assert.True(Receive(a, Head(fromB)));
        _now += TimeSpan.FromSeconds(0.3);
        var fromA = Head(Assert.Single(FramesOf(a)));

        var told = fromA.SentAt - fromA.SentAtThere;
        Assert.Equal(ahead + wayThere, told.TotalSeconds, tolerance: 2e-6);

        // A frame that took long to arrive still shows its true age.
        var arrived = _now - offset + TimeSpan.FromSeconds(wayBack);
        Assert.InRange((arrived + told - _now).TotalSeconds, wayBack, wayBack + wayThere + 2e-6);
    }

    [Fact]
    public void A_round_trip_does_not_include_the_time_that_the_peer_took_to_answer()
    {
        var (a, b) = Connected();
        for (var i = 0; i < 60; i++)
        {
            _now += Options.HeartbeatInterval;
            var there = Assert.Single(FramesOf(a));
            _now += TimeSpan.FromMilliseconds(20);
            Assert.True(Receive(b, Head(there)));
            _now += Options.HeartbeatInterval;
            var back = Assert.Single(FramesOf(b));
            _now += TimeSpan.FromMilliseconds(10);
            Assert.True(Receive(a, Head(back)));
        }

        Assert.Equal(30, a.Link.RoundTrip.TotalMilliseconds, tolerance: 0.1);
    }

    [Fact]
    public void The_age_of_frames_is_unknown_before_the_first_frame_of_an_incarnation()
    {
        var (a, _) = Pair();
        _now = TimeSpan.FromSeconds(5);
        Assert.Equal(TimeSpan.Zero, Head(Assert.Single(FramesOf(a))).SentAtThere);
    }

    [Fact]
    public void A_frame_that_was_overtaken_on_another_connection_is_ignored()
    {
        var (a, b) = Connected();
        _now += Options.HeartbeatInterval;
        var earlier = Assert.Single(FramesOf(a));
        _now += Options.HeartbeatInterval;
        Exchange(a, b);

        Assert.False(Receive(b, Head(earlier)));
    }

    [Fact]
    public void A_frame_without_an_address_keeps_the_known_one()
    {
        var (a, _) = Connected();

        Assert.True(Receive(a, new FrameHead(B, A, 2, 0, 1, 0, _now, _now, string.Empty)));

        Assert.Equal("akka.tcp://x@b:1", a.Address);
    }

    private (PeerLink A, PeerLink B) Pair(LinkOptions? optionsOfB = null)
    {
        var (a, b) = (NewLink(A, B, incarnation: 1, Options), NewLink(B, A, incarnation: 2, optionsOfB ?? Options));
        a.Locate(2, "akka.tcp://x@b:1");
        b.Locate(1, "akka.tcp://x@a:1");
        return (a, b);
    }

    private (PeerLink A, PeerLink B) Connected(LinkOptions? optionsOfB = null)
    {
        var (a, b) = Pair(optionsOfB);
        Exchange(a, b);
        Exchange(b, a);
        Judge(a);
        Judge(b);
        return (a, b);
    }

    private void Exchange(PeerLink from, PeerLink to, List<(MessageKind Kind, byte[] Body)>? got = null)
    {
        foreach (var frame in FramesOf(from))
        {
            var reader = new WireReader(frame);
            Assert.True(Receive(to, FrameHead.Read(ref reader)));
            var rest = frame.AsMemory(reader.Position);
            ReadOnlyMemory<byte> messageRun = rest;
            while (!messageRun.IsEmpty)
            {
                Assert.True(MessageRun.TryNext(ref messageRun, out var kind, out var body));
                if (kind != MessageRun.Fragment || to.TakeFragment(body.Span, out kind, out body)) got?.Add(((MessageKind)kind, body.ToArray()));
            }
        }
    }

    private List<byte[]> FramesOf(PeerLink link)
    {
        var frames = new List<byte[]>();
        while (link.TryNextFrame($"akka.tcp://x@{(link.Peer == B ? "a" : "b")}:1", _now, _frame)) frames.Add(_frame.ToArray());
        return frames;
    }

    private bool Receive(PeerLink link, FrameHead head)
    {
        if (!link.Link.Receive(head.OfLink, _now)) return false;
        link.Accept(head);
        return true;
    }

    private bool Judge(PeerLink link) => DropIfLost(link, link.Link.Judge(_now));

    private bool Break(PeerLink link) => DropIfLost(link, link.Link.Break(_now));

    private static bool DropIfLost(PeerLink link, bool hasChanged)
    {
        if (hasChanged && !link.Link.IsReachable) link.DropWaiting();
        return hasChanged;
    }

    private static PeerLink NewLink(NodeName self, NodeName peer, long incarnation, LinkOptions options)
    {
        var link = new Link(peer, incarnation, options.Terms, new LocalHealth(options.Terms));
        link.Probe(TimeSpan.Zero);
        return new PeerLink(self, link, options, new ReassemblyRoom(1 << 30));
    }

    private static FrameHead Head(byte[] frame)
    {
        var reader = new WireReader(frame);
        return FrameHead.Read(ref reader);
    }

    private static PooledBytes Run(MessageKind kind, params byte[][] bodies)
    {
        var run = new PooledBytes();
        foreach (var body in bodies) MessageRun.Write(run.Writer, kind, body);
        return run;
    }

    private static byte[] Bytes(Random random, int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }
}
