using GossipCluster.Client;

namespace Shop;

/// <summary>The catalogue, the carts and the orders. They share one atomic bucket, so a checkout can change all three.</summary>
internal sealed class Sales(IGossipCluster store)
{
    private const string BucketType = "shop";
    private const string Bucket = "main";

    private static readonly Cart EmptyCart = new([]);
    private static readonly EditOptions KeepForAWeek = new() { Write = new() { TimeToLive = TimeSpan.FromDays(7) } };

    private readonly DocumentType _documents = new DocumentType(store, BucketType).With(ShopJson.Default);

    public async Task DeclareAsync(CancellationToken cancel)
    {
        await store.CreateAtomicTypeAsync(BucketType, "document", cancel);
        await store.AddIndexesAsync(BucketType, [IndexQuery.KeyIndex, _documents.PointerOf<Order>(order => order.Customer)], cancel);
    }

    public Task OfferAsync(Product product) => _documents.PutAsync(Bucket, $"product/{product.Name}", product);

    public IAsyncEnumerable<Product> CatalogueAsync() =>
        _documents.QueryKeysAsync<Product>(Bucket, new() { Prefix = "product/" }).Select(found => found.Value);

    public async Task<Cart> CartAsync(string user) => (await _documents.ReadAsync<Cart>(Bucket, $"cart/{user}")).Value ?? EmptyCart;

    public Task AddAsync(string user, Line line) =>
        _documents.EditOrCreateAsync(Bucket, $"cart/{user}", EmptyCart, cart => cart with { Lines = [.. cart.Lines, line] }, KeepForAWeek);

    public Task RemoveAsync(string user, string item) =>
        _documents.EditAsync<Cart>(Bucket, $"cart/{user}", cart => cart with { Lines = [.. cart.Lines.Where(line => line.Item != item)] });

    /// <summary>The newest come first, because equal customers are ordered by key, and an order's id begins with its time.</summary>
    public IAsyncEnumerable<Order> OrdersAsync(string user) => _documents
        .QueryAsync<Order>(Bucket, order => order.Customer, new() { EqualTo = user, Descending = true })
        .Select(found => found.Value);

    /// <summary>Takes the stock, records the order and deletes the cart, or does none of these.</summary>
    public async Task<IResult> CheckOutAsync(string user)
    {
        var cart = await _documents.ReadAsync<Cart>(Bucket, $"cart/{user}");
        if (cart.Value is not { Lines: [_, ..] lines }) return Results.Conflict("The cart is empty.");

        var checkout = _documents.Transaction(Bucket);
        var total = 0m;
        foreach (var item in lines.GroupBy(line => line.Item, StringComparer.Ordinal))
        {
            var key = $"product/{item.Key}";
            var offer = (await _documents.ReadAsync<Product>(Bucket, key)).Value;
            if (offer is null) return Results.Conflict($"The catalogue has no {item.Key}.");

            var quantity = item.Sum(line => (long)line.Quantity);
            total += quantity * offer.Price;
            checkout.Update<Product>(key, change => change
                .Expect(product => product.Price, offer.Price)
                .Increment(product => product.Stock, -quantity, atLeast: 0));
        }

        var order = new Order(Guid.CreateVersion7(store.Clock.GetUtcNow()), user, lines, total);
        checkout.Create($"order/{order.Id}", order);
        checkout.Delete($"cart/{user}", ifMatch: cart.ETag);
        return await checkout.TryCommitAsync()
            ? Results.Ok(order)
            : Results.Conflict("There is too little stock, or a price or the cart has just changed.");
    }
}
