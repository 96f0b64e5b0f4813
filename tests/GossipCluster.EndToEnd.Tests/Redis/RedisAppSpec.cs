using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.SignalR.Client;

namespace GossipCluster.EndToEnd.Tests.Redis;

/// <summary>Three instances of docs/samples/RedisApp, which uses Microsoft's packages for Redis.</summary>
public sealed class RedisAppSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string Binary = typeof(RedisAppSpec).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "RedisApp").Value!;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(30) };
    private readonly PortRange _ports = PortRange.Take();
    private readonly List<Process> _processes = [];
    private readonly List<HubConnection> _listeners = [];
    private readonly ConcurrentDictionary<(int Instance, string Text), bool> _received = new();

    [Fact]
    public async Task Cache_SignalR_and_Data_Protection_work_while_nodes_are_cut_off_and_killed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"], Redis = true, LinkFaults = true });
        for (var instance = 0; instance < 3; instance++) await StartAsync(cluster, instance);
        await ShareAsync(0, 1);
        await ShareAsync(1, 2);

        await cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]);
        await ShareAsync(0, 0);
        await ShareAsync(1, 2);
        await cluster.Links.HealAllAsync();
        await ShareAsync(2, 0);

        await cluster[0].KillAsync();
        await ShareAsync(0, 2);
        await ShareAsync(1, 0);
    }

    protected override async ValueTask CleanUpAsync()
    {
        foreach (var listener in _listeners) await listener.DisposeAsync();
        foreach (var process in _processes)
        {
            process.Kill();
            process.Dispose();
        }

        _http.Dispose();
        _ports.Dispose();
    }

    /// <summary>Each instance names another node first, and StackExchange.Redis prefers that one.</summary>
    private async Task StartAsync(ProcessCluster cluster, int instance)
    {
        var nodes = string.Join(',', Enumerable.Range(instance, 3).Select(index => $"127.0.0.1:{cluster[index % 3].RedisPort}"));
        var redis = $"--ConnectionStrings:redis={nodes},abortConnect=false,connectTimeout=60000";
        _processes.Add(Platform.Start("dotnet", Binary, $"--urls={UrlOf(instance)}", redis, "--Logging:LogLevel:Default=None"));

        // The first instance creates the key of Data Protection, and the others find it.
        await Eventually.EqualAsync(true, async _ => (await GetAsync(instance, "protect/start")).Length > 0, Patience, Cancel);
        _listeners.Add(new HubConnectionBuilder().WithUrl($"{UrlOf(instance)}/chat").WithAutomaticReconnect().Build());
        _listeners[instance].ServerTimeout = Patience;
        _listeners[instance].On<string>("said", text => _received[(instance, text)] = true);
        await _listeners[instance].StartAsync(Cancel);
    }

    /// <summary>What is done through one instance shows on the other. Messages are not stored, so each attempt sends a new one.</summary>
    private async Task ShareAsync(int one, int other)
    {
        var text = $"{Guid.NewGuid():n}";
        await Eventually.EqualAsync(text, async _ => await GetAsync(other, $"unprotect/{await GetAsync(one, $"protect/{text}")}"), Patience, Cancel);
        await Eventually.EqualAsync(true, async _ => await GetAsync(one, "visits") is var first && await GetAsync(other, "visits") == $"{long.Parse(first, provider: null) + 1}", Patience, Cancel);
        await Eventually.EqualAsync(true, _ => HaveSamePriceAsync(one, other, $"{Guid.NewGuid():n}"), Patience, Cancel);
        await Eventually.EqualAsync(true, async _ => await GetAsync(one, $"say/{text}") is "" && _received.ContainsKey((other, text)), Patience, Cancel);
    }

    private async Task<bool> HaveSamePriceAsync(int one, int other, string item)
    {
        var price = await GetAsync(one, $"prices/{item}");

        // HybridCache writes after it has answered. Two more writes give it time, and otherwise the next attempt has another item.
        await GetAsync(one, "visits");
        await GetAsync(one, "visits");
        return price == await GetAsync(other, $"prices/{item}");
    }

    private Task<string> GetAsync(int instance, string path) => _http.GetStringAsync($"{UrlOf(instance)}/{path}", Cancel);

    private string UrlOf(int instance) => $"http://127.0.0.1:{_ports.First + instance}";
}
