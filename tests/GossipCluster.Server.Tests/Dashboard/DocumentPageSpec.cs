using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Dashboard;

public sealed class DocumentPageSpec : ClusterTest
{
    [Fact]
    public async Task A_query_leads_to_a_document_that_is_shown_as_text_and_can_be_changed()
    {
        TakesLong();
        await using var page = await DashboardPage.StartAsync();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "4"] }))[0];
        await PutAsync("shop", """{"props":{"datatype":"document","indexes":["/customer","/<img>","(/customer,desc(/price))"]}}""");
        await PutAsync("shop/buckets/orders/documents/%3Cimg%3E", """{"customer":"a&b","price":3.50,"<img>":{"b":"<img src=x>\u202e"}}""");
        for (var i = 0; i < 55; i++) await PutAsync($"shop/buckets/orders/documents/order-{i}", """{"customer":"bob"}""");
        await page.OpenAsync(node.Url, "/dashboard");
        await page.FollowAsync("Data");

        await page.Page.Locator("#queries summary").ClickAsync();
        await page.PressAsync("Run the query");
        await page.SearchesUntilAsync("#query-result", @"^56 results\.$", "#more-found");
        await page.Page.Locator("#query [name=index]").SelectOptionAsync("(/customer,desc(/price))");
        await page.Page.GetByLabel("Further conditions").FillAsync("""{"/price":{"missing":true}}""");
        await page.PressAsync("Run the query");
        await page.SearchesUntilAsync("#query-result", @"^55 results\.$", "#more-found");
        await page.Page.GetByLabel("Further conditions").ClearAsync();
        await page.Page.GetByLabel("Compared with").FillAsync("a&b");
        await page.PressAsync("Run the query");
        await page.ShowsAsync("#query-result", @"^1 result\.$");
        await page.InspectAsync("query");

        await page.Page.Locator("#found a").PressAsync("Enter");
        await page.ShowsAsync("#copies .value", """\n    "b": "<img src=x>\\u202e".*"price": 3\.50""");
        await page.PressAsync("Send");
        await page.ShowsAsync("#copies .value", "\"name\": \"Ann\"");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await page.InspectAsync("document");

        Task PutAsync(string path, string json) => node.Client.JsonAsync(HttpMethod.Put, $"/types/{path}", json, Cancel);
    }
}
