using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>Two instances of an application start in each state of their cluster. One alone is no majority.</summary>
[Collection(nameof(Application))]
public sealed class DeclaredTypeSpec : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-declared");
    private readonly PortRange _ports = PortRange.Take();
    private readonly IHost?[] _hosts = new IHost?[2];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_application_starts_in_every_state_of_its_cluster_and_gets_its_types()
    {
        LongTests.Require();

        // The second seed forms no cluster. It creates its type when the first one has started.
        var second = await StartAsync(1, TimeSpan.Zero, new("early", "set"));
        var refusal = await Assert.ThrowsAsync<GossipClusterException>(() => AddAsync(second, "early"));
        Assert.Equal(("unavailable", false), (refusal.Title, refusal.MayHaveBeenApplied));
        var first = await StartAsync(0, Patience, new("carts", "set"));
        await AddAsync(first, "carts");
        await Eventually.EqualAsync(HealthStatus.Healthy, _ => HealthOfAsync(1), Patience, Cancel);
        await AddAsync(second, "early");

        // The cluster gets a type while an instance is down. That instance returns with another definition, and must not replace it.
        await StopAsync(1);
        await first.CreateTypeAsync("users", "set", cancel: Cancel);
        second = await StartAsync(1, Patience, new("users", "map"));
        Assert.Equal(HealthStatus.Degraded, await HealthOfAsync(1));
        await AddAsync(second, "users");
        await AddAsync(first, "users");

        await StopAsync(0);
        await StopAsync(1);
        await AddAsync(await StartAsync(1, Patience, new("alone", "set")), "alone");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(StopAsync(0), StopAsync(1));
        _ports.Dispose();
        _data.Delete(recursive: true);
    }

    private static async Task AddAsync(IGossipCluster store, string type) =>
        await new SetType(store, type).AddAsync("b", "k", "tea", cancel: Cancel);

    private async Task<HealthStatus> HealthOfAsync(int instance) =>
        (await _hosts[instance]!.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel)).Status;

    private async Task<IGossipCluster> StartAsync(int instance, TimeSpan startTimeout, BucketTypeDeclaration type)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddGossipCluster(options =>
        {
            options.Name = $"shop{instance}";
            options.Data = Path.Combine(_data.FullName, options.Name);
            options.Seeds.Add($"127.0.0.1:{_ports.First}");
            options.Seeds.Add($"127.0.0.1:{_ports.First + 1}");
            options.Remote = options.Seeds[instance];
            options.StartTimeout = startTimeout;
            options.Settings["partitions"] = "4";
            options.Settings["repair.handoff-on-stop"] = "0s";
            options.BucketTypes.Add(type);
        });
        var host = builder.Build();
        _hosts[instance] = host;
        await host.StartAsync(Cancel);
        return host.Services.GetRequiredService<IGossipCluster>();
    }

    private async Task StopAsync(int instance)
    {
        using var host = _hosts[instance];
        _hosts[instance] = null;
        if (host is not null) await host.StopAsync(CancellationToken.None);
    }
}
