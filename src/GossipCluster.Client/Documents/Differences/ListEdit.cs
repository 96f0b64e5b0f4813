using System.Text.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <summary>Plans the removes, moves and inserts of one collection.</summary>
internal sealed class ListEdit(EditPlan plan, Place list, ElementOrigins origins, ElementPairs pairs)
{
    // Well below what a node reads for one edit.
    private const int SearchBytesMax = 8 << 20;

    public ElementNames Names { get; } = new(origins);

    /// <summary>False if the name of an element is too long for a pointer, or if a node would search too long.</summary>
    public bool Fits { get; private set; } = true;

    /// <summary>True if a step counts among similar elements, so that it could take another one after a concurrent change.</summary>
    public bool DependsOnPositions { get; private set; }

    /// <summary>The place of an element that the callback has changed, by its index before the callback.</summary>
    public Place PlaceToChange(int old)
    {
        var name = NameOf(origins.PlaceOf(old));
        DependsOnPositions |= !name.IsUnique;
        return list.Element(name.Match, origins.ValueOf(old));
    }

    public void Remove(Snapshot after)
    {
        var removed = pairs.Removed.ToHashSet();
        var changed = pairs.Changed.Select(pair => pair.Old).ToHashSet();
        var pointers = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (place, stored) in origins.Stored.Index())
        {
            // A set hides duplicates. They would show once their twin is removed or changed.
            var isGone = origins.IndexOf(place) is { } old
                ? removed.Contains(old) || (changed.Contains(old) && origins.PlaceOf(old) != place)
                : after.Elements is [] || IsMissingIn(after, stored);
            if (!isGone) continue;

            var element = list.Element(MatchToRemove(place, after.IsSet), stored);
            if (!pointers.Add(element.Pointer)) continue;

            plan.Remove(element);
            plan.Check(element, CheckKind.Present, isForDevices: !list.IsDefault);
        }
    }

    /// <summary>The longest sequence that is still in the stored order stays. All other elements are put between its members.</summary>
    public void Arrange(Snapshot after)
    {
        if (after.IsSet)
        {
            foreach (var element in pairs.Added) plan.Append(list, element);
            return;
        }

        int[] places = [.. after.Elements.Select((_, index) => pairs.OldOf(index) is { } old ? origins.PlaceOf(old) : Sequences.None)];
        var firstAppended = Array.FindLastIndex(places, place => place != Sequences.None) + 1;
        var start = 0;
        foreach (var end in Sequences.LongestAscending(places).Append(firstAppended))
        {
            for (var index = start; index < end; index++)
            {
                var behind = index == start ? AnchorAt(start - 1) : null;
                var ahead = index == start ? AnchorAt(end) : null;
                if (places[index] == Sequences.None) plan.Insert(list, after.Elements[index], behind, ahead);
                else plan.Move(list, NameToTake(places[index]).Match, behind, ahead);
            }

            start = end + 1;
        }

        foreach (var element in after.Elements[firstAppended..]) plan.Append(list, element);

        Anchor AnchorAt(int index) => new(index < 0 || index == firstAppended ? null : NameOf(places[index]).Match);
    }

    /// <summary>A set that ignores case also hides the other spellings of its strings.</summary>
    private static bool IsMissingIn(Snapshot after, JsonElement stored) =>
        stored.ValueKind == JsonValueKind.String && after.Instance is ISet<string> set && !set.Contains(stored.GetString()!);

    /// <summary>Without a number, a remove takes all that match. That is right only for an id, and for a value of a set.</summary>
    private ElementMatch MatchToRemove(int place, bool isSet)
    {
        var name = NameToTake(place);
        var isScalar = origins.Stored[place].ValueKind is not (JsonValueKind.Object or JsonValueKind.Array);
        var takesAll = (isSet && isScalar) || (name.IsUnique && ElementIdentity.HasGivenKey(origins.ReadOf(place)));
        return new ElementMatch(name.Match.Pattern, takesAll ? 0 : Math.Max(1, name.Match.Number));
    }

    /// <summary>To remove or move one of several equal values, any of them will do. Similar objects can differ in other members.</summary>
    private ElementName NameToTake(int place)
    {
        var name = NameOf(place);
        DependsOnPositions |= !name.IsUnique && origins.Stored[place].ValueKind == JsonValueKind.Object;
        return name;
    }

    private ElementName NameOf(int place)
    {
        var name = Names.Of(place);
        Fits &= name.Fits && Names.SearchBytes <= SearchBytesMax;
        return name;
    }
}
