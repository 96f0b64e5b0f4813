using System.Net;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Creates keys through a node of version 0.5, which takes a condition only in a request for one key.</summary>
internal sealed class SingleCreates(GossipClusterClient cluster, RetryTimes times) : IDisposable
{
    private const int RequestsMax = 16;

    private readonly SemaphoreSlim _turns = new(RequestsMax);

    /// <summary>Returns false if the key exists.</summary>
    /// <exception cref="CommandException">Such a request cannot hold the value, or the cluster does not answer.</exception>
    public async Task<bool> TryCreateAsync(Replacement value, TimeProvider clock, CancellationToken cancel)
    {
        await using var parts = await ValueParts.OfAsync(value.Steps, cancel);
        var operation = new Operation((await parts.NextAsync(OperationLimits.Default)).Json!);
        if (parts.HasMore) throw TooLarge(value.Key);

        await _turns.WaitAsync(cancel);
        try
        {
            var options = new WriteOptions { IfAbsent = true, TimeToLive = TimeToLiveOf(value.Expires, clock.GetUtcNow()) };
            await times.RepeatAsync(() => cluster.WriteJsonAsync(value.Key, operation, options, cancel), cancel);
            return true;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.RequestEntityTooLarge)
        {
            throw TooLarge(value.Key);
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();

    private static TimeSpan? TimeToLiveOf(DateTimeOffset? expires, DateTimeOffset now) =>
        expires is not { } end ? null
        : BatchEntry.IsNever(end) ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromSeconds(Math.Clamp((end - now).TotalSeconds, 1, BatchEntry.TimeToLiveSecondsMax));

    private static CommandException TooLarge(DataKey key) => new(
        $"{KeyWriter.NameOf(key)} is so large that only a node of version 0.6 can make sure that it overwrites nothing. "
        + "Use such a node, or restore this key by its name with restore-keys, without --only-missing.");
}
