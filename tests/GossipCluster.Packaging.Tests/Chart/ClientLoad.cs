using System.Collections.Concurrent;
using System.Net;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>An application. Five times a second it writes a new key, and lets two owners compete for a new lock.</summary>
internal sealed class ClientLoad : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LockTime = TimeSpan.FromHours(2);

    private readonly GossipClusterClient _client;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<int> _written = new();
    private readonly ConcurrentQueue<(string Key, string Owner)> _locks = new();
    private readonly ConcurrentQueue<GossipClusterException> _failures = new();
    private readonly Task _run;

    public ClientLoad(GossipClusterClient client)
    {
        _client = client;
        _run = RunAsync();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Waits until ten more writes and ten more locks have succeeded.</summary>
    public Task AssertGoesOnAsync()
    {
        var (writes, locks) = (_written.Count + 10, _locks.Count + 10);
        return Eventually.TrueAsync(
            _ => Task.FromResult(_written.Count >= writes && _locks.Count >= locks ? null : $"No progress. {_failures.LastOrDefault()}"),
            KubernetesTest.Patience,
            Cancel);
    }

    /// <summary>Ends the load. Each acknowledged write must be there, and each lock must belong to everybody who got it.</summary>
    public async Task AssertNothingIsLostAsync(GossipClusterClient reader)
    {
        await _stop.CancelAsync();
        await _run;
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"{_written.Count} writes, {_locks.Count} locks, {_failures.Count} failed requests.");
        foreach (var failure in _failures.Take(10)) output.WriteLine(failure.Message);

        // A busy machine can cause timeouts. But a refused token shows a node that is ready without its cluster.
        // A lock whose first attempt was lost with a node ends with 412 and an unknown outcome, if its rival has won meanwhile.
        var others = _failures.Where(failure => failure is not { Status: HttpStatusCode.PreconditionFailed, MayHaveBeenApplied: true });
        Assert.DoesNotContain(others, failure => (int?)failure.Status is >= 400 and < 500);
        Assert.NotEmpty(_written);
        Assert.NotEmpty(_locks);
        await Parallel.ForEachAsync(_written, Cancel, async (round, cancel) =>
        {
            var read = await reader.JsonAsync(HttpMethod.Get, PathOf(round), cancel: cancel);
            Assert.Equal($"order {round}", read.GetProperty("value").GetString());
        });
        await Parallel.ForEachAsync(_locks, Cancel, async (held, cancel) =>
        {
            var lease = await reader.Leases.ReadAsync("locks", held.Key, cancel);
            Assert.Equal(held.Owner, lease?.Owner);
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
    }

    private static string PathOf(int round) => $"/types/registers/buckets/orders/datatypes/{round}";

    private async Task RunAsync()
    {
        for (var round = 0; !_stop.IsCancellationRequested; round++)
        {
            Task[] requests = [WriteAsync(round), LockAsync($"{round}", "first"), LockAsync($"{round}", "second")];
            await Task.WhenAll(requests.Select(RecordFailureAsync).Append(Task.Delay(Interval, Cancel)));
        }
    }

    private async Task WriteAsync(int round)
    {
        await _client.Registers.AssignAsync("orders", $"{round}", $"order {round}", cancel: Cancel);
        _written.Enqueue(round);
    }

    private async Task LockAsync(string key, string owner)
    {
        var lease = await _client.Leases.TryAcquireAsync("locks", key, owner, LockTime, Cancel);
        if (lease is not null) _locks.Enqueue((key, owner));
    }

    private async Task RecordFailureAsync(Task request)
    {
        try
        {
            await request;
        }
        catch (GossipClusterException failed)
        {
            _failures.Enqueue(failed);
        }
    }
}
