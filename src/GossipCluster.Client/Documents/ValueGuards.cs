using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>With a handler of conflicts, the later upload must not win. So each assignment expects the value that it replaces.</summary>
internal static class ValueGuards
{
    /// <param name="edit">The edit.</param>
    /// <param name="shown">The document before it.</param>
    /// <param name="isAssigned">False for the pointer of a computed member.</param>
    public static List<EditStep> AddTo(IReadOnlyList<EditStep> edit, JsonObject? shown, Func<string, bool> isAssigned)
    {
        var guarded = edit.Where(step => step.IsGuard).Select(step => step.Pointer).ToHashSet(StringComparer.Ordinal);
        if (guarded.Contains(string.Empty)) return [.. edit];

        var pointers = edit.Where(Overwrites).Select(step => step.Pointer).Where(one => isAssigned(one) && !guarded.Contains(one)).ToList();
        if (pointers.Count > Check.CountMax) pointers = [string.Empty];
        var index = new ElementIndex();
        return [.. edit, .. pointers.Select(pointer => Slot.GuardOf(shown, pointer, index))];
    }

    private static bool Overwrites(EditStep step) => step.Kind == EditKind.Set
        || (step.Kind == EditKind.Remove && !ElementMatch.IsToken(step.Pointer.AsSpan(step.Pointer.LastIndexOf('/') + 1)));
}
