using GossipCluster.Commands.Security;
using GossipCluster.Packaging.Tests.Chart.StandIns;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>The chart under the rules of Flux and of Argo CD, while an application writes and takes locks.</summary>
public sealed class GitOpsTests : KubernetesTest
{
    private const string Small = "settings.partitions=12";

    // Its Secret does not exist, so no backup could start.
    private const string WithBackups = $"{Small},backup.to=s3://backups/shop";

    [Fact]
    public Task Flux_installs_upgrades_and_resizes_it_and_does_not_undo_a_new_secret() => InClusterAsync(async () =>
    {
        var flux = new Flux(Plane);
        await InstallUpgradeAndResizeAsync(flux.ReconcileAsync);

        var secrets = $"{await Plane.ReadSecretAsync("gossip", "cluster-secret")},{ClusterSecret.Create()}";
        await Plane.SucceedAsync("kubectl patch secret gossip --patch", $$"""{ "stringData": { "cluster-secret": "{{secrets}}" } }""");
        await flux.CorrectDriftAsync();

        Assert.Equal(secrets, await Plane.ReadSecretAsync("gossip", "cluster-secret"));
    });

    [Fact]
    public Task Argo_CD_installs_upgrades_and_resizes_it_and_cannot_start_it_too_small() => InClusterAsync(async () =>
    {
        var argo = new ArgoCd(Plane);
        await InstallUpgradeAndResizeAsync(async values =>
        {
            Assert.Null(await argo.SyncAsync(values));
            await argo.AssertSyncedAsync(values);
        });

        await Plane.SucceedAsync("kubectl scale statefulset gossip --replicas 0");

        Assert.Equal("Job/gossip-prepare", await argo.SyncAsync(Small));
        Assert.Contains("Start it with size=4", string.Concat(Pods["gossip-prepare"].Log), StringComparison.Ordinal);
    });

    private async Task InstallUpgradeAndResizeAsync(Func<string, Task> deploy)
    {
        await deploy(WithBackups);
        var secrets = await ReadSecretsAsync();
        var token = await CreateTokenAsync(permissions: "write observe");
        using var client = ClientOf("https://gossip-client:8098", token, await TrustAsync("gossip-tls"));
        await using var load = new ClientLoad(client);
        await load.AssertGoesOnAsync();
        var self = await client.JsonAsync(HttpMethod.Get, "/cluster/self", cancel: Cancel);
        Assert.Equal(26, self.GetProperty("expected_backup").GetProperty("overdue_hours").GetInt32());

        await deploy($"{WithBackups},image.tag=next,size=4");
        Assert.Equal(4, (await WaitForMembersAsync("zone")).Count);
        Assert.Equal("gossip-cluster:next", Pods["gossip-0"].Pod.Spec.Containers[0].Image);

        await deploy($"{Small},image.tag=next");
        await WaitForReadyAsync(3);
        Assert.Equal(3, (await WaitForMembersAsync("zone")).Count);
        Assert.Equal(secrets, await ReadSecretsAsync());
        await load.AssertGoesOnAsync();
        await load.AssertNothingIsLostAsync(client);
    }
}
