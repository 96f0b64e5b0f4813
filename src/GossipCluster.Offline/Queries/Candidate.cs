using System.Text.Json;
using GossipCluster.Client.Queries;

namespace GossipCluster.Offline.Queries;

/// <summary>A document or element that a query tests. Its JSON is read only if no index has the values.</summary>
internal sealed class Candidate(string key, Func<string, JsonElement> read, IBucketIndexes? indexes = null)
{
    private JsonElement? _json;

    public string Key => key;

    public JsonElement Json => _json ??= read(key);

    public static Candidate Of(string key, JsonElement json) => new(key, _ => json);

    /// <inheritdoc cref="JsonMembers.ValuesIn"/>
    public List<byte[]> ValuesOf(Subject subject)
    {
        if (subject == Subject.Key) return [SortValue.OfText(key)];

        var indexed = _json is null && indexes?.Has(subject) == true ? indexes.ValuesOf(subject, key) : [];
        var areWhole = indexed.Count > 0 && indexed.TrueForAll(value => value.Length < SortValue.KeptBytesMax);
        return areWhole ? indexed : JsonMembers.ValuesIn(Json, subject);
    }
}
