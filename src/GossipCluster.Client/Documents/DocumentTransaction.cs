using System.Linq.Expressions;

namespace GossipCluster.Client;

/// <summary>Writes to documents of one atomic bucket. They are sent by the commit, run in order, and all take effect or none.</summary>
/// <remarks>Not thread-safe. To build on a read, pass its <see cref="Datum{T}.ETag"/> as <c>ifMatch</c>.</remarks>
public sealed class DocumentTransaction
{
    private readonly IGossipCluster _client;
    private readonly DataKey _bucket;
    private readonly DocumentJson _json;
    private readonly List<(AtomicItem, TypedChange?)> _items = [];
    private readonly List<AssignedNumber> _numbers = [];

    internal DocumentTransaction(IGossipCluster client, DataKey bucket, DocumentJson json)
    {
        _client = client;
        _bucket = bucket;
        _json = json;
    }

    /// <summary>Stores a new document. It is a condition of the transaction that the key does not exist.</summary>
    public DocumentTransaction Create<T>(string key, T document, TimeSpan? timeToLive = null) =>
        Add(new AtomicItem(key, DocumentOperation.Put(_json.WriteAt(key, document))) { IfAbsent = true, TimeToLive = timeToLive });

    /// <summary>Stores a whole document, in place of any that exists.</summary>
    /// <remarks>To keep members that the class does not know, use <c>RunTransactionAsync</c>.</remarks>
    public DocumentTransaction Put<T>(string key, T document, string? ifMatch = null, TimeSpan? timeToLive = null) =>
        Add(new AtomicItem(key, DocumentOperation.Put(_json.WriteAt(key, document))) { IfMatch = ifMatch, TimeToLive = timeToLive });

    /// <summary>Changes members of a document. Its guards, and that the document exists, are conditions of the transaction.</summary>
    public DocumentTransaction Update<T>(string key, Action<DocumentChange<T>> change, string? ifMatch = null)
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        return Add(new AtomicItem(key) { IfMatch = ifMatch ?? "*" }, DocumentChange<T>.Of(change, _json));
    }

    /// <summary>Stores the next number of a counter in a document, which must exist at this step. Numbers have no gaps.</summary>
    /// <param name="key">The document.</param>
    /// <param name="member">An <c>int</c> or <c>long</c> that is still 0 or null.</param>
    /// <param name="counter">The key of the counter, which is a document of this bucket. Its first number creates it.</param>
    /// <param name="number">Has the number after the commit.</param>
    public DocumentTransaction AssignNumber<T>(string key, Expression<Func<T, long?>> member, string counter, out AssignedNumber number)
    {
        number = new AssignedNumber(key, member, counter, _json);
        _numbers.Add(number);
        return Add(number.Item);
    }

    /// <summary>Deletes a document. Without <paramref name="ifMatch"/>, it is no error if there is none.</summary>
    public DocumentTransaction Delete(string key, string? ifMatch = null) => Add(new AtomicItem(key) { Deletes = true, IfMatch = ifMatch });

    /// <summary>Makes it a condition that a document, or its absence, is still as it was read.</summary>
    public DocumentTransaction Require(string key, string? ifMatch)
    {
        ArgumentNullException.ThrowIfNull(ifMatch);
        return Add(new AtomicItem(key) { IfMatch = ifMatch });
    }

    /// <summary>Sends the transaction. The client's own retries take effect once.</summary>
    /// <param name="idempotencyKey">To repeat a commit yourself, as with <see cref="WriteOptions.IdempotencyKey"/>.</param>
    /// <param name="cancel">Stops waiting. The transaction may still take effect.</param>
    /// <exception cref="GossipClusterException">A condition or guard has failed, a write was refused, or there was no answer.</exception>
    public async Task CommitAsync(Guid? idempotencyKey = null, CancellationToken cancel = default)
    {
        if (_items.Count == 0) return;

        var results = await new TypedBatch(_client, _bucket, [.. _items], idempotencyKey).RunAsync(cancel);
        AssignedNumber.Learn(_numbers, results);
    }

    /// <summary>Like <see cref="CommitAsync"/>, but returns false if a condition or guard has failed. Nothing was changed then.</summary>
    public async Task<bool> TryCommitAsync(Guid? idempotencyKey = null, CancellationToken cancel = default)
    {
        try
        {
            await CommitAsync(idempotencyKey, cancel);
            return true;
        }
        catch (GossipClusterException refused) when (refused.IsConditionFailed)
        {
            return false;
        }
    }

    private DocumentTransaction Add(AtomicItem item, TypedChange? change = null)
    {
        _items.Add((item, change));
        return this;
    }
}
