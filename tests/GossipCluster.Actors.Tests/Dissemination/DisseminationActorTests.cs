using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Tests.Dissemination;

/// <summary>The dissemination actor, on links that deliver at once.</summary>
public sealed class DisseminationActorTests : TestKit
{
    private const long Start = 1_790_000_000_000;
    private static readonly NodeName[] Names = [.. Enumerable.Range(1, 12).Select(number => NodeName.Of(string.Create(System.Globalization.CultureInfo.InvariantCulture, $"n{number}")))];
    private readonly Dictionary<NodeName, IActorRef> _disseminators = [];
    private readonly Dictionary<NodeName, TestProbe> _listeners = [];

    public DisseminationActorTests()
        : base("akka { loglevel = ERROR, log-dead-letters = off }")
    {
    }

    [Slow]
    [Theory(DisplayName = "An update from any node reaches all others once, by each route")]
    [InlineData(DisseminationRoute.Auto)]
    [InlineData(DisseminationRoute.Direct)]
    [InlineData(DisseminationRoute.PubSub)]
    [InlineData(DisseminationRoute.Cooperative)]
    public async Task Updates_reach_all(DisseminationRoute route)
    {
        Begin(route);

        _disseminators[Names[4]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 7, 8 }));

        foreach (var name in Names.Where(name => name != Names[4]))
        {
            var received = await _listeners[name].ExpectMsgAsync<DisseminationProtocol.Received>(TimeSpan.FromSeconds(20));
            Assert.Equal((Names[4], UpdateKind.Load), (received.Origin, received.Kind));
            Assert.Equal([7, 8], received.Body.ToArray());
        }

        _disseminators[Names[0]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 9 }));
        foreach (var name in Names.Where(name => name != Names[0]))
            Assert.Equal([9], (await _listeners[name].ExpectMsgAsync<DisseminationProtocol.Received>(TimeSpan.FromSeconds(20))).Body.ToArray());
    }

    [Fact]
    public async Task With_pub_sub_a_node_outside_the_Akka_cluster_gets_updates_over_its_link()
    {
        var links = CreateTestProbe();
        var settings = new DisseminationSettings { Route = DisseminationRoute.PubSub, ExchangeInterval = TimeSpan.FromHours(1) };
        var node = Sys.ActorOf(DisseminationActor.CreateProps(Names[0], Start, settings, links, () => TestActor, () => Names[..^1]));
        await links.ExpectMsgAsync<LinkProtocol.Subscribe>(TimeSpan.FromSeconds(20));
        node.Tell(new ViewChanged(ViewOf(Names[0])));

        node.Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 7 }));

        var sent = await links.FishForMessageAsync<LinkProtocol.Send>(IsUpdate, TimeSpan.FromSeconds(20));
        Assert.Equal(Names[^1], sent.To);

        static bool IsUpdate(LinkProtocol.Send send) =>
            DisseminationWire.TryRead(send.Body.Span, out var envelope, out _) && envelope.Message is DisseminationMessage.Gossip;
    }

    [Theory]
    [InlineData(UpdateKind.Load, true)]
    [InlineData(UpdateKind.Memory, false)]
    [InlineData(UpdateKind.Metadata, false)]
    [InlineData(UpdateKind.Rumours, false)]
    public async Task By_default_only_load_skips_a_link_and_only_while_pub_sub_works(UpdateKind kind, bool skipsLink)
    {
        var links = CreateTestProbe();
        var settings = new DisseminationSettings { ExchangeInterval = TimeSpan.FromDays(20) };
        var node = Sys.ActorOf(DisseminationActor.CreateProps(Names[0], Start, settings, links, () => TestActor, () => Names[..^1]));
        await links.ExpectMsgAsync<LinkProtocol.Subscribe>(TimeSpan.FromSeconds(20));
        node.Tell(new ViewChanged(ViewOf(Names[0])));

        // The second node publishes. So did an earlier incarnation of the third, and the last node before it left Akka.Cluster.
        node.Tell(BroadcastOf(new PeerId(Names[1], Start)));
        node.Tell(BroadcastOf(new PeerId(Names[2], Start - 1)));
        node.Tell(BroadcastOf(new PeerId(Names[^1], Start)));
        await AssertSentOverLinksAsync(skipsLink ? Names[2..] : Names[1..]);

        // Nobody has published since.
        await AssertSentOverLinksAsync(Names[1..]);

        async Task AssertSentOverLinksAsync(NodeName[] expected)
        {
            node.Tell(new DisseminationProtocol.Publish(kind, new byte[] { 7 }));
            var sent = await links.ReceiveNAsync(expected.Length, TimeSpan.FromSeconds(20)).ToListAsync();
            Assert.Equal(expected.ToHashSet(), sent.Cast<LinkProtocol.Send>().Select(send => send.To).ToHashSet());
        }
    }

    [Fact]
    public async Task After_a_failure_updates_still_count_as_new()
    {
        Begin(DisseminationRoute.Direct);
        _disseminators[Names[0]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 1 }));
        await _listeners[Names[1]].ExpectMsgAsync<DisseminationProtocol.Received>();

        _disseminators[Names[0]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[DisseminationProtocol.BodyBytesMax + 1])); // A programming error: it throws.
        _disseminators[Names[0]].Tell(new ViewChanged(ViewOf(Names[0])));
        _disseminators[Names[0]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 2 }));

        Assert.Equal([2], (await _listeners[Names[1]].ExpectMsgAsync<DisseminationProtocol.Received>()).Body.ToArray());
    }

    [Fact]
    public async Task Malformed_messages_and_false_senders_are_refused()
    {
        Begin(DisseminationRoute.Direct);
        foreach (var bytes in new byte[][] { [], [1], [9, 9, 9] }) _disseminators[Names[1]].Tell(new LinkProtocol.Delivered(Names[0], MessageKind.Dissemination, bytes));

        _disseminators[Names[0]].Tell(new DisseminationProtocol.Publish(UpdateKind.Load, new byte[] { 1 }));
        await _listeners[Names[1]].ExpectMsgAsync<DisseminationProtocol.Received>();
    }

    [Fact]
    public void Node_facts_of_earlier_and_later_versions_can_be_read()
    {
        var facts = new PeerFacts(7, new Address("akka.tcp", "gossip", "127.0.0.1", 4053), "http://n1", "1") { Uid = -2, Start = Start, Capabilities = new Capabilities(0x7F) };
        var bytes = PeerFactsValue.Of(facts);
        Assert.Equal(facts, PeerFactsValue.Read(bytes));

        // Version 2 ends before the capabilities, one byte, version 1 before the start, a varint of six bytes.
        Assert.Equal(facts with { Capabilities = default }, PeerFactsValue.Read([2, .. bytes[1..^1]]));
        Assert.Equal(facts with { Start = 0, Capabilities = default }, PeerFactsValue.Read([1, .. bytes[1..^7]]));

        // Later versions have more fields at the end.
        Assert.Equal(facts, PeerFactsValue.Read([4, .. bytes[1..], 1, 2, 3]));
        Assert.Null(PeerFactsValue.Read([3, .. bytes[1..], 1]));
        Assert.Null(PeerFactsValue.Read([3, .. bytes[1..^1]]));
    }

    private static UpdateBroadcast BroadcastOf(PeerId from)
    {
        byte[] payload = [(byte)UpdateKind.Load];
        var gossip = new DisseminationMessage.Gossip(new MessageId(from, 1), TimeSpan.Zero, IsFromDigest: false, payload);
        var writer = new WireWriter();
        DisseminationWire.Write(writer, new DisseminationEnvelope(from, from, gossip));
        return new UpdateBroadcast(writer.ToArray());
    }

    private static ClusterView ViewOf(NodeName self) => new(
        self,
        Ring.Of(Names.Select(name => new RingMember(name)), 64, 1),
        Names.Where(name => name != self).ToImmutableDictionary(name => name, name => new PeerFacts(1, Address.AllSystems, "http://x", "1") { Start = Start }));

    private void Begin(DisseminationRoute route)
    {
        var mediator = Sys.ActorOf(Props.Create(() => new Mediator()));
        foreach (var name in Names)
        {
            var links = Sys.ActorOf(Props.Create(() => new Hub(name, _disseminators)));
            var settings = new DisseminationSettings { Route = route, ExchangeInterval = TimeSpan.FromMilliseconds(100) };
            _disseminators[name] = Sys.ActorOf(DisseminationActor.CreateProps(name, Start, settings, links, () => mediator, () => Names));
            _listeners[name] = CreateTestProbe();
            _disseminators[name].Tell(new DisseminationProtocol.Listen(UpdateKind.Load, _listeners[name]));
        }

        foreach (var name in Names) _disseminators[name].Tell(new ViewChanged(ViewOf(name)));
    }

    /// <summary>Publishes each message to all subscribers, on one ActorSystem.</summary>
    private sealed class Mediator : ReceiveActor
    {
        private readonly List<IActorRef> _subscribers = [];

        public Mediator()
        {
            Receive<Subscribe>(subscribe => _subscribers.Add(subscribe.Ref));
            Receive<Publish>(publish => _subscribers.ForEach(subscriber => subscriber.Tell(publish.Message)));
        }
    }

    /// <summary>Links of one node to all.</summary>
    private sealed class Hub : ReceiveActor
    {
        public Hub(NodeName self, Dictionary<NodeName, IActorRef> disseminators)
        {
            Receive<LinkProtocol.Subscribe>(_ => { });
            Receive<LinkProtocol.Send>(send => disseminators[send.To].Tell(new LinkProtocol.Delivered(self, send.Kind, send.Body)));
        }
    }
}
