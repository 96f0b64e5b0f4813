using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>A key with its whole value, as a node exports it.</summary>
/// <param name="Leaf">The leaf of the hash tree that contains the key. If a leaf changes, the next backup copies all of its keys.</param>
/// <param name="Type">The bucket type.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The key.</param>
/// <param name="Datatype">The data type, such as <c>set</c>.</param>
/// <param name="Value">The value as in the HTTP API.</param>
/// <param name="Registers">What an hll has counted, in base64; null for other types.</param>
/// <param name="Expires">When the key expires: the end of the year 9999 for never, null if keys of its type do not.</param>
/// <param name="End">True for the last line of a file, which is no key.</param>
/// <param name="Initial">For a limit: its initial stock.</param>
internal sealed record KeyContent(
    int Leaf, string Type, string Bucket, string Key, string Datatype, JsonElement Value, string? Registers = null,
    DateTimeOffset? Expires = null, bool End = false, long? Initial = null)
{
    /// <summary>The JSON of a line.</summary>
    public static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, MaxDepth = 128 };

    [JsonIgnore]
    public DataKey Name => new(Type, Bucket, Key);

    /// <summary>For a document of an atomic bucket: what tells it from others that had its key (see <c>DocumentIdentity</c>).</summary>
    public string? Identity { get; init; }

    /// <summary>In a file, each line of a very large key has a part of its map here, and no value.</summary>
    public JsonElement Part { get; init; }

    /// <summary>For such a key: reads all its parts from the file, each as a <see cref="Value"/>. Null for any other key.</summary>
    /// <remarks>Its own <see cref="Value"/> is only the first part.</remarks>
    [JsonIgnore]
    public IAsyncEnumerable<KeyContent>? Parts { get; init; }

    public string DescribeExpiry() =>
        Expires is { } end && !BatchEntry.IsNever(end) ? $"expires {end.UtcDateTime:yyyy-MM-dd HH:mm:ss.fff}Z" : "never expires";

    /// <summary>False if this key or its present form is too large to be read whole.</summary>
    public bool IsComparableTo(KeyContent now) => Parts is null && now.Value.ValueKind != JsonValueKind.Undefined;

    public bool HasValueOf(KeyContent now) =>
        IsComparableTo(now) && Registers == now.Registers && ValueEquality.Holds(Datatype, Value, now.Value);

    public bool IsSameAs(KeyContent? now) =>
        now is not null && HasValueOf(now) && Initial == now.Initial && DescribeExpiry() == now.DescribeExpiry();
}
