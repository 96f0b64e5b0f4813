using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Builds the operations of a batch.</summary>
internal static class BatchEntry
{
    /// <summary>Ten years, the most that <c>ttl</c> can be. Redis clients can set more.</summary>
    public const int TimeToLiveSecondsMax = 315_360_000;

    /// <param name="key">The key.</param>
    /// <param name="verb"><c>op</c>, <c>read</c> or <c>delete</c>.</param>
    /// <param name="value">The operation, or true.</param>
    public static JsonObject Of(DataKey key, string verb, JsonNode value) =>
        new() { ["type"] = key.BucketType, ["bucket"] = key.Bucket, ["key"] = key.Key, [verb] = value };

    /// <summary>With an id, a write takes effect once, although it is repeated or arrives late.</summary>
    public static JsonObject WithNewId(JsonObject entry, DateTimeOffset now)
    {
        entry["idempotency_key"] = Guid.CreateVersion7(now);
        return entry;
    }

    public static bool IsNever(DateTimeOffset? expires) => expires?.Year == DateTimeOffset.MaxValue.Year;

    /// <summary>Sets an expiry in the form that all versions know. Returns false if it has passed.</summary>
    public static bool TrySetTimeToLive(JsonObject entry, DateTimeOffset? expires, DateTimeOffset now)
    {
        if ((expires - now)?.TotalSeconds is not { } secondsLeft) return true;
        if (secondsLeft <= 0) return false;
        entry["ttl"] = IsNever(expires) ? 0 : (int)Math.Min(Math.Ceiling(secondsLeft), TimeToLiveSecondsMax);
        return true;
    }
}
