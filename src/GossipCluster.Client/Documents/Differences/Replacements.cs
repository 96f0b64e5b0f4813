using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Decides whether a callback has replaced an object, or has changed some of its members.</summary>
internal static class Replacements
{
    /// <summary>The root of a record is assigned by every edit, so there only its kind and its mark count.</summary>
    public static bool IsReplaced(Snapshot before, Snapshot after, bool isRoot) =>
        after.IsWhole || IsOtherKind(before, after) || (!isRoot && (IsWhollyNew(before, after) || IsAssignedRecord(before, after)));

    /// <summary><c>with</c> and <c>new</c> look alike, so only an object that shares no value with the old one counts as another.</summary>
    public static bool IsWhollyNew(Snapshot before, Snapshot after) =>
        before.Kind == JsonValueKind.Object && HasOnlyNewValues(before, after, countMin: 2);

    public static bool IsOtherKind(Snapshot before, Snapshot after)
    {
        if (!before[after.Discriminator].IsSame(after[after.Discriminator])) return true;

        // A converter has its own way to store the kind.
        return after.Shape?.IsClass != true && before.IsSingle && after.IsSingle && before.Instance?.GetType() != after.Instance?.GetType();
    }

    /// <summary>True if a new object holds what several clients add to, as in <c>(order.Notes ??= new()).Lines.Add(line)</c>.</summary>
    /// <remarks>It has no values of its own that could mix, apart from the <paramref name="name"/> under which it is stored.</remarks>
    public static bool IsContainer(Snapshot added, string name)
    {
        if (added.IsWhole || added.IsConverted || !added[added.Discriminator].IsNothing) return false;
        if (!added.IsSingle) return true;

        var given = added.Parts.Where(part => part.IsSum || !IsNeutral(part)).ToList();
        return given.Count > 0 && given.TrueForAll(part => part.IsSum || (part.Parts.Any() && IsContainer(part, name)));

        bool IsNeutral(Snapshot part) => part.IsNothing || part.IsComputed || part.Member?.IsConstantDefault(part.Json) == true
            || (!part.Parts.Any() && (part.Kind is JsonValueKind.Object or JsonValueKind.Array || part.Json.ToString() == name));
    }

    private static bool IsAssignedRecord(Snapshot before, Snapshot after) =>
        after.Shape?.IsWholeIfAssigned == true && after.IsAssignedOver(before);

    private static bool HasOnlyNewValues(Snapshot before, Snapshot after, int countMin)
    {
        if (!after.IsSingle || !after.IsAssignedOver(before)) return false;

        var names = after.Members.Keys.Union(before.Members.Keys, StringComparer.Ordinal)
            .Where(name => name != after.Discriminator && !after[name].IsComputed)
            .ToList();
        return names.Count >= countMin && names.TrueForAll(name => IsNewValue(before[name], after[name]));
    }

    /// <summary>False for a value that builds on the old one, such as a sum or a longer list.</summary>
    private static bool IsNewValue(Snapshot before, Snapshot after)
    {
        if (after.IsSum || before.IsSame(after)) return false;
        if (before.Kind != after.Kind || after.IsWhole) return true;

        return after.Kind switch
        {
            JsonValueKind.Object => IsOtherKind(before, after) || HasOnlyNewValues(before, after, countMin: 1),
            JsonValueKind.Array => before.Elements.Length > 0 && after.Elements.Length > 0 && new ElementPairs(before, after).Count == 0,
            _ => true,
        };
    }
}
