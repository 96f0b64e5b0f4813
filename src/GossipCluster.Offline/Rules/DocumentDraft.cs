using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Runs steps on a document as a node does. It works in place and can undo, so a step does not copy a large document.</summary>
internal sealed class DocumentDraft(JsonObject? document)
{
    private readonly Journal _journal = new();

    /// <summary>Null while the document does not exist.</summary>
    public JsonObject? Document { get; private set; } = document;

    /// <inheritdoc cref="Journal.Created"/>
    public IReadOnlyCollection<JsonNode> Created => _journal.Created;

    /// <summary>Runs a whole step, or returns why it has changed nothing.</summary>
    public Refusal? Apply(Step step, bool checksGuards)
    {
        var savepoint = _journal.Savepoint;
        var refusal = step.Kind switch
        {
            StepKind.Create when checksGuards && Document is not null => new Refusal(Problem.ConditionFailed, "It exists already."),
            StepKind.Put when Document is null => new Refusal(Problem.ConditionFailed, "It does not exist."),
            StepKind.Edit => Edit(new ParsedEdit(step), checksGuards || step.IsRepair),
            StepKind.Number => Document is null ? new Refusal(Problem.NotFound, "It does not exist.") : null,
            StepKind.Delete => Replace(null),
            _ => Replace(step.Parse()),
        };
        if (refusal is null) return null;

        Undo(savepoint);
        return refusal with { Message = $"The document '{step.Key}' cannot be changed. {refusal.Message}" };
    }

    public void Undo(int savepoint = 0) => _journal.Undo(savepoint);

    public bool Holds(EditStep guard) => guard.Kind switch
    {
        EditKind.Expect => Slot.TryFind(Document, guard.Pointer, out var found) && JsonNode.DeepEquals(found, guard.Value),
        EditKind.ExpectMissing => !Slot.TryFind(Document, guard.Pointer, out _),
        EditKind.ExpectPresent => Slot.TryFind(Document, guard.Pointer, out _),

        // Only a node has the text that a hash stands for.
        _ => true,
    };

    private Refusal? Replace(JsonObject? replacement)
    {
        var before = Document;
        _journal.OnUndo(() => Document = before);
        Document = replacement;
        return null;
    }

    private Refusal? Edit(ParsedEdit edit, bool checksGuards)
    {
        if (Document is null && edit.Initial is null) return new Refusal(Problem.NotFound, "It does not exist.");
        if (checksGuards && edit.Steps.FirstOrDefault(step => step.IsGuard && !Holds(step)) is { } failed)
            return new Refusal(Problem.GuardFailed, $"'{failed.Pointer}' does not have the expected value.");

        if (edit.Replacement is { } replacement) return Replace(replacement.DeepClone().AsObject());
        if (Document is null) Replace(edit.Initial!.DeepClone().AsObject());
        return new EditRun(Document!, _journal, checksGuards).Run(edit);
    }
}
