using GossipCluster.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Competes for the lease of a subscription as long as the application runs, and runs a worker while it holds it.</summary>
internal sealed class SubscriptionService<T, THandler>(IServiceProvider services, SubscriptionId subscription, SubscriptionOptions options)
    : BackgroundService
    where T : class
    where THandler : IDocumentHandler<T>
{
    private const int DoublingsMax = 3;

    private readonly IGossipCluster _store = services.GetRequiredKeyedService<IGossipCluster>(options.ClientName);
    private readonly SubscriptionStatus _status = services.GetRequiredKeyedService<SubscriptionStatus>(subscription.Name);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var doublings = 0;
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await _store.Leases.TryRunAsync(
                    SubscriptionId.Home, subscription.Stored, SubscriptionId.Owner, options.LeaseDuration, WorkAsync, stoppingToken);
                _status.Connected();
                doublings = 0;
            }
            catch (Exception failed)
            {
                // Each attempt loads all records, so one that keeps failing is made less often.
                doublings = _status.IsInterrupted ? Math.Min(doublings + 1, DoublingsMax) : 0;
                if (!stoppingToken.IsCancellationRequested) _status.Interrupted(failed);
            }

            await Task.Delay(options.RetryDelay * (1 << doublings), stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WorkAsync(Lease lease, CancellationToken cancel)
    {
        var documents = new DocumentType(_store, subscription.BucketType);
        var source = new DocumentSource<T>(_store, subscription, options.Documents?.Invoke(documents) ?? documents);
        var records = new Records(_store, subscription);
        await records.ClaimAsync(lease, cancel);
        await records.LoadAsync(cancel);

        var backlog = new Backlog(records.Tags, _store.Clock, retriesMax: Math.Max(1, options.ConcurrencyMax / 2));
        backlog.BeginSnapshot();
        _status.Started(backlog, lease.Fence);
        try
        {
            await new Worker<T>(source, records, backlog, _status, options).RunAsync(lease.Fence, HandleAsync, cancel);
        }
        finally
        {
            _status.Stopped();
        }
    }

    private async Task HandleAsync(ChangedDocument<T> changed, CancellationToken cancel)
    {
        await using var scope = services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(changed, cancel);
    }
}
