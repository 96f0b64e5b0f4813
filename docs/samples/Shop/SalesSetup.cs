using GossipCluster.Client;

namespace Shop;

/// <summary>Creates the bucket type and its indexes before the first request, in a node inside or in a separate cluster.</summary>
internal sealed partial class SalesSetup(Sales sales, ILogger<SalesSetup> log) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await sales.DeclareAsync(cancellationToken);
                return;
            }
            catch (GossipClusterException failed)
                when (failed.Failure != Failure.Refused || (failed.Title == "schema-refused" && attempt < 60))
            {
                // The cluster is still starting, or another instance declares the type at the same moment.
                SayWaiting(log, failed.Sentence);
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            }
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(Level = LogLevel.Warning, Message = "The shop waits for its bucket type: {Cause}")]
    private static partial void SayWaiting(ILogger log, string cause);
}
