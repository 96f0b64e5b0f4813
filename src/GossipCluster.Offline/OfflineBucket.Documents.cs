using System.Linq.Expressions;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

#pragma warning disable RS0026 // The type of the member decides between the overloads with optional parameters.

namespace GossipCluster.Offline;

/// <content>Reads, and the writes that need no read.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Reads a document with the waiting changes applied. Returns the default of the type if it does not exist.</summary>
    /// <exception cref="JsonException">The document does not fit the class.</exception>
    /// <exception cref="GossipClusterException">The document is too large for devices.</exception>
    public Task<T?> ReadAsync<T>(string key, CancellationToken cancel = default)
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        return Task.Run(() => TextOf(key) is { } text ? Parse<T>(key, text) : default, cancel);
    }

    /// <summary>The keys that start with a prefix, in ordinal order.</summary>
    public IReadOnlyList<string> Keys(string prefix = "") => Copy.Use(rules => rules.Keys(prefix));

    /// <summary>The documents whose keys start with a prefix, in the order of the keys. Each is read when it is enumerated.</summary>
    /// <remarks>Keys outside the <see cref="KeyPrefixAttribute"/> of the class are left out.</remarks>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public IEnumerable<T> All<T>(string prefix = "") => Entries<T>(prefix).Select(entry => entry.Value);

    /// <summary>Like <see cref="All"/>, with the keys.</summary>
    public IEnumerable<KeyValuePair<string, T>> Entries<T>(string prefix = "")
    {
        var ofClass = KeyPrefixAttribute.Of(typeof(T)) ?? string.Empty;
        foreach (var key in Keys(prefix).Where(one => one.StartsWith(ofClass, StringComparison.Ordinal)))
        {
            if (TextOf(key) is { } text) yield return KeyValuePair.Create(key, Parse<T>(key, text));
        }
    }

    /// <summary>Starts a change of several documents.</summary>
    public OfflineTransaction Transaction() => new(this, _json);

    /// <inheritdoc cref="OfflineTransaction.Create"/>
    public Task CreateAsync<T>(string key, T document, CancellationToken cancel = default) =>
        Transaction().Create(key, document).CommitAsync(cancel);

    /// <inheritdoc cref="OfflineTransaction.Put"/>
    public Task PutAsync<T>(string key, T document, CancellationToken cancel = default) =>
        Transaction().Put(key, document).CommitAsync(cancel);

    /// <summary>Deletes a document. If the device has none, it changes nothing and returns false.</summary>
    public Task<bool> DeleteAsync(string key, CancellationToken cancel = default) =>
        WriteAsync((rules, now) => rules.Exists(key) ? rules.Make([Step.Delete(key)], now) : null, cancel);

    /// <inheritdoc cref="OfflineTransaction.Update"/>
    public Task UpdateAsync<T>(string key, Action<DocumentChange<T>> change, CancellationToken cancel = default) =>
        Transaction().Update(key, change).CommitAsync(cancel);

    /// <inheritdoc cref="OfflineTransaction.UpdateOrCreate"/>
    public Task UpdateOrCreateAsync<T>(string key, T initial, Action<DocumentChange<T>> change, CancellationToken cancel = default) =>
        Transaction().UpdateOrCreate(key, initial, change).CommitAsync(cancel);

    /// <summary>Adds to an integer of an existing document. The increments of all devices count.</summary>
    public Task IncrementAsync<T>(string key, Expression<Func<T, long?>> member, long by = 1, CancellationToken cancel = default) =>
        UpdateAsync<T>(key, change => change.Increment(member, by), cancel);

    /// <summary>Adds exactly to a decimal of an existing document. The increments of all devices count.</summary>
    public Task IncrementAsync<T>(string key, Expression<Func<T, decimal?>> member, decimal by = 1, CancellationToken cancel = default) =>
        UpdateAsync<T>(key, change => change.Increment(member, by), cancel);

    /// <summary>Adds an element at the end of an array of an existing document. The appends of all devices stay.</summary>
    public Task AppendAsync<T, TElement>(
        string key, Expression<Func<T, IEnumerable<TElement>?>> member, TElement element, CancellationToken cancel = default) =>
        UpdateAsync<T>(key, change => change.Append(member, element), cancel);

    private string? TextOf(string key) => Copy.Use(rules => rules.IsTooLarge(key)
        ? throw Refusal.DocumentTooLarge(key).ToException()
        : rules.Read(key));

    internal T Parse<T>(string key, string text) => _json.Read<T>(JsonElement.Parse(text), $"{Name}/{key}");
}
