extern alias shop;

using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using ShopProgram = shop::Program;

namespace GossipCluster.Extensions.Tests;

public sealed class ShopSplitSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_new_quantity_on_one_side_and_a_removed_line_on_the_other_both_stay()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { LinkFaults = true, Extra = ["--partitions", "4"] });
        await using var factory = new WebApplicationFactory<ShopProgram>();
        using var small = Open(factory, cluster[0]);
        using var large = Open(factory, cluster[1]);
        foreach (var user in (string[])["ann", "bob"])
        {
            foreach (var item in (string[])["tea", "rice", "milk"]) await SendAsync(small, HttpMethod.Post, $"/carts/{user}/{item}");
            await cluster[0].Client.Documents.UpdateAsync<Dictionary<string, int>>(
                "shop-carts", user, change => change.Set(cart => cart["onAllNodes"], 1), new() { PW = Quorum.All }, Cancel);
        }

        await cluster.IsolateFirstAsync(Patience, Cancel);
        await SendAsync(small, HttpMethod.Put, "/carts/ann/milk/3");
        await SendAsync(large, HttpMethod.Delete, "/carts/ann/rice");
        await SendAsync(large, HttpMethod.Put, "/carts/bob/milk/3");
        await SendAsync(small, HttpMethod.Delete, "/carts/bob/rice");
        Assert.Contains("rice", await small.GetStringAsync("/carts/ann", Cancel), StringComparison.Ordinal);
        await cluster.Links.HealAllAsync();

        const string merged = """[{"item":"tea","quantity":1},{"item":"milk","quantity":3}]""";
        foreach (var side in (HttpClient[])[small, large])
        {
            await Eventually.EqualAsync(merged, cancel => side.GetStringAsync("/carts/ann", cancel), Patience, Cancel);
            await Eventually.EqualAsync(merged, cancel => side.GetStringAsync("/carts/bob", cancel), Patience, Cancel);
        }
    }

    private static HttpClient Open(WebApplicationFactory<ShopProgram> factory, ClusterNode node) => factory.WithWebHostBuilder(host =>
    {
        host.UseSetting("GossipCluster:Data", $"{node.DataFolder}-shop");
        host.UseSetting("ConnectionStrings:store", node.Url.ToString());
        host.ConfigureTestServices(services => services.RemoveAll<ILoggerProvider>());
    }).CreateClient();

    private static async Task SendAsync(HttpClient side, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, path);
        using var answer = await side.SendAsync(request, Cancel);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }
}
