namespace GossipCluster.Packaging.Tests.Chart;

public sealed class RegionTests : KubernetesTest
{
    [Fact]
    public Task Two_releases_form_one_cluster_over_IPv6_and_one_needs_no_objects_outside_its_namespace() => InClusterAsync(async () =>
    {
        Dns.UsesIPv6 = true;
        await InstallAsync("eu", other: "us", "tls.extraNames={*.us.shop.svc,us-client.shop.svc,us-client}");
        var token = await CreateTokenAsync("eu-0");
        var tls = await TrustAsync("eu-tls");
        using var eu = ClientOf("https://eu-client:8098", token, tls);
        await using var load = new ClientLoad(eu);
        await load.AssertGoesOnAsync();

        await InstallAsync(
            "us", other: "eu", "region.join={eu-0.eu.shop.svc:4053},existingSecret=eu,tls.existingSecret=eu-tls,clusterWideObjects=false");

        var regions = await WaitForMembersAsync("region", "us-0");
        Assert.Equal(6, regions.Count);
        Assert.All(regions, member => Assert.Equal(member.Key[..2], member.Value));
        await load.AssertGoesOnAsync();
        await load.AssertNothingIsLostAsync(eu);
        await ExecAsync("us-0", "gossip entropy");
        using var us = ClientOf("https://us-client:8098", token, tls);
        await load.AssertNothingIsLostAsync(us);
        await AssertUpgradesAreRefusedAsync();
    });

    private Task<string> InstallAsync(string region, string other, string values) => Plane.SucceedAsync(
        $"helm install {region} {KubernetesTools.Chart} --wait --timeout 10m --set region.name={region},{values} "
            + $"--set settings.partitions=12,networkPolicy.otherRegions[0].podSelector.matchLabels.app={other}");

    private async Task AssertUpgradesAreRefusedAsync()
    {
        const string upgrade = $"helm upgrade us {KubernetesTools.Chart} --reset-then-reuse-values";
        await AssertRefusedAsync($"{upgrade} --set region.name=asia", "region.name must stay us");
        await AssertRefusedAsync($"{upgrade} --set storage.className=fast", "storage.className cannot be changed");

        Pods["us-0"].IsBroken = true;
        await WaitForReadyAsync(2, "us");
        await AssertRefusedAsync($"{upgrade} --set image.tag=next", "pre-upgrade hooks failed");
        Assert.Contains("us-0 is not ready", string.Concat(Pods["us-resize"].Log), StringComparison.Ordinal);

        await Plane.SucceedAsync("kubectl delete secret eu");
        await AssertRefusedAsync($"helm upgrade eu {KubernetesTools.Chart} --reset-then-reuse-values", "pre-upgrade hooks failed");
        Assert.Contains("The Secret eu is missing", string.Concat(Pods["eu-prepare"].Log), StringComparison.Ordinal);
    }
}
