using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>Runs the defaults and writes of one edit below the root. It finds the slots of all writes before it changes any.</summary>
internal sealed class EditRun(JsonObject document, Journal journal, bool checksGuards)
{
    private static readonly EditRefusal NoParent = new(EditRefusal.Mismatch, "has no object around it");
    private static readonly EditRefusal NoElement = new(EditRefusal.Mismatch, "names an element that is missing");
    private static readonly EditRefusal NoArray = new(EditRefusal.Mismatch, "is not an array");
    private static readonly EditRefusal NoNumber = new(EditRefusal.Mismatch, "is not a number that can be incremented");
    private static readonly EditRefusal NamedTwice =
        new(EditRefusal.Mismatch, "changes an element that another match changes too");

    private readonly ElementIndex _index = new();
    private readonly List<(EditStep Step, Slot Slot)> _writes = [];
    private readonly Dictionary<JsonArray, Arrangement> _arrangements = [];

    // The token that each changed element is named by; null if it is removed.
    private readonly Dictionary<Slot, string?> _claims = [];

    public EditRefusal? Run(ParsedEdit edit)
    {
        var outerFirst = edit.MemberDefaults.OrderBy(given => given.Pointer.Length);
        foreach (var step in outerFirst.Concat(edit.Steps.Where(step => step.IsWrite)))
        {
            if (Plan(step, edit) is { } refusal) return About(step, refusal);
        }

        foreach (var (step, slot) in _writes)
        {
            if (Write(step, slot) is { } refusal) return About(step, refusal);
        }

        foreach (var (array, arrangement) in _arrangements) journal.Refill(array, arrangement.Result(journal.Create));
        return null;
    }

    private static EditRefusal About(EditStep step, EditRefusal refusal) =>
        refusal with { Message = $"'{step.Pointer}' {refusal.Message}." };

    private static bool ReplacesNull(EditStep given, ParsedEdit edit) => edit.Steps.Any(step =>
        step.Pointer == given.Pointer && (step.Kind, given.Value?.ToJsonString()) is (EditKind.Increment, "0") or (EditKind.Append, "[]"));

    private static ExactNumber? NumberIn(Slot slot)
    {
        if (!slot.Exists) return ExactNumber.Of(0);
        return slot.Value?.GetValueKind() == JsonValueKind.Number
            ? ExactNumber.Parse(Encoding.UTF8.GetBytes(slot.Value.ToJsonString()))
            : null;
    }

    private EditRefusal? Plan(EditStep step, ParsedEdit edit)
    {
        var tokens = JsonPointer.TokensOf(step.Pointer);
        var removed = step.Kind == EditKind.Remove && tokens.Length > 1 ? ElementMatch.Parse(tokens[^1]) : null;
        if (removed is not null) tokens = tokens[..^1];

        var path = Slot.Along(document, tokens, _index);
        if (path.Count < tokens.Length) return ElementMatch.IsToken(tokens[path.Count]) ? NoElement : NoParent;
        if (!path.Zip(tokens, TryClaim).All(isFree => isFree)) return NamedTwice;

        var slot = path[^1];
        if (removed is not null) return PlanRemove(slot, removed);
        if (step.Kind == EditKind.Arrange) return PlanEntries(slot, step.Entries);

        if (step.IsWrite) _writes.Add((step, slot));
        else if (!slot.Exists || (slot.Value is null && ReplacesNull(step, edit))) SetDefault(slot, step.Value);
        return null;
    }

    private void SetDefault(Slot slot, JsonNode? value)
    {
        journal.Set(slot, value);
        _index.NoteChange(slot.Name);
    }

    private bool TryClaim(Slot slot, string? token) => !slot.IsElement || _claims.TryAdd(slot, token) || _claims[slot] == token;

    private EditRefusal? PlanRemove(Slot slot, ElementMatch match)
    {
        if (!slot.Exists) return null;
        if (slot.Value is not JsonArray array) return NoElement;

        foreach (var index in _index.IndexesOf(match, array))
        {
            if (!TryClaim(new Slot(array, Name: null, index), token: null)) return NamedTwice;
            ArrangementOf(array).Remove(index);
        }

        return null;
    }

    private EditRefusal? PlanEntries(Slot slot, IReadOnlyList<ArrangeEntry> entries)
    {
        if (!slot.Exists && entries.All(entry => entry.Moved is not null)) return null;
        if (journal.ArrayIn(slot) is not { } array) return NoArray;

        ArrangementOf(array).Plan(entries);
        return null;
    }

    private Arrangement ArrangementOf(JsonArray array)
    {
        if (!_arrangements.ContainsKey(array)) _arrangements[array] = new Arrangement(array);
        return _arrangements[array];
    }

    private EditRefusal? Write(EditStep step, Slot slot)
    {
        if (step.Kind == EditKind.Increment) return Increment(step, slot);
        if (step.Kind == EditKind.Append) return Append(step, slot);

        if (step.Kind == EditKind.Remove) journal.Remove(slot.Parent.AsObject(), slot.Name!);
        else journal.Set(slot, step.Value);
        return null;
    }

    private EditRefusal? Increment(EditStep step, Slot slot)
    {
        if (NumberIn(slot) is not { } start) return NoNumber;

        var result = start + ExactNumber.Of(step.By);
        if (checksGuards && step.AtLeast is { } least && result.IsLessThan(ExactNumber.Of(least)))
            return new EditRefusal(EditRefusal.GuardFailed, $"would be {result}, less than {ExactNumber.Of(least)}");
        if (result.Passes(step.Limit, step.By)) return new EditRefusal("counter-overflow", $"would be {result}, beyond its limit");
        if (!result.IsInRange) return new EditRefusal("counter-overflow", "would not fit into 64 bits");

        journal.Set(slot, JsonNode.Parse(result.ToString()));
        return null;
    }

    private EditRefusal? Append(EditStep step, Slot slot)
    {
        if (journal.ArrayIn(slot) is not { } array) return NoArray;

        journal.Append(array, step.Value!.AsArray());
        return null;
    }
}
