using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Many clients change one document through three healthy nodes. They share nothing, so only the cluster orders them.</summary>
public sealed class ContendedEditSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private const int Clients = 50;

    private readonly string _bucket = Guid.NewGuid().ToString("N");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("documents", false)]
    [InlineData("documents", true)]
    [InlineData("atomic", false)]
    [InlineData("atomic", true)]
    public async Task Fifty_decrements_take_fifty(string type, bool halfChangeList)
    {
        var documents = await OpenAsync(type);
        await documents.PutAsync(_bucket, "k", new Product { Stock = 60, Serials = [.. Enumerable.Range(0, 30)] }, cancel: Cancel);

        await InAllClientsAsync(type, (own, number) => own.EditAsync<Product>(_bucket, "k", product =>
        {
            product.Stock--;
            if (halfChangeList && number % 2 == 0) product.Serials.RemoveAt(0);
        }, cancel: Cancel));

        var left = await ReadAsync(documents, "k");
        Assert.Equal(10, left.Stock);
        Assert.Equal(Enumerable.Range(0, 30).Skip(halfChangeList ? 25 : 0), left.Serials);
    }

    [Fact]
    public async Task Fifty_transactions_move_fifty()
    {
        var documents = await OpenAsync("atomic");
        await documents.PutAsync(_bucket, "from", new Product { Stock = 60 }, cancel: Cancel);
        await documents.PutAsync(_bucket, "to", new Product(), cancel: Cancel);

        await InAllClientsAsync("atomic", (own, _) => own.RunTransactionAsync(_bucket, async transaction =>
        {
            (await transaction.ReadAsync<Product>("from"))!.Stock--;
            (await transaction.ReadAsync<Product>("to"))!.Stock++;
        }, cancel: Cancel));

        Assert.Equal(10, (await ReadAsync(documents, "from")).Stock);
        Assert.Equal(50, (await ReadAsync(documents, "to")).Stock);
    }

    [Theory]
    [InlineData("documents")]
    [InlineData("atomic")]
    public async Task Migrations_beside_edits_of_the_same_member_lose_nothing(string type)
    {
        var documents = await OpenAsync(type);
        var keys = Enumerable.Range(0, 8).Select(key => $"{key}").ToArray();
        foreach (var key in keys) await documents.PutAsync(_bucket, key, new Product { Stock = 60 }, cancel: Cancel);

        await InAllClientsAsync(type, (own, number) => number < 10
            ? own.MigrateAsync<Product>(_bucket, product => product.Version, 0, 1, product => product.Stock *= 100, cancel: Cancel)
            : SellAsync(own, keys[number % keys.Length]));

        foreach (var key in keys) Assert.Equal(4000, (await ReadAsync(documents, key)).Stock);
    }

    private async Task SellAsync(DocumentType documents, string key)
    {
        for (var sale = 0; sale < 4; sale++)
            await documents.EditAsync<Product>(_bucket, key, product => product.Stock -= product.Version == 0 ? 1 : 100, cancel: Cancel);
    }

    private async Task<DocumentType> OpenAsync(string type)
    {
        LongTests.Require();
        var cluster = await shared.CompleteAsync();
        await cluster.Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        return new DocumentType(cluster.Client, type);
    }

    private async Task InAllClientsAsync(string type, Func<DocumentType, int, Task> work)
    {
        var cluster = await shared.CompleteAsync();
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            using var client = new GossipClusterClient(cluster[number % cluster.Count].Client.Options);
            await work(new DocumentType(client, type), number);
        }));
    }

    private async Task<Product> ReadAsync(DocumentType documents, string key) =>
        (await documents.ReadAsync<Product>(_bucket, key, cancel: Cancel)).Value!;

    private sealed class Product
    {
        public int Stock { get; set; }

        public int Version { get; set; }

        public List<int> Serials { get; set; } = [];
    }
}
