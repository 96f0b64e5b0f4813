using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Tests.Shards;

/// <summary>A shard that waits for other nodes tells the links, so that links on demand notice a node that hangs.</summary>
public sealed class OpenRequestsTests : TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Key Counter = Key.Of("counters", "b", "k");
    private static readonly ReplicaAddress Address = new(3, 0);
    private static readonly Ring Ring = Ring.Of("abcd".Select(name => new RingMember(NodeName.Of($"{name}"))), partitionCount: 1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_forwarded_write_is_reported_only_in_a_large_ring(bool isLarge)
    {
        var shard = await StartWithoutReplicasAsync(isLarge);
        var command = new WriteCommand(Counter, DataType.Counter, new Operation.Increment(1), new WriteQuorum(3, 2, 2, 0, 0))
        {
            TimeToLive = null,
        };

        shard.Tell(new PendingWrite(command, Address));

        Assert.Equal(isLarge, (await TakeReportsAsync(shard)).Count > 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_watcher_is_reported_until_its_next_lease_only_in_a_large_ring(bool isLarge)
    {
        var shard = await StartWithoutReplicasAsync(isLarge);
        var options = new WatchOptions();
        var hub = new FeedHub(FeedScope.Of(Counter), Address.N, 1, [Address.Partition], [shard], options, new FeedPace(options));

        hub.Tell(feeds => feeds.Open(hub));

        Assert.Equal(isLarge, (await TakeReportsAsync(shard)).Exists(report => report.For >= TimeSpan.FromSeconds(1)));
    }

    private async Task<IActorRef> StartWithoutReplicasAsync(bool isLarge)
    {
        var members = Ring.PreferenceList(Address.Partition).Members;
        var self = members[^1];
        var shard = Sys.ActorOf(ShardActor.CreateProps(self, 0, 1, new ShardOptions(), storage: ActorRefs.Nobody, links: TestActor));
        var facts = ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty;
        shard.Tell(new ShardProtocol.Adopt(ImmutableDictionary<ReplicaAddress, Replica>.Empty, facts, 0));
        foreach (var primary in members[..^1]) shard.Tell(new LinkProtocol.ReachabilityChanged(primary, IsReachable: true));
        shard.Tell(new ViewChanged(new ClusterView(self, Ring, ImmutableDictionary<NodeName, PeerFacts>.Empty) { IsLarge = isLarge }));
        Assert.Empty(await TakeReportsAsync(shard));
        return shard;
    }

    /// <summary>Returns what the shard has told the links up to now.</summary>
    private async Task<List<LinkProtocol.RequestsAreOpen>> TakeReportsAsync(IActorRef shard)
    {
        var end = new object();
        List<object> messages = [];
        shard.Tell(new ShardCommand(_ => TestActor.Tell(end)));
        while (!messages.Contains(end)) messages.Add(await ExpectMsgAsync<object>(Patience));
        return [.. messages.OfType<LinkProtocol.RequestsAreOpen>()];
    }
}
