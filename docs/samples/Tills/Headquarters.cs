using GossipCluster.Client;
using GossipCluster.Extensions;

namespace Tills;

/// <summary>Contains a node, sets the prices, and decides what each till may read and change.</summary>
internal static class Headquarters
{
    private const string BucketType = "shops";

    private static readonly Product[] FirstProducts = [new("tea", 450), new("cake", 300)];

    public static async Task RunAsync(WebApplicationBuilder builder, int nodePort)
    {
        builder.AddGossipCluster(options =>
        {
            options.Remote = $"127.0.0.1:{nodePort}";
            options.Data = Path.Combine("gossip-data", "headquarters");
            options.BucketTypes.Add(new(BucketType, "document") { IsAtomic = true });
        });
        builder.Services.AddAuthenticationCore(options => options.AddScheme<ShopLogin>("shop", displayName: null));
        builder.Services.AddWebEncoders().AddAuthorization();

        await using var app = builder.Build();
        var documents = new DocumentType(app.Services.GetRequiredService<IGossipCluster>(), BucketType).With(TillsJson.Default);

        app.MapGossipOffline("/sync", BucketType, AccessOf).RequireAuthorization();

        app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "headquarters.html"), "text/html"));
        app.MapGet("/totals", async () => (await documents.ReadAsync<Totals>("north", "totals")).Value ?? new Totals());
        app.MapPut("/products/{name}", Task (string name, int cents) => documents.PutAsync("catalogue", name, new Product(name, cents)));

        await app.StartAsync();
        await FillCatalogueAsync(documents, app.Lifetime.ApplicationStopping);
        await app.WaitForShutdownAsync();
    }

    /// <summary>All shops read the catalogue. Each shop also has a bucket with its own name, which no other shop can see.</summary>
    private static OfflineAccess AccessOf(OfflineRequest request)
    {
        if (request.Bucket == "catalogue") return OfflineAccess.Read;
        if (request.Bucket != request.UserName) return OfflineAccess.None;

        return OfflineAccess.Write.Refusing(OfflineStepSet.Extended, change =>
            change.Steps.Any(step => step.Kind == OfflineStepKind.Delete) ? "A till cannot delete sales or totals." : null);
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
