using System.Collections;
using System.Text.Json.Nodes;
using Akka.Actor;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Tests.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>Three whole nodes in this process, built as the program builds them, so that one listener receives the telemetry of all.</summary>
[Slow]
public sealed class LocalCluster : IHttpNode, IAsyncLifetime
{
    public const int PartitionCount = 8;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly PortRange _ports = PortRange.Take();
    private readonly PortRange _redisPorts = PortRange.Take();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-telemetry");
    private readonly List<WebApplication> _nodes = [];

    public Uri Address { get; private set; } = null!;

    /// <summary>All nodes. The first one has <see cref="Address"/>.</summary>
    public IReadOnlyList<LocalNode> Nodes { get; private set; } = [];

    /// <summary>The ActorSystem of the first node.</summary>
    public ActorSystem Actors => _nodes[0].Services.GetRequiredService<NodeRuntime>().System!;

    public async ValueTask InitializeAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        var seeds = string.Join(',', Enumerable.Range(0, 3).Select(i => $"127.0.0.1:{_ports.First + i}"));
        var environment = new Hashtable();
        for (var i = 0; i < 3; i++)
        {
            string[] args =
            [
                "--name", $"n{i + 1}", "--http", $"http://127.0.0.1:{_ports.First + 3 + i}", "--remote", $"127.0.0.1:{_ports.First + i}", "--seeds", seeds,
                "--data", Path.Combine(_data.FullName, $"n{i + 1}"), "--profile", "local",
                "--partitions", $"{PartitionCount}", "--redis", $"127.0.0.1:{_redisPorts.First + i}",
            ];
            List<string> errors = [];
            var settings = NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(args), environment, errors);
            Assert.Empty(errors);
            _nodes.Add(NodeHost.Build(settings!, new ExitCode()));
        }

        await Task.WhenAll(_nodes.Select(node => node.StartAsync(cancel)));
        Nodes = [.. Enumerable.Range(0, 3).Select(NodeAt)];
        Address = Nodes[0].Address;
        await Eventually.TrueAsync(
            async _ => await this.GetAsync("/metrics") is { Body: var told } && told.Contains("gossipcluster_node_members{reachable=\"true\"} 3", StringComparison.Ordinal) ? null : "the nodes do not reach each other",
            Patience,
            cancel);
        await WaitSettledAsync();
    }

    /// <summary>Waits until every node is ready, has three members in its ring, and has the data that the ring assigns to it.</summary>
    public async Task WaitSettledAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        foreach (var node in Nodes) await Eventually.TrueAsync(_ => ComplaintOfAsync(node), Patience, cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.StopAsync(CancellationToken.None)));
        foreach (var node in _nodes) await node.DisposeAsync();
        _ports.Dispose();
        _redisPorts.Dispose();
        _data.Delete(recursive: true);
    }

    private LocalNode NodeAt(int i) => new($"n{i + 1}", new Uri($"http://127.0.0.1:{_ports.First + 3 + i}"), _redisPorts.First + i);

    private static async Task<string?> ComplaintOfAsync(LocalNode node)
    {
        var ready = await node.GetAsync("/health/ready");
        if (ready.Status != 200) return $"{node.Name}: {ready}";

        var ring = await node.GetAsync("/cluster/ring");
        if (ring.Status != 200 || JsonNode.Parse(ring.Body)!["members"]!.AsArray().Count != 3) return $"{node.Name}: {ring}";

        var handoff = await node.GetAsync($"/cluster/members/{node.Name}/handoff");
        return handoff.Status == 200 && JsonNode.Parse(handoff.Body)!["done"]!.GetValue<bool>() ? null : $"{node.Name}: {handoff}";
    }
}

/// <summary>One node of a <see cref="LocalCluster"/>.</summary>
public sealed record LocalNode(string Name, Uri Address, int RedisPort) : IHttpNode;

/// <summary>One cluster for all tests that need three nodes in this process, because such nodes share their instruments.</summary>
/// <remarks>For the same reason, no other test runs beside them.</remarks>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LocalClusterTests : ICollectionFixture<LocalCluster>
{
    public const string Name = "local cluster";
}
