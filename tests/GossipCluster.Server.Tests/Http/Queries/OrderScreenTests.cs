using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Dashboard;
using GossipCluster.Node.Tests.Reference;
using Microsoft.Playwright;

namespace GossipCluster.Node.Tests.Http.Queries;

/// <summary>The list of orders of the Shop sample, in Chromium.</summary>
public sealed class OrderScreenTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Filters_a_search_and_page_numbers_work_together()
    {
        TakesLong();
        await using var browser = await DashboardPage.StartAsync();
        var cluster = await StartCompleteAsync(1);
        using var ports = PortRange.Take();
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports.First}") };
        using var shop = StartShop(http.BaseAddress, cluster[0]);
        try
        {
            await OrderAsync(http);
            await browser.OpenAsync(http.BaseAddress, "/staff");
            await browser.ShowsAsync("#summary", "^24 Open$");
            await browser.FollowAsync("3");
            await ShowsNumbersAsync(browser, "4", "3", "2", "1");

            await browser.Page.GetByLabel("Search").FillAsync("GRUNER t");
            await browser.Page.GetByLabel("Least total").FillAsync("4");
            await browser.Page.GetByLabel("Sort by").SelectOptionAsync("total");
            await browser.PressAsync("Show");
            await browser.ShowsAsync("#summary", "^11 Open$");
            await browser.FollowAsync("2");
            await ShowsNumbersAsync(browser, "4");

            await browser.Page.GetByLabel("Search").FillAsync("\"><i>bob");
            await browser.PressAsync("Show");
            await ShowsNumbersAsync(browser, "5");
            await browser.ShowsAsync("tbody", "<i>bob");
            await Assertions.Expect(browser.Page.Locator("i")).ToHaveCountAsync(0);
        }
        finally
        {
            shop.Kill(entireProcessTree: true);
        }
    }

    private static Process StartShop(Uri address, ClusterNode node)
    {
        var root = ReferencePages.Repository;
        var output = Path.GetRelativePath(Path.Combine(root, "tests", "GossipCluster.Server.Tests"), AppContext.BaseDirectory);
        string[] arguments =
        [
            Path.Combine(root, "docs/samples/Shop", output, "Shop.dll"), $"--urls={address}", $"--ConnectionStrings:store={node.Url}",
            $"--GossipCluster:Data={node.DataFolder}-shop", "--SendsMail=false", "--Logging:LogLevel:Default=Error",
        ];
        return Platform.Start(new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false });
    }

    /// <summary>The total of each order is its number. The even ones have green tea.</summary>
    private static async Task OrderAsync(HttpClient http)
    {
        await Eventually.TrueAsync(cancel => FaultOfAsync(http, cancel), Patience, Cancel);
        await SendAsync(HttpMethod.Put, "/products/rice?price=1&stock=1000");
        await SendAsync(HttpMethod.Put, "/products/Grüner Tee?price=1&stock=1000");
        for (var number = 1; number <= 24; number++)
        {
            var user = number == 5 ? "<i>bob" : "ann";
            await SendAsync(HttpMethod.Post, $"/carts/{user}/{(number % 2 == 0 ? "Grüner Tee" : "rice")}/{number}");
            await SendAsync(HttpMethod.Post, $"/orders/{user}");
        }

        async Task SendAsync(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, path);
            using var answer = await http.SendAsync(request, Cancel);
            answer.EnsureSuccessStatusCode();
        }
    }

    private static async Task<string?> FaultOfAsync(HttpClient http, CancellationToken cancel)
    {
        try
        {
            await http.GetStringAsync("/products", cancel);
            return null;
        }
        catch (HttpRequestException starting)
        {
            return starting.Message;
        }
    }

    private static Task ShowsNumbersAsync(DashboardPage browser, params string[] numbers) =>
        Assertions.Expect(browser.Page.Locator("tbody td:first-child"))
            .ToHaveTextAsync(numbers, new() { Timeout = (float)Patience.TotalMilliseconds });
}
