using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Data.Items;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Actors.Tests.Membership;

public sealed class MembershipSpec
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Theory(DisplayName = "Three nodes with one seed form one ring, and a new bucket type reaches all of them by every route")]
    [InlineData(DisseminationRoute.Direct)]
    [InlineData(DisseminationRoute.PubSub)]
    [InlineData(DisseminationRoute.Cooperative)]
    public async Task Nodes_find_each_other(DisseminationRoute route)
    {
        await using var n1 = TestNode.Start("n1", [0], route: route);
        await using var n2 = TestNode.Start("n2", [n1.Port], route: route);
        await using var n3 = TestNode.Start("n3", [n1.Port], route: route);
        TestNode[] all = [n1, n2, n3];

        await EventuallyAsync("one ring", () => all.All(node => node.Ring == "n1 n2 n3"));
        await EventuallyAsync("one view", () => all.All(node => node.Directory.View.Ring.Version == n1.Directory.View.Ring.Version && node.Directory.View.Peers.Count == 2));

        var type = new BucketType("carts", DataType.Map, 2, BucketProperties.Standard);
        Assert.Null((await n3.Directory.PutTypeAsync(type, TestContext.Current.CancellationToken)).Refusal);
        await EventuallyAsync("the type", () => all.All(node => type.Equals(node.Directory.Find("carts"))));

        await EventuallyAsync("one table", () => all.All(node => node.Directory.Table.Equals(n1.Directory.Table)));
        await EventuallyAsync("Akka.Cluster", () => all.All(node => node.Up == $"n1@{n1.Port} n2@{n2.Port} n3@{n3.Port}"), () => string.Join(" | ", all.Select(node => node.Up)));
    }

    [Fact(DisplayName = "Nodes that all start at once, each with all seeds, form one cluster")]
    public async Task Nodes_start_at_once()
    {
        var ports = FreePorts(3);
        await using var n3 = TestNode.Start("n3", [.. ports], port: ports[2]);
        await using var n2 = TestNode.Start("n2", [.. ports], port: ports[1]);
        await using var n1 = TestNode.Start("n1", [.. ports], port: ports[0]);
        TestNode[] all = [n1, n2, n3];

        await EventuallyAsync("one ring", () => all.All(node => node.Ring == "n1 n2 n3"), () => string.Join(" | ", all.Select(node => $"{node.Ring}: {node.Directory.WaitingFor}")));
        await EventuallyAsync("one cluster", () => all.All(node => node.Directory.Table.Equals(n1.Directory.Table)));
    }

    [Slow]
    [Fact(DisplayName = "The links are told of a member that misses the heartbeats of Akka.Cluster, until it is downed")]
    public async Task A_member_is_silent()
    {
        await using var n1 = TestNode.Start("n1", [0]);
        var n2 = TestNode.Start("n2", [n1.Port]);
        await EventuallyAsync("Akka.Cluster", () => n1.Up.Split(' ').Length == 2 && n2.Ring == "n1 n2");

        await n2.CrashAsync();
        await EventuallyAsync("asked", () => n1.Silent.LastOrDefault()?.Addresses is [var only] && only.Port == n2.Port);

        await using var moved = n2.Restart(port: 0, [n1.Port]);
        await EventuallyAsync("no longer asked", () => n1.Silent.Last().Addresses.Count == 0);
    }

    [Slow]
    [Fact(DisplayName = "A node that restarts at another address keeps its place in the ring, and its former member is downed")]
    public async Task A_node_moves()
    {
        await using var n1 = TestNode.Start("n1", [0]);
        await using var n2 = TestNode.Start("n2", [n1.Port]);
        var n3 = TestNode.Start("n3", [n1.Port]);
        await EventuallyAsync("Akka.Cluster", () => n1.Up.Split(' ').Length == 3 && n2.Up.Split(' ').Length == 3);
        await EventuallyAsync("one ring", () => n1.Ring == "n1 n2 n3" && n2.Ring == n1.Ring && n3.Ring == n1.Ring);
        var version = n1.Directory.View.Ring.Version;

        await n3.CrashAsync();
        await using var moved = n3.Restart(port: 0, [n1.Port]);

        await EventuallyAsync("the new address", () => n2.Directory.View.Peers.TryGetValue(moved.Name, out var facts) && facts.Remote.Port == moved.Port && moved.Ring == "n1 n2 n3");
        Assert.Equal(version, n2.Directory.View.Ring.Version);
        Assert.Equal(version, moved.Directory.View.Ring.Version);
        var expected = $"n1@{n1.Port} n2@{n2.Port} n3@{moved.Port}";
        await EventuallyAsync("the former member gone", () => n1.Up == expected && n2.Up == expected && moved.Up == expected, () => $"{n1.Up} | {n2.Up} | {moved.Up}");
    }

    [Slow]
    [Fact(DisplayName = "The member of a dead node is downed once the node is removed from the ring")]
    public async Task A_dead_node_is_removed()
    {
        await using var n1 = TestNode.Start("n1", [0]);
        var n2 = TestNode.Start("n2", [n1.Port]);
        await EventuallyAsync("Akka.Cluster", () => n1.Up.Split(' ').Length == 2 && n1.Ring == "n1 n2");
        await n2.CrashAsync();

        await n1.Directory.ChangeAsync(new MetadataProtocol.RemoveMember(n2.Name), TestContext.Current.CancellationToken);

        await EventuallyAsync("the member gone", () => n1.Up == $"n1@{n1.Port}", () => n1.Up);
    }

    [Slow]
    [Fact(DisplayName = "If all nodes restart except the first seed, the node whose name comes first joins itself, and the other joins it")]
    public async Task The_first_seed_stays_dead()
    {
        var first = TestNode.Start("n1", [0]);
        var second = TestNode.Start("n2", [first.Port]);
        var third = TestNode.Start("n3", [first.Port]);
        await EventuallyAsync("one ring", () => new[] { first, second, third }.All(node => node.Ring == "n1 n2 n3" && node.Directory.View.Peers.Count == 2));
        await Task.WhenAll(first.CrashAsync(), second.CrashAsync(), third.CrashAsync());

        await using var n2 = second.Restart(second.Port, [first.Port]);
        await using var n3 = third.Restart(port: 0, [first.Port]);

        await EventuallyAsync("the ring from disk", () => n2.Ring == "n1 n2 n3" && n3.Ring == n2.Ring);
        await EventuallyAsync("the new address of n3", () => n2.Directory.View.Peers[n3.Name].Remote.Port == n3.Port);
        await EventuallyAsync("Akka.Cluster", () => n2.Up == $"n2@{n2.Port} n3@{n3.Port}" && n3.Up == n2.Up, () => $"{n2.Up} | {n3.Up}");
        Assert.Null((await n3.Directory.PutTypeAsync(new BucketType("carts", DataType.Map, 2, BucketProperties.Standard), TestContext.Current.CancellationToken)).Refusal);
        await EventuallyAsync("the type", () => n2.Directory.Find("carts") is not null);
    }

    [Slow]
    [Fact(DisplayName = "If a node restarts at its old address while another is dead, metadata still converges, whatever Akka.Cluster does")]
    public async Task Nothing_depends_on_the_cluster()
    {
        await using var n1 = TestNode.Start("n1", [0]);
        var second = TestNode.Start("n2", [n1.Port]);
        var third = TestNode.Start("n3", [n1.Port]);
        await EventuallyAsync(
            "Akka.Cluster",
            () => new[] { n1, second, third }.All(node => node.Up.Split(' ').Length == 3),
            () => $"{n1.Up} | {second.Up} | {third.Up}");
        await Task.WhenAll(second.CrashAsync(), third.CrashAsync());

        await using var n2 = second.Restart(second.Port, [n1.Port]);

        await EventuallyAsync("the ring from disk", () => n2.Ring == "n1 n2 n3");
        Assert.Null((await n1.Directory.PutTypeAsync(new BucketType("carts", DataType.Map, 2, BucketProperties.Standard), TestContext.Current.CancellationToken)).Refusal);
        await EventuallyAsync("the type", () => n2.Directory.Find("carts") is not null);
        await EventuallyAsync("one table", () => n2.Directory.Table.Equals(n1.Directory.Table));
    }

    [Slow]
    [Fact(DisplayName = "Metadata converges over links without DistributedData, and over DistributedData without links")]
    public async Task Either_route_is_enough()
    {
        await using var n1 = TestNode.Start("n1", [0], hasDistributedData: false);
        await using var n2 = TestNode.Start("n2", [n1.Port], hasDistributedData: false);
        await EventuallyAsync("over links", () => n1.Ring == "n1 n2" && n2.Ring == "n1 n2" && n1.Directory.Table.Equals(n2.Directory.Table));

        await using var n3 = TestNode.Start("n3", [0]);
        await using var n4 = TestNode.Start("n4", [n3.Port]);
        await EventuallyAsync("Akka.Cluster", () => n3.Up.Split(' ').Length == 2 && n4.Up.Split(' ').Length == 2);
        foreach (var node in new[] { n3, n4 }) node.System.Stop(await node.System.ActorSelection("/user/links").ResolveOne(Patience, TestContext.Current.CancellationToken));
        Assert.Null((await n4.Directory.PutTypeAsync(new BucketType("carts", DataType.Map, 2, BucketProperties.Standard), TestContext.Current.CancellationToken)).Refusal);
        await EventuallyAsync("over DistributedData", () => n3.Directory.Find("carts") is not null);
    }

    [Fact(DisplayName = "Both sides notice a split cluster, and the node on the smaller side asks once for another ActorSystem")]
    public async Task A_split_is_noticed()
    {
        LongTests.Require();
        await using var n1 = TestNode.Start("n1", [0]);
        var alone = TestNode.Start("n2", [0]);
        await EventuallyAsync("two clusters", () => n1.Ring == "n1" && alone.Ring == "n2" && alone.Up.Length > 0 && n1.Up.Length > 0);
        await alone.CrashAsync();

        await using var n2 = alone.Restart(port: 0, [0, n1.Port]);

        // n2 is the only member of its ring and its own first seed. It joins itself at once, and then learns of n1.
        await EventuallyAsync("one ring", () => n1.Ring == "n1 n2" && n2.Ring == "n1 n2" && n1.Directory.Table.Equals(n2.Directory.Table));
        await EventuallyAsync("both notice the split", () => !n1.Sides.IsEmpty && !n2.Sides.IsEmpty, () => $"{n1.Up} | {n2.Up}");
        Assert.Equal(SplitState.Stays, n1.Sides.First().Verdict.Standing);
        Assert.Equal(SplitState.Moves, n2.Sides.First().Verdict.Standing);
        await EventuallyAsync("n2 asks for another ActorSystem", () => n2.Wanted.Count == 1);
        Assert.Equal([n1.Name], n2.Wanted.First().JoinFirst);
        Assert.Empty(n1.Wanted);
    }

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0)).ToList();
        foreach (var listener in listeners) listener.Start();
        var ports = listeners.Select(listener => ((System.Net.IPEndPoint)listener.LocalEndpoint).Port).ToArray();
        foreach (var listener in listeners) listener.Dispose();
        return ports;
    }

    private static async Task EventuallyAsync(string what, Func<bool> condition, Func<string>? state = null)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!condition())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(started) < Patience, $"Not within {Patience}: {what}. {state?.Invoke()}");
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }
    }
}
