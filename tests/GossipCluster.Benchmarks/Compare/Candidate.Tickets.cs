using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.Compare;

/// <content>Prepares the workloads on <see cref="Tickets"/>.</content>
internal sealed partial class Candidate
{
    private static readonly TimeSpan CoolingTime = TimeSpan.FromMinutes(5);

    private readonly bool _hasTicketsOnDisk;

    private async Task AddTicketsAsync(CancellationToken cancel)
    {
        await SendAsync(0, Tickets.Declare(_hasTicketsOnDisk), cancel);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancel };
        await Parallel.ForAsync(0, _keys, options, async (key, token) => await SendAsync(0, Tickets.Put(key), token));

        // Until a snapshot has cooled them, the keys are in memory like those of any type.
        if (_hasTicketsOnDisk) await Eventually.EqualAsync(true, AreMostColdAsync, CoolingTime, cancel);
    }

    private async Task<bool> AreMostColdAsync(CancellationToken cancel)
    {
        var pages = await Task.WhenAll(_clients.Select(client => client.GetStringAsync("/metrics", cancel)));
        var cold = pages.SelectMany(page => page.Split('\n'))
            .Where(line => line.StartsWith("gossipcluster_cold_keys{", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        return cold >= 0.75 * _keys * Math.Min(3, _cluster.Count);
    }
}
