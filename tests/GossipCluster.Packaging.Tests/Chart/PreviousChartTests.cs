using System.Security.Cryptography.X509Certificates;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>A release that was installed with the chart of version 0.5.</summary>
public sealed class PreviousChartTests : KubernetesTest
{
    private const string PreviousChart = "tests/GossipCluster.Packaging.Tests/Chart/gossip-cluster-0.5.0.tgz";

    [Fact]
    public Task It_keeps_secret_and_authority_over_an_upgrade_a_renewal_and_a_rollback() => InClusterAsync(async () =>
    {
        await Plane.SucceedAsync($"helm install gossip {PreviousChart} --wait --timeout 10m --set settings.partitions=12");
        var secrets = await ReadSecretsAsync();
        var longLived = await Plane.SucceedAsync("kubectl get secret gossip-tls -o jsonpath={.data}");
        using var client = ClientOf("https://gossip-client:8098", await CreateTokenAsync(), await TrustAsync("gossip-tls"));
        await using var load = new ClientLoad(client);
        await load.AssertGoesOnAsync();

        await Plane.SucceedAsync($"helm upgrade gossip {KubernetesTools.Chart} --reset-then-reuse-values --wait --timeout 15m");
        await AssertShortLivedAsync();
        await load.AssertGoesOnAsync();
        await load.AssertNothingIsLostAsync(client);

        await Plane.SucceedAsync("kubectl patch secret gossip-tls --patch", $$"""{ "data": {{longLived}} }""");
        Assert.Equal(secrets, await ReadSecretsAsync());
        await Plane.SucceedAsync("kubectl create job renewal --from=cronjob/gossip-renewal");
        await Plane.SucceedAsync("kubectl wait job/renewal --for=condition=Complete --timeout 5m");
        await AssertShortLivedAsync();

        await Plane.SucceedAsync("helm rollback gossip --timeout 10m");
        Assert.Equal(secrets, await ReadSecretsAsync());
    });

    private async Task AssertShortLivedAsync()
    {
        using var certificate = X509Certificate2.CreateFromPem(await Plane.ReadSecretAsync("gossip-tls", "tls.crt"));
        Assert.InRange((certificate.NotAfter - certificate.NotBefore).TotalDays, 365, 825);
    }
}
