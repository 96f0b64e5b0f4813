using System.Net.Mail;
using GossipCluster.Client;

namespace Shop;

/// <summary>Catalogue, customers, orders and outbox. They share one atomic bucket, so a checkout is one transaction.</summary>
internal sealed class Sales(IGossipCluster store, Carts carts)
{
    public const string BucketType = "shop";
    public const string Bucket = "main";

    private readonly DocumentType _documents = new DocumentType(store, BucketType).With(ShopJson.Default).WithWholeRecords();

    public DocumentQuery<Order> Orders => _documents.Query<Order>(Bucket);

    private DocumentQuery<Order> NewestOrders => Orders.OrderByDescending(order => order.Placed);

    public async Task DeclareAsync(CancellationToken cancel)
    {
        await store.CreateAtomicTypeAsync(BucketType, "document", cancel);
        await _documents.AddIndexAsync(DocumentIndex.On<Customer>(customer => customer.Email.ToLowerInvariant()).Unique(), cancel);
        await _documents.AddIndexAsync(DocumentIndex.On<Product>(product => product.Name), cancel);
        await _documents.AddIndexAsync(DocumentIndex.On<Order>(order => order.Customer, order => order.Placed), cancel);
        await _documents.AddIndexAsync(DocumentIndex.On<Order>(order => order.State, order => order.Placed), cancel);
    }

    public async Task<IResult> RegisterAsync(string user, string email)
    {
        if (!MailAddress.TryCreate(email, out var parsed)) return Results.BadRequest("That is no e-mail address.");

        try
        {
            await _documents.PutAsync(Bucket, $"customer/{user}", new Customer(parsed.Address));
            return Results.Ok();
        }
        catch (GossipClusterException refused) when (refused.IsDuplicate)
        {
            return Results.Conflict("Another customer has this address.");
        }
    }

    public Task OfferAsync(Product product) => _documents.PutAsync(Bucket, $"product/{product.Name}", product);

    public IAsyncEnumerable<Product> CatalogueAsync() =>
        _documents.Query<Product>(Bucket).OrderBy(product => product.Name).ToAsyncEnumerable().Select(found => found.Value);

    public IAsyncEnumerable<Order> OrdersAsync(string user) =>
        NewestOrders.Where(order => order.Customer == user).ToAsyncEnumerable().Select(found => found.Value);

    public async Task<OrderList> ListAsync(OrderState state, DateTimeOffset? since, string? after)
    {
        var orders = NewestOrders.Where(order => order.State == state && (since == null || order.Placed >= since));
        var page = await orders.PageAsync(size: 20, after);
        return new OrderList(await orders.CountAsync(), page.Results.Select(found => found.Value), page.Next);
    }

    public async Task<Order?> FindAsync(Guid id, CancellationToken cancel) =>
        (await _documents.ReadAsync<Order>(Bucket, $"order/{id}", cancel: cancel)).Value;

    public async Task<IResult> ShipAsync(Guid id)
    {
        var shipped = await _documents.EditAsync<Order>(Bucket, $"order/{id}", order => order with { State = OrderState.Shipped });
        return shipped.Exists ? Results.Ok(shipped.Value) : Results.NotFound();
    }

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

    /// <summary>Takes the stock, and records the order with its confirmation. If it throws, it does nothing.</summary>
    private async Task<Order?> OrderAsync(ObjectTransaction transaction, string user, Cart cart)
    {
        var order = new Order(Guid.NewGuid(), user, store.Clock.GetUtcNow(), Lines: [], Total: 0);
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
        transaction.AssignNumber<Order>($"order/{order.Id}", created => created.Number, counter: "order-numbers");

        // A guest has no address.
        if (await transaction.ReadAsync<Customer>($"customer/{user}") is { } customer)
            transaction.Create($"outbox/{order.Id}", new Confirmation(order.Id, customer.Email));
        return order;
    }

    private sealed class OutOfStockException(string item) : Exception($"There is too little {item} in stock.");
}
