using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>Buys from a stock of 1,000 items through random nodes during the faults. The buyers want more than there is, and repeat requests that got no answer.</summary>
internal sealed class Buyers(Func<IReadOnlyList<ClusterNode>> nodes)
{
    private const int Stock = 1000;
    private const int BuyerCount = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private long _sold;
    private long _unsure;

    /// <summary>Buys until <paramref name="faults"/> has ended. Without faults, the stock would last for half of <paramref name="duration"/>.</summary>
    public Task RunAsync(Task faults, TimeSpan duration, CancellationToken cancel) => Task.WhenAll(Enumerable.Range(0, BuyerCount).Select(async seed =>
    {
        var random = new Random(seed);
        var amountMax = (int)Math.Ceiling(4 * Stock / (BuyerCount * (duration / Pause)));
        while (!faults.IsCompleted)
        {
            await BuyAsync(random, random.Next(1, amountMax + 1), cancel);
            await Task.Delay(Pause, cancel);
        }
    }));

    /// <summary>When all replicas are equal: checks that nothing was sold twice or lost, and that the rest can be sold. Returns a summary.</summary>
    public async Task<string> CheckAsync(ClusterNode node, TimeSpan patience, CancellationToken cancel)
    {
        var read = await node.Client.Limits.ReadAsync("stock", "items", cancel: cancel);
        var rest = read.Exists ? read.Value : Stock;
        var summary = $"limit: {_sold} of {Stock} items were sold, {rest} are left, and {_unsure} were ordered without an answer";
        Assert.True(_sold + rest <= Stock && _sold + rest + _unsure >= Stock, summary);
        var once = new WriteOptions { IdempotencyKey = Guid.CreateVersion7() };
        await Eventually.EqualAsync(true, async token => await TryTakeAsync(node, rest, once, token) is { Succeeded: true }, patience, cancel);
        await Eventually.EqualAsync(new Taken(false), token => TryTakeAsync(node, 1, new WriteOptions(), token), patience, cancel);
        return summary;
    }

    private async Task BuyAsync(Random random, int amount, CancellationToken cancel)
    {
        var once = new WriteOptions { IdempotencyKey = Guid.CreateVersion7() };
        Taken? taken = null;
        var attempts = 0;
        while (taken is null && attempts++ < 3 && nodes() is var all) taken = await TryTakeAsync(all[random.Next(all.Count)], amount, once, cancel);
        if (taken is { Succeeded: true }) Interlocked.Add(ref _sold, amount);
        else if (attempts > 1) Interlocked.Add(ref _unsure, amount);
    }

    /// <summary>Returns null if the request has failed.</summary>
    private static async Task<Taken?> TryTakeAsync(ClusterNode node, long amount, WriteOptions options, CancellationToken cancel)
    {
        try
        {
            return await node.Client.Limits.TakeAsync("stock", "items", amount, Stock, options, cancel);
        }
        catch (Exception failed) when (failed is GossipClusterException { Failure: not Failure.Refused } or ObjectDisposedException)
        {
            return null;
        }
    }
}
