using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Tests.Hosting;

public sealed class NodeActorTests : IDisposable
{
    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-node-actor");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _data.Delete(recursive: true);

    [Slow]
    [Fact]
    public async Task A_node_is_not_ready_while_one_of_its_shards_is_busy_with_the_start()
    {
        using var released = new ManualResetEventSlim();
        var storage = new StorageOptions { DataDirectory = _data.FullName, Owner = N1.Text };
        var system = SystemFor(storage);
        var self = Akka.Cluster.Cluster.Get(system).SelfUniqueAddress;
        var node = new LocalNode(N1, new ClusterIdentity("gossip", 64), self.Address, self.Uid, "http://127.0.0.1:1", "1.0.0");
        var directory = new ClusterDirectory(N1, 64);
        var store = new NodeStore(directory);
        var parts = new NodeParts(node with { Seeds = [self.Address] }, directory, store, Replicator: null)
        {
            Storage = storage,
            Shards = new() { ShardCount = 2 },
        };

        // The only thread of shard-1 is busy before that shard exists.
        system.Dispatchers.Lookup("held").Schedule(() => released.Wait(Patience));
        var root = system.ActorOf(NodeActor.CreateProps(parts), "gossip");
        try
        {
            await UntilAsync(() => !store.Status.Members.IsEmpty);

            // The answers show that the node has heard from the other shard.
            await system.ActorSelection("/user/gossip/shard-0").ResolveOne(Patience, Cancel);
            await root.Ask<ActorIdentity>(new Identify(null), Patience, Cancel);
            Assert.False(store.Status.IsReady);

            released.Set();
            await UntilAsync(() => store.Status.IsReady);
        }
        finally
        {
            released.Set();
            await root.Ask<NodeActor.Stopped>(new NodeActor.Stop("The test is over.", TimeSpan.Zero), Patience, Cancel);
            await system.Terminate();
        }
    }

    private static ActorSystem SystemFor(StorageOptions storage)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.cluster.roles = ["{{MemberRoles.Of(N1)}}"]
            akka.actor.deployment { /gossip/shard-1 { dispatcher = held } }
            held { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            """).WithFallback(StorageConfig.Hocon(storage)).WithFallback(GossipHocon.Defaults("local"));
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), StorageConfig.Setup(storage));
        return ActorSystem.Create("gossip-cluster", setup);
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        deadline.CancelAfter(Patience);
        while (!isSo()) await Task.Delay(10, deadline.Token);
    }
}
