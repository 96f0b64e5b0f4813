using GossipCluster.Cli.Kubernetes;

namespace GossipCluster.Cli.Tests.Kubernetes;

public sealed class RingNodesTests
{
    private static readonly Pod[] Pods =
        [.. Enumerable.Range(0, 4).Select(index => new Pod($"g-{index}", index) { IsRunning = true, IsReady = true })];

    private static readonly Pod[] LastIsDown = [.. Pods[..3], new Pod("g-3", 3)];
    private static readonly RingNodes.Node[] Nodes = [.. Pods.Select(pod => new RingNodes.Node(pod.Name, Reachable: true))];

    [Fact]
    public void A_healthy_ring_may_shrink_to_its_number_of_copies()
    {
        Assert.Null(new RingNodes(Nodes, []).RefuseRemoval(Pods, size: 3, copies: 3));
        Assert.Contains("n_val 4", new RingNodes(Nodes, []).RefuseRemoval(Pods, size: 3, copies: 4), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_the_ring_or_Kubernetes_misses_holds_it_back()
    {
        var cut = new RingNodes([new("g-0", Reachable: false), .. Nodes[1..]], []);

        Assert.StartsWith("g-0 is down", cut.RefuseRemoval(Pods, size: 3, copies: 3), StringComparison.Ordinal);
        Assert.StartsWith("g-3 is down", new RingNodes(Nodes, []).RefuseRemoval(LastIsDown, size: 3, copies: 3), StringComparison.Ordinal);
    }

    [Fact]
    public void A_dead_node_that_was_removed_may_go() =>
        Assert.Null(new RingNodes(Nodes[..3], [new("g-3", Reachable: false)]).RefuseRemoval(LastIsDown, size: 3, copies: 3));

    [Fact]
    public void A_pod_that_never_joined_may_go_unless_it_runs()
    {
        var ring = new RingNodes(Nodes[..3], []);

        Assert.Null(ring.RefuseRemoval(LastIsDown, size: 3, copies: 5));
        Assert.StartsWith("g-3 is starting", ring.RefuseRemoval(Pods, size: 3, copies: 3), StringComparison.Ordinal);
    }
}
