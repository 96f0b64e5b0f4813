namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>What an application does with its orders, written as the manual of each store shows it.</summary>
internal interface IOrderStore : IAsyncDisposable
{
    /// <summary>The CPU time of its servers so far.</summary>
    TimeSpan Cpu { get; }

    Task LoadAsync(int count);

    Task<Order?> ReadAsync(string key);

    Task InsertAsync(Order order);

    /// <summary>Reads an order and changes it. After a conflict, it begins again.</summary>
    Task EditAsync(string key, Action<Order> edit);

    /// <summary>Reads the orders of a customer as objects, and returns their number.</summary>
    Task<int> LoadOrdersOfAsync(string customer);

    /// <summary>Like <see cref="EditAsync"/>, for two orders in one transaction.</summary>
    Task EditBothAsync(string first, string second, Action<Order, Order> edit);
}
