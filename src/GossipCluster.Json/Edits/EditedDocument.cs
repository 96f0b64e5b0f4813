using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>Why an edit has no effect: the title that a node gives this error, and a sentence for people.</summary>
internal sealed record EditRefusal(string Error, string Message)
{
    public const string Mismatch = "document-mismatch";
    public const string GuardFailed = "guard-failed";

    public static readonly EditRefusal NotFound = new("not-found", "It does not exist.");
}

/// <summary>What edits do to JSON. A node gets the same results with its items, as long as no edits are concurrent.</summary>
/// <remarks>It works in place and can undo, so an edit does not copy a large document.</remarks>
internal class EditedDocument(JsonObject? document)
{
    private readonly Journal _journal = new();

    /// <summary>Null while the document does not exist.</summary>
    public JsonObject? Document { get; private set; } = document;

    /// <inheritdoc cref="Journal.Created"/>
    public IReadOnlyCollection<JsonNode> Created => _journal.Created;

    /// <summary>Runs a whole edit, or returns why it has changed nothing.</summary>
    public EditRefusal? Edit(ParsedEdit edit, bool checksGuards)
    {
        var savepoint = _journal.Savepoint;
        var refusal = Run(edit, checksGuards);
        if (refusal is not null) _journal.Undo(savepoint);
        return refusal;
    }

    /// <summary>Null deletes the document.</summary>
    public void Replace(JsonObject? replacement)
    {
        var before = Document;
        _journal.OnUndo(() => Document = before);
        Document = replacement;
    }

    /// <summary>Takes back all changes.</summary>
    public void Undo() => _journal.Undo(savepoint: 0);

    public bool Holds(EditStep guard, ElementIndex? index = null) => guard.Kind switch
    {
        EditKind.Expect => Slot.TryFind(Document, guard.Pointer, out var found, index) && JsonNode.DeepEquals(found, guard.Value),
        EditKind.ExpectMissing => !Slot.TryFind(Document, guard.Pointer, out _, index),
        EditKind.ExpectPresent => Slot.TryFind(Document, guard.Pointer, out _, index),

        // Only a node has the text that a hash stands for.
        _ => true,
    };

    private EditRefusal? Run(ParsedEdit edit, bool checksGuards)
    {
        if (Document is null && edit.Initial is null) return EditRefusal.NotFound;

        var index = new ElementIndex();
        if (checksGuards && edit.Steps.FirstOrDefault(step => step.IsGuard && !Holds(step, index)) is { } failed)
            return new EditRefusal(EditRefusal.GuardFailed, $"'{failed.Pointer}' does not have the expected value.");

        if (edit.Replacement is { } replacement)
        {
            Replace(replacement.DeepClone().AsObject());
            return null;
        }

        if (Document is null) Replace(edit.Initial!.DeepClone().AsObject());
        return new EditRun(Document!, _journal, checksGuards).Run(edit);
    }
}
