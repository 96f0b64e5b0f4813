using System.Collections;
using System.Text.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <content>Collections, which become steps on their elements.</content>
internal sealed partial class Comparison
{
    private const int AppendsMax = 50_000;

    // A node finds no elements in a longer array.
    private const int ElementsMax = 100_000;

    // Removed elements keep their room in an array until it is set, so a rewrite that adds more than this may not fit.
    private const int SmallChangeBytesMax = 64 << 10;

    private static bool IsAppended(Snapshot before, Snapshot after) => after.Elements.Length > before.Elements.Length
        && before.Elements.Zip(after.Elements).All(pair => pair.First.IsSame(pair.Second));

    private static bool CanAppend(Snapshot before, Snapshot after)
    {
        var isTooLong = after.Elements.Length - before.Elements.Length > AppendsMax;
        var isFirstVector = before.Elements is [] && after is { Instance: double[] or float[], Elements.Length: > 1 };
        return !(after.IsWhole || after.IsSingle || isTooLong || isFirstVector);
    }

    /// <summary>True for a stored list that an edit can remove: an entry of a dictionary, or a member whose null is left out.</summary>
    private static bool IsRemovable(Place place, Snapshot list) =>
        !place.Stored.IsMissing() && !ElementMatch.IsToken(place.Pointer.AsSpan(place.Pointer.LastIndexOf('/') + 1))
        && list.Member?.OmitsNull != false;

    private static bool RewritesList(Snapshot before, Snapshot after) => !before.IsSame(after) && before.Kind switch
    {
        JsonValueKind.Array => !IsAppended(before, after),
        JsonValueKind.Object => after.Members.Any(member => RewritesList(before[member.Key], member.Value)),
        _ => false,
    };

    /// <summary>False if a longer list may be a constant that only starts like the old one. A copy has the same instances.</summary>
    private static bool BuildsOn(Snapshot before, Snapshot after)
    {
        if (!after.IsAssignedOver(before)) return true;

        var first = FirstOf(before);
        return first is ValueType || (first is not null && ReferenceEquals(first, FirstOf(after)));

        static object? FirstOf(Snapshot list) => (list.Instance as IEnumerable)?.Cast<object?>().FirstOrDefault();
    }

    private void CompareLists(Place place, Snapshot before, Snapshot after)
    {
        var isOneValue = after.IsWhole || after.IsSingle;
        if (IsAppended(before, after))
        {
            if (IsOlder || CanAppend(before, after))
            {
                if (!BuildsOn(before, after)) plan.Check(place, CheckKind.Value);
                if (IsRemovable(place, before)) plan.Check(place, CheckKind.Extended);
                AppendTo(place, before, after);
                return;
            }

            plan.Check(place, CheckKind.Value, isForDevices: true);
            WriteWhole(place, before, after);
            return;
        }

        var start = plan.Now;
        var hasSteps = HasElementSteps(before) && HasElementSteps(after) && !isOneValue && !after.IsConverted && !before.IsNothing;
        if (hasSteps && TryEditElements(place, before, after)) return;

        plan.GoBackTo(start);
        Assign(place, before, after);
    }

    private bool HasElementSteps(Snapshot list) => !IsOlder && list.Elements.Length <= ElementsMax;

    private void AppendTo(Place place, Snapshot before, Snapshot after)
    {
        if (place.Value.IsMissing() && before.Elements.Length > 0) place = plan.Default(place, before.Json);
        else if (!IsOlder && !place.Value.IsSame(before.Json)) MaintainInside(place, before, storesDefaults: false);

        var added = after.Elements[before.Elements.Length..];
        foreach (var element in added) plan.Append(place, element);
        if (HasElementSteps(after)) CheckAdded(place, added, after.IsSet);
    }

    /// <summary>Two edits must not both add one id, or one value of a set.</summary>
    private void CheckAdded(Place list, IEnumerable<Snapshot> added, bool isSet)
    {
        ElementGroup? stored = null;
        foreach (var element in added.Where(element => isSet || element.Key.Count > 0))
        {
            stored ??= new ElementGroup(list.Value.IsMissing() ? [] : [.. list.Value.EnumerateArray()]);
            if (ElementNames.OfNew(element, stored) is not { } match) continue;

            // A set reads two equal values as one, so a device has nothing to report.
            plan.Check(list.Element(match, value: default), CheckKind.Value, isForDevices: ElementIdentity.HasGivenKey(element));
        }
    }

    /// <summary>False if the list must be written whole.</summary>
    private bool TryEditElements(Place place, Snapshot before, Snapshot after)
    {
        if (place.Value.IsMissing()) place = plan.Default(place, before.Json);
        var origins = new ElementOrigins(place.Value, before);
        var pairs = new ElementPairs(before, after);
        if (!origins.IsComplete || pairs.IsNewVector) return false;

        pairs.RequireRecognized(place.Pointer, origins);
        var addedBytes = pairs.Added.Sum(element => element.Json.Text().Length);
        if (addedBytes > SmallChangeBytesMax && place.Value.Text().Length + addedBytes > WholeBytesMax) return false;

        var start = plan.Now;
        var list = new ListEdit(plan, place, origins, pairs);
        foreach (var (old, edited) in pairs.Changed) CompareValues(list.PlaceToChange(old), before.Elements[old], edited);
        var appendsInside = plan.Now.Appends > start.Appends;
        list.Remove(after);
        list.Arrange(after);
        if (!list.Fits || (plan.IsLarge && plan.Now.Steps > start.Steps + 1)) return false;

        if (plan.Now.Overwrites > start.Overwrites || appendsInside || list.DependsOnPositions)
            plan.Check(place, CheckKind.Deciding, isForDevices: list.DependsOnPositions);
        CheckAdded(place, pairs.Added, after.IsSet);
        MaintainElements(place, before, pairs.Unchanged, origins, list.Names);
        return true;
    }
}
