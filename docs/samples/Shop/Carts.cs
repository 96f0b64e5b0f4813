using GossipCluster.Client;

namespace Shop;

/// <summary>The carts. Both sides of a split can change one, and its lines merge by their ids.</summary>
internal sealed class Carts(IGossipCluster store)
{
    private const string Bucket = "shop-carts";

    private static readonly Cart Empty = new([]);
    private static readonly EditOptions KeepForAWeek = new() { Write = new() { TimeToLive = TimeSpan.FromDays(7) } };

    private readonly DocumentType _documents = store.Documents.With(ShopJson.Default).With(EditMode.Available);

    public async Task<Cart> ReadAsync(string user) => (await _documents.ReadAsync<Cart>(Bucket, user)).Value ?? Empty;

    public Task AddAsync(string user, Line line) =>
        _documents.EditOrCreateAsync(Bucket, user, Empty, cart => cart with { Lines = cart.Lines.Add(line) }, KeepForAWeek);

    /// <summary>Changes the first line that has the item.</summary>
    public Task SetQuantityAsync(string user, string item, int quantity) => _documents.EditAsync<Cart>(Bucket, user, cart =>
    {
        var found = cart.Lines.Find(line => line.Item == item);
        return found is null ? cart : cart with { Lines = cart.Lines.Replace(found, found with { Quantity = quantity }) };
    });

    public Task RemoveAsync(string user, Predicate<Line> which) =>
        _documents.EditAsync<Cart>(Bucket, user, cart => cart with { Lines = cart.Lines.RemoveAll(which) });
}
