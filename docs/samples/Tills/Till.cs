using GossipCluster.Offline;

namespace Tills;

/// <summary>A till of the shop "north". It reads and writes only its own file, which syncs in the background.</summary>
internal sealed class Till(string name, OfflineCopy copy)
{
    private readonly OfflineBucket _catalogue = copy.Bucket("catalogue");
    private readonly OfflineBucket _shop = copy.Bucket("north");

    public static async Task RunAsync(WebApplicationBuilder builder, string name, int headquartersPort)
    {
        using var cable = new Cable();
        using var http = new HttpClient(cable) { BaseAddress = new Uri($"http://127.0.0.1:{headquartersPort}") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", "key-of-north");

        var file = Path.Combine(Directory.CreateDirectory("gossip-data").FullName, $"{name}.db");
        var options = new OfflineOptions { DeviceName = name, JsonContext = TillsJson.Default, RetryDelayMax = TimeSpan.FromSeconds(1) };
        await using var copy = await OfflineCopy.OpenAsync(file, http, options);

        var app = builder.Build();
        app.MapPost("/cut", cable.Cut);
        app.MapPost("/reconnect", cable.Reconnect);
        new Till(name, copy).MapScreen(app);
        await app.RunAsync();
    }

    private void MapScreen(WebApplication app)
    {
        app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "till.html"), "text/html"));
        app.MapGet("/status", () => new { Online = _shop.Status.IsOnline, Waiting = copy.Buckets.Sum(one => one.Status.WaitingCount) });
        app.MapGet("/products", () => _catalogue.All<Product>().OrderBy(product => product.Cents));
        app.MapGet("/totals", async () => await _shop.ReadAsync<Totals>("totals") ?? new Totals());
        app.MapPost("/sales/{item}", SellAsync);

        // Headquarters refuses these two changes. The till shows them until it learns that.
        app.MapPut("/products/{item}", Task (string item, int cents) => _catalogue.PutAsync(item, new Product(item, cents)));
        app.MapDelete("/totals", Task () => _shop.DeleteAsync("totals"));

        app.MapGet("/failed", () =>
            from bucket in copy.Buckets
            from change in bucket.FailedChanges()
            select new { change.Keys, change.Error, change.Message });
        app.MapDelete("/failed", DismissAsync);
    }

    /// <summary>Records the sale and adds it to the totals, in one change. It is in the file when this method returns.</summary>
    private async Task<IResult> SellAsync(string item)
    {
        var product = await _catalogue.ReadAsync<Product>(item);
        if (product is null) return Results.NotFound($"The catalogue of this till has no {item}.");

        await _shop.Transaction()
            .Create($"sale/{Guid.CreateVersion7()}", new Sale(name, item, product.Cents))
            .UpdateOrCreate("totals", new Totals(), change => change
                .Increment(totals => totals.Sales)
                .Increment(totals => totals.Cents, product.Cents))
            .CommitAsync();
        return Results.NoContent();
    }

    private async Task DismissAsync()
    {
        foreach (var bucket in copy.Buckets)
        {
            foreach (var change in bucket.FailedChanges()) await bucket.DismissAsync(change);
        }
    }
}
