using GossipCluster.Client;

namespace Shop;

/// <summary>The catalogue and the orders. They share one atomic bucket, so a checkout can change both.</summary>
internal sealed class Sales(IGossipCluster store, Carts carts)
{
    private const string BucketType = "shop";
    private const string Bucket = "main";

    private readonly DocumentType _documents = new DocumentType(store, BucketType).With(ShopJson.Default);

    public async Task DeclareAsync(CancellationToken cancel)
    {
        await store.CreateAtomicTypeAsync(BucketType, "document", cancel);
        await store.AddIndexesAsync(BucketType, [IndexQuery.KeyIndex, _documents.PointerOf<Order>(order => order.Customer)], cancel);
    }

    public Task OfferAsync(Product product) => _documents.PutAsync(Bucket, $"product/{product.Name}", product);

    public IAsyncEnumerable<Product> CatalogueAsync() =>
        _documents.QueryKeysAsync<Product>(Bucket, new() { Prefix = "product/" }).Select(found => found.Value);

    /// <summary>The newest come first, because equal customers are ordered by key, and an order's id begins with its time.</summary>
    public IAsyncEnumerable<Order> OrdersAsync(string user) => _documents
        .QueryAsync<Order>(Bucket, order => order.Customer, new() { EqualTo = user, Descending = true })
        .Select(found => found.Value);

    /// <summary>Orders the lines of the cart, and then removes them from it. After a failure, it is safe to call this again.</summary>
    public async Task<IResult> CheckOutAsync(string user)
    {
        var cart = await carts.ReadAsync(user);
        try
        {
            var order = await _documents.RunTransactionAsync(Bucket, transaction => OrderAsync(transaction, user, cart));
            await carts.RemoveAsync(user, line => cart.Lines.Exists(ordered => ordered.Id == line.Id));
            return order is null ? Results.Conflict("The cart is empty.") : Results.Ok(order);
        }
        catch (OutOfStockException refused)
        {
            return Results.Conflict(refused.Message);
        }
    }

    /// <summary>Takes the stock and records the order. If it throws, it does neither.</summary>
    private async Task<Order?> OrderAsync(ObjectTransaction transaction, string user, Cart cart)
    {
        var order = new Order(Guid.CreateVersion7(store.Clock.GetUtcNow()), user, Lines: [], Total: 0);
        foreach (var line in cart.Lines)
        {
            // The cart is no part of the transaction, so a second click can bring the same lines.
            if (await transaction.ReadAsync<Sold>($"sold/{line.Id}") is not null) continue;
            transaction.Create($"sold/{line.Id}", new Sold(order.Id));

            var product = await transaction.ReadAsync<Product>($"product/{line.Item}");
            if (product is null || product.Stock < line.Quantity) throw new OutOfStockException(line.Item);

            transaction.Store($"product/{line.Item}", product with { Stock = product.Stock - line.Quantity });
            order = order with { Lines = [.. order.Lines, line], Total = order.Total + (line.Quantity * product.Price) };
        }

        if (order.Lines.Count == 0) return null;

        transaction.Create($"order/{order.Id}", order);
        return order;
    }

    private sealed class OutOfStockException(string item) : Exception($"There is too little {item} in stock.");
}
