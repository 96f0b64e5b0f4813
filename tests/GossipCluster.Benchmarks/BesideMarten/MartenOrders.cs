using GossipCluster.Benchmarks.BesidePostgres;
using JasperFx;
using Marten;
using Npgsql;

namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>Marten with lightweight sessions and optimistic concurrency, on a primary with two standbys.</summary>
internal sealed class MartenOrders : IOrderStore
{
    private readonly PostgresServers _servers = new();
    private readonly DocumentStore _store;

    public MartenOrders() => _store = DocumentStore.For(options =>
    {
        options.Connection(_servers.ConnectionString);
        options.Schema.For<Order>().UseOptimisticConcurrency(true).Index(order => order.Customer);
    });

    public TimeSpan Cpu => _servers.Cpu;

    public async Task LoadAsync(int count)
    {
        await _servers.StartAsync();
        await _store.BulkInsertAsync([.. Enumerable.Range(0, count).Select(number => Order.Create(number))]);

        await using var connection = new NpgsqlConnection(_servers.ConnectionString);
        await connection.OpenAsync();
        await using var analyze = new NpgsqlCommand("VACUUM ANALYZE", connection);
        await analyze.ExecuteNonQueryAsync();
    }

    public async Task<Order?> ReadAsync(string key)
    {
        await using var session = _store.QuerySession();
        return await session.LoadAsync<Order>(key);
    }

    public Task InsertAsync(Order order) => SaveAsync(session =>
    {
        session.Insert(order);
        return Task.CompletedTask;
    });

    public Task EditAsync(string key, Action<Order> edit) => SaveAsync(async session =>
    {
        var order = (await session.LoadAsync<Order>(key))!;
        edit(order);
        session.Store(order);
    });

    public async Task<int> LoadOrdersOfAsync(string customer)
    {
        await using var session = _store.QuerySession();
        return (await session.Query<Order>().Where(order => order.Customer == customer).ToListAsync()).Count;
    }

    public Task EditBothAsync(string first, string second, Action<Order, Order> edit) => SaveAsync(async session =>
    {
        var one = (await session.LoadAsync<Order>(first))!;
        var other = (await session.LoadAsync<Order>(second))!;
        edit(one, other);
        session.Store(one, other);
    });

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _servers.DisposeAsync();
    }

    private static bool IsConflict(Exception failed) =>
        failed is ConcurrencyException || (failed is AggregateException several && several.InnerExceptions.All(IsConflict));

    private async Task SaveAsync(Func<IDocumentSession, Task> change)
    {
        while (true)
        {
            await using var session = _store.LightweightSession();
            await change(session);
            var saving = session.SaveChangesAsync();
            await saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (saving.Exception is { } failed && IsConflict(failed)) continue;

            await saving;
            return;
        }
    }
}
