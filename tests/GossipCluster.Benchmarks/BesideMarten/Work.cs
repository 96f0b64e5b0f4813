namespace GossipCluster.Benchmarks.BesideMarten;

/// <summary>One row of the comparison. A wrong result throws.</summary>
internal sealed record Work(string Name, Func<IOrderStore, Task> RunOnce)
{
    /// <summary>The query follows the edits, so that it meets documents whose elements were edited.</summary>
    public static Work[] All(int orderCount)
    {
        long lastOrder = orderCount + Order.OfEachCustomer;
        var lastValue = 1;
        return
        [
            new("read", async store => Require(await store.ReadAsync(AnyKey()) is { Lines.Count: Order.LineCount })),
            new("insert", store => store.InsertAsync(Order.Create(Interlocked.Increment(ref lastOrder)))),
            new("edit", store => store.EditAsync(AnyKey(), order => order.Note = FormattableString.Invariant($"Note {NewValue()}"))),
            new("edit-element", store => store.EditAsync(AnyKey(), order => AnyLineOf(order).Quantity = NewValue())),
            new("query", async store => Require(await store.LoadOrdersOfAsync(AnyCustomer()) == Order.OfEachCustomer)),
            new("transaction", MoveCreditAsync),
        ];

        int NewValue() => Interlocked.Increment(ref lastValue);

        string AnyKey() => Order.KeyOf(Random.Shared.Next(orderCount));

        string AnyCustomer() => Order.CustomerOf(Random.Shared.Next(orderCount - (orderCount % Order.OfEachCustomer)));

        // With the keys in order, PostgreSQL has no deadlocks.
        Task MoveCreditAsync(IOrderStore store)
        {
            var first = Random.Shared.Next(orderCount - 1);
            var second = Random.Shared.Next(first + 1, orderCount);
            return store.EditBothAsync(Order.KeyOf(first), Order.KeyOf(second), (from, to) =>
            {
                from.Credit--;
                to.Credit++;
            });
        }
    }

    /// <summary>Returns how many runs have ended.</summary>
    public async Task<int> RepeatAsync(IOrderStore store, int callers, TimeSpan time)
    {
        using var end = new CancellationTokenSource(time);
        var counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            var count = 0;
            for (; count == 0 || !end.IsCancellationRequested; count++) await RunOnce(store);
            return count;
        }));
        return counts.Sum();
    }

    private static OrderLine AnyLineOf(Order order) => order.Lines[Random.Shared.Next(Order.LineCount)];

    private static void Require(bool isRight)
    {
        if (!isRight) throw new InvalidOperationException("A store has returned a wrong result.");
    }
}
