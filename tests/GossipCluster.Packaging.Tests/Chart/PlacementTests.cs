using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Chart.StandIns;
using k8s;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>Where the real scheduler puts the pods. At first only two machines in two zones take pods, and more follow.</summary>
public sealed class PlacementTests : KubernetesTest
{
    private const string Deploy = $"helm upgrade --install gossip {KubernetesTools.Chart} --no-hooks";
    private const string TaintOthers = "kubectl taint nodes a2 b2 c1 c2";

    [Fact]
    public Task Pods_that_share_a_machine_return_to_their_disks_after_a_zone_is_added() => WithoutKubeletAsync(async () =>
    {
        await Plane.SucceedAsync($"{TaintOthers} absent:NoSchedule");
        await Plane.SucceedAsync(Deploy);
        var machines = await WaitForMachinesAsync(3);
        Assert.Equal(["a1", "b1"], machines.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));

        await Plane.SucceedAsync("kubectl taint nodes c1 absent-");

        await RestartEachAsync(3);
        await AssertRefusedAsync($"{Deploy} --set machines.spread=required", "Set machines.spread=preferred");
        await AssertRefusedAsync($"{Deploy} --set zones.spread=required", "Set zones.spread=preferred");
    });

    [Theory]
    [InlineData("machines.spread=required")]
    [InlineData("zones.spread=required")]
    public Task A_required_spread_puts_no_pod_where_it_could_not_return(string values) => WithoutKubeletAsync(async () =>
    {
        await Plane.SucceedAsync($"{TaintOthers} absent:NoSchedule");
        await Plane.SucceedAsync($"{Deploy} --set {values}");
        await WaitForOutputAsync("kubectl events", "didn't match pod");
        await WaitForMachinesAsync(2);

        await Plane.SucceedAsync("kubectl taint nodes c1 absent-");
        Assert.Distinct((await WaitForMachinesAsync(3)).Select(Machines.ZoneOf));
        await Plane.SucceedAsync("kubectl taint nodes a2 b2 absent-");
        await Plane.SucceedAsync($"{Deploy} --set {values},size=5");
        await WaitForMachinesAsync(5);
        await Plane.SucceedAsync("kubectl label nodes c2 topology.kubernetes.io/zone=d --overwrite");
        await Plane.SucceedAsync("kubectl taint nodes c2 absent-");

        await RestartEachAsync(5);
    });

    private async Task RestartEachAsync(int count)
    {
        for (var index = 0; index < count; index++)
        {
            await Plane.SucceedAsync($"kubectl delete pod gossip-{index} --force");
            await WaitForMachinesAsync(count);
        }
    }

    /// <summary>Waits until so many pods are scheduled, and returns their machines.</summary>
    private async Task<string[]> WaitForMachinesAsync(int count)
    {
        string[] machines = [];
        await Eventually.EqualAsync(
            count,
            async cancel =>
            {
                await Task.Delay(Kubelet.Interval, cancel);
                var pods = await Plane.Core.ListNamespacedPodAsync(ControlPlane.Namespace, cancellationToken: cancel);
                machines = [.. pods.Items.Select(pod => pod.Spec.NodeName).OfType<string>()];
                return machines.Length;
            },
            Patience,
            Cancel);
        return machines;
    }
}
