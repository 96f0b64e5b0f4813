using System.Linq.Expressions;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The documents of one run of a transaction's callback. When the callback ends, their differences are committed.</summary>
/// <remarks>Thread-safe, so several reads can run at once. Reads show the transaction's own changes.</remarks>
public sealed class ObjectTransaction
{
    private readonly AtomicBucket _bucket;
    private readonly DocumentJson _json;
    private readonly CancellationToken _cancel;
    private readonly Dictionary<string, TransactionEntry> _entries = new(StringComparer.Ordinal);
    private readonly List<AssignedNumber> _numbers = [];
    private readonly Lock _gate = new();
    private bool _hasEnded;

    internal ObjectTransaction(AtomicBucket bucket, DocumentJson json, CancellationToken cancel)
    {
        _bucket = bucket;
        _json = json;
        _cancel = cancel;
    }

    /// <summary>In the order in which the callback has asked for them.</summary>
    internal IReadOnlyList<AssignedNumber> Numbers => _numbers;

    /// <summary>Reads a document. Your changes of the object are committed. A second read returns the same object.</summary>
    /// <returns>Null if there is no such document.</returns>
    /// <exception cref="JsonException">The document does not fit the class.</exception>
    public async Task<T?> ReadAsync<T>(string key)
        where T : class
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        lock (_gate)
        {
            if (EntryOf(key) is { IsKnown: true } known) return known.ValueAs<T>();
        }

        var results = await _bucket.ReadAsync([key], _cancel);
        lock (_gate)
        {
            var entry = EntryOf(key);
            if (!entry.IsKnown) entry.Read = results[key];
            return entry.ValueAs<T>();
        }
    }

    /// <summary>Gives a key that you have read another object, such as a changed record. Members that the class lacks stay.</summary>
    /// <param name="key">The key. If it has no document, one is created.</param>
    /// <param name="document">The object.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <exception cref="InvalidOperationException">The transaction has not read the key, or has read it as another class.</exception>
    public void Store<T>(string key, T document, TimeSpan? timeToLive = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(document);
        KeyPrefixAttribute.Require(key, document);
        lock (_gate) EntryOf(key).Store(document, timeToLive);
    }

    /// <summary>Stores a new document. If the key exists, the transaction throws and changes nothing.</summary>
    /// <remarks>The exception has <see cref="GossipClusterException.IsConditionFailed"/>.</remarks>
    public void Create<T>(string key, T document, TimeSpan? timeToLive = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(document);
        lock (_gate) EntryOf(key).Create(document, timeToLive);
    }

    /// <summary>Lets the commit store the next number of a counter in a document. Numbers have no gaps, and cause no conflicts.</summary>
    /// <remarks>After the commit, the transaction's object of that key has the number too.</remarks>
    /// <param name="key">The document.</param>
    /// <param name="member">An <c>int</c> or <c>long</c> that is still 0 or null.</param>
    /// <param name="counter">The key of the counter, which is a document of this bucket. Its first number creates it.</param>
    /// <exception cref="InvalidOperationException">The transaction has neither read nor created such a document.</exception>
    public AssignedNumber AssignNumber<T>(string key, Expression<Func<T, long?>> member, string counter)
        where T : class
    {
        var number = new AssignedNumber(key, member, counter, _json);
        lock (_gate)
        {
            if (EntryOf(key).ValueAs<T>() is null)
                throw new InvalidOperationException($"The transaction has no document '{key}' to number. Create or read it first.");

            _numbers.Add(number);
        }

        return number;
    }

    /// <summary>Takes the next number of a counter now, so that the callback can use it. Numbers have no gaps.</summary>
    /// <remarks>Unlike <see cref="AssignNumber"/>, this reads the counter. So concurrent transactions on it run again.</remarks>
    /// <param name="counter">The key of the counter, as for <see cref="AssignNumber"/>.</param>
    /// <exception cref="InvalidOperationException">The key has another document, or the transaction uses it as an object.</exception>
    public async Task<long> NextNumberAsync(string counter)
    {
        lock (_gate)
        {
            if (EntryOf(counter) is { IsKnown: true } known) return known.TakeNumber();
        }

        var results = await _bucket.ReadAsync([counter], _cancel);
        lock (_gate)
        {
            var entry = EntryOf(counter);
            if (!entry.IsKnown) entry.Read = results[counter];
            return entry.TakeNumber();
        }
    }

    /// <summary>Deletes a document. It is no error if there is none.</summary>
    public void Delete(string key)
    {
        lock (_gate)
        {
            EntryOf(key).Delete();
            _numbers.RemoveAll(number => number.Item.Key == key);
        }
    }

    /// <summary>Refuses all later calls, whose changes would be lost.</summary>
    internal TransactionEntry[] End()
    {
        lock (_gate)
        {
            _hasEnded = true;
            return [.. _entries.Values];
        }
    }

    /// <summary>Takes the results of the commit.</summary>
    internal void LearnNumbers(IReadOnlyList<Datum<JsonElement>> results)
    {
        AssignedNumber.Learn(_numbers, results);
        foreach (var number in _numbers) number.CopyTo(_entries[number.Item.Key].ValueAs<object>()!);
    }

    private TransactionEntry EntryOf(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_hasEnded) throw new InvalidOperationException("The transaction has ended. Use it only in its callback, and await each read.");

        if (!_entries.ContainsKey(key)) _entries.Add(key, new TransactionEntry(key, $"{_bucket.Name}/{key}", _json));
        return _entries[key];
    }
}
