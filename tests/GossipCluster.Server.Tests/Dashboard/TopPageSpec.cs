using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Dashboard;

public sealed class TopPageSpec : ClusterTest
{
    [Fact]
    public async Task The_page_shows_the_four_lists_as_text_and_leads_to_the_keys()
    {
        TakesLong();
        await using var page = await DashboardPage.StartAsync();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Redis = true, Extra = ["--partitions", "4"] }))[0];
        await page.OpenAsync(node.Url, "/dashboard");
        await page.FollowAsync("Top");
        await page.ShowsAsync("#big-keys", "None");

        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync($"SET report {new string('x', 50_000)}"), redis.Patience, Cancel);
        await redis.RunAsync("CLIENT SETNAME <img>; CONFIG SET slowlog-log-slower-than 0");
        for (var i = 0; i < 5; i++) await redis.CallAsync("INCR", $"<img src=x>\e{new string('y', 900)}");
        await redis.CallAsync("EVAL", "return '<img>'", "1", "report");

        await page.ShowsAsync("#hot-keys tbody tr:has-text('<img')", @"^<img src=x>\\u001by+\s+redis / 0.*100%");
        await page.ShowsAsync("#slow-requests", @"report\s+redis / 0\s+EVAL\s+return '<img>'.* ms.*n1\s+127\.0\.0\.1:\d+\s+<img>");
        await page.ShowsAsync("#big-keys tbody tr:first-child", @"^report\s+redis / 0\s+50\.\d kB");
        await page.ShowsAsync("#big-buckets", @"redis / 0\s+2\s+5\d");
        await page.ShowsAsync("#disk-times", @"n1 [\d.,]+ ms$");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await page.InspectAsync("top");

        await page.Page.Locator("#big-keys a").First.PressAsync("Enter");
        await page.ShowsAsync("#copies", "report.*xxx");
    }
}
