extern alias shop;

using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ShopProgram = shop::Program;

namespace GossipCluster.Extensions.Tests;

/// <summary>The Shop sample, with its own Program.cs, as a user of <see cref="WebApplicationFactory{T}"/> tests it.</summary>
public sealed class ReplacedClusterTests : IAsyncDisposable
{
    private readonly WebApplicationFactory<ShopProgram> _factory = new();
    private readonly Lock _gate = new();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-shop");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData("http://127.0.0.1:1")]
    public async Task Applications_run_side_by_side_each_with_its_own_data(string? connectionString)
    {
        var shops = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => Open(null, connectionString), Cancel)));

        await shops[0].PostAsync("/carts/ann/tea", null, Cancel);
        await shops[1].PostAsync("/carts/ann/milk", null, Cancel);

        Assert.Equal("""[{"item":"tea","quantity":1}]""", await shops[0].GetStringAsync("/carts/ann", Cancel));
        Assert.Equal("""[{"item":"milk","quantity":1}]""", await shops[1].GetStringAsync("/carts/ann", Cancel));
        Assert.Equal("[]", await shops[2].GetStringAsync("/carts/ann", Cancel));
        Assert.Equal("Healthy", await shops[2].GetStringAsync("/health", Cancel));
        Assert.Empty(_data.EnumerateFileSystemInfos());
    }

    [Fact]
    public async Task The_file_with_the_last_known_flags_is_neither_used_nor_changed()
    {
        const string saved = """{"sale":"True"}""";
        var file = Path.Combine(_data.FullName, "features.json");
        await File.WriteAllTextAsync(file, saved, Cancel);
        using var shop = Open(null);

        Assert.False(await IsSaleAsync(shop));
        await shop.PutAsync("/sale/true", null, Cancel);
        await Eventually.EqualAsync(true, _ => IsSaleAsync(shop), TimeSpan.FromMinutes(1), Cancel);
        await shop.PutAsync("/sale/false", null, Cancel);
        await Eventually.EqualAsync(false, _ => IsSaleAsync(shop), TimeSpan.FromMinutes(1), Cancel);

        Assert.Equal(saved, await File.ReadAllTextAsync(file, Cancel));
    }

    [Fact]
    public async Task The_clock_of_the_node_ends_keys_rate_limits_and_cache_entries()
    {
        var clock = new FakeTimeProvider();
        using var node = new InMemoryNode(clock);
        using var shop = Open(node);
        await shop.PostAsync("/carts/ann/tea", null, Cancel);
        var prices = await PricesAsync(shop);
        for (var coupon = 0; coupon < 5; coupon++) await shop.GetStringAsync("/coupons/ann", Cancel);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await shop.GetAsync("/coupons/ann", Cancel)).StatusCode);
        Assert.Equal(prices, await PricesAsync(shop));

        clock.Advance(TimeSpan.FromDays(8));

        Assert.NotEqual(prices, await PricesAsync(shop));
        Assert.Equal("[]", await shop.GetStringAsync("/carts/ann", Cancel));
        Assert.Equal(HttpStatusCode.OK, (await shop.GetAsync("/coupons/ann", Cancel)).StatusCode);
    }

    [Fact]
    public async Task A_node_of_the_test_outlives_the_application_and_can_fail()
    {
        using var node = new InMemoryNode();
        using var shop = Open(node);
        await shop.PostAsync("/carts/ann/tea", null, Cancel);

        node.FailsWith = Failure.Unavailable;
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await shop.GetAsync("/health", Cancel)).StatusCode);
        node.FailsWith = null;
        await _factory.DisposeAsync();

        var cart = await node.Client.Documents.ReadAsync("shop-carts", "ann", cancel: Cancel);
        Assert.Matches("""^{"lines":\[{"id":"[^"]+","item":"tea","quantity":1}\]}$""", cart.Value.GetRawText());
    }

    [Fact]
    public async Task Twelve_concurrent_additions_give_twelve_lines_and_concurrent_checkouts_one_order()
    {
        using var shop = Open(null);
        await shop.PutAsync("/products/tea?price=4.5&stock=100", null, Cancel);

        await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => shop.PostAsync("/carts/ann/tea", null, Cancel)));
        var checkouts = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => shop.PostAsync("/orders/ann", null, Cancel)));

        Assert.Equal([200, 409, 409, 409], checkouts.Select(answer => (int)answer.StatusCode).Order());
        var order = Assert.Single((await shop.GetFromJsonAsync<JsonElement>("/orders/ann", Cancel)).EnumerateArray());
        Assert.Equal(12, order.GetProperty("lines").GetArrayLength());
        Assert.Equal(54, order.GetProperty("total").GetDecimal());
        Assert.Equal("""[{"name":"tea","price":4.5,"stock":88}]""", await shop.GetStringAsync("/products", Cancel));
        Assert.Equal("[]", await shop.GetStringAsync("/carts/ann", Cancel));
        Assert.Equal("[]", await shop.GetStringAsync("/orders/bob", Cancel));
    }

    [Fact]
    public async Task A_checkout_with_too_little_of_one_product_changes_nothing()
    {
        using var shop = Open(null);
        await shop.PutAsync("/products/tea?price=4&stock=5", null, Cancel);
        await shop.PutAsync("/products/milk?price=1&stock=1", null, Cancel);
        await shop.PostAsync("/carts/ann/tea", null, Cancel);
        await shop.PostAsync("/carts/ann/milk/2", null, Cancel);
        var catalogue = await shop.GetStringAsync("/products", Cancel);

        Assert.Equal(HttpStatusCode.Conflict, (await shop.PostAsync("/orders/ann", null, Cancel)).StatusCode);

        Assert.Equal(catalogue, await shop.GetStringAsync("/products", Cancel));
        Assert.Equal("[]", await shop.GetStringAsync("/orders/ann", Cancel));
        await shop.DeleteAsync("/carts/ann/milk", Cancel);
        Assert.Equal(HttpStatusCode.OK, (await shop.PostAsync("/orders/ann", null, Cancel)).StatusCode);
    }

    [Fact]
    public async Task One_of_several_customers_gets_an_address_whatever_its_case()
    {
        using var shop = Open(null);
        string[] names = ["ann", "Ann", "ANN"];

        var answers = await Task.WhenAll(names.Select(name => shop.PutAsync($"/customers/{name}?email={name}@example.org", null, Cancel)));

        Assert.Equal([200, 409, 409], answers.Select(answer => (int)answer.StatusCode).Order());
    }

    [Fact]
    public async Task Numbered_orders_are_listed_by_state_and_date_with_their_count()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        using var node = new InMemoryNode(clock);
        using var shop = Open(node);
        await shop.PutAsync("/products/tea?price=1&stock=100", null, Cancel);
        for (var number = 1; number <= 23; number++)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            await shop.PostAsync("/carts/ann/tea", null, Cancel);
            var order = await (await shop.PostAsync("/orders/ann", null, Cancel)).Content.ReadFromJsonAsync<JsonElement>(Cancel);
            Assert.Equal(number, order.GetProperty("number").GetInt32());
            if (number == 2) await shop.PutAsync($"/shipped/{order.GetProperty("id")}", null, Cancel);
        }

        var first = await shop.GetFromJsonAsync<JsonElement>("/orders?state=Open", Cancel);

        Assert.Equal("3 1 of 22", await ListAsync($"state=Open&after={first.GetProperty("next")}"));
        Assert.Equal("23 22 of 2", await ListAsync("state=Open&since=2030-01-01T00:00:22Z"));
        Assert.Equal("2 of 1", await ListAsync("state=Shipped"));

        async Task<string> ListAsync(string query)
        {
            var list = await shop.GetFromJsonAsync<JsonElement>($"/orders?{query}", Cancel);
            var numbers = list.GetProperty("orders").EnumerateArray().Select(order => order.GetProperty("number"));
            return $"{string.Join(' ', numbers)} of {list.GetProperty("count")}";
        }
    }

    [Fact]
    public void A_keyed_client_is_replaced_by_its_name()
    {
        using var node = new InMemoryNode();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddKeyedGossipClusterClient("orders");
        builder.Services.ReplaceKeyedGossipCluster("orders", node);
        using var host = builder.Build();

        Assert.Same(node.Client, host.Services.GetRequiredKeyedService<IGossipCluster>("orders"));
    }

    public async ValueTask DisposeAsync()
    {
        await _factory.DisposeAsync();
        _data.Delete(recursive: true);
    }

    private static async Task<bool> IsSaleAsync(HttpClient shop) =>
        (await shop.GetFromJsonAsync<JsonElement>("/", Cancel)).GetProperty("sale").GetBoolean();

    /// <summary>Prices are random. Four of them are never the same twice.</summary>
    private static async Task<string> PricesAsync(HttpClient shop) =>
        string.Join(' ', await Task.WhenAll("abcd".Select(item => shop.GetStringAsync($"/prices/{item}", Cancel))));

    private HttpClient Open(InMemoryNode? node, string? connectionString = null)
    {
        WebApplicationFactory<ShopProgram> shop;
        lock (_gate)
        {
            shop = _factory.WithWebHostBuilder(host =>
            {
                host.UseSetting("GossipCluster:Data", _data.FullName);
                if (connectionString is not null) host.UseSetting("ConnectionStrings:store", connectionString);
                host.ConfigureTestServices(services => services.RemoveAll<ILoggerProvider>().ReplaceGossipCluster(node));
            });
        }

        return shop.CreateClient();
    }
}
