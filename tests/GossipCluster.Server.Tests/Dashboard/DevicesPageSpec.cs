using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Dashboard;

public sealed class DevicesPageSpec : ClusterTest
{
    [Fact]
    public async Task Devices_are_shown_as_text_and_one_is_forgotten_after_a_question()
    {
        TakesLong();
        await using var page = await DashboardPage.StartAsync();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "4"] }))[0];
        await node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        await node.Client.JsonAsync(HttpMethod.Put, "/types/shops/buckets/north/documents/tea", "{}", Cancel);
        await RegisterAsync("a%26b", "<img src=x>");
        await RegisterAsync("ann", new string('w', 128));
        await page.OpenAsync(node.Url, "/dashboard");
        await page.FollowAsync("Data");

        await page.Page.RouteAsync("**/devices?*", route => route.FulfillAsync(new() { Status = 503 }));
        await page.Page.Locator("#devices summary").ClickAsync();
        await page.ShowsAsync("#devices-result .error", ".");
        await page.Page.UnrouteAllAsync();
        await page.PressAsync("Reload devices");
        await page.ShowsAsync("#device-list", "<img src=x>.*a&b.* ago");
        await page.PressAsync("Forget <img src=x> of a&b");
        await page.ShowsAsync("#devices-result", @"^2 devices\.");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await page.InspectAsync("devices");

        for (var i = 0; i < 100; i++) await RegisterAsync("bob", $"till-{i}");
        await page.PressAsync("Forget the device");
        await page.ShowsAsync("#devices-result", @"^101 devices\.");
        await page.PressAsync("More devices");
        await page.ShowsAsync("#device-list", "ann.*till-99");
        await page.PressAsync("Reload devices");
        Assert.Empty(await page.Page.Locator("#forget-result").InnerTextAsync());

        Task RegisterAsync(string user, string device) => node.Client.JsonAsync(
            HttpMethod.Post, $"/types/shops/buckets/north/sync?user={user}", $$"""{"version":1,"device":"{{device}}"}""", Cancel);
    }
}
