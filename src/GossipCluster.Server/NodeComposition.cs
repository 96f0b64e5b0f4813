using Akka.Actor;
using Akka.DistributedData;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Node.Redis.Notifications;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Starts the actors under <c>/user/gossip</c> and stops them in order.</summary>
internal static class NodeComposition
{
    /// <summary>The error message for requests while the process stops.</summary>
    public const string Stopping = "The node is stopping.";

    // In addition to the time for handoff.
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(18);

    /// <summary>Starts the actors in a new ActorSystem.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="services">The services of the process.</param>
    /// <param name="node">The name, addresses and capabilities of this node.</param>
    /// <param name="history">What the process remembers of earlier memberships.</param>
    /// <param name="incarnation">Has the error message for requests while the actors stop.</param>
    /// <returns>The root actor.</returns>
    public static IActorRef Start(ActorSystem system, IServiceProvider services, LocalNode node, MembershipHistory history, NodeRuntime.Incarnation incarnation)
    {
        var restarter = system.ActorOf(RestartActor.CreateProps(services.GetRequiredService<NodeRuntime>()), "gossip-restart");
        system.EventStream.Subscribe(restarter, typeof(RestartWanted));
        var mismatch = system.ActorOf(StopOnMismatchActor.CreateProps(services.GetRequiredService<ExitCode>(), services.GetRequiredService<IHostApplicationLifetime>()), "gossip-mismatch");
        system.EventStream.Subscribe(mismatch, typeof(MetadataProtocol.ClusterMismatch));

        var settings = services.GetRequiredService<NodeSettings>();
        var metadata = HoconOptions.Read<MetadataOptions>(settings.Config, []);
        var cluster = services.GetRequiredService<NodeCluster>();
        var broadcasts = new Actors.Links.Broadcasts();
        var events = AttachRedis(services, broadcasts);
        var parts = new NodeParts(
            node, services.GetRequiredService<ClusterDirectory>(), services.GetRequiredService<NodeStore>(), metadata.DistributedData ? DistributedData.Get(system).Replicator : null)
        {
            Storage = settings.Storage,
            Links = HoconOptions.Read<Actors.Links.LinkOptions>(settings.Config, []),
            Frames = system.Settings.Setup.Get<Network.TransportSetup>().Value.Frames,
            Shards = HoconOptions.Read<ShardOptions>(settings.Config, []) with
            {
                Replica = new() { Features = new(Actors.Scripts.LuaEngine.Shared, events) },
                Repair = settings.Repair,
                Audit = HoconOptions.Read<AuditOptions>(settings.Config, []),
                Feeds = services.GetRequiredService<Actors.Feeds.WatchOptions>().Limits,
            },
            Metadata = metadata,
            Dissemination = HoconOptions.Read<Actors.Dissemination.DisseminationSettings>(settings.Config, []),
            Membership = HoconOptions.Read<MembershipOptions>(settings.Config, []),
            History = history,
            Broadcasts = broadcasts,
            Loads = cluster.Loads,
            MemoryReports = cluster.MemoryReports,
            RemoveDeadAfter = settings.RemoveDeadAfter,
            Removals = cluster.Removals,
            Clock = services.GetRequiredService<Actors.Links.ClusterClock>(),
            Health = services.GetRequiredService<PartHealth>(),
        };
        cluster.Attach(system);
        services.GetRequiredService<Actors.Runtime.NodeRuntimeView>().Attach(system);
        system.ActorOf(Props.Create<UndeliveredActor>(), "gossip-undelivered");
        var root = system.ActorOf(NodeActor.CreateProps(parts), "gossip");
#if PETABRIDGE_CMD
        Pbm.PbmEndpoint.Start(system, new Uri(node.Http));
#endif
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "stop-gossip", async () =>
        {
            var handoff = incarnation.HandsOff ? settings.Repair.HandoffOnStop : TimeSpan.Zero;

            // If the root actor has already stopped, it does not answer.
            await await Task.WhenAny(root.Ask<NodeActor.Stopped>(new NodeActor.Stop(incarnation.StopSentence, handoff), StopPatience + handoff), root.WatchAsync());
            return Akka.Done.Instance;
        });
        return root;
    }

    /// <summary>Connects the Redis port, if there is one, to the other nodes. Returns where the shards report their events.</summary>
    private static EventSender AttachRedis(IServiceProvider services, Actors.Links.Broadcasts broadcasts)
    {
        services.GetService<Redis.Channels>()?.Attach(broadcasts);
        services.GetService<Redis.RedisListener>()?.Scripts.Attach(broadcasts);
        services.GetService<Redis.SubscriberCounts>()?.Attach(broadcasts);
        var publisher = services.GetService<EventPublisher>();
        publisher?.Attach(broadcasts);
        return new EventSender(services.GetRequiredService<EventSetting>(), broadcasts, publisher);
    }
}
