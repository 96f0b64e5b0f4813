using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Offline.Writes;

/// <summary>A move is a remove and an add of a copy. That copy would undo a concurrent edit of the value, so it is guarded whole.</summary>
internal static class Moves
{
    /// <summary>The pointers of the values that an edit takes away, and may have stored elsewhere.</summary>
    /// <param name="edit">The edit.</param>
    /// <param name="shown">The document before it.</param>
    /// <param name="hasOtherKeys">True if the change also writes other documents, which can take any removed value.</param>
    public static string[] SourcesIn(IReadOnlyList<EditStep> edit, JsonObject? shown, bool hasOtherKeys)
    {
        var added = edit.SelectMany(step => AddedBy(step).Select(value => (step.Pointer, Value: value))).ToList();
        if (added is [] && !hasOtherKeys) return [];

        var index = new ElementIndex();
        var objectPlaces = added.Where(one => one.Value is JsonObject or JsonArray).Select(one => one.Pointer).ToList();
        var scalars = added.Select(one => (one.Value as JsonValue)?.ToJsonString()).ToHashSet(StringComparer.Ordinal);
        var sources = edit.Where(step => step is { Kind: EditKind.Remove } or { Kind: EditKind.Set, Value: null }).Where(IsMoved).ToList();
        return sources.Count > Check.CountMax ? [string.Empty] : [.. sources.Select(step => step.Pointer)];

        bool IsMoved(EditStep removal)
        {
            if (!Slot.TryFind(shown, removal.Pointer, out var value, index) || value is null) return false;

            // The presence of a scalar element is guarded anyway, and its value is its name.
            var slash = removal.Pointer.LastIndexOf('/');
            if (value is not JsonValue) return hasOtherKeys || objectPlaces.Exists(place => place != removal.Pointer[..slash]);
            if (removal.Kind == EditKind.Set || ElementMatch.IsToken(removal.Pointer.AsSpan(slash + 1))) return false;
            return hasOtherKeys || scalars.Contains(value.ToJsonString());
        }
    }

    public static IReadOnlyList<EditStep> Guard(IReadOnlyList<EditStep> edit, string[] sources, JsonObject? shown)
    {
        var guarded = edit.Where(step => step.Kind == EditKind.Expect).Select(step => step.Pointer).ToHashSet(StringComparer.Ordinal);
        var index = new ElementIndex();
        return guarded.Contains(string.Empty)
            ? edit
            : [.. edit, .. sources.Where(pointer => !guarded.Contains(pointer)).Select(pointer => Slot.GuardOf(shown, pointer, index))];
    }

    private static IEnumerable<JsonNode?> AddedBy(EditStep step) => step.Kind switch
    {
        EditKind.Set => [step.Value],
        EditKind.Append => step.Value!.AsArray(),
        EditKind.Arrange => step.Entries.Where(entry => entry.Moved is null).Select(entry => entry.Inserted),
        _ => [],
    };
}
