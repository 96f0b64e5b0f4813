using System.Globalization;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Devices;

/// <summary>A migration that has begun in a bucket. A change is meant for documents on one side of it.</summary>
/// <param name="Member">The name of the version in the JSON.</param>
/// <param name="To">The version that it gives documents.</param>
/// <param name="Prefix">The text with which their keys begin.</param>
internal sealed record Migration(string Member, long To, string Prefix = "")
{
    public bool Covers(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    public bool LiesBetween(string key, JsonObject earlier, JsonObject later) =>
        Covers(key) && VersionOf(earlier, Member) < To && To <= VersionOf(later, Member);

    /// <summary>A version that is missing, or no integer, is 0. A class reads its name in any case.</summary>
    public static long VersionOf(JsonObject document, string member)
    {
        var value = document[member] ?? document.FirstOrDefault(one => one.Key.Equals(member, StringComparison.OrdinalIgnoreCase)).Value;
        return VersionIn(value);
    }

    /// <summary>0 unless the value is an integer.</summary>
    public static long VersionIn(JsonNode? value) =>
        value is JsonValue && long.TryParse(value.ToString(), CultureInfo.InvariantCulture, out var version) ? version : 0;
}
