using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.DistributedData;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Tests.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Tests.Membership;

/// <summary>A node in this process: a real ActorSystem on loopback, simple links, and a disk that survives the ActorSystem.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    private static readonly MetadataOptions MetadataOptions = new() { ExchangeDelay = TimeSpan.FromMilliseconds(100), SeedTimeout = TimeSpan.FromSeconds(5) };
    private static readonly MembershipOptions MembershipOptions = new()
    {
        JoinTimeout = TimeSpan.FromSeconds(1),
        DownAfter = TimeSpan.FromSeconds(1),
        SplitAfter = TimeSpan.FromSeconds(2),
    };

    // A new node that sees only itself until the join timeout starts its own Akka.Cluster. A real node heals that split by restarting its
    // ActorSystem, but this one cannot. So new nodes wait for their seed, however busy the machine is.
    private static readonly MembershipOptions OfNewcomer = MembershipOptions with { JoinTimeout = TimeSpan.FromMinutes(10) };

    private readonly MemoryDisk _disk;

    private TestNode(string name, int port, ImmutableArray<int> seedPorts, MemoryDisk disk, bool hasDistributedData, DisseminationRoute route)
    {
        _disk = disk;
        var isNew = disk.Facts.Count == 0;
        Name = NodeName.Of(name);
        System = ActorSystem.Create("gossip-cluster", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = ERROR
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              cluster {
                roles = ["{{MemberRoles.Of(Name)}}"]
                gossip-interval = 200ms
                leader-actions-interval = 200ms
                unreachable-nodes-reaper-interval = 200ms
                seed-node-timeout = 1s
                retry-unsuccessful-join-after = 1s
                failure-detector { heartbeat-interval = 300ms, expected-response-after = 300ms, acceptable-heartbeat-pause = 1500ms }
                distributed-data { gossip-interval = 300ms, notify-subscribers-interval = 100ms }
              }
              # The actors have other paths than those of a node.
              remote.untrusted-mode = off
              # Tests terminate the ActorSystem to simulate a crash.
              coordinated-shutdown.run-by-actor-system-terminate = off
            }
            """).WithFallback(GossipHocon.Defaults("local")));
        var self = Akka.Cluster.Cluster.Get(System).SelfUniqueAddress;
        Port = self.Address.Port!.Value;
        Directory = new ClusterDirectory(Name, 64);

        var node = new LocalNode(Name, new ClusterIdentity("gossip", 64), self.Address, self.Uid, $"http://127.0.0.1:{Port}", "1.0.0")
        {
            Seeds = [.. seedPorts.Select(seed => new Address("akka.tcp", "gossip-cluster", "127.0.0.1", seed == 0 ? Port : seed))],
        };
        var membership = node.IsFirstSeed || !isNew ? MembershipOptions : OfNewcomer;
        var collector = System.ActorOf(Props.Create(() => new Collector(Sides, Wanted)));
        System.EventStream.Subscribe(collector, typeof(SplitFound));
        System.EventStream.Subscribe(collector, typeof(RestartWanted));
        var storage = System.ActorOf(Props.Create(() => new MemoryStorageActor(disk)), "storage");
        var links = System.ActorOf(Props.Create(() => new TestLinksActor(Name, Directory, Silent)), "links");
        var replicator = hasDistributedData ? DistributedData.Get(System).Replicator : null;
        var start = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var mediator = () => DistributedPubSub.Get(System).Mediator;
        var settings = new DisseminationSettings { Route = route, ExchangeInterval = TimeSpan.FromMilliseconds(200) };
        var akka = Akka.Cluster.Cluster.Get(System);
        var disseminator = System.ActorOf(
            DisseminationActor.CreateProps(Name, start, settings, links, mediator, () => MemberRoles.NodesUpIn(akka)), "dissemination");
        Metadata = System.ActorOf(
            MetadataActor.CreateProps(node with { Start = start }, MetadataOptions, storage, links, disk.Facts, Directory, replicator, TimeProvider.System, disseminator), "metadata");
        Metadata.Tell(new MembershipProtocol.Subscribe(disseminator));
        System.ActorOf(
            MembershipActor.CreateProps(node, membership, Metadata, links, MembershipHistory.None, TimeProvider.System), "membership");
    }

    public NodeName Name { get; }

    public int Port { get; }

    public ActorSystem System { get; }

    public IActorRef Metadata { get; }

    public ClusterDirectory Directory { get; }

    public ConcurrentQueue<SplitFound> Sides { get; } = [];

    public ConcurrentQueue<RestartWanted> Wanted { get; } = [];

    public ConcurrentQueue<MembershipProtocol.SilentMembers> Silent { get; } = [];

    /// <summary>The members of the ring, as this node knows it.</summary>
    public string Ring => string.Join(' ', Directory.View.Ring.Members.Select(member => member.Name));

    /// <summary>The members of Akka.Cluster that are up, as this node sees it.</summary>
    public string Up => string.Join(' ', Akka.Cluster.Cluster.Get(System).State.Members
        .Where(member => member.Status is Akka.Cluster.MemberStatus.Up or Akka.Cluster.MemberStatus.WeaklyUp)
        .Select(member => MemberRoles.TryNodeOf(member, out var node) ? $"{node}@{member.Address.Port}" : "?").Order());

    /// <summary>Starts a node with an empty disk. Port 0 is any free port. A seed port of 0 is the node itself.</summary>
    public static TestNode Start(string name, ImmutableArray<int> seedPorts, bool hasDistributedData = true, int port = 0, DisseminationRoute route = DisseminationRoute.Direct) =>
        new(name, port, seedPorts, new MemoryDisk(), hasDistributedData, route);

    /// <summary>Starts the node again, on its disk.</summary>
    public TestNode Restart(int port, ImmutableArray<int> seedPorts) => new(Name.Text, port, seedPorts, _disk, hasDistributedData: true, DisseminationRoute.Direct);

    /// <summary>Ends the ActorSystem without leaving the cluster.</summary>
    public Task CrashAsync() => System.Terminate();

    public async ValueTask DisposeAsync() => await System.Terminate();

    private sealed class Collector : ReceiveActor
    {
        public Collector(ConcurrentQueue<SplitFound> found, ConcurrentQueue<RestartWanted> wanted)
        {
            Receive<SplitFound>(found.Enqueue);
            Receive<RestartWanted>(wanted.Enqueue);
        }
    }
}

/// <summary>Links that send each message alone, and ten pings a second. A node is unreachable after a second without messages.</summary>
internal sealed class TestLinksActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeName, long> _heard = [];
    private readonly Dictionary<NodeName, Address> _heardFrom = [];
    private readonly NodeName _self;
    private readonly ClusterDirectory _directory;
    private readonly Dictionary<MessageKind, IActorRef> _subscribers = [];

    public TestLinksActor(NodeName self, ClusterDirectory directory, ConcurrentQueue<MembershipProtocol.SilentMembers> silent)
    {
        Receive<MembershipProtocol.SilentMembers>(silent.Enqueue);
        (_self, _directory) = (self, directory);
        Receive<LinkProtocol.Subscribe>(subscribe => _subscribers[subscribe.Kind] = subscribe.Subscriber);
        Receive<LinkProtocol.Send>(send => Send(send.To, [(byte)send.Kind, .. send.Body.Span]));
        Receive<MetadataContact>(Heard);
        Receive<string>(_ => Ping());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("ping", "ping", TimeSpan.FromMilliseconds(100));

    private void Ping()
    {
        foreach (var node in _directory.View.Peers.Keys) Send(node, []);
        foreach (var node in _heard.Where(heard => TimeProvider.System.GetElapsedTime(heard.Value) > Silence).Select(heard => heard.Key).ToList())
        {
            _heard.Remove(node);
            foreach (var subscriber in _subscribers.Values) subscriber.Tell(new LinkProtocol.ReachabilityChanged(node, IsReachable: false));
        }
    }

    private void Send(NodeName to, ReadOnlySpan<byte> body)
    {
        if (!_directory.View.Peers.TryGetValue(to, out var facts)) return;
        byte[] frame = [(byte)_self.Text.Length, .. Encoding.ASCII.GetBytes(_self.Text), .. body];

        // As in real links, the frames of a reachable peer say where it listens.
        var address = _heard.ContainsKey(to) ? _heardFrom[to] : facts.Remote;
        Context.ActorSelection(new RootActorPath(address) / Self.Path.Elements).Tell(new MetadataContact(frame), Self);
    }

    private void Heard(MetadataContact frame)
    {
        var from = NodeName.Of(Encoding.ASCII.GetString(frame.Bytes, 1, frame.Bytes[0]));
        if (!_heard.ContainsKey(from))
        {
            foreach (var listener in _subscribers.Values) listener.Tell(new LinkProtocol.ReachabilityChanged(from, IsReachable: true));
        }

        _heardFrom[from] = Sender.Path.Address;
        _heard[from] = TimeProvider.System.GetTimestamp();
        var body = frame.Bytes.AsMemory(1 + frame.Bytes[0]);
        if (body.Length > 0 && _subscribers.TryGetValue((MessageKind)body.Span[0], out var subscriber)) subscriber.Tell(new LinkProtocol.Delivered(from, (MessageKind)body.Span[0], body[1..]));
    }
}
