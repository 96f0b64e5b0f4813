#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Client;

/// <content>Transactions with a callback.</content>
public sealed partial class DocumentType
{
    /// <summary>Lets a callback read and change documents of an atomic bucket, and commits all its changes or none.</summary>
    /// <remarks>
    /// If a document that the callback has read changes meanwhile, the callback runs again. So it should have no other effects.
    /// If it throws, nothing is written. Its result or exception reaches you only if all its reads were true at one moment.
    /// </remarks>
    /// <returns>The result of the last run of the callback.</returns>
    /// <exception cref="GossipClusterException">A request was refused or got no answer, or all attempts had conflicts.</exception>
    public Task<TResult> RunTransactionAsync<TResult>(
        string bucket, Func<ObjectTransaction, Task<TResult>> callback, ObjectTransactionOptions? options = null,
        CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        ArgumentNullException.ThrowIfNull(callback);
        options ??= ObjectTransactionOptions.None;
        if (options.AttemptsMax < 1) throw new ArgumentOutOfRangeException(nameof(options), "AttemptsMax must be 1 or more.");
        return new TransactionRun<TResult>(new AtomicBucket(_client, _name, bucket), _json, callback, options).RunAsync(cancel);
    }

    /// <summary>Like <see cref="RunTransactionAsync{TResult}"/>, for a callback without a result.</summary>
    public Task RunTransactionAsync(
        string bucket, Func<ObjectTransaction, Task> callback, ObjectTransactionOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(callback);
        return RunTransactionAsync<bool>(bucket, WithResultAsync, options, cancel);

        async Task<bool> WithResultAsync(ObjectTransaction transaction)
        {
            await callback(transaction);
            return true;
        }
    }
}
