using System.Text.Json.Nodes;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>A shown document that knows which change of the outbox has put each of its objects, arrays and elements there.</summary>
/// <remarks>
/// It goes by instances. Values would not do, because somebody else may have stored an equal object at the same place. A change is refused
/// together with the waiting changes that have stored what it works on. Guards could not ensure that.
/// </remarks>
internal sealed class Origins(JsonObject? confirmed)
{
    private readonly Dictionary<JsonNode, long> _changeIds = [];
    private JsonObject? _document = confirmed;

    /// <summary>The objects, arrays and elements below the root that an edit works on.</summary>
    public static IEnumerable<JsonNode> BasesOf(ParsedEdit edit, JsonObject? document)
    {
        var index = new ElementIndex();
        return
            from step in edit.Steps
            from pointer in PointersOf(step)
            from slot in Slot.Along(document, JsonPointer.TokensOf(pointer), index)
            where slot.Value is JsonObject or JsonArray || slot is { IsElement: true, Value: not null }
            select slot.Value!;
    }

    public IEnumerable<long> ChangesUnder(ParsedEdit edit) =>
        BasesOf(edit, _document).Where(_changeIds.ContainsKey).Select(node => _changeIds[node]);

    /// <summary>Guards that nobody else adds an object that the edit would take for an element from the outbox.</summary>
    /// <param name="edit">The edit.</param>
    /// <param name="document">The document directly before it.</param>
    public IEnumerable<EditStep> GuardsAgainstTwins(ParsedEdit edit, JsonObject? document)
    {
        var index = new ElementIndex();
        foreach (var tokens in edit.Steps.Where(step => step.IsWrite).SelectMany(PointersOf).Select(JsonPointer.TokensOf))
        {
            foreach (var (level, slot) in Slot.Along(_document, tokens, index).Index())
            {
                if (slot is not { IsElement: true, Value: JsonObject element } || !_changeIds.ContainsKey(element)) continue;

                var array = $"/{string.Join('/', tokens[..level])}";
                if (!Slot.TryFind(document, array, out var found) || found is not JsonArray elements) continue;

                var match = ElementMatch.Parse(tokens[level])!;
                var twin = new ElementMatch(match.Pattern, index.IndexesOf(new ElementMatch(match.Pattern), elements).Count() + 1);
                yield return new EditStep(EditKind.ExpectMissing, twin.PointerIn(array), Value: null);
            }
        }
    }

    public void Apply(long id, Step step)
    {
        var draft = new DocumentDraft(_document);
        draft.Apply(step, checksGuards: false);
        _document = draft.Document;
        if (step.IsRepair) return;

        foreach (var node in draft.Created) _changeIds[node] = id;
        foreach (var pointer in step.Assigned ?? [])
        {
            if (Slot.TryFind(_document, pointer, out var assigned) && assigned is not null) _changeIds[assigned] = id;
        }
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
