using System.Diagnostics;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>The step of an edit at one pointer. An increment has <see cref="By"/> instead of a value.</summary>
internal sealed record EditStep(EditKind Kind, string Pointer, JsonNode? Value)
{
    public decimal By { get; init; }

    public decimal? AtLeast { get; init; }

    public decimal? Limit { get; init; }

    public IReadOnlyList<ArrangeEntry> Entries { get; init; } = [];

    public bool IsGuard => EditGrammar.IsGuard(Kind);

    /// <summary>True unless it is a guard or a default.</summary>
    public bool IsWrite => !IsGuard && Kind != EditKind.Default;

    public bool IsMemberDefault => Kind == EditKind.Default && Pointer.Length > 0;

    /// <summary>Such a step can be in one edit with steps on the elements that the array already has.</summary>
    public bool PlacesElements => Kind is EditKind.Append or EditKind.Arrange;

    public static JsonObject JsonOf(IEnumerable<EditStep> steps)
    {
        var edit = new DocumentSteps();
        foreach (var step in steps) step.AddTo(edit);
        return edit.Json;
    }

    public bool IsWithin(string pointer) => JsonPointer.IsWithin(Pointer, pointer);

    private void AddTo(DocumentSteps edit)
    {
        switch (Kind)
        {
            case EditKind.Set: edit.Set(Pointer, Value); break;
            case EditKind.Default: edit.Default(Pointer, Value); break;
            case EditKind.Remove: edit.Remove(Pointer); break;
            case EditKind.Increment: edit.Increment(Pointer, By, AtLeast); break;
            case EditKind.Expect: edit.Expect(Pointer, Value); break;
            case EditKind.ExpectMissing: edit.ExpectMissing(Pointer); break;
            case EditKind.ExpectPresent: edit.ExpectPresent(Pointer); break;
            case EditKind.Append:
                foreach (var element in Value!.AsArray()) edit.Append(Pointer, element);
                break;
            case EditKind.Arrange:
                foreach (var entry in Entries) entry.AddTo(edit, Pointer);
                break;
            default: throw new UnreachableException($"A device makes no {Kind}.");
        }
    }
}

/// <summary>Moves an element, or else inserts one.</summary>
internal readonly record struct ArrangeEntry(ElementMatch? Moved, JsonNode? Inserted, Anchor? After, Anchor? Before)
{
    public void AddTo(DocumentSteps edit, string array)
    {
        if (Moved is null) edit.Insert(array, Inserted, After, Before);
        else edit.Move(array, Moved, After, Before);
    }
}
