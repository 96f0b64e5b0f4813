using System.Text.Json.Nodes;
using GossipCluster.Client.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>A shown document that knows which change of the outbox has put each of its objects, arrays and elements there.</summary>
/// <remarks>It goes by instances. Values would not do, because somebody else may have stored an equal object at the same place.</remarks>
internal sealed class Origins(JsonObject? confirmed)
{
    private readonly Dictionary<JsonNode, long> _changeIds = [];
    private JsonObject? _document = confirmed;

    /// <summary>The objects, arrays and elements below the root that an edit works on.</summary>
    public static IEnumerable<JsonNode> BasesOf(ParsedEdit edit, JsonObject? document) =>
        from step in edit.Steps
        from pointer in PointersOf(step)
        from slot in Slot.Along(document, EditPointer.TokensOf(pointer))
        where slot.Value is JsonObject or JsonArray || slot is { IsElement: true, Value: not null }
        select slot.Value!;

    public IEnumerable<long> ChangesUnder(ParsedEdit edit) =>
        BasesOf(edit, _document).Where(_changeIds.ContainsKey).Select(node => _changeIds[node]);

    public void Apply(long id, Step step)
    {
        var draft = new DocumentDraft(_document);
        draft.Apply(step, checksGuards: false);
        foreach (var node in draft.Created) _changeIds[node] = id;
        _document = draft.Document;
    }

    /// <summary>Runs the summary of several changes, unless it creates something and so hides an origin.</summary>
    public bool TryApply(Step summary)
    {
        var draft = new DocumentDraft(_document);
        var fits = draft.Apply(summary, checksGuards: false) is null && draft.Created.Count == 0;
        if (fits) _document = draft.Document;
        else draft.Undo();
        return fits;
    }

    /// <summary>Adding to an array, or storing a whole object without a guard, is right whoever has stored the old one.</summary>
    private static IEnumerable<string> PointersOf(EditStep step)
    {
        var lastSlash = Math.Max(0, step.Pointer.LastIndexOf('/'));
        var ignoresOld = step.PlacesElements || step is { Kind: EditKind.Set, Value: JsonObject or JsonArray };
        yield return ignoresOld && !ElementMatch.IsIn(step.Pointer.AsSpan(lastSlash)) ? step.Pointer[..lastSlash] : step.Pointer;

        foreach (var moved in step.Entries.Select(entry => entry.Moved).OfType<ElementMatch>()) yield return moved.PointerIn(step.Pointer);
    }
}
