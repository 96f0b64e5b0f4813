using System.Diagnostics;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>A hundred clients that write and remember the acknowledged writes.</summary>
internal sealed class Load : IDisposable
{
    public const int ClientCount = 100;

    private static int _count;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly RememberingClient[] _clients;
    private readonly Task _writing;
    private volatile bool _enough;

    /// <param name="nodes">The nodes. Each client uses the same node until a request fails.</param>
    /// <param name="cancel">Cancels the load.</param>
    /// <param name="reads">Whether every third request reads the client's own set and counts missing elements.</param>
    public Load(IReadOnlyList<ClusterNode> nodes, CancellationToken cancel, bool reads = false)
    {
        // Each load has its own keys, because a counter can only be checked if no other load increments it.
        var bucket = string.Create(CultureInfo.InvariantCulture, $"load-{Interlocked.Increment(ref _count)}");
        _clients = [.. Enumerable.Range(0, ClientCount).Select(number => new RememberingClient(bucket, number, nodes, reads))];
        _writing = Task.WhenAll(_clients.Select(client => Task.Run(() => client.WriteAsync(_clock, () => _enough, cancel), cancel)));
    }

    /// <summary>How long tests keep the load running: 8 s, or the value of GOSSIPCLUSTER_LOAD_SECONDS (30 for the long run).</summary>
    public static TimeSpan Duration => TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_LOAD_SECONDS"), CultureInfo.InvariantCulture, out var seconds) ? seconds : 8);

    public TimeSpan Elapsed => _clock.Elapsed;

    public int Acknowledged => _clients.Sum(client => client.Acknowledged);

    public IEnumerable<(string Node, TimeSpan At, Client.GossipClusterException Failure)> Failures => _clients.SelectMany(client => client.Failures);

    /// <summary>The number of reads that lacked a write that was acknowledged to the same client.</summary>
    public int StaleReads => _clients.Sum(client => client.StaleReads);

    /// <summary>As <see cref="StaleReads"/>, but for reads without a token, if all primaries took part in the read and the write.</summary>
    public int StalePlainReads => _clients.Sum(client => client.StalePlainReads);

    /// <summary>The share of requests that took longer than a second.</summary>
    public double SlowPart => (double)_clients.Sum(client => client.SlowCount) / Math.Max(1, _clients.Sum(client => client.Attempts));

    /// <summary>Runs until this time after the start.</summary>
    public async Task RunUntilAsync(TimeSpan elapsed, CancellationToken cancel)
    {
        var left = elapsed - _clock.Elapsed;
        if (left > TimeSpan.Zero) await Task.WhenAny(_writing, Task.Delay(left, cancel));
        if (_writing.IsFaulted) await _writing;
    }

    /// <summary>Runs until the clients have sent so many requests, or the time since the start is over.</summary>
    public async Task RunRequestsAsync(int count, TimeSpan within, CancellationToken cancel)
    {
        while (_clients.Sum(client => client.Attempts) < count && Elapsed < within)
            await RunUntilAsync(Elapsed + TimeSpan.FromMilliseconds(100), cancel);
    }

    /// <summary>Waits until every client has finished its last request.</summary>
    public async Task StopAsync()
    {
        _enough = true;
        await _writing;
    }

    /// <summary>Asserts, through this node, that every acknowledged write is present and that no increment counts twice.</summary>
    public async Task AssertNothingLostAsync(ClusterNode through, CancellationToken cancel)
    {
        Assert.True(Acknowledged > ClientCount, $"only {Acknowledged} writes were acknowledged, which is too little load");
        var complaints = new List<string>();
        await Parallel.ForEachAsync(_clients, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancel }, async (client, token) =>
        {
            if (await client.ComplaintAsync(through.Client, token) is not { } complaint) return;
            lock (complaints) complaints.Add(complaint);
        });
        Assert.True(complaints.Count == 0, $"seen from {through.Name}: {string.Join("; ", complaints)}");
    }

    public void Dispose()
    {
        _enough = true;
        foreach (var client in _clients) client.Dispose();
    }
}
