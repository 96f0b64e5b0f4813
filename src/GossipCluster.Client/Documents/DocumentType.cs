using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;

#pragma warning disable RS0026 // The type argument decides between these methods and those of the base class.

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public DocumentType Documents => new(this, "documents");
}

/// <summary>Documents of one bucket type: the objects of an application as JSON. Concurrent changes merge member by member.</summary>
/// <remarks>Thread-safe. Objects are serialized as in ASP.NET Core, with names in camel case, and with their public fields.</remarks>
public sealed partial class DocumentType : BucketType<JsonElement>
{
    private readonly IGossipCluster _client;
    private readonly string _name;
    private readonly DocumentJson _json;

    /// <summary>Uses a bucket type whose data type is <c>document</c>.</summary>
    public DocumentType(IGossipCluster client, string bucketType)
        : this(client, bucketType, DocumentJson.Default)
    {
    }

    private DocumentType(IGossipCluster client, string bucketType, DocumentJson json)
        : base(client, bucketType, document => document, absent: default)
    {
        _client = client;
        _name = bucketType;
        _json = json;
    }

    /// <summary>The same documents through the source generator. Names are in camel case, unless the context has another policy.</summary>
    public DocumentType With(JsonSerializerContext context) => With(DocumentJson.Of(context));

    /// <summary>The same documents with your own options of the serializer. Keep the result, because it copies the options.</summary>
    public DocumentType With(JsonSerializerOptions options) => With(DocumentJson.Of(options));

    /// <summary>The same documents, where edits treat each record or struct inside them as <see cref="WholeAttribute"/>.</summary>
    public DocumentType WithWholeRecords() => With(_json.WithWholeRecords);

    /// <summary>Reads a document. If the key does not exist, the value is the default of its type.</summary>
    /// <exception cref="JsonException">The document does not fit the class.</exception>
    public Task<Datum<T>> ReadAsync<T>(string bucket, string key, ReadOptions? options = null, CancellationToken cancel = default)
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        return ReadAsAsync(bucket, key, document => Parse<T>(document, bucket, key), none: default!, options, cancel);
    }

    /// <summary>Stores a whole document, and removes all other members. If the key is null, the node generates one.</summary>
    /// <exception cref="ArgumentException">The value is not serialized as a JSON object.</exception>
    /// <exception cref="NotSupportedException">A member would not be read back. The message has the cure.</exception>
    public Task<Written<T>> PutAsync<T>(
        string bucket, string? key, T document, WriteOptions? options = null, CancellationToken cancel = default)
    {
        KeyPrefixAttribute.Require(key, document);
        var members = _json.Write(document);
        var isOneOfSeveral = _json.DiscriminatorOf(_json.ContractFor(document).Type) is not null;
        var writing = isOneOfSeveral && key is not null
            ? WholeObjects.PutAsync(_client, new DataKey(_name, bucket, key), members, options ?? WriteOptions.None, cancel)
            : WriteAsync(bucket, key, DocumentOperation.Put(members), options, cancel);
        return ParseAsync<T>(bucket, writing);
    }

    /// <summary>Deletes a document. Returns false if there was none.</summary>
    public Task<bool> DeleteAsync(string bucket, string key, WriteOptions? options = null, CancellationToken cancel = default) =>
        options is null
            ? _client.DeleteAsync(new DataKey(_name, bucket, key), context: null, cancel)
            : _client.DeleteWithAsync(new DataKey(_name, bucket, key), options, cancel);

    /// <summary>Changes members in one write, as the same assignments would in an edit.</summary>
    /// <remarks>It reads the document only if the class has logic for these members, or writes them in another form.</remarks>
    /// <exception cref="GossipClusterException">The document does not exist (404), or a guard or the request has failed.</exception>
    public Task<Written<T>> UpdateAsync<T>(
        string bucket, string key, Action<DocumentChange<T>> change, WriteOptions? options = null, CancellationToken cancel = default)
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        var typed = DocumentChange<T>.Of(change, _json);
        var address = new DataKey(_name, bucket, key);
        return ParseAsync<T>(bucket, TypedUpdate.RunAsync(_client, address, typed, options ?? WriteOptions.None, cancel));
    }

    /// <summary>Adds to an integer of an existing document. All concurrent increments count.</summary>
    public Task<Written<T>> IncrementAsync<T>(
        string bucket, string key, Expression<Func<T, long?>> member, long by = 1, WriteOptions? options = null,
        CancellationToken cancel = default) =>
        UpdateAsync<T>(bucket, key, change => change.Increment(member, by), options, cancel);

    /// <summary>Adds to a decimal of an existing document, without rounding. All concurrent increments count.</summary>
    public Task<Written<T>> IncrementAsync<T>(
        string bucket, string key, Expression<Func<T, decimal?>> member, decimal by = 1, WriteOptions? options = null,
        CancellationToken cancel = default) =>
        UpdateAsync<T>(bucket, key, change => change.Increment(member, by), options, cancel);

    /// <summary>Adds an element at the end of an array of an existing document. All concurrent appends stay.</summary>
    public Task<Written<T>> AppendAsync<T, TElement>(
        string bucket, string key, Expression<Func<T, IEnumerable<TElement>?>> member, TElement element, WriteOptions? options = null,
        CancellationToken cancel = default) =>
        UpdateAsync<T>(bucket, key, change => change.Append(member, element), options, cancel);

    /// <summary>Starts a transaction. The bucket type must be atomic: see <see cref="IGossipCluster.CreateAtomicTypeAsync"/>.</summary>
    public DocumentTransaction Transaction(string bucket) => new(_client, new DataKey(_name, bucket, Key: null), _json);

    /// <summary>Reports changes as objects. A document that does not fit the class is <see cref="WatchEventKind.Unreadable"/>.</summary>
    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string bucket, string? key = null, WatchOptions? options = null, CancellationToken cancel = default)
    {
        if (key is not null) KeyPrefixAttribute.RequireFor(typeof(T), key);
        return WatchAsAsync(bucket, key, changed => Parse<T>(changed.Value, bucket, changed.Key), WithKeyPrefix<T>(key, options), cancel);
    }

    internal (IGossipCluster Client, string Name, DocumentJson Json) Parts() => (_client, _name, _json);

    internal T Parse<T>(JsonElement document, string bucket, string key) => _json.Read<T>(document, $"{bucket}/{key}");

    private DocumentType With(DocumentJson json) =>
        new(_client, _name, _json.KeepsRecordsWhole ? json.WithWholeRecords : json) { Mode = Mode };

    private async Task<Written<T>> ParseAsync<T>(string bucket, Task<Written<JsonElement>> writing)
    {
        var written = await writing;
        var value = written.Value.ValueKind == JsonValueKind.Object ? Parse<T>(written.Value, bucket, written.Key) : default;
        return new Written<T>(written.Key, value, written.Context, written.Copies)
        {
            ETag = written.ETag,
            IdempotencyKeyDropped = written.IdempotencyKeyDropped,
        };
    }
}
