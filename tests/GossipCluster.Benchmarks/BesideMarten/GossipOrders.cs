using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>Three nodes with default settings, and a client that knows all three. Transactions use an atomic bucket.</summary>
internal sealed class GossipOrders : IOrderStore
{
    private const int NodeCount = 3;
    private const int Loaders = 32;
    private const string Bucket = "orders";
    private const string PlainType = "plain-orders";
    private const string AtomicType = "atomic-orders";

    private readonly ProcessCluster _cluster;
    private readonly GossipClusterClient _client;
    private readonly DocumentType _plain;
    private readonly DocumentType _atomic;

    public GossipOrders(string programs)
    {
        var plan = new ClusterPlan { IsPatient = true };
        _cluster = ProcessCluster.Start(NodeCount, plan, Path.Combine(programs, "GossipCluster.Node.dll"));
        _client = new GossipClusterClient([.. _cluster.Select(node => node.Url.AbsoluteUri)]);
        _plain = new DocumentType(_client, PlainType);
        _atomic = new DocumentType(_client, AtomicType);
    }

    public IEnumerable<int> ProcessIds => _cluster.Select(node => node.ProcessId);

    public TimeSpan Cpu => TimeSpan.FromTicks(ProcessIds.Sum(id => Platform.CpuTimeWithChildren(id).Ticks));

    public async Task LoadAsync(int count)
    {
        await _cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(5));
        await _client.CreateTypeAsync(PlainType, "document");
        await _client.CreateAtomicTypeAsync(AtomicType, "document");
        foreach (var type in (DocumentType[])[_plain, _atomic])
        {
            await type.AddIndexAsync<Order>(order => order.Customer);
            await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = Loaders }, async (number, cancel) =>
                await type.PutAsync(Bucket, Order.KeyOf(number), Order.Create(number), cancel: cancel));
        }
    }

    /// <summary>Kills and starts all nodes, so that they have compiled no code.</summary>
    public async Task RestartAsync()
    {
        foreach (var node in _cluster) await node.KillAsync();
        await Task.WhenAll(_cluster.Select(node => node.RestartAsync()));
        await _cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(5));
    }

    public async Task<Order?> ReadAsync(string key) => (await _plain.ReadAsync<Order>(Bucket, key)).Value;

    public Task InsertAsync(Order order) => _plain.PutAsync(Bucket, order.Id, order);

    public Task EditAsync(string key, Action<Order> edit) => _plain.EditAsync(Bucket, key, edit);

    public async Task<int> LoadOrdersOfAsync(string customer) =>
        (await _plain.Query<Order>(Bucket).Where(order => order.Customer == customer).ToListAsync()).Count;

    public Task EditBothAsync(string first, string second, Action<Order, Order> edit) =>
        _atomic.RunTransactionAsync(Bucket, async transaction =>
            edit((await transaction.ReadAsync<Order>(first))!, (await transaction.ReadAsync<Order>(second))!));

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _cluster.DisposeAsync();
    }
}
