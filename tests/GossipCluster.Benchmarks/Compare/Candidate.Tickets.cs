using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.Compare;

/// <content>Prepares the workloads on <see cref="Tickets"/>.</content>
internal sealed partial class Candidate
{
    // For each ticket that the clients use, so many others are stored.
    private const int ArchivedTickets = 5;

    private static readonly TimeSpan CoolingTime = TimeSpan.FromMinutes(5);

    private readonly bool _hasTicketsOnDisk;

    private async Task AddTicketsAsync(CancellationToken cancel)
    {
        await SendAsync(0, Tickets.Declare(_hasTicketsOnDisk), cancel);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancel };
        var all = _keys * (1 + ArchivedTickets);
        await Parallel.ForAsync(0, _keys, options, PutAsync);
        await Parallel.ForAsync(_keys, all, options, PutAsync);

        // In a small heap, the later tickets push those of the clients out.
        if (_hasTicketsOnDisk) await Eventually.EqualAsync(true, AreMostColdAsync, CoolingTime, cancel);

        async ValueTask PutAsync(int key, CancellationToken token) => await SendAsync(0, Tickets.Put(key), token);
    }

    private async Task<bool> AreMostColdAsync(CancellationToken cancel)
    {
        var pages = await Task.WhenAll(_clients.Select(client => client.GetStringAsync("/metrics", cancel)));
        var cold = pages.SelectMany(page => page.Split('\n'))
            .Where(line => line.StartsWith("gossipcluster_cold_keys{", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        return cold >= 0.5 * ArchivedTickets * _keys * Math.Min(3, _cluster.Count);
    }
}
