using System.Collections.Concurrent;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Scale;

/// <summary>A few clients that add elements to sets through each node in turn, slowly enough for a crowded machine.</summary>
internal sealed class SteadyWriters
{
    private const int ClientCount = 4;
    private const int KeyCount = 200;
    private const string Bucket = "steady";

    private readonly ConcurrentBag<int> _acknowledged = [];
    private readonly Task _writing;
    private volatile Uri[] _urls;
    private volatile bool _isEnough;
    private int _attempts;

    public SteadyWriters(IEnumerable<ClusterNode> nodes, TimeSpan pause, CancellationToken cancel)
    {
        _urls = [.. nodes.Select(node => node.Url)];
        _writing = Task.WhenAll(Enumerable.Range(0, ClientCount).Select(_ => Task.Run(() => WriteAsync(pause, cancel), cancel)));
    }

    public int Acknowledged => _acknowledged.Count;

    public int Failed => _attempts - Acknowledged;

    /// <summary>Later writes go only through these nodes.</summary>
    public void Use(IEnumerable<ClusterNode> nodes) => _urls = [.. nodes.Select(node => node.Url)];

    public async Task StopAsync()
    {
        _isEnough = true;
        await _writing;
    }

    /// <summary>Returns the acknowledged elements that a read through this node lacks.</summary>
    public async Task<List<int>> FindLostAsync(ClusterNode through, CancellationToken cancel)
    {
        List<int> lost = [];
        foreach (var ofKey in _acknowledged.GroupBy(KeyOf, StringComparer.Ordinal))
        {
            var found = (await through.Client.Sets.ReadAsync(Bucket, ofKey.Key, cancel: cancel)).Value;
            lost.AddRange(ofKey.Where(element => !(found ?? []).Contains($"e{element}")));
        }

        return lost;
    }

    private static string KeyOf(int element) => $"k{element % KeyCount}";

    private async Task WriteAsync(TimeSpan pause, CancellationToken cancel)
    {
        using var pace = new PeriodicTimer(pause);
        while (!_isEnough && await pace.WaitForNextTickAsync(cancel))
        {
            var element = Interlocked.Increment(ref _attempts);
            var urls = _urls;
            using var client = new GossipClusterClient(urls[element % urls.Length].AbsoluteUri);
            try
            {
                await client.Sets.AddAsync(Bucket, KeyOf(element), $"e{element}", cancel: cancel);
                _acknowledged.Add(element);
            }
            catch (GossipClusterException)
            {
                // It counts as failed, and may or may not be stored.
            }
        }
    }
}
