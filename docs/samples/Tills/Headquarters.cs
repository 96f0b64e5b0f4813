using System.Collections.Concurrent;
using GossipCluster.Client;
using GossipCluster.Extensions;

namespace Tills;

/// <summary>Contains a node, sets the prices, assigns orders, and decides what each till may read and change.</summary>
internal static class Headquarters
{
    private const string BucketType = "shops";
    private const string Bucket = "chain";

    private static readonly Product[] FirstProducts = [new("tea", 450), new("cake", 300)];

    // The last refusal of each shop. A real application would store them all, under their ids.
    private static readonly ConcurrentDictionary<string, string> Refusals = new(StringComparer.Ordinal);

    public static async Task RunAsync(WebApplicationBuilder builder, int nodePort)
    {
        var ordersByShop = DocumentIndex.On<Order>(order => order.Shop).ToName(TillsJson.Default);
        var salesByShop = DocumentIndex.On<Sale>(sale => sale.Shop).ToName(TillsJson.Default);
        builder.AddGossipCluster(options =>
        {
            options.Remote = $"127.0.0.1:{nodePort}";
            options.Http = $"http://127.0.0.1:{nodePort + 1}";
            options.Data = Path.Combine("gossip-data", "headquarters");
            options.BucketTypes.Add(new(BucketType, "document") { IsAtomic = true, Indexes = { ordersByShop, salesByShop } });
        });
        builder.Services.AddAuthenticationCore(options => options.AddScheme<ShopLogin>("shop", displayName: null));
        builder.Services.AddWebEncoders().AddAuthorization();

        await using var app = builder.Build();
        var documents = new DocumentType(app.Services.GetRequiredService<IGossipCluster>(), BucketType)
            .With(TillsJson.Default)
            .WithWholeRecords();

        var endpoint = new OfflineEndpointOptions { Documents = type => type.With(TillsJson.Default), OnFailedChange = NoteAsync };
        app.MapGossipOffline("/sync", BucketType, AccessOf, endpoint).RequireAuthorization();
        MapScreen(app, documents);
        await app.StartAsync();

        // A backup can be restored only into a cluster without keys.
        if (app.Configuration.GetValue("fill", true)) await FillCatalogueAsync(documents, app.Lifetime.ApplicationStopping);
        await app.WaitForShutdownAsync();
    }

    /// <summary>All shops read the catalogue. Of the chain's bucket, a shop gets the totals, and its own sales and orders.</summary>
    private static OfflineAccess AccessOf(OfflineRequest request)
    {
        if (request.Bucket == "catalogue") return OfflineAccess.Read;
        if (request.Bucket != Bucket) return OfflineAccess.None;

        var shop = request.UserName;
        var totals = OfflineSelection.OfKey("totals");
        var sales = OfflineSelection.Of<Sale>(sale => sale.Shop == shop);

        // A shop that was offline may have edited an order which has moved on since.
        return OfflineAccess.Write
            .Only(totals, sales, OfflineSelection.Of<Order>(order => order.Shop == shop))
            .Writing(totals, sales, OfflineSelection.Of<Order>(order => order.AllShops.Contains(shop)))
            .Refusing(OfflineStepSet.Extended, change => change.Steps.Select(WhyRefused).FirstOrDefault(reason => reason is not null));
    }

    private static string? WhyRefused(OfflineStep step) => step switch
    {
        { Kind: OfflineStepKind.Delete } => "A till cannot delete anything.",
        _ when step.Key.StartsWith("order/", StringComparison.Ordinal) && step.Path != "/note" => "A till can change only notes.",
        _ => null,
    };

    private static Task NoteAsync(OfflineFailure failure, CancellationToken cancel)
    {
        var steps = failure.Steps.Select(step => $"{step.Kind} {step.Key}");
        Refusals[failure.Request.UserName] = $"{failure.Error}: {string.Join(", ", steps)}";
        return Task.CompletedTask;
    }

    private static void MapScreen(WebApplication app, DocumentType documents)
    {
        app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "headquarters.html"), "text/html"));
        app.MapGet("/totals", async () => (await documents.ReadAsync<Totals>(Bucket, "totals")).Value ?? new Totals());
        app.MapGet("/refusals", () => Refusals);
        app.MapPut("/products/{name}", Task (string name, int cents) => documents.PutAsync("catalogue", name, new Product(name, cents)));

        // Creates an order, or moves it to another shop.
        app.MapPut("/orders/{number}", Task (int number, string shop) => documents.EditOrCreateAsync(
            Bucket, $"order/{number}", new Order(number, shop, Note: string.Empty, AllShops: []),
            order => order with { Shop = shop, AllShops = [.. order.AllShops.Union([shop], StringComparer.Ordinal)] }));
        app.MapPut("/orders/{number}/note", Task (int number, string text) =>
            documents.EditAsync<Order>(Bucket, $"order/{number}", order => order with { Note = text }));
    }

    /// <summary>Creates the products that are missing, so changed prices survive a restart.</summary>
    private static async Task FillCatalogueAsync(DocumentType documents, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                foreach (var product in FirstProducts)
                {
                    await documents.Transaction("catalogue").Create(product.Name, product).TryCommitAsync(cancel: CancellationToken.None);
                }

                return;
            }
            catch (GossipClusterException starting) when (starting.Failure != Failure.Refused)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None);
            }
        }
    }
}
