using GossipCluster.Commands.Security;
using GossipCluster.Packaging.Tests.Chart.StandIns;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>Does with <c>docker/kubernetes.yaml</c> what docs/operate/production.md#kubernetes shows.</summary>
public sealed class ManifestTests : KubernetesTest
{
    private const string Apply = "kubectl apply -f docker/kubernetes.yaml";
    private const string Scale = "kubectl scale statefulset gossip --replicas";

    [Fact]
    public Task It_applies_over_the_file_of_the_last_release_and_never_drops_added_pods() => InClusterAsync(async () =>
    {
        await Plane.SucceedAsync($"kubectl create secret generic gossip --from-literal=cluster-secret={ClusterSecret.Create()}");
        await Plane.SucceedAsync("kubectl apply -f tests/GossipCluster.Packaging.Tests/Chart/kubernetes-0.4.yaml");
        await WaitForReadyAsync(3);
        await WaitForMembersAsync("zone");
        using var client = ClientOf("http://gossip-client:8098", await CreateTokenAsync());
        await using var load = new ClientLoad(client);
        await load.AssertGoesOnAsync();

        await Plane.SucceedAsync(Apply);
        await Plane.SucceedAsync("kubectl rollout status statefulset/gossip --timeout 10m");
        await Plane.SucceedAsync($"{Scale} 5");
        await WaitForReadyAsync(5);
        var zones = await WaitForMembersAsync("zone");
        Assert.Equal(Machines.ZoneOf(Pods["gossip-4"].Pod.Spec.NodeName), zones["gossip-4"]);

        await AssertRefusedAsync(Apply, "Keep 5 replicas");
        await AssertRefusedAsync($"{Scale} 3", "Keep 5 replicas");
        await ExecAsync("gossip-4", "gossip cluster leave --wait --timeout 10m");
        await Plane.SucceedAsync($"{Scale} 4");
        await Plane.SucceedAsync("kubectl delete pvc data-gossip-4");
        await AssertRefusedAsync(Apply, "Keep 4 replicas");
        await load.AssertGoesOnAsync();
        await load.AssertNothingIsLostAsync(client);

        await Plane.SucceedAsync($"{Scale} 0");
        await WaitForOutputAsync("kubectl get pods", "No resources found");
    });
}
