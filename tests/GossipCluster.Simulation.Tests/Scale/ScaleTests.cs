using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>A node pays for its own partitions only (see <c>Inquiries</c>).</summary>
[Slow]
public sealed class ScaleTests
{
    private const int Nodes = 20;
    private const int Partitions = 120;
    private const int Keys = 200;

    [Fact]
    public void A_node_hosts_only_the_partitions_of_which_it_is_a_primary()
    {
        var cluster = Filled();

        foreach (var key in Enumerable.Range(0, Keys).Select(LargeClients.KeyOf))
        {
            Assert.IsType<WriteReply.Written>(cluster.Increment(cluster.Nodes[0], key));
            Assert.IsType<WriteReply.Written>(cluster.Increment(cluster.Nodes[1], key, Deciding.Always));
            Assert.IsType<ReadReply.Found>(cluster.Read(cluster.Nodes[2], key));
        }

        // Settling asks all members every 30 s.
        cluster.Wait(35);
        cluster.List(cluster.Nodes[0]);

        Assert.All(cluster.Nodes.SelectMany(node => node.Replicas), hosted => Assert.True(hosted.Protocol.IsPrimary));
    }

    [Fact]
    public void An_invariant_check_leaves_out_the_partitions_that_a_node_has_handed_off()
    {
        var cluster = Filled();
        cluster.Join();
        Assert.Contains(cluster.Nodes.SelectMany(node => node.Replicas), hosted => !hosted.Protocol.IsPrimary);

        var results = cluster.CheckInvariants();

        Assert.Equal(LargeCluster.N * Partitions, results.Count);
        Assert.Equal(LargeCluster.N * Keys, results.Sum(result => result.Items));
    }

    [Fact]
    public void A_new_node_asks_each_member_a_few_times_for_all_its_partitions()
    {
        var cluster = Filled();

        var traffic = cluster.Count(() => cluster.Join());

        var joined = cluster.Nodes[^1];
        var replicas = joined.Replicas.Count();
        Assert.InRange(traffic.Of<InventoryRequest>(joined), Nodes, 8 * Nodes);
        Assert.InRange(traffic.Of<PeerMessage.SyncRequest>(joined), replicas, replicas * Nodes / 2);
        Assert.Equal(Keys, cluster.List(joined).Count);
    }

    [Fact]
    public void A_join_asks_nothing_of_all_members_for_partitions_that_stay()
    {
        var cluster = Filled();

        var traffic = cluster.Count(() => cluster.Join());

        var joined = cluster.Nodes[^1];
        Assert.Equal(traffic.Of<InventoryRequest>(joined), traffic.Of<InventoryRequest>());
        Assert.Equal(traffic.Of<PeerMessage.StampRequest>(joined), traffic.Of<PeerMessage.StampRequest>());
    }

    [Fact]
    public void A_join_compares_no_replicas_whose_primaries_stay()
    {
        var cluster = Filled();
        var before = cluster.Ring;

        cluster.BeginJoin();
        var watermarks = cluster.Nodes[0].Replicas.First().Protocol.Watermarks;
        cluster.WaitUntil(() => watermarks.RingVersion != before.Version, "the ring arrives", .001);

        var unmoved = cluster.Nodes[0].Replicas.Where(hosted =>
            before.PreferenceList(hosted.Address.Partition).Primaries(LargeCluster.N).SequenceEqual([.. hosted.Protocol.Role.Primaries]));
        Assert.Contains(unmoved, hosted => !hosted.Replica.Clock.IsEmpty);
        Assert.All(unmoved, hosted => Assert.Empty(hosted.Protocol.Watermarks.Lacking(hosted.Replica.Clock)));
    }

    [Fact]
    public void A_listing_asks_each_member_once_and_then_only_the_primaries()
    {
        var cluster = Filled();
        var names = new List<string>();

        var traffic = cluster.Count(() => names = cluster.List(cluster.Nodes[7]));

        Assert.Equal(Keys, names.Count);
        Assert.Equal(Nodes - 1, traffic.Of<InventoryRequest>());
        Assert.InRange(traffic.Of<CoordinationMessage.ListNames>(), 2 * Partitions, 3 * Partitions);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 3)]
    [InlineData(4, 2)]
    [InlineData(1, 64)]
    public void A_key_that_only_fallbacks_have_is_listed_whatever_shards_the_nodes_have(int shardsOfLister, int shardsOfOthers)
    {
        var cluster = new LargeCluster(new LargePlan(8, 12) { ShardCountOf = index => index == 0 ? shardsOfLister : shardsOfOthers });
        var lister = cluster.Nodes[0];
        for (var number = 0; number < 30; number++)
        {
            var key = LargeClients.KeyOf(number);
            var primaries = cluster.PrimariesOf(key);
            if (primaries.Contains(lister)) continue;
            SetAway(cluster, isAway: true, primaries);

            var writer = cluster.Nodes.FindLast(node => !node.IsAway)!;
            Assert.IsType<WriteReply.Written>(cluster.Increment(writer, key));
            Assert.Contains(key.Name, cluster.List(lister));

            SetAway(cluster, isAway: false, primaries);
            cluster.Wait(3);
        }
    }

    [Fact]
    public void Keys_decide_after_a_join_while_a_member_is_away()
    {
        var cluster = Filled();
        SetAway(cluster, isAway: true, cluster.Nodes[4]);

        var joined = cluster.Join();

        var replies = Enumerable.Range(0, Keys).Select(number => cluster.Increment(joined, LargeClients.KeyOf(number), Deciding.Always));
        Assert.All(replies, reply => Assert.IsType<WriteReply.Written>(reply));
    }

    private static LargeCluster Filled()
    {
        var cluster = new LargeCluster(new LargePlan(Nodes, Partitions));
        cluster.Fill(Keys);
        return cluster;
    }

    private static void SetAway(LargeCluster cluster, bool isAway, params LargeNode[] nodes)
    {
        foreach (var node in nodes) node.IsAway = isAway;
        cluster.WaitUntilKnown();
    }
}
