using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>The stored elements that a match finds. Each further member of the match gives a smaller group.</summary>
/// <remarks>Most edits name few elements, so the first searches scan. Later ones use an index, which keeps a rewrite linear.</remarks>
internal sealed class ElementGroup(JsonElement[] stored, List<int> places)
{
    private const int ScansMax = 4;

    private static readonly ElementGroup Empty = new([]);

    private Dictionary<Part, ElementGroup>? _index;
    private int _scans;

    public ElementGroup(JsonElement[] stored)
        : this(stored, [.. Enumerable.Range(0, stored.Length)])
    {
    }

    /// <summary>The places of the elements, in ascending order.</summary>
    public List<int> Places => places;

    /// <summary>The objects with this member, or without a name, the other elements with this value.</summary>
    public ElementGroup With(string? name, JsonElement value)
    {
        _scans++;
        if (_scans <= ScansMax)
            return new(stored, places.FindAll(place => value.IsSame(name is null ? stored[place] : stored[place].Member(name))));

        _index ??= MakeIndex();
        return _index.GetValueOrDefault(new Part(name, value), Empty);
    }

    private static IEnumerable<Part> PartsOf(JsonElement element) => element.ValueKind == JsonValueKind.Object
        ? element.EnumerateObject().Select(member => new Part(member.Name, member.Value))
        : [new Part(Name: null, element)];

    private Dictionary<Part, ElementGroup> MakeIndex() => places
        .SelectMany(place => PartsOf(stored[place]), (place, part) => (Place: place, Part: part))
        .GroupBy(entry => entry.Part, entry => entry.Place)
        .ToDictionary(group => group.Key, group => new ElementGroup(stored, [.. group]));

    private readonly record struct Part(string? Name, JsonElement Value)
    {
        public bool Equals(Part other) => Name == other.Name && Value.IsSame(other.Value);

        public override int GetHashCode() => HashCode.Combine(Name, JsonValues.Comparer.GetHashCode(Value));
    }
}
