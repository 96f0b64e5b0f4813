using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline;

/// <summary>Writes to documents of one bucket. They run in order, and all take effect or none.</summary>
/// <remarks>Not thread-safe. The device checks conditions and guards at the commit, and the cluster checks them again later.</remarks>
public sealed class OfflineTransaction
{
    private readonly OfflineBucket _bucket;
    private readonly DocumentJson _json;
    private readonly List<(Step, DocumentClass?)> _steps = [];

    internal OfflineTransaction(OfflineBucket bucket, DocumentJson json)
    {
        _bucket = bucket;
        _json = json;
    }

    /// <summary>Stores a new document. It is a condition that the key does not exist.</summary>
    public OfflineTransaction Create<T>(string key, T document) => Add(Step.Create(key, _json.Write(document)));

    /// <summary>Stores a whole document. The cluster refuses that if somebody else has created or deleted it meanwhile.</summary>
    public OfflineTransaction Put<T>(string key, T document) => Add(Step.Put(key, _json.Write(document)));

    /// <summary>Changes members of a document, which must exist.</summary>
    public OfflineTransaction Update<T>(string key, Action<DocumentChange<T>> change) =>
        Add(Step.Edit(key, DocumentChange<T>.StepsOf(change, _json).Json), new DocumentClass(typeof(T), _json.Options));

    /// <summary>Changes members of a document that starts as <paramref name="initial"/> if it is missing.</summary>
    /// <remarks>
    /// If several devices create it, all their changes count. If the device has downloaded it and somebody else has deleted it
    /// since, the change is refused.
    /// </remarks>
    public OfflineTransaction UpdateOrCreate<T>(string key, T initial, Action<DocumentChange<T>> change)
    {
        var steps = DocumentChange<T>.StepsOf(change, _json);
        steps.Default(string.Empty, _json.Write(initial));
        return Add(Step.Edit(key, steps.Json), new DocumentClass(typeof(T), _json.Options));
    }

    /// <summary>Deletes a document. It is no error if there is none.</summary>
    public OfflineTransaction Delete(string key) => Add(Step.Delete(key));

    /// <summary>Stores the transaction in the file as one change.</summary>
    /// <param name="cancel">If the call is cancelled, nothing was stored.</param>
    /// <exception cref="GossipClusterException">A step does not fit the local documents or its class, or exceeds a limit.</exception>
    public Task CommitAsync(CancellationToken cancel = default)
    {
        var steps = _steps.ToArray();
        return steps.Length == 0 ? Task.CompletedTask : _bucket.WriteAsync((rules, now) => rules.MakeTyped(steps, now), cancel);
    }

    /// <summary>Like <see cref="CommitAsync"/>, but returns false if a condition or guard has failed, or a document is missing.</summary>
    public async Task<bool> TryCommitAsync(CancellationToken cancel = default)
    {
        try
        {
            await CommitAsync(cancel).ConfigureAwait(false);
            return true;
        }
        catch (GossipClusterException refused) when (refused.IsConditionFailed || refused.Title == Problem.NotFound)
        {
            return false;
        }
    }

    private OfflineTransaction Add(Step step, DocumentClass? documentClass = null)
    {
        _steps.Add((step, documentClass));
        return this;
    }
}
