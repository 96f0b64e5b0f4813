using System.Linq.Expressions;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Writes;

#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Offline;

/// <summary>Writes to documents of one bucket. They run in order, and all take effect or none.</summary>
/// <remarks>Not thread-safe. The device checks conditions and guards at the commit, and the cluster checks them again later.</remarks>
public sealed class OfflineTransaction
{
    private readonly OfflineBucket _bucket;
    private readonly DocumentJson _json;
    private readonly List<TypedWrite> _writes = [];
    private long? _replacedId;

    internal OfflineTransaction(OfflineBucket bucket, DocumentJson json)
    {
        _bucket = bucket;
        _json = json;
    }

    /// <summary>Stores a new document. It is a condition that the key does not exist.</summary>
    public OfflineTransaction Create<T>(string key, T document) => Add(Step.Create(key, _json.WriteAt(key, document)));

    /// <summary>Stores a whole document. The cluster refuses that if somebody else has created or deleted it meanwhile.</summary>
    public OfflineTransaction Put<T>(string key, T document) => Add(TypedWrite.Put(key, document, _json, _bucket.HandlesConflictsOf<T>()));

    /// <summary>Changes members of a document, which must exist.</summary>
    public OfflineTransaction Update<T>(string key, Action<DocumentChange<T>> change) =>
        Add(TypedWrite.Update(key, initial: null, change, _json, _bucket.HandlesConflictsOf<T>()));

    /// <summary>Changes members of a document that starts as <paramref name="initial"/> if it is missing.</summary>
    /// <remarks>
    /// If several devices create it, all their changes count. If the device has downloaded it and somebody else has deleted it
    /// since, the change is refused, unless you add <see cref="RecreateIfDeleted"/>.
    /// </remarks>
    public OfflineTransaction UpdateOrCreate<T>(string key, T initial, Action<DocumentChange<T>> change) =>
        Add(TypedWrite.Update(key, _json.WriteAt(key, initial), change, _json, _bucket.HandlesConflictsOf<T>()));

    /// <summary>Writes what a callback changes in the object of a document, which must exist.</summary>
    /// <remarks>
    /// The callback runs in the commit, and sees the earlier writes of the transaction. All callbacks run again if one of the local
    /// documents changes meanwhile.
    /// </remarks>
    public OfflineTransaction Edit<T>(string key, Action<T> edit, EditMode mode = EditMode.Merge)
        where T : class => Edit(key, ObjectEdit.InPlace(edit), mode);

    /// <summary>Edits an immutable object. The callback returns the new one.</summary>
    /// <inheritdoc cref="Edit{T}(string, Action{T}, EditMode)"/>
    public OfflineTransaction Edit<T>(string key, Func<T, T> edit, EditMode mode = EditMode.Merge)
        where T : class => AddEdit(key, initial: null, edit, mode);

    /// <summary>Edits a document that starts as <paramref name="initial"/> if it is missing.</summary>
    /// <inheritdoc cref="Edit{T}(string, Action{T}, EditMode)"/>
    public OfflineTransaction EditOrCreate<T>(string key, T initial, Action<T> edit, EditMode mode = EditMode.Merge)
        where T : class => EditOrCreate(key, initial, ObjectEdit.InPlace(edit), mode);

    /// <inheritdoc cref="EditOrCreate{T}(string, T, Action{T}, EditMode)"/>
    public OfflineTransaction EditOrCreate<T>(string key, T initial, Func<T, T> edit, EditMode mode = EditMode.Merge)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(initial);
        return AddEdit(key, initial, edit, mode);
    }

    /// <summary>Lets the preceding <c>OrCreate</c> write start from its initial value again if the document has been deleted.</summary>
    /// <remarks>It also accepts a document that was created again. So a deleted total does not refuse the orders beside it.</remarks>
    /// <exception cref="InvalidOperationException">The transaction has no such write of this key.</exception>
    public OfflineTransaction RecreateIfDeleted(string key)
    {
        if (!_writes.Exists(Creates))
            throw new InvalidOperationException($"Call UpdateOrCreate or EditOrCreate for '{key}' first. They give the initial value.");

        for (var i = 0; i < _writes.Count; i++)
        {
            if (Creates(_writes[i])) _writes[i] = _writes[i].Recreating();
        }

        return this;

        bool Creates(TypedWrite write) => write.HasInitial && write.Key == key;
    }

    /// <summary>Lets the cluster store the next number of a counter in a document. The device shows it after its next sync.</summary>
    /// <param name="key">The document.</param>
    /// <param name="member">An <c>int</c> or <c>long</c> that is still 0 or null.</param>
    /// <param name="counter">The key of the counter, which is a document of this bucket. Its first number creates it.</param>
    public OfflineTransaction AssignNumber<T>(string key, Expression<Func<T, long?>> member, string counter)
    {
        ChangeLimits.RequireName(counter);
        var (_, into) = new AssignedNumber(key, member, counter, _json).Item.Number!.Value;
        return Add(Step.Number(key, counter, into));
    }

    /// <summary>Deletes a document. It is no error if there is none.</summary>
    public OfflineTransaction Delete(string key) => Add(Step.Delete(key));

    /// <summary>Lets this transaction take the place of a failed change. If the office resolves that too, only one counts.</summary>
    /// <remarks>The commit throws <see cref="InvalidOperationException"/> if the change is no longer listed as failed.</remarks>
    public OfflineTransaction Replacing(FailedChange change)
    {
        _replacedId = _bucket.IdOf(change);
        return this;
    }

    /// <summary>Stores the transaction in the file as one change.</summary>
    /// <param name="cancel">If the call is cancelled, nothing was stored.</param>
    /// <exception cref="GossipClusterException">A step does not fit the local documents or its class, or exceeds a limit.</exception>
    public Task CommitAsync(CancellationToken cancel = default) =>
        _writes is [] ? Task.CompletedTask : _bucket.CommitAsync([.. _writes], cancel, _replacedId);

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

    private OfflineTransaction AddEdit<T>(string key, T? initial, Func<T, T> edit, EditMode mode)
        where T : class
    {
        return Add(TypedWrite.Edit(_bucket.Name, key, initial, edit, mode, _json, _bucket.HandlesConflictsOf<T>(), HasOtherKeys));

        bool HasOtherKeys() => _writes.Exists(write => write.Key != key);
    }

    private OfflineTransaction Add(Step step) => Add(TypedWrite.Of(step));

    private OfflineTransaction Add(params TypedWrite[] writes)
    {
        _writes.AddRange(writes);
        return this;
    }
}
