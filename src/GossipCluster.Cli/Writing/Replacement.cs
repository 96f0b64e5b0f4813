using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>The whole new value of a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Datatype">The data type of its bucket type.</param>
/// <param name="Expires">As in <see cref="KeyContent"/>.</param>
/// <param name="Steps">The operations that build the value in a new key; at least one. Each enumeration must create them anew.</param>
internal sealed record Replacement(DataKey Key, string Datatype, DateTimeOffset? Expires, IAsyncEnumerable<JsonNode> Steps)
{
    /// <summary>True if a key that exists must keep its value.</summary>
    public bool OnlyCreates { get; init; }

    public static Replacement Of(KeyContent key)
    {
        var parts = key.Parts ?? AsyncEnumerable.Repeat(key, 1);
        return new Replacement(key.Name, key.Datatype, key.Expires, parts.SelectMany(part => Rebuild.OperationsOf(part)));
    }

    /// <summary>The operation of a batch that replaces the key by the whole value, or by its first part.</summary>
    public JsonObject EntryOf(JsonNode operation)
    {
        var entry = BatchEntry.Of(Key, "op", operation);
        entry["replace"] = true;
        if (OnlyCreates) entry["if_none_match"] = "*";
        if (BatchEntry.IsNever(Expires)) entry["ttl"] = 0;
        else if (Expires is not null) entry["expires"] = Expires;
        return entry;
    }
}
