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
    private readonly IHostApplicationLifetime? _lifetime = services.GetService<IHostApplicationLifetime>();

    // Cancelled when the host waits no longer for running calls.
    private readonly CancellationTokenSource _abandoned = new();

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        Abandon();
    }

    public override void Dispose()
    {
        base.Dispose();
        Abandon();
        _abandoned.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The host stops its services one after the other. Their running calls should finish at the same time.
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _lifetime?.ApplicationStopping ?? default);
        await CompeteAsync(stopping.Token, _abandoned.Token);
    }

    private void Abandon()
    {
        if (!_abandoned.IsCancellationRequested) _abandoned.Cancel();
    }

    private async Task CompeteAsync(CancellationToken stop, CancellationToken cancel)
    {
        var doublings = 0;
        var isPurposeStored = false;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // An instance that can never take over says so now, and not only when the running one has failed.
                if (!isPurposeStored) isPurposeStored = await new Records(_store, subscription, NewSource().Purpose).HavePurposeAsync(stop);
                await _store.Leases.TryRunAsync(
                    SubscriptionId.Home, subscription.Stored, SubscriptionId.Owner, options.LeaseDuration,
                    (lease, held) => WorkAsync(lease, stop, held), cancel);
                _status.Connected();
                doublings = 0;
            }
            catch (Exception failed)
            {
                // Each attempt loads all records, so one that keeps failing is made less often.
                doublings = _status.IsInterrupted ? Math.Min(doublings + 1, DoublingsMax) : 0;
                if (!stop.IsCancellationRequested) _status.Interrupted(failed);
            }

            await Task.Delay(options.RetryDelay * (1 << doublings), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private DocumentSource<T> NewSource()
    {
        var documents = new DocumentType(_store, subscription.BucketType);
        return new DocumentSource<T>(_store, subscription, options.Documents?.Invoke(documents) ?? documents);
    }

    private async Task WorkAsync(Lease lease, CancellationToken stop, CancellationToken cancel)
    {
        var source = NewSource();
        var records = new Records(_store, subscription, source.Purpose);
        using var starting = CancellationTokenSource.CreateLinkedTokenSource(stop, cancel);
        await records.ClaimAsync(lease, starting.Token);
        await records.LoadAsync(starting.Token);

        var backlog = new Backlog(records.Tags, _store.Clock, retriesMax: Math.Max(1, options.ConcurrencyMax / 2));
        backlog.BeginSnapshot();
        _status.Started(backlog, lease.Fence);
        try
        {
            await new Worker<T>(source, records, backlog, _status, options).RunAsync(lease.Fence, HandleAsync, stop, cancel);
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
