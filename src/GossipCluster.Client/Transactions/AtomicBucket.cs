using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The requests of one transaction on its atomic bucket.</summary>
internal sealed class AtomicBucket(IGossipCluster client, string type, string name)
{
    private const string IdReused = "idempotency-key-reused";
    private const int InquiriesMax = 4;
    private const int LostWritesMax = 4;

    private int _lostWrites;

    public IGossipCluster Client => client;

    public string Name => name;

    /// <summary>Reads keys at one moment. A bucket that is not atomic refuses that.</summary>
    public async Task<Dictionary<string, Datum<JsonElement>>> ReadAsync(string[] keys, CancellationToken cancel)
    {
        var results = await client.AtomicBatchAsync(type, name, [.. keys.Select(key => new AtomicItem(key))], idempotencyKey: null, cancel);
        return keys.Zip(results).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Returns null if the batch has not taken effect and never will, so that the transaction can run again.</summary>
    public async Task<IReadOnlyList<Datum<JsonElement>>?> TryWriteAsync(AtomicItem[] items, CancellationToken cancel)
    {
        var id = Guid.CreateVersion7(client.Clock.GetUtcNow());
        try
        {
            return await TrySendAsync(items, id, cancel);
        }
        catch (GossipClusterException refused) when (refused is { Title: Problem.IdExpired, HadUncertainAttempt: false })
        {
            // This machine's clock is wrong. The client's own ids have the time of the nodes.
            return await TrySendAsync(items, id: null, cancel);
        }
        catch (GossipClusterException unknown) when (unknown.MayHaveBeenApplied)
        {
            var isApplied = await FindOutcomeAsync(id, cancel);
            if (isApplied == false) _lostWrites++;
            if (isApplied is null || _lostWrites > LostWritesMax) throw;
            if (!isApplied.Value) return null;

            return Array.Exists(items, item => item.Number is not null) ? await RecallAsync(items, id, unknown, cancel) : [];
        }
    }

    /// <summary>Repeats a batch that has taken effect, which returns its earlier results.</summary>
    private async Task<IReadOnlyList<Datum<JsonElement>>> RecallAsync(
        AtomicItem[] items, Guid id, GossipClusterException unknown, CancellationToken cancel)
    {
        try
        {
            return await client.AtomicBatchAsync(type, name, items, id, cancel);
        }
        catch (GossipClusterException failed)
        {
            throw unknown.Saying($"The transaction has committed, but its numbers are unknown. Read its documents. {failed.Sentence}");
        }
    }

    private async Task<IReadOnlyList<Datum<JsonElement>>?> TrySendAsync(AtomicItem[] items, Guid? id, CancellationToken cancel)
    {
        try
        {
            return await client.AtomicBatchAsync(type, name, items, id, cancel);
        }
        catch (GossipClusterException refused) when (refused.IsConditionFailed)
        {
            return null;
        }
    }

    /// <summary>Whether the batch with this id has taken effect; null if the cluster does not say.</summary>
    /// <remarks>
    /// A bucket accepts only one batch for each id. So another batch, which changes nothing, is either refused or shuts the first one out.
    /// Repeating the first one would prove less: after a failed condition, a delayed attempt could still find the old values again.
    /// </remarks>
    private async Task<bool?> FindOutcomeAsync(Guid id, CancellationToken cancel)
    {
        AtomicItem[] fence = [new($"fence-{id}") { Deletes = true }];
        for (var inquiry = 1; inquiry <= InquiriesMax; inquiry++)
        {
            await Backoff.BeforeAsync(inquiry, cancel);
            try
            {
                await client.AtomicBatchAsync(type, name, fence, id, cancel);
                return false;
            }
            catch (GossipClusterException failed)
            {
                if (failed.Title == IdReused) return true;
                if (failed.Failure == Failure.Refused) return null;
            }
        }

        return null;
    }
}
