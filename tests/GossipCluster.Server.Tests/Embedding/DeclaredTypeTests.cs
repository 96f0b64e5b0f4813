using GossipCluster.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>Declared bucket types on a node in memory. <see cref="DeclaredTypeSpec"/> has the states of a real cluster.</summary>
public sealed class DeclaredTypeTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly InMemoryNode _node;

    public DeclaredTypeTests() => _node = new InMemoryNode(_clock);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_types_exist_when_the_application_has_started()
    {
        using var host = await StartAsync(new("sessions", "set") { TimeToLive = Hour }, new("accounts", "counter") { IsAtomic = true });
        var store = host.Services.GetRequiredService<IGossipCluster>();
        var sessions = new SetType(store, "sessions");

        await sessions.AddAsync("viewed", "ann", "tea", cancel: Cancel);
        await store.AtomicBatchAsync("accounts", "shop", [new("ann", Operation.Increment(1))], cancel: Cancel);

        Assert.Equal(Hour, (await sessions.ReadAsync("viewed", "ann", cancel: Cancel)).TimeToLive);
        Assert.Equal(HealthStatus.Healthy, (await HealthOfAsync(host)).Status);
        Assert.Same(_clock, host.Services.GetRequiredService<TimeProvider>());
    }

    [Fact]
    public async Task A_type_that_exists_keeps_its_properties()
    {
        await _node.Client.CreateTypeAsync("sessions", "set", 2 * Hour, Cancel);

        using var host = await StartAsync(new BucketTypeDeclaration("sessions", "set") { TimeToLive = Hour });

        Assert.Equal(2 * Hour, _node.Schema.Find("sessions")!.Properties.TimeToLive);
        Assert.Equal(HealthStatus.Healthy, (await HealthOfAsync(host)).Status);
    }

    [Fact]
    public async Task A_type_that_cannot_be_used_shows_in_the_health_check()
    {
        await _node.Client.CreateTypeAsync("accounts", "map", cancel: Cancel);

        using var host = await StartAsync(new BucketTypeDeclaration("accounts", "counter") { IsAtomic = true });

        var health = await HealthOfAsync(host);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Equal(
            "The cluster has another bucket type 'accounts': DataType is map and not counter, IsAtomic is false and not true.",
            health.Description);
    }

    [Fact]
    public async Task Invalid_declarations_stop_the_start_with_all_errors_in_the_words_of_the_declaration()
    {
        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => StartAsync(
            new("a", "sets"),
            new("b", "limit") { IsAtomic = true },
            new("c", "set") { TimeToLive = TimeSpan.Zero },
            new("d", "set") { Properties = { ["n_val"] = "many", ["evict"] = true } },
            new("e", "set"),
            new("e", "set"),
            new("e", "map"),
            new(string.Empty, "set")));

        Assert.Collection(
            error.Failures,
            Says("The type 'a' in BucketTypes: DataType must be"),
            Says("IsAtomic is not for limits"),
            Says("TimeToLive must be more than zero"),
            Says("evict needs a bucket type with TimeToLive; n_val must be an integer"),
            Says("two different types with the name 'e'"),
            Says("The type '' in BucketTypes"));

        static Action<string> Says(string part) => failure => Assert.Contains(part, failure, StringComparison.Ordinal);
    }

    public void Dispose() => _node.Dispose();

    private static async Task<HealthReportEntry> HealthOfAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel)).Entries["gossipcluster"];

    private async Task<IHost> StartAsync(params BucketTypeDeclaration[] types)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.ReplaceGossipCluster(_node);
        builder.AddGossipCluster(options => Array.ForEach(types, options.BucketTypes.Add));
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return host;
    }
}
