using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Finds the stored element from which each element of a collection was read.</summary>
/// <remarks>
/// A <i>place</i> counts in the stored array, and an <i>index</i> in the collection. They differ if the collection sorts its elements
/// or drops duplicates. The values differ if the class rounds them, or has other members.
/// </remarks>
internal sealed class ElementOrigins
{
    private readonly Snapshot _read;
    private readonly int?[] _places;
    private readonly int?[] _indexes;

    public ElementOrigins(JsonElement stored, Snapshot read)
    {
        _read = read;
        Stored = [.. stored.EnumerateArray()];
        _places = new int?[read.Elements.Length];
        _indexes = new int?[Stored.Length];
        if (!stored.IsSame(read.Json))
        {
            Snapshot[] rewritten = [.. Stored.Select(Rewrite)];
            LinkBy(rewritten, element => element.Json.GetRawText());
            LinkBy(rewritten, ElementIdentity.BestOf);
        }

        LinkRestInOrder();
        IsComplete = Array.TrueForAll(_places, place => place is not null);
    }

    public JsonElement[] Stored { get; }

    /// <summary>True if each element of the collection has a place.</summary>
    public bool IsComplete { get; }

    public int PlaceOf(int index) => _places[index]!.Value;

    /// <summary>Null if the collection has dropped the element. A dropped duplicate has the index of its twin.</summary>
    public int? IndexOf(int place) => _indexes[place];

    public JsonElement ValueOf(int index) => _places[index] is { } place ? Stored[place] : default;

    public Snapshot ReadOf(int place) => _indexes[place] is { } index ? _read.Elements[index] : AsStored(Stored[place]);

    private static Snapshot AsStored(JsonElement stored) => new(stored, instance: null, declared: null);

    /// <summary>A stored element as its class reads and writes it.</summary>
    private Snapshot Rewrite(JsonElement stored)
    {
        if (_read.Shape?.Element is not { } shape) return AsStored(stored);

        try
        {
            var value = shape.Json.Read(stored.ToNode(), shape.Contract.Type);
            var written = shape.Json.Write(value, shape.Contract, pointer: string.Empty);
            return new Snapshot(written.ToElement(), value, shape);
        }
        catch (JsonException)
        {
            // An attribute of the member can allow more than the type of its elements, such as numbers in strings.
            return AsStored(stored);
        }
    }

    private void LinkBy(Snapshot[] rewritten, Func<Snapshot, string?> markOf)
    {
        var places = Unlinked(_indexes).ToLookup(place => markOf(rewritten[place]), StringComparer.Ordinal);
        foreach (var indexes in Unlinked(_places).ToLookup(index => markOf(_read.Elements[index]), StringComparer.Ordinal))
        {
            if (indexes.Key is null) continue;

            foreach (var (index, place) in indexes.Zip(places[indexes.Key])) Link(index, place);
            if (Stored.Length <= _places.Length) continue;

            foreach (var duplicate in places[indexes.Key]) _indexes[duplicate] ??= indexes.First();
        }
    }

    private void LinkRestInOrder()
    {
        var indexes = Unlinked(_places);
        var places = Unlinked(_indexes);
        if (indexes.Count != places.Count) return;

        foreach (var (index, place) in indexes.Zip(places)) Link(index, place);
    }

    private void Link(int index, int place)
    {
        _places[index] = place;
        _indexes[place] = index;
    }

    private static List<int> Unlinked(int?[] links) => [.. Enumerable.Range(0, links.Length).Where(at => links[at] is null)];
}
