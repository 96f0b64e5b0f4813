using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>Finds many elements of a long array in linear time. It is valid while no array and no matched member changes.</summary>
internal sealed class ElementIndex
{
    // Most edits name few elements, and a scan is cheaper for those.
    private const int ScansMax = 8;

    private Dictionary<(JsonArray Array, string? Name), ILookup<int, int>>? _byHash;
    private int _scans;

    /// <inheritdoc cref="ElementMatch.IndexesIn"/>
    public IEnumerable<int> IndexesOf(ElementMatch match, JsonArray array)
    {
        _scans++;
        if (_scans <= ScansMax || match.Pattern is JsonObject { Count: 0 }) return match.IndexesIn(array);

        var name = (match.Pattern as JsonObject)?.GetAt(0).Key;
        _byHash ??= [];
        if (!_byHash.TryGetValue((array, name), out var places))
        {
            places = Enumerable.Range(0, array.Count).ToLookup(place => HashOfPart(array[place]));
            _byHash[(array, name)] = places;
        }

        return match.IndexesAmong(places[HashOfPart(match.Pattern)], array);

        int HashOfPart(JsonNode? element) => HashOf(name is null ? element : (element as JsonObject)?[name]);
    }

    /// <summary>Takes a new value of a member with this name.</summary>
    public void NoteChange(string? name)
    {
        if (_byHash?.Keys.Any(key => key.Name is null || key.Name == name) == true) _byHash = null;
    }

    private static int HashOf(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.String => StringComparer.Ordinal.GetHashCode(JsonElement.Parse(value.ToJsonString()).GetString()!),
        JsonValueKind.Number => JsonElement.Parse(value.ToJsonString()).TryGetDouble(out var number) ? number.GetHashCode() : 0,
        var kind => (int)kind.GetValueOrDefault(),
    };
}
