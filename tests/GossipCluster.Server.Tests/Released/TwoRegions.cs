using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Embedding;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Released;

/// <summary>Two regions of one node each, in this process.</summary>
internal sealed class TwoRegions : IAsyncDisposable
{
    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-regions");
    private readonly List<WebApplication> _nodes = [];

    public async Task StartAsync(CancellationToken cancel)
    {
        foreach (var region in (string[])["eu", "us"])
        {
            (string, string)[] settings =
            [
                ("name", region), ("region", region), ("data", Path.Combine(_data.FullName, region)), ("partitions", "8"),
                ("profile", "local"), ("http", "http://127.0.0.1:0"), ("remote", $"127.0.0.1:{_ports.First + _nodes.Count}"),
                ("seeds", $"127.0.0.1:{_ports.First}"),
            ];
            var embedder = new Embedder(NullLoggerFactory.Instance, _ => { });
            _nodes.Add(NodeHost.Build(NodeSettings.Load(settings, [])!, new ExitCode(), embedder));
            await _nodes[^1].StartAsync(cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Enumerable.Reverse(_nodes))
        {
            await node.StopAsync(CancellationToken.None);
            await node.DisposeAsync();
        }

        _ports.Dispose();
        _data.Delete(recursive: true);
    }
}
