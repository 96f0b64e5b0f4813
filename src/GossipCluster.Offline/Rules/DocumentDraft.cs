using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Runs steps on a document as a node does. It works in place and can undo, so a step does not copy a large document.</summary>
internal sealed class DocumentDraft(JsonObject? document)
{
    private readonly Stack<Action> _undo = [];

    private delegate Refusal? MemberWrite(JsonObject parent, string name, EditStep step);

    /// <summary>Null while the document does not exist.</summary>
    public JsonObject? Document { get; private set; } = document;

    /// <summary>Runs a whole step, or returns why it has changed nothing.</summary>
    public Refusal? Apply(Step step, bool checksGuards)
    {
        var savepoint = _undo.Count;
        var refusal = step.Kind switch
        {
            StepKind.Create when checksGuards && Document is not null => new Refusal(Problem.ConditionFailed, "It exists already."),
            StepKind.Put when Document is null => new Refusal(Problem.ConditionFailed, "It does not exist."),
            StepKind.Edit => Edit(new ParsedEdit(step), checksGuards),
            StepKind.Delete => Replace(null),
            _ => Replace(step.Parse()),
        };
        if (refusal is null) return null;

        Undo(savepoint);
        return refusal with { Message = $"The document '{step.Key}' cannot be changed. {refusal.Message}" };
    }

    public void Undo(int savepoint = 0)
    {
        while (_undo.Count > savepoint) _undo.Pop()();
    }

    private Refusal? Replace(JsonObject? replacement)
    {
        var before = Document;
        _undo.Push(() => Document = before);
        Document = replacement;
        return null;
    }

    private Refusal? Edit(ParsedEdit edit, bool checksGuards)
    {
        if (Document is null && edit.Initial is null) return new Refusal(Problem.NotFound, "It does not exist.");
        if (checksGuards && FindUnexpected(edit) is { } pointer)
            return new Refusal(Problem.GuardFailed, $"'{pointer}' does not have the expected value.");

        if (Document is null) Replace(edit.Initial!.DeepClone().AsObject());
        var outerFirst = edit.MemberDefaults.OrderBy(given => given.Pointer.Length);
        return WriteEach(outerFirst, (parent, name, step) => parent.ContainsKey(name) ? null : Set(parent, name, step.Value))
            ?? WriteEach(edit.Part(EditKind.Set), (parent, name, step) => Set(parent, name, step.Value))
            ?? WriteEach(edit.Part(EditKind.Remove), (parent, name, _) => Remove(parent, name))
            ?? WriteEach(edit.Part(EditKind.Increment), (parent, name, step) => Increment(parent, name, step, checksGuards))
            ?? WriteEach(edit.Part(EditKind.Append), (parent, name, step) => Append(parent, name, step.Value));
    }

    private string? FindUnexpected(ParsedEdit edit)
    {
        foreach (var guard in edit.Part(EditKind.Expect))
        {
            if (!TryFind(guard.Names(), out var found) || !JsonNode.DeepEquals(found, guard.Value)) return guard.Pointer;
        }

        return edit.Part(EditKind.ExpectMissing).FirstOrDefault(guard => TryFind(guard.Names(), out _))?.Pointer;
    }

    private bool TryFind(ReadOnlySpan<string> names, out JsonNode? found)
    {
        found = Document;
        foreach (var name in names)
        {
            if (found is not JsonObject parent || !parent.TryGetPropertyValue(name, out found)) return false;
        }

        return Document is not null;
    }

    private Refusal? WriteEach(IEnumerable<EditStep> part, MemberWrite write)
    {
        foreach (var step in part)
        {
            var names = step.Names();
            var refusal = TryFind(names.AsSpan(..^1), out var found) && found is JsonObject parent
                ? write(parent, names[^1], step)
                : new Refusal(Problem.DocumentMismatch, "has no object around it");
            if (refusal is not null) return refusal with { Message = $"'{step.Pointer}' {refusal.Message}." };
        }

        return null;
    }

    private Refusal? Set(JsonObject parent, string name, JsonNode? value)
    {
        if (parent.TryGetPropertyValue(name, out var before)) _undo.Push(() => parent[name] = before);
        else _undo.Push(() => parent.Remove(name));
        parent[name] = value?.DeepClone();
        return null;
    }

    private Refusal? Remove(JsonObject parent, string name)
    {
        if (!parent.TryGetPropertyValue(name, out var before, out var place)) return null;

        _undo.Push(() => parent.Insert(place, name, before));
        parent.RemoveAt(place);
        return null;
    }

    private Refusal? Increment(JsonObject parent, string name, EditStep increment, bool checksGuards)
    {
        long start = 0;
        if (parent.TryGetPropertyValue(name, out var found) && !(found is JsonValue number && number.TryGetValue(out start)))
            return new Refusal(Problem.DocumentMismatch, "is not an integer");

        var result = (Int128)start + increment.By;
        if (checksGuards && increment.AtLeast is { } least && result < least)
            return new Refusal(Problem.GuardFailed, string.Create(CultureInfo.InvariantCulture, $"would be {result}, less than {least}"));
        if (result < long.MinValue || result > long.MaxValue) return new Refusal("counter-overflow", "would not fit into 64 bits");
        return Set(parent, name, (long)result);
    }

    private Refusal? Append(JsonObject parent, string name, JsonNode? elements)
    {
        if (!parent.TryGetPropertyValue(name, out var found)) return Set(parent, name, elements);
        if (found is not JsonArray array) return new Refusal(Problem.DocumentMismatch, "is not an array");

        var count = array.Count;
        _undo.Push(() => array.RemoveRange(count, array.Count - count));
        foreach (var element in elements!.AsArray()) array.Add(element?.DeepClone());
        return null;
    }
}
