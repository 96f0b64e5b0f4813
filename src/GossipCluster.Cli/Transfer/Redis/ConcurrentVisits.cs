namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Starts the commands for many keys together, so that the connections pipeline them.</summary>
internal static class ConcurrentVisits
{
    /// <summary>Visits all at the same time. The first failure ends the other visits.</summary>
    public static async Task EachAsync<T>(this IEnumerable<T> all, Func<T, CancellationToken, Task> visit, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await Task.WhenAll(all.Select(async one =>
        {
            try
            {
                await visit(one, stop.Token);
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }));
    }
}
