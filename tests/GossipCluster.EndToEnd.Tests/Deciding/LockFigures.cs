using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>Measures locks on three nodes. See docs/operate/benchmarks.md.</summary>
public sealed class LockFigures(ITestOutputHelper output) : ClusterTest
{
    private const int Rounds = 3;
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly (int Keys, int Clients)[] Loads = [(10_000, 48), (1, 1), (1, 12)];

    private readonly List<Process> _servers = [];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-locks");

    private delegate Task<ILocks> Connect(int client);

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Time_until_decisions_resume_after_a_kill()
    {
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Redis = true });
        for (var victim = 0; victim < cluster.Count; victim++)
        {
            var survivor = cluster[(victim + 1) % cluster.Count];
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
            await DecideAllAsync(cluster[victim]);
            await DecideAllAsync(survivor);
            var time = Stopwatch.StartNew();
            await cluster[victim].KillAsync();
            await DecideAllAsync(survivor);
            output.WriteLine($"{cluster[victim].Name} killed: all keys decide again after {time.ElapsedMilliseconds} ms");
            await cluster[victim].RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
        }

        // Each node decides for about a third of these keys.
        static Task DecideAllAsync(ClusterNode node) => Task.WhenAll(Enumerable.Range(0, 48).Select(async key =>
        {
            using var client = await RedisClient.ConnectAsync(node.RedisPort);
            await Eventually.EqualAsync("+OK", _ => client.RunAsync($"SET k{key} v NX PX 1"), Patience, Cancel);
        }));
    }

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Rate_of_locks_beside_Redis_and_etcd()
    {
        using PortRange redisPorts = PortRange.Take(), etcdPorts = PortRange.Take();
        var (redis, etcd) = (StartRedis(redisPorts.First), StartEtcd(etcdPorts.First));
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Redis = true });
        (string Name, Connect Connect)[] stores =
            [("GossipCluster", client => RedisLocks.ConnectAsync(cluster[client % 3].RedisPort)), ("Redis, WAIT 1", redis), ("etcd", etcd)];
        foreach (var (_, connect) in stores)
        {
            await Eventually.TrueAsync(_ => ComplaintOfAsync(connect), Patience, Cancel);

            // The nodes need longer to warm up, because .NET compiles busy code again.
            await RateAsync(connect, Loads[0], RoundTime * (connect == stores[0].Connect ? 14 : 2));
        }

        List<(string Name, double Rate)> rates = [];
        foreach (var load in Enumerable.Repeat(Loads, Rounds).SelectMany(loads => loads))
        {
            foreach (var (name, connect) in stores)
                rates.Add(($"{load.Keys} keys, {load.Clients} clients, {name}", await RateAsync(connect, load, RoundTime)));
        }

        foreach (var rounds in rates.GroupBy(rate => rate.Name, rate => (int)rate.Rate, StringComparer.Ordinal))
            output.WriteLine($"{rounds.Key}: median {rounds.Order().ElementAt(Rounds / 2)} locks/s ({string.Join(", ", rounds)})");
    }

    protected override async ValueTask CleanUpAsync()
    {
        foreach (var server in _servers)
        {
            server.Kill(entireProcessTree: true);
            await server.WaitForExitAsync();
            server.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    /// <summary>Also checks that the locks exclude each other, so that all stores do the same work.</summary>
    private static async Task<string?> ComplaintOfAsync(Connect connect)
    {
        try
        {
            using var locks = await connect(0);
            var key = $"{Guid.NewGuid():n}";
            Assert.True(await locks.TryTakeAsync(key, "a"));
            Assert.False(await locks.TryTakeAsync(key, "b") || await locks.ReleaseAsync(key, "b"));
            return null;
        }
        catch (IOException starting)
        {
            return starting.Message;
        }
    }

    /// <summary>Counts locks that were taken and released. A client that finds a lock held tries again at once.</summary>
    private static async Task<double> RateAsync(Connect connect, (int Keys, int Clients) load, TimeSpan duration)
    {
        var clients = await Task.WhenAll(Enumerable.Range(0, load.Clients).Select(connect.Invoke));
        var (time, count) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(clients.Select((client, number) => Task.Run(async () =>
        {
            using var locks = client;
            for (var owner = $"owner{number}"; time.Elapsed < duration;)
            {
                var key = $"lock{Random.Shared.Next(load.Keys)}";
                if (!await locks.TryTakeAsync(key, owner)) continue;
                Assert.True(await locks.ReleaseAsync(key, owner));
                Interlocked.Increment(ref count);
            }
        })));
        return count / time.Elapsed.TotalSeconds;
    }

    private Connect StartRedis(int port)
    {
        for (var i = 0; i < 3; i++)
        {
            _servers.Add(Platform.Start("redis-server",
            [
                "--bind", "127.0.0.1", "--port", $"{port + i}", "--dir", _folder.CreateSubdirectory($"redis{i}").FullName, "--save", "",
                "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0", "--logfile", Platform.NullDevice,
                .. i == 0 ? [] : new[] { "--replicaof", "127.0.0.1", $"{port}" },
            ]));
        }

        return _ => RedisLocks.ConnectAsync(port, waitsForReplica: true);
    }

    private Connect StartEtcd(int port)
    {
        var members = string.Join(',', Enumerable.Range(0, 3).Select(i => $"e{i}={Url(3 + i)}"));
        for (var i = 0; i < 3; i++)
        {
            _servers.Add(Platform.Start(
                "etcd", "--name", $"e{i}", "--data-dir", Path.Combine(_folder.FullName, $"etcd{i}"), "--log-level", "fatal",
                "--listen-client-urls", Url(i), "--advertise-client-urls", Url(i), "--initial-cluster", members,
                "--listen-peer-urls", Url(3 + i), "--initial-advertise-peer-urls", Url(3 + i), "--logger", "zap"));
        }

        return client => Task.FromResult<ILocks>(new EtcdLocks(port + (client % 3)));

        string Url(int offset) => $"http://127.0.0.1:{port + offset}";
    }
}
