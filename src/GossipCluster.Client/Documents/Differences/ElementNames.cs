using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <summary>How a request names a stored element.</summary>
internal sealed record ElementName(ElementMatch Match)
{
    private const int BytesMax = 64 << 10;

    /// <summary>False if the match needs a number.</summary>
    public bool IsUnique => Match.Number == 0;

    public bool Fits { get; } = Encoding.UTF8.GetByteCount(Match.Token) <= BytesMax;
}

/// <summary>Names elements by as few stored members as possible, so that a name still fits after a change of the others.</summary>
internal sealed class ElementNames(ElementOrigins origins)
{
    private const int PatternBytesMax = 4096;

    private readonly ElementGroup _all = new(origins.Stored);
    private readonly Dictionary<int, ElementName> _names = [];
    private ElementGroup? _objects;

    /// <summary>About how much a node reads to find the elements whose first member does not identify them.</summary>
    public long SearchBytes { get; private set; }

    /// <summary>The match of a new element, by its key or else by its value; null if it finds a stored one, or is too long.</summary>
    public static ElementMatch? OfNew(Snapshot element, ElementGroup stored)
    {
        if (element.Kind != JsonValueKind.Object) return IfUnused(element.Json.ToNode(), stored.With(name: null, element.Json));

        var pattern = new JsonObject();
        foreach (var name in element.Key.Count > 0 ? element.Key : element.Members.Keys)
        {
            if (element[name].IsNothing) continue;

            pattern[name] = element[name].Json.ToNode();
            stored = stored.With(name, element[name].Json);
        }

        return pattern.Count == 0 ? null : IfUnused(pattern, stored);
    }

    public ElementName Of(int place)
    {
        if (_names.TryGetValue(place, out var known)) return known;

        var stored = origins.Stored[place];
        var (pattern, group) = stored.ValueKind == JsonValueKind.Object
            ? PatternOf(stored, origins.ReadOf(place))
            : (stored.ToNode(), _all.With(name: null, stored));
        var isUnique = group.Places.Count == 1 && pattern is not JsonObject { Count: 0 };
        _names[place] = new ElementName(new ElementMatch(pattern, isUnique ? 0 : group.Places.BinarySearch(place) + 1));
        return _names[place];
    }

    private static ElementMatch? IfUnused(JsonNode? pattern, ElementGroup found) =>
        found.Places is [] && new ElementName(new ElementMatch(pattern)) is { Fits: true } name ? name.Match : null;

    private (JsonNode? Pattern, ElementGroup Group) PatternOf(JsonElement stored, Snapshot read)
    {
        _objects ??= new(origins.Stored, _all.Places.FindAll(place => origins.Stored[place].ValueKind == JsonValueKind.Object));
        var group = _objects;
        var members = new StoredMembers(stored, read);
        var pattern = new JsonObject();
        var bytesLeft = PatternBytesMax;
        foreach (var candidate in ElementIdentity.Candidates(read))
        {
            var isNeeded = pattern.Count == 0 || read.Key.Contains(candidate, StringComparer.Ordinal);
            if (!isNeeded && group.Places.Count == 1) break;

            var (name, value) = members.Find(candidate);
            var bytes = name.Length + value.Text().Length;
            if (value.IsMissing() || bytes > bytesLeft) continue;

            var smaller = group.With(name, value);
            if (!isNeeded && smaller.Places.Count == group.Places.Count) continue;

            if (pattern.Count == 1) SearchBytes += (long)group.Places.Count * stored.Text().Length;
            pattern[name] = value.ToNode();
            bytesLeft -= bytes;
            group = smaller;
        }

        return (pattern, group);
    }
}
