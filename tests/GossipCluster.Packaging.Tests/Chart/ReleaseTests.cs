using System.Net;
using System.Net.Security;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Chart.StandIns;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>Does with the chart what docs/operate/kubernetes.md shows, while an application writes and takes locks.</summary>
public sealed class ReleaseTests : KubernetesTest
{
    private const string Url = "https://gossip-client:8098";
    private const string Upgrade = $"helm upgrade gossip {KubernetesTools.Chart} --reset-then-reuse-values --timeout 10m";

    // With user ids as OpenShift assigns them.
    private const string Install = $"helm install gossip {KubernetesTools.Chart} --wait --timeout 10m "
        + "--set podSecurityContext.runAsUser=1000650000,podSecurityContext.fsGroup=1000650000";

    private const string JobOfInterruptedUpgrade = """
        apiVersion: batch/v1
        kind: Job
        metadata: { name: gossip-grow }
        spec: { suspend: true, template: { spec: { restartPolicy: Never, containers: [{ name: grow, image: gossip-cluster }] } } }
        """;

    [Fact]
    public Task A_release_is_secure_and_keeps_data_and_secrets_over_an_upgrade_and_a_reinstall() => UnderLoadAsync(async load =>
    {
        await AssertSecureAsync();
        await AssertMembersAsync(3);
        var secrets = await ReadSecretsAsync();

        await BreakAsync("gossip-0", readyAfterwards: 2);
        await Plane.SucceedAsync($"{Upgrade} --set image.tag=next");
        await WaitForOutputAsync("kubectl events", "gossip-2 keeps running until gossip-0 is ready.");
        await load.AssertGoesOnAsync();
        Assert.Equal(2, Dns.AddressesOf("gossip-client").Length);

        Pods["gossip-0"].IsBroken = false;
        await Plane.SucceedAsync("kubectl rollout status statefulset/gossip --timeout 10m");
        Assert.All(NamesOf(3), pod => Assert.Equal("gossip-cluster:next", Pods[pod].Pod.Spec.Containers[0].Image));
        await load.AssertGoesOnAsync();

        await Plane.SucceedAsync("helm uninstall gossip");
        await WaitForOutputAsync("kubectl get pods", "No resources found");
        await Plane.SucceedAsync(Install);
        await AssertRefusedAsync("kubectl scale statefulset gossip --replicas 2", "gossip-2 may still hold data");
        Assert.Equal(secrets, await ReadSecretsAsync());
    });

    [Fact]
    public Task It_scales_to_five_and_back_and_refuses_what_is_not_safe() => UnderLoadAsync(async load =>
    {
        var first = Pods["gossip-0"];
        await Plane.SucceedAsync($"{Upgrade} --wait --set size=5");
        await AssertMembersAsync(5);
        await AssertRefusedAsync("kubectl scale statefulset gossip --replicas 4", "gossip-4 may still hold data");
        await AssertRefusedAsync($"{Upgrade} --set size=3 --no-hooks", "may still hold data");

        await BreakAsync("gossip-1", readyAfterwards: 4);
        await Plane.ApplyAsync(JobOfInterruptedUpgrade);
        await AssertRefusedAsync($"{Upgrade} --set size=3", "pre-upgrade hooks failed");
        await AssertRefusedAsync("kubectl get job gossip-grow", "not found");
        Assert.Contains("Nothing was changed. gossip-1 is", string.Concat(Pods["gossip-resize"].Log), StringComparison.Ordinal);
        await load.AssertGoesOnAsync();
        Pods["gossip-1"].IsBroken = false;
        await AssertMembersAsync(5);

        await Plane.SucceedAsync($"{Upgrade} --wait --set size=3");
        await AssertMembersAsync(3);
        await load.AssertGoesOnAsync();

        // The pod gets its old disk, on which it has left the ring.
        await Plane.SucceedAsync($"{Upgrade} --wait --set size=4");
        await AssertMembersAsync(4);
        await Plane.SucceedAsync("helm rollback gossip --wait --timeout 10m");
        await AssertMembersAsync(3);
        Assert.Same(first, Pods["gossip-0"]);
    });

    [Fact]
    public Task It_survives_a_drained_machine_and_the_loss_of_the_disk_of_the_first_seed() => UnderLoadAsync(async load =>
    {
        // With both machines of its zone closed, the pod cannot reach its disk.
        var drained = MachineOf("gossip-1");
        var zone = $"topology.kubernetes.io/zone={Machines.ZoneOf(drained)}";
        await Plane.SucceedAsync($"kubectl drain -l {zone}");
        await AssertRefusedAsync($"kubectl drain {MachineOf("gossip-2")} --timeout 10s", "disruption budget");
        await load.AssertGoesOnAsync();
        await Plane.SucceedAsync($"kubectl delete node {drained}");
        await Plane.SucceedAsync("kubectl uncordon -l kubernetes.io/hostname");
        await AssertMembersAsync(3);
        Assert.NotEqual(drained, MachineOf("gossip-1"));

        await BreakAsync("gossip-0", readyAfterwards: 2);
        await load.AssertGoesOnAsync();
        await Plane.SucceedAsync("kubectl delete pvc/data-gossip-0 pod/gossip-0");
        await WaitForReadyAsync(3);
        Assert.DoesNotContain("Forming the cluster", string.Concat(Pods["gossip-0"].Log), StringComparison.Ordinal);

        // As soon as the new pod is ready, Kubernetes may take another one. All reads and locks then need the new disk.
        await BreakAsync("gossip-2", readyAfterwards: 2);
    });

    [Fact]
    public Task A_stopped_cluster_does_not_start_with_fewer_pods_than_disks() => WithoutKubeletAsync(async () =>
    {
        // No machine has this label, so the pods only get their claims.
        const string install = $"helm install gossip {KubernetesTools.Chart} "
            + "--set existingSecret=own,tls.enabled=false,machines.nodeSelector.pool=none";
        await Plane.SucceedAsync($"{install},size=5");
        await WaitForOutputAsync("kubectl get pvc", "data-gossip-4");

        await Plane.SucceedAsync("kubectl scale statefulset gossip --replicas 0");
        await AssertRefusedAsync($"{Upgrade} --set size=3", "Start it with size=5");
        await Plane.SucceedAsync($"{Upgrade} --no-hooks --force-conflicts");
        await Plane.SucceedAsync("helm uninstall gossip");
        await AssertRefusedAsync(install, "Start it with size=5");
        await Plane.SucceedAsync($"{install},size=5");
    });

    private static IEnumerable<string> NamesOf(int count) => Enumerable.Range(0, count).Select(index => $"gossip-{index}");

    private string MachineOf(string pod) => Pods[pod].Pod.Spec.NodeName;

    private Task UnderLoadAsync(Func<ClientLoad, Task> steps) => InClusterAsync(async () =>
    {
        await Plane.SucceedAsync($"kubectl label namespace {ControlPlane.Namespace} pod-security.kubernetes.io/enforce=restricted");
        await Plane.SucceedAsync(Install);
        using var client = ClientOf(Url, await CreateTokenAsync(), await TrustAsync("gossip-tls"));
        await using var load = new ClientLoad(client);
        await load.AssertGoesOnAsync();

        await steps(load);

        await load.AssertGoesOnAsync();
        await load.AssertNothingIsLostAsync(client);
    });

    private Task BreakAsync(string pod, int readyAfterwards)
    {
        Pods[pod].IsBroken = true;
        return WaitForReadyAsync(readyAfterwards);
    }

    /// <summary>The ring consists of the first pods, and each has the zone of its machine.</summary>
    private async Task AssertMembersAsync(int count)
    {
        await WaitForReadyAsync(count);
        var zones = await WaitForMembersAsync("zone");

        Assert.Equal(NamesOf(count).ToDictionary(pod => pod, pod => Machines.ZoneOf(MachineOf(pod)), StringComparer.Ordinal), zones);
        Assert.Equal(Machines.Zones, zones.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
    }

    private async Task AssertSecureAsync()
    {
        var tls = await TrustAsync("gossip-tls");
        using var stranger = ClientOf(Url, token: null, tls);
        var refusal = await Assert.ThrowsAsync<GossipClusterException>(() => stranger.Leases.ReadAsync("locks", "0", Cancel));
        Assert.Equal(HttpStatusCode.Unauthorized, refusal.Status);

        var token = await CreateTokenAsync();
        await using var stream = new SslStream(await Dns.ConnectAsync("gossip-client", 6379, Cancel));
        tls.TargetHost = "gossip-client";
        await stream.AuthenticateAsClientAsync(tls, Cancel);
        using var redis = new RedisClient(stream);
        Assert.Contains("NOAUTH", await redis.CallAsync("GET", "key"), StringComparison.Ordinal);
        Assert.Contains("OK", await redis.CallAsync("AUTH", token), StringComparison.Ordinal);
    }
}
