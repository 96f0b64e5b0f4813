using GossipCluster.Client;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions;

/// <summary>Watches a bucket as long as the application runs. After any error it starts again, with <see cref="WatchEvent.Reset"/>.</summary>
internal abstract partial class BucketWatcher(IGossipCluster store, DataKey bucket, WatchOptions options, ILogger log) : BackgroundService
{
    protected ILogger Log => log;

    protected string Bucket => $"{bucket.BucketType}/{bucket.Bucket}";

    protected abstract ValueTask ReceiveAsync(WatchEvent change);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var isFailing = false;
        void Warn(Exception? error)
        {
            if (!isFailing && !stoppingToken.IsCancellationRequested) SayFailed(log, Bucket, error);
            isFailing = true;
        }

        var watch = options with { OnUnavailable = () => Warn(null), OutlastsStop = true };
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await ReceiveAsync(new WatchEvent.Reset());
                await foreach (var change in store.WatchAsync(bucket, watch, stoppingToken))
                {
                    await ReceiveAsync(change);
                    if (change is WatchEvent.Position) isFailing = false;
                }
            }
            catch (Exception failed)
            {
                Warn(failed);
            }

            await Task.Delay(options.RetryAfter, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Changes of {Bucket} cannot be watched. The application keeps the values that it has, and tries again")]
    private static partial void SayFailed(ILogger log, string bucket, Exception? error);
}
