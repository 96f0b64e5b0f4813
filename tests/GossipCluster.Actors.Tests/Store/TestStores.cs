using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.AntiEntropy;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Tests.Store;

/// <summary>The stores of three nodes, each with the actor of one shard. Disks and links never fail: faults are tested in the simulator.</summary>
internal sealed class TestStores : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("stores", "akka.loglevel = WARNING");

    public TestStores(WatchOptions watch, ReplicaOptions? replica = null)
    {
        var options = new ShardOptions { Feeds = watch.Limits, Replica = replica ?? ReplicaOptions.Default };
        NodeName[] names = [NodeName.Of("n1"), NodeName.Of("n2"), NodeName.Of("n3")];
        var ring = Ring.Of(names.Select(name => new RingMember(name)), partitionCount: 4, version: 1);
        var facts = names.ToImmutableDictionary(name => name, _ => new PeerFacts(1, Address.AllSystems, "http://x", "1") { Capabilities = Capabilities.All });
        var shards = new Dictionary<NodeName, IActorRef>();
        foreach (var name in names)
        {
            var outside = _system.ActorOf(Props.Create(() => new DiskAndLinks(name, shards)));
            shards.Add(name, _system.ActorOf(ShardActor.CreateProps(name, 0, 1, options, storage: outside, links: outside)));
            var sync = PairwiseSyncActor.CreateProps(options.Repair, [shards[name]], links: outside, TimeProvider.System);
            shards[name].Tell(new ShardProtocol.ReportTo(_system.ActorOf(sync, $"sync-{name}"), HintedHandoff: ActorRefs.Nobody));
        }

        Nodes = [.. names.Select(name =>
        {
            var view = new ClusterView(name, ring, facts);
            shards[name].Tell(new ShardProtocol.Adopt(ImmutableDictionary<ReplicaAddress, Replica>.Empty, ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty, 0));
            shards[name].Tell(new ShardProtocol.Assume(new ReplicaId(name, 1)));
            shards[name].Tell(new ViewChanged(view));
            foreach (var other in names.Where(other => other != name)) shards[name].Tell(new LinkProtocol.ReachabilityChanged(other, IsReachable: true));
            var store = new NodeStore(new ClusterDirectory(name, ring.PartitionCount), watch);
            store.Publish([shards[name]], view, new NodeStatus(name.Text, true, true, string.Empty, []));
            return store;
        })];
    }

    public ImmutableArray<NodeStore> Nodes { get; }

    /// <summary>Until then, a delete without a context is refused.</summary>
    public async Task WaitSyncedAsync(CancellationToken cancel)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(TimeSpan.FromMinutes(1));
        foreach (var node in Nodes)
        {
            while (await node.HandoffAsync(TimeSpan.FromSeconds(10), patience.Token) is not { IsDone: true })
                await Task.Delay(10, patience.Token);
        }
    }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    /// <summary>Writes at once, and delivers what a shard sends to the shard of the other node.</summary>
    private sealed class DiskAndLinks : ReceiveActor
    {
        private long _position;

        public DiskAndLinks(NodeName self, Dictionary<NodeName, IActorRef> shards)
        {
            Receive<StorageProtocol.Append>(append => Sender.Tell(new StorageProtocol.Durable(append.Batches, ++_position)));
            Receive<LinkProtocol.Send>(sent =>
                Context.ActorSelection($"/user/sync-{sent.To}").Tell(new LinkProtocol.Delivered(self, sent.Kind, sent.Body)));
            Receive<LinkProtocol.SendRun>(sent =>
            {
                var (run, arrived) = (sent.Run.Memory, new List<LinkProtocol.Envelope>());
                while (MessageRun.TryNext(ref run, out var kind, out var body))
                {
                    var reader = new WireReader(body.Span);
                    var address = new ReplicaAddress(reader.ReadInt(16, "n"), reader.ReadInt(1000, "partition"));
                    arrived.Add(new LinkProtocol.Envelope((MessageKind)kind, address, body[reader.Position..]));
                }

                shards[sent.To].Tell(new LinkProtocol.Arrived(self, [.. arrived], TimeSpan.Zero, sent.Run));
            });
        }
    }
}
