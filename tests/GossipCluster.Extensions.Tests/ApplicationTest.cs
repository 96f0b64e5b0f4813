using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Extensions.Tests;

/// <summary>Instances of an application that share a node in memory and a clock.</summary>
public abstract class ApplicationTest : IDisposable
{
    private readonly List<IHost> _hosts = [];

    protected ApplicationTest() => Node = new InMemoryNode(Clock);

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected FakeTimeProvider Clock { get; } = new();

    protected InMemoryNode Node { get; }

    protected string Folder { get; } = Directory.CreateTempSubdirectory("gossip-application").FullName;

    public void Dispose()
    {
        foreach (var host in _hosts)
        {
            host.StopAsync(CancellationToken.None).GetAwaiter().GetResult();
            host.Dispose();
        }

        Node.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static Task SoonAsync<T>(T expected, Func<Task<T>> look) => Eventually.EqualAsync(expected, _ => look(), TimeSpan.FromMinutes(1), Cancel);

    protected async Task<IServiceProvider> StartAsync(Action<HostApplicationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(Node.Client).AddSingleton<TimeProvider>(Clock);
        configure(builder);
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync(Cancel);
        return _hosts[^1].Services;
    }
}
