using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>A node pays for its own partitions only (docs/design.md#0059).</summary>
public sealed class ScaleTests(ITestOutputHelper output)
{
    private const int Nodes = 20;
    private const int Partitions = 120;
    private const int Keys = 200;

    [Fact]
    public void A_node_hosts_only_the_partitions_of_which_it_is_a_primary()
    {
        var cluster = Fill(new LargeCluster(Nodes, Partitions), Keys);

        // Settling asks all members every 30 s.
        cluster.Wait(35);
        cluster.List(cluster.Nodes[0]);

        // The first three nodes were the primaries of all partitions.
        Assert.All(cluster.Nodes.Skip(3).SelectMany(node => node.Replicas), hosted => Assert.True(hosted.Protocol.IsPrimary));
    }

    [Fact]
    public void The_questions_of_an_older_node_create_no_replicas()
    {
        var cluster = Filled(Nodes, Partitions);
        var older = cluster.Nodes[5];
        var replicasBefore = older.Replicas.Count();
        cluster.Older.Add(older.Name);

        var traffic = cluster.Count(() => cluster.Join());

        Assert.True(traffic.Of<PeerMessage.SyncPart>(older) > older.Replicas.Count(hosted => hosted.Protocol.IsPrimary) / 2, $"{traffic}");
        Assert.Equal(0, traffic.Of<InventoryReply>(older));
        Assert.Equal(replicasBefore, older.Replicas.Count());
    }

    [Fact]
    public void A_new_node_asks_each_member_a_few_times_for_all_its_partitions()
    {
        var cluster = Filled(Nodes, Partitions);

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
        var cluster = Filled(Nodes, Partitions);

        var traffic = cluster.Count(() => cluster.Join());

        var joined = cluster.Nodes[^1];
        Assert.Equal(traffic.Of<InventoryRequest>(joined), traffic.Of<InventoryRequest>());
        Assert.Equal(traffic.Of<PeerMessage.StampRequest>(joined), traffic.Of<PeerMessage.StampRequest>());
    }

    [Fact]
    public void A_listing_asks_each_member_once_and_then_only_the_primaries()
    {
        var cluster = Filled(Nodes, Partitions);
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
        var cluster = new LargeCluster(nodes: 8, partitions: 12, index => index == 0 ? shardsOfLister : shardsOfOthers);
        var lister = cluster.Nodes[0];
        for (var number = 0; number < 30; number++)
        {
            var key = LargeCluster.KeyOf(number);
            var primaries = cluster.PrimariesOf(key);
            if (primaries.Contains(lister)) continue;
            foreach (var primary in primaries) cluster.SetAway(primary, isAway: true);

            var writer = cluster.Nodes.FindLast(node => !node.IsAway)!;
            Assert.IsType<WriteReply.Written>(cluster.Increment(writer, key));
            Assert.Contains(key.Name, cluster.List(lister));

            foreach (var primary in primaries) cluster.SetAway(primary, isAway: false);
            cluster.Wait(3);
        }
    }

    [Fact]
    public void Keys_decide_after_a_join_while_a_member_is_away()
    {
        var cluster = Filled(Nodes, Partitions);
        cluster.SetAway(cluster.Nodes[4], isAway: true);

        var joined = cluster.Join();

        var replies = Enumerable.Range(0, Keys).Select(number => cluster.Increment(joined, LargeCluster.KeyOf(number), Deciding.Always));
        Assert.All(replies, reply => Assert.IsType<WriteReply.Written>(reply));
    }

    /// <summary>Prints what a node's shards hold and send, with six partitions for each node.</summary>
    [Theory(Explicit = true)]
    [InlineData(30)]
    [InlineData(100)]
    public void Count_the_cost_of_a_node(int nodes)
    {
        const int restSeconds = 120;
        var cluster = Filled(nodes, 6 * nodes, keys: 30 * nodes);
        var replicas = cluster.Nodes.Skip(3).Average(node => node.Replicas.Count());
        var rest = cluster.Count(() => cluster.Wait(restSeconds));
        var listing = cluster.Count(() => cluster.List(cluster.Nodes[^1]));
        var join = cluster.Count(() => cluster.Join());

        output.WriteLine($"{nodes} nodes: {replicas:0.0} replicas each");
        output.WriteLine($"at rest, {(double)rest.Total / nodes / restSeconds:0.00} messages a second for each node: {rest}");
        output.WriteLine($"a listing, {listing.Total} messages: {listing}");
        output.WriteLine($"a join, {join.Total} messages: {join}");
        Assert.Equal(30 * nodes, cluster.List(cluster.Nodes[^1]).Count);
    }

    /// <summary>Former primaries count as holders until they hand off data or the ring changes again. So one node joins last.</summary>
    private static LargeCluster Filled(int nodes, int partitions, int keys = Keys)
    {
        var cluster = new LargeCluster(nodes - 1, partitions);
        cluster.Join();
        return Fill(cluster, keys);
    }

    /// <summary>Each key is written through one of its primaries, so that no other node coordinates for it.</summary>
    private static LargeCluster Fill(LargeCluster cluster, int keys)
    {
        foreach (var key in Enumerable.Range(0, keys).Select(LargeCluster.KeyOf))
            Assert.IsType<WriteReply.Written>(cluster.Increment(cluster.PrimariesOf(key)[0], key));

        cluster.Wait(3);
        return cluster;
    }
}
