using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>An instance of an application with one subscription.</summary>
internal sealed class Subscriber(IHost host, RecordedLog log) : IAsyncDisposable
{
    public const string Name = "mail";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public IServiceProvider Services => host.Services;

    public RecordedLog Log => log;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<Subscriber> StartAsync<T>(
        IGossipCluster store, Func<ChangedDocument<T>, Task> handle, string type = "documents", string? bucket = "b",
        SubscriptionRules? rules = null, TimeSpan stopTimeout = default)
        where T : class
    {
        var log = new RecordedLog();
        var options = new SubscriptionOptions { RetryDelay = TimeSpan.FromMilliseconds(10), BacklogAgeMax = TimeSpan.FromSeconds(2) };
        options = options with { Rules = rules ?? options.Rules, StopTimeout = stopTimeout };
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(store).AddSingleton(handle).AddSingleton<ILoggerProvider>(log);
        builder.Services.AddGossipClusterSubscription<T, Handler<T>>(Name, type, bucket, options);
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return new Subscriber(host, log);
    }

    public async Task<string> HealthAsync()
    {
        var report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel);
        var entry = report.Entries[$"gossipcluster_subscription_{Name}"];
        return $"{entry.Status}: {entry.Description}";
    }

    public Task WaitForAsync(string health) => Eventually.EqualAsync(health, _ => HealthAsync(), Patience, Cancel);

    public Task WaitIdleAsync() => WaitForAsync("Healthy: Backlog: 0.");

    public Task StopAsync() => host.StopAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        host.Dispose();
    }

    internal sealed class Handler<T>(Func<ChangedDocument<T>, Task> handle) : IDocumentHandler<T>
        where T : class
    {
        public Task HandleAsync(ChangedDocument<T> changed, CancellationToken cancel) => handle(changed).WaitAsync(cancel);
    }
}
