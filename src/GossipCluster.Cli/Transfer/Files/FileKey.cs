using System.Globalization;
using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A key in a file.</summary>
/// <param name="Type">The bucket type.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The key, as the HTTP API names it.</param>
/// <param name="Datatype">The data type, or the Redis type of a Redis key; null if the file does not say.</param>
/// <param name="Value">The value, as a read with <c>view=full</c> returns it.</param>
internal sealed record FileKey(string Type, string Bucket, string Key, string? Datatype, JsonElement Value)
{
    /// <summary>The expiry of a key that does not expire, whatever its bucket type says.</summary>
    public static readonly DateTimeOffset Never = DateTimeOffset.MaxValue;

    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", "yyyy-MM-dd'T'HH:mmzzz"];

    /// <summary>The value in a CSV file. It becomes <see cref="Value"/> once the data type is known.</summary>
    public CsvValue? Cell { get; init; }

    /// <summary>When the key expires; null if the file does not say.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>For a limit: its initial stock.</summary>
    public long? Initial { get; init; }

    /// <summary>For a HyperLogLog: what it has counted, in base64.</summary>
    public string? Registers { get; init; }

    /// <summary>For a HyperLogLog that came from a Redis server: how it counts.</summary>
    public string? HashFunction { get; init; }

    /// <summary>True if its bucket type is atomic. That matters only for an import that creates the type.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>The indexes of its bucket type. Only the first key of an export has them.</summary>
    public IReadOnlyList<string>? Indexes { get; init; }

    /// <summary>The properties of its bucket type that are not the defaults. Only the first key of an export has them.</summary>
    public PropertySet Props { get; init; } = PropertySet.None;

    /// <summary>The properties in which its bucket differs from the type. Only the first key of each bucket has them.</summary>
    public PropertySet BucketProps { get; init; } = PropertySet.None;

    /// <summary>The name in messages.</summary>
    public string Name => $"{Type}/{Bucket}/{Key}";

    /// <summary><see cref="Expires"/> as a file has it; null for never.</summary>
    public string? ExpiresText =>
        Expires == Never ? null : Expires?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    /// <summary>Parses an expiry. Other forms than ISO 8601 with a time zone are ambiguous.</summary>
    /// <exception cref="InvalidDataException">The text is no such time.</exception>
    public static DateTimeOffset ExpiryOf(string? text)
    {
        if (string.IsNullOrWhiteSpace(text)) return Never;
        var plain = text.Trim().ToUpperInvariant().Replace(' ', 'T').Replace("Z", "+00:00", StringComparison.Ordinal);
        return DateTimeOffset.TryParseExact(plain, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time
            : throw new InvalidDataException(
                $"expires is {Excerpt.Quote(text)}. Write a time with its zone, such as 2030-12-31T23:59:00Z.");
    }
}
