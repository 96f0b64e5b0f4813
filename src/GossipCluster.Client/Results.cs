using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The result of a read.</summary>
/// <param name="Exists">False if no reachable primary has the key.</param>
/// <param name="Value">The value; the default of its type if the key does not exist.</param>
/// <param name="Context">Says which changes this value contains. Pass it to later removes, and to reads that must be at least as new. Null if it was not requested.</param>
public sealed record Datum<T>(bool Exists, T? Value, string? Context)
{
    /// <summary>The time until the key expires; null if it does not expire.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>Identifies the value, or that the key does not exist, for <see cref="WriteOptions.IfMatch"/>.</summary>
    public string? ETag { get; init; }
}

/// <summary>An acknowledged write.</summary>
/// <param name="Key">The key, also if the server generated it.</param>
/// <param name="Value">The value after the write if <see cref="WriteOptions.ReturnBody"/> is set; otherwise the default of its type.</param>
/// <param name="Context">Says which changes the coordinator knew of right after the write.</param>
/// <param name="Copies">On how many nodes the write is known to be; 0 if the server did not say.</param>
public sealed record Written<T>(string Key, T? Value, string? Context, int Copies)
{
    /// <summary>True if a remove without a context found nothing to remove, so that nothing was written.</summary>
    public bool WasAbsent { get; init; }

    /// <summary>True if the counter or limit had no room for the idempotency key. If the write was repeated, it may count twice.</summary>
    public bool IdempotencyKeyDropped { get; init; }

    /// <summary>With <see cref="WriteOptions.ReturnBody"/>, identifies the value for <see cref="WriteOptions.IfMatch"/>.</summary>
    /// <value>Otherwise it matches no value.</value>
    public string? ETag { get; init; }
}

/// <summary>A member of the ring, as the node that answered sees it.</summary>
/// <param name="Name">The node name.</param>
/// <param name="Reachable">Whether the node that answered has a working connection to it.</param>
/// <param name="Http">Its HTTP address, if known.</param>
/// <param name="Remote">Its address for other nodes, if known.</param>
public sealed record ClusterMember(string Name, bool Reachable, string? Http, string? Remote);

/// <summary>The result of a health check.</summary>
/// <param name="IsReady">Whether the node is ready for requests.</param>
/// <param name="Sentence">The message of the node, such as the reason why it is not ready.</param>
public sealed record Readiness(bool IsReady, string Sentence);

/// <summary>One entry of a batch.</summary>
/// <param name="Key">The key to read or write.</param>
/// <param name="Operation">The change; null for a read.</param>
public sealed record BatchItem(DataKey Key, Operation? Operation)
{
    /// <summary>The context of an earlier answer for this key, for removes and for reads that must be at least as new.</summary>
    public string? Context { get; init; }

    /// <summary>True if a read needs a majority. All reads of its batch then decide.</summary>
    internal bool Decides { get; init; }

    /// <summary>Turns a read into a delete, on the condition that the key has this ETag.</summary>
    internal string? DeletesIfMatch { get; init; }

    internal bool IsRead => Operation is null && DeletesIfMatch is null;
}

/// <summary>The result of one entry of a batch.</summary>
/// <param name="Status">The HTTP status that a separate request would have got.</param>
/// <param name="Body">The entry of the answer: <c>value</c> and <c>context</c> of a read, or an error message.</param>
public sealed record BatchResult(int Status, JsonElement Body)
{
    /// <summary>Whether the entry succeeded: a status from 200 to 299.</summary>
    public bool IsDone => Status is >= 200 and <= 299;

    /// <inheritdoc cref="Written{T}.IdempotencyKeyDropped"/>
    public bool IdempotencyKeyDropped =>
        Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty("idempotency", out var state) && state.ValueEquals("dropped");

    internal bool IsTooOld => !IsDone && Body.TryGetProperty("title", out var title) && title.ValueEquals(Problem.IdExpired);

    internal bool IsMissing => Status == 404;

    internal GossipClusterException ToException() => new(Status < 500 ? Failure.Refused : Failure.Unavailable, Body.GetRawText())
    {
        Title = Body.TryGetProperty("title", out var title) ? title.GetString() : null,
    };
}
