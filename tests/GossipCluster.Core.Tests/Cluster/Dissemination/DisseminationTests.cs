using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Core.Tests.Cluster.Dissemination;

public sealed class DisseminationTests
{
    private static readonly PeerId A = new(NodeName.Of("a"), 5);
    private static readonly PeerId B = new(NodeName.Of("b"), 1);
    private static readonly PeerId C = new(NodeName.Of("c"), 1);
    private static readonly MemberList Members = MemberList.Of([A, B, C]);

    public static TheoryData<DisseminationRoute> Routes => [.. Enum.GetValues<DisseminationRoute>()];

    [Fact]
    public void Direct_sends_to_each_other_member()
    {
        var a = Create(DisseminationRoute.Direct, A);

        var sent = Sent<DisseminationMessage.Gossip>(a.Publish("x"u8.ToArray(), Seconds(0)));

        Assert.Equal([B, C], sent.Select(send => send.To));
        Assert.All(sent, send => Assert.Equal(new MessageId(A, 1), send.Message.Id));
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public void A_lost_message_is_delivered_by_a_digest(DisseminationRoute route)
    {
        var (a, b) = (Create(route, A), Create(route, B));
        a.Publish("x"u8.ToArray(), Seconds(0));

        var digest = new DisseminationMessage.Digest([], Seconds(60), WantsAnswer: true);
        var answer = Assert.Single(Sent<DisseminationMessage.Gossip>(a.Receive(new DisseminationEnvelope(B, A, digest), Seconds(2))));
        var delivered = b.Receive(new DisseminationEnvelope(A, B, answer.Message), Seconds(2));

        Assert.Equal("x"u8.ToArray(), Assert.Single(delivered.OfType<DisseminationEffect.Deliver>()).Payload.ToArray());
        Assert.Equal(1, b.Counters.DeliveredByExchange);
        Assert.DoesNotContain(b.Receive(new DisseminationEnvelope(A, B, answer.Message), Seconds(2)), effect => effect is DisseminationEffect.Deliver);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public void A_digest_with_unknown_messages_is_answered_with_a_digest(DisseminationRoute route)
    {
        var a = Create(route, A);
        var digest = new DisseminationMessage.Digest([new MessageId(B, 1)], Seconds(60), WantsAnswer: true);

        Assert.False(Assert.Single(Sent<DisseminationMessage.Digest>(a.Receive(new DisseminationEnvelope(B, A, digest), Seconds(2)))).Message.WantsAnswer);
        Assert.Empty(a.Receive(new DisseminationEnvelope(B, A, digest with { WantsAnswer = false }), Seconds(2)));
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public void Messages_from_or_to_an_earlier_incarnation_are_dropped(DisseminationRoute route)
    {
        var a = Create(route, A);
        a.Learn(MemberList.Of([A, B with { Epoch = 2 }]), Seconds(0));
        var gossip = new DisseminationMessage.Gossip(new MessageId(B, 1), TimeSpan.Zero, IsFromDigest: false, default);

        Assert.Empty(a.Receive(new DisseminationEnvelope(B, A, gossip), Seconds(1)));
        Assert.Empty(a.Receive(new DisseminationEnvelope(B with { Epoch = 2 }, A with { Epoch = 4 }, gossip), Seconds(1)));
        Assert.Single(a.Receive(new DisseminationEnvelope(B with { Epoch = 2 }, A, gossip), Seconds(1)).OfType<DisseminationEffect.Deliver>());
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public void The_answer_to_a_digest_is_limited_in_bytes(DisseminationRoute route)
    {
        var a = Create(route, A);
        for (var number = 0; number < 5; number++) a.Publish(new byte[60 << 10], Seconds(0));
        var digest = new DisseminationMessage.Digest([], Seconds(60), WantsAnswer: false);

        Assert.Equal(4, Sent<DisseminationMessage.Gossip>(a.Receive(new DisseminationEnvelope(B, A, digest), Seconds(2))).Count);
        Assert.Equal(1, a.Counters.Dropped);
    }

    [Fact]
    public void A_node_asks_for_a_link_to_the_sender_of_a_message_that_its_tree_missed()
    {
        var a = Create(DisseminationRoute.Cooperative, A);
        a.Receive(new DisseminationEnvelope(B, A, new DisseminationMessage.NeighborAnswer(IsAccepted: true)), Seconds(1));
        var missed = new DisseminationMessage.Gossip(new MessageId(C, 1), Seconds(1), IsFromDigest: true, default);
        var far = new PeerId(NodeName.Of("far"), 1);

        Assert.Equal(far, Assert.Single(Sent<DisseminationMessage.Neighbor>(a.Receive(new DisseminationEnvelope(far, A, missed), Seconds(2))), send => send.Message.IsHigh).To);
        Assert.Empty(Sent<DisseminationMessage.Neighbor>(a.Receive(new DisseminationEnvelope(far, A, missed), Seconds(2))));
    }

    [Fact]
    public void The_automatic_route_follows_the_size_of_the_cluster()
    {
        var a = Create(DisseminationRoute.Auto, A);

        int[] sizes = [50, 51, 50, 200];

        Assert.Equal([false, true, false, true], sizes.Select(size => UsesTree(a, size)));
        Assert.False(UsesTree(a, 50));
        Assert.Equal(49, Sent<DisseminationMessage.Gossip>(a.Publish("x"u8.ToArray(), Seconds(0))).Count);
    }

    [Fact]
    public void The_automatic_route_sends_directly_until_the_node_has_a_neighbour()
    {
        var a = Create(DisseminationRoute.Auto, A);
        Assert.True(UsesTree(a, 60));

        Assert.Equal(59, Sent<DisseminationMessage.Gossip>(a.Publish("x"u8.ToArray(), Seconds(0))).Count);
    }

    [Fact]
    public void A_payload_above_the_bound_is_a_programming_error() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Create(DisseminationRoute.Direct, A).Publish(new byte[DisseminationWire.PayloadBytesMax + 1], Seconds(0)));

    private static bool UsesTree(Disseminator node, int members)
    {
        var others = Enumerable.Range(1, members - 1).Select(number => new PeerId(NodeName.Of($"n{number}"), 1));
        node.Learn(MemberList.Of(others.Append(node.Self)), TimeSpan.Zero);
        return node.IsCooperative;
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private static Disseminator Create(DisseminationRoute route, PeerId self)
    {
        var created = new Disseminator(route, self, Seconds(1), new Random(1));
        created.Learn(Members, TimeSpan.Zero);
        return created;
    }

    private static List<(PeerId To, T Message)> Sent<T>(IEnumerable<DisseminationEffect> effects) =>
        [.. effects.OfType<DisseminationEffect.Send>().Where(send => send.Message is T).Select(send => (send.To, (T)(object)send.Message))];
}
