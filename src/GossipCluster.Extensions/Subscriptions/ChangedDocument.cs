using System.Diagnostics.CodeAnalysis;

namespace GossipCluster.Extensions;

/// <summary>The state of a document that was created, changed or deleted.</summary>
/// <param name="bucket">The bucket.</param>
/// <param name="key">The key within the bucket.</param>
/// <param name="value">The document; null if it was deleted.</param>
public sealed class ChangedDocument<T>(string bucket, string key, T? value)
    where T : class
{
    /// <summary>The bucket.</summary>
    public string Bucket => bucket;

    /// <summary>The key within the bucket.</summary>
    public string Key => key;

    /// <summary>The document; null if <see cref="IsDeleted"/>.</summary>
    public T? Value => value;

    /// <summary>True if the document was deleted, has expired, or now has another class.</summary>
    [MemberNotNullWhen(false, nameof(Value))]
    public bool IsDeleted => Value is null;

    /// <summary>Grows with each takeover. With it, another system can refuse the late call of an instance that has stalled.</summary>
    public long Fence { get; init; }

    internal Func<CancellationToken, Task<bool>>? Delete { get; init; }

    internal bool IsDeletedByHandler { get; private set; }

    /// <summary>Deletes the document, as the handler of an outbox does. It does nothing for an object that your test has created.</summary>
    /// <returns>False if the document has changed meanwhile. It then stays, and the handler gets its new state.</returns>
    public async Task<bool> DeleteAsync(CancellationToken cancel = default)
    {
        if (IsDeleted || IsDeletedByHandler || Delete is null) return true;

        IsDeletedByHandler = await Delete(cancel);
        return IsDeletedByHandler;
    }
}
