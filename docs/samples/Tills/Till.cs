using System.Security.Cryptography;
using GossipCluster.Offline;

namespace Tills;

/// <summary>The till of one shop. It reads and writes only its own file, which syncs in the background.</summary>
internal sealed class Till(string shop, OfflineCopy copy)
{
    private readonly OfflineBucket _catalogue = copy.Bucket("catalogue");
    private readonly OfflineBucket _shop = copy.Bucket("chain");

    public static async Task RunAsync(WebApplicationBuilder builder, string name, string shop, int headquartersPort)
    {
        using var cable = new Cable();
        using var http = new HttpClient(cable) { BaseAddress = new Uri($"http://127.0.0.1:{headquartersPort}") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", $"key-of-{shop}");

        var file = Path.Combine(Directory.CreateDirectory("gossip-data").FullName, $"{name}.db");
        var options = new OfflineOptions
        {
            DeviceName = name,
            JsonContext = TillsJson.Default,
            KeepsRecordsWhole = true,
            RetryDelayMax = TimeSpan.FromSeconds(1),

            // A real till creates 32 random bytes, and keeps them in the key store of its operating system.
            EncryptionKey = SHA256.HashData("the key of the sample"u8),
        };
        await using var copy = await OfflineCopy.OpenAsync(file, http, options);

        // A till edits only notes. If somebody else has written one meanwhile, the order keeps both.
        copy.Bucket("chain").OnConflict<Order>(order => order.Present with { Note = $"{order.Present.Note}, {order.Mine.Note}" });

        var app = builder.Build();
        app.MapPost("/cut", cable.Cut);
        app.MapPost("/reconnect", cable.Reconnect);
        new Till(shop, copy).MapScreen(app);
        await app.RunAsync();
    }

    private void MapScreen(WebApplication app)
    {
        app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "till.html"), "text/html"));
        app.MapGet("/status", () => new { Online = _shop.Status.IsOnline, Waiting = copy.Buckets.Sum(one => one.Status.WaitingCount) });
        app.MapGet("/products", () => _catalogue.All<Product>().OrderBy(product => product.Cents));
        app.MapGet("/totals", async () => await _shop.ReadAsync<Totals>("totals") ?? new Totals());
        app.MapPost("/sales/{item}", SellAsync);
        app.MapGet("/sales/{item}", (string item) => _shop.Query<Sale>().Where(sale => sale.Item == item).CountAsync());
        app.MapGet("/orders", () => _shop.All<Order>().Select(order => new { order.Number, order.Note }));
        app.MapPut("/orders/{number}/note", Task (int number, string text) =>
            _shop.EditAsync<Order>($"order/{number}", order => order with { Note = text }));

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
            .Create($"sale/{Guid.CreateVersion7()}", new Sale(shop, item, product.Cents))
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
            // After a restore, a parked change waits for its document. The copy then repeats it by itself.
            foreach (var change in bucket.FailedChanges().Where(change => !change.IsParked)) await bucket.DismissAsync(change);
        }
    }
}
