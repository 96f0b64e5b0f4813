using GossipCluster.Client;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.FeatureManagement;
using Shop;

if (args is ["three", .. var more])
{
    await ThreeInstances.RunAsync(more);
    return;
}

var builder = WebApplication.CreateBuilder(args);
var data = builder.Configuration["GossipCluster:Data"] ?? "gossip-data";

// A node inside this process, or a cluster beside it. The rest is the same.
if (builder.Configuration.GetConnectionString("store") is null) builder.AddGossipCluster();
else builder.AddGossipClusterClient("store");

builder.Services.AddSingleton<Carts>().AddSingleton<Sales>().AddHostedService<SalesSetup>();
builder.Services.AddGossipClusterCache("shop").AddHybridCache();
builder.Services.AddGossipClusterFeatures("shop", Path.Combine(data, "features.json")).AddFeatureManagement();
builder.Services.AddRateLimiter(limiter =>
{
    limiter.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
    limiter.AddGossipClusterLimiter("coupons", new() { PermitLimit = 5 }, http => http.GetRouteValue("user") as string);
});

// One instance at a time sends the confirmations.
if (builder.Configuration.GetValue("SendsMail", defaultValue: true))
{
    builder.Services.AddGossipClusterSubscription<Confirmation, Mailer>(
        "confirmations", Sales.BucketType, Sales.Bucket, new() { Documents = documents => documents.With(ShopJson.Default) });
}

var app = builder.Build();
app.UseRateLimiter();
app.MapHealthChecks("/health");

app.MapGet("/", async (IGossipCluster store, IFeatureManager features) =>
{
    await store.Counters.IncrementAsync("pages", "home");
    return new { Visitors = (await store.Counters.ReadAsync("pages", "home")).Value, Sale = await features.IsEnabledAsync("sale") };
});

app.MapGet("/products", (Sales sales) => sales.CatalogueAsync());
app.MapPut("/products/{name}", (Sales sales, string name, decimal price, int stock) => sales.OfferAsync(new Product(name, price, stock)));

app.MapGet("/carts/{user}", async (Carts carts, string user) =>
    (await carts.ReadAsync(user)).Lines.Select(line => new { line.Item, line.Quantity }));
app.MapPost("/carts/{user}/{item}/{quantity:min(1)=1}", (Carts carts, string user, string item, int quantity) =>
    carts.AddAsync(user, new Line(Guid.NewGuid(), item, quantity)));
app.MapPut("/carts/{user}/{item}/{quantity:min(1)}", (Carts carts, string user, string item, int quantity) =>
    carts.SetQuantityAsync(user, item, quantity));
app.MapDelete("/carts/{user}/{item}", (Carts carts, string user, string item) => carts.RemoveAsync(user, line => line.Item == item));

app.MapPut("/customers/{user}", (Sales sales, string user, string email) => sales.RegisterAsync(user, email));
app.MapPost("/orders/{user}", (Sales sales, string user) => sales.CheckOutAsync(user));
app.MapGet("/orders/{user}", (Sales sales, string user) => sales.OrdersAsync(user));
app.MapGet("/orders", (Sales sales, OrderState state, DateTimeOffset? since, string? after) => sales.ListAsync(state, since, after));
app.MapGet("/staff", (Sales sales, [AsParameters] OrderScreen screen) => screen.ShowAsync(sales.Orders));
app.MapPut("/shipped/{order:guid}", (Sales sales, Guid order) => sales.ShipAsync(order));

app.MapPut("/sale/{on:bool}", Task (IGossipCluster store, bool on) => store.Flags.SetAsync("shop", "sale", on));

// Five coupons a minute for each user, over all instances.
app.MapGet("/coupons/{user}", (string user) => $"10% off for {user}").RequireRateLimiting("coupons");

// A random number stands for an expensive computation. All instances show the same one for a minute.
var minute = new HybridCacheEntryOptions { Expiration = TimeSpan.FromMinutes(1) };
app.MapGet("/prices/{item}", (HybridCache cache, string item) => cache.GetOrCreateAsync($"price/{item}", _ => ValueTask.FromResult(Random.Shared.Next(1, 10_000)), minute));

await app.RunAsync();
