using System.Collections.Concurrent;
using System.Globalization;
using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>Clients that compete for a lock, a lease, jobs and a counter through random nodes. No check depends on time.</summary>
/// <remarks>Each workload makes one attempt, and returns true if it has won.</remarks>
internal sealed class DecidingClients(Func<IReadOnlyList<ClusterNode>> nodes, CancellationToken cancel)
{
    /// <summary>The database of the jobs, which must have <c>decide=all</c>.</summary>
    public const string JobDatabase = "1";

    private const string Nil = "$-1";
    private const string Refused = "(refused)";
    private const string Uncertain = "(uncertain)";
    private const string CompareAndSet = "return(redis.call('get',KEYS[1])or'0')==ARGV[1]and(redis.call('set',KEYS[1],ARGV[2]))";
    private static readonly TimeSpan HoldTime = TimeSpan.FromMilliseconds(30);

    private readonly ConcurrentDictionary<string, bool> _formerOwners = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _pushes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _popped = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<long, bool> _counts = [];
    private readonly ConcurrentDictionary<long, bool> _fences = [];
    private string? _holder;
    private int _ids, _locks, _uncertainPops, _uncertainCounts;

    public Func<Task<bool>>[] Workloads => [LockAsync, LeaseAsync, WorkAsync, CountAsync];

    /// <summary>After all faults and workloads: checks that nothing is lost, and returns a summary.</summary>
    public async Task<string> CheckAsync(TimeSpan patience)
    {
        await Eventually.EqualAsync(Nil, _ => DrainAsync(), patience, cancel);
        Assert.InRange(_pushes.Count(push => push.Value[0] == ':' && !_popped.ContainsKey(push.Key)), 0, _uncertainPops);
        Assert.DoesNotContain(_popped.Keys, job => _pushes[job] == Refused);

        long? count = null;
        await Eventually.EqualAsync(true, async _ => (count = await ReadCountAsync()) is not null, patience, cancel);
        Assert.InRange(count!.Value, _counts.Keys.Max(), _counts.Count + _uncertainCounts);
        return $"{_locks} locks, {_fences.Count} leases, {_popped.Count} jobs ({_uncertainPops} uncertain pops), "
            + $"counter {count} ({_counts.Count} acknowledged, {_uncertainCounts} uncertain)";
    }

    /// <summary>The lock never expires. If its owner has given up, whoever finds it releases it.</summary>
    public async Task<bool> LockAsync()
    {
        var self = $"owner{Interlocked.Increment(ref _ids)}";
        var owner = await SendAsync($"SET lock {self} NX GET");
        if (owner == Nil)
        {
            Assert.True(Interlocked.Exchange(ref _holder, self) is null, $"{self} got a lock that is held.");
            Interlocked.Increment(ref _locks);
            await Task.Delay(HoldTime, cancel);
            Volatile.Write(ref _holder, null);
            Assert.True(await SendAsync($"EVAL {RedisLocks.Release} 1 lock {self}") != ":0", $"{self} has lost its lock.");
        }

        if (owner is Nil or Uncertain) _formerOwners[self] = true;
        else if (_formerOwners.ContainsKey(owner)) await SendAsync($"EVAL {RedisLocks.Release} 1 lock {owner}");
        return owner == Nil;
    }

    public async Task<bool> LeaseAsync()
    {
        var before = _fences.Keys.DefaultIfEmpty().Max();
        try
        {
            var lease = await AnyNode().Client.Leases.TryAcquireAsync("leases", "one", "client", 10 * HoldTime, cancel);
            if (lease is null) return false;
            Assert.True(lease.Fence > before && _fences.TryAdd(lease.Fence, true), $"Fence {lease.Fence} is not new after {before}.");
            if (lease.Fence % 4 != 0) await AnyNode().Client.Leases.ReleaseAsync(lease, cancel);
            return true;
        }
        catch (Exception failed) when (failed is GossipClusterException or ObjectDisposedException or OperationCanceledException)
        {
            // A node that restarts on other ports disposes its client.
            return false;
        }
    }

    public async Task<bool> WorkAsync()
    {
        var job = $"job{Interlocked.Increment(ref _ids)}";
        _pushes[job] = await SendAsync($"RPUSH jobs {job}", JobDatabase);
        return _popped.ContainsKey(await PopAsync());
    }

    private async Task<string> PopAsync()
    {
        var job = await SendAsync("LPOP jobs", JobDatabase);
        if (job == Uncertain) Interlocked.Increment(ref _uncertainPops);
        else if (job is not (Nil or Refused)) Assert.True(_popped.TryAdd(job, true), $"Two workers got {job}.");
        return job;
    }

    private async Task<string> DrainAsync()
    {
        var reply = await PopAsync();
        while (_popped.ContainsKey(reply)) reply = await PopAsync();
        return reply;
    }

    public async Task<bool> CountAsync()
    {
        var before = _counts.Keys.DefaultIfEmpty().Max();
        if (await ReadCountAsync() is not { } count) return false;
        Assert.True(count >= before, $"The counter went back from {before} to {count}.");
        var reply = await SendAsync($"EVAL {CompareAndSet} 1 counter {count} {count + 1}");
        if (reply == Uncertain) Interlocked.Increment(ref _uncertainCounts);
        Assert.True(reply != "+OK" || _counts.TryAdd(count + 1, true), $"Two clients have replaced {count}.");
        return reply == "+OK";
    }

    private async Task<long?> ReadCountAsync() =>
        await SendAsync("EVAL_RO return(redis.call('get',KEYS[1])or'0') 1 counter") is not (Refused or Uncertain) and var count
            ? long.Parse(count, CultureInfo.InvariantCulture)
            : null;

    private ClusterNode AnyNode() => Random.Shared.GetItems(nodes().ToArray(), 1)[0];

    private async Task<string> SendAsync(string command, string database = "0")
    {
        var reply = await RedisClients.SendAsync(AnyNode(), $"SELECT {database}; {command}");
        return reply?.Split(' ') switch
        {
            // A script runs out of time if its node is paused.
            null or ["-TRYAGAIN" or "-LOADING", ..] or ["-ERR", "The", "script", "exceeded", ..] => Refused,
            ["-UNCERTAIN" or RedisClient.Closed, ..] => Uncertain,
            _ => reply[0] != '-' ? reply : throw new InvalidOperationException($"{command}: {reply}"),
        };
    }
}
