namespace GossipCluster.Client;

/// <summary>Runs the callback of a transaction until it has no conflict.</summary>
/// <remarks>
/// This is optimistic concurrency control. Reads take no locks, and one atomic batch checks all of them and writes. So the transaction
/// behaves as if all of it ran at the moment of that batch. A run that writes nothing or throws is checked by a batch of reads.
/// </remarks>
internal sealed class TransactionRun<TResult>(
    AtomicBucket bucket, DocumentJson json, Func<ObjectTransaction, Task<TResult>> callback, ObjectTransactionOptions options)
{
    public async Task<TResult> RunAsync(CancellationToken cancel)
    {
        for (var attempt = 1; attempt <= options.AttemptsMax; attempt++)
        {
            await Backoff.BeforeAsync(attempt, cancel);
            var (isValid, result) = await AttemptAsync(cancel);
            if (isValid) return result!;
        }

        throw Backoff.GiveUp($"The transaction in {bucket.Name}", options.AttemptsMax);
    }

    private async Task<(bool IsValid, TResult? Result)> AttemptAsync(CancellationToken cancel)
    {
        var transaction = new ObjectTransaction(bucket, json, cancel);
        TResult result;
        try
        {
            result = await callback(transaction);
        }
        catch (Exception thrown)
        {
            // A mix of old and new documents can be the cause. If the cluster is away, the check would only fail too.
            var entries = transaction.End();
            if (cancel.IsCancellationRequested || thrown is GossipClusterException { Failure: not Failure.Refused }) throw;
            if (await AreConsistentAsync(entries, cancel)) throw;
            return default;
        }

        return (await TryCommitAsync(transaction, transaction.End(), cancel), result);
    }

    private Task<bool> TryCommitAsync(ObjectTransaction transaction, TransactionEntry[] entries, CancellationToken cancel) =>
        OlderNodes.SendAsync(bucket.Client, async form =>
        {
            var writes = entries.SelectMany(entry => entry.Writes(form)).ToList();
            if (writes.Count == 0 && transaction.Numbers.Count == 0) return await AreConsistentAsync(entries, cancel);

            var written = writes.Select(write => write.Key).ToHashSet(StringComparer.Ordinal);
            var onlyRead = entries.Where(entry => entry.Read is not null && !written.Contains(entry.Key));
            writes.AddRange(transaction.Numbers.Select(number => number.Item));
            if (await bucket.TryWriteAsync([.. onlyRead.Select(entry => entry.Condition()), .. writes], cancel) is { } results)
            {
                transaction.LearnNumbers(results);
                return true;
            }

            await ThrowIfCreatedExistsAsync(entries, cancel);
            return false;
        });

    private async Task<bool> AreConsistentAsync(TransactionEntry[] entries, CancellationToken cancel)
    {
        var read = Array.FindAll(entries, entry => entry.Read is not null);
        if (read.Length <= 1) return true;

        var now = await bucket.ReadAsync([.. read.Select(entry => entry.Key)], cancel);
        return Array.TrueForAll(read, entry => entry.Read!.ETag == now[entry.Key].ETag);
    }

    /// <summary>Another run helps only if a read is outdated, such as that of a counter which gave the new key its name.</summary>
    private async Task ThrowIfCreatedExistsAsync(TransactionEntry[] entries, CancellationToken cancel)
    {
        if (!Array.Exists(entries, entry => entry.MustBeAbsent)) return;

        var keys = entries.Where(entry => entry.MustBeAbsent || entry.Read is not null).Select(entry => entry.Key);
        var now = await bucket.ReadAsync([.. keys], cancel);
        if (Array.Exists(entries, entry => entry.Read is { } read && read.ETag != now[entry.Key].ETag)) return;
        if (Array.Find(entries, entry => entry.MustBeAbsent && now[entry.Key].Exists) is { } taken) throw taken.ExistsAlready();
    }
}
