using System.Diagnostics;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>One call on a <see cref="DocumentChange{T}"/>, in the terms of the class.</summary>
/// <param name="Kind">The kind of the step.</param>
/// <param name="Target">The member. For an append, insert or move, that is the collection.</param>
/// <param name="Value">The value that is set, added or expected.</param>
internal sealed record ChangeStep(EditKind Kind, DocumentMember Target, JsonNode? Value = null)
{
    /// <summary>For a set, the object that the application has given.</summary>
    public object? Given { get; init; }

    public decimal By { get; init; }

    public decimal? AtLeast { get; init; }

    /// <summary>Null for an insert.</summary>
    public DocumentMember? Moved { get; init; }

    /// <summary>Null for the <see cref="Anchor.Edge"/>.</summary>
    public DocumentMember? Neighbour { get; init; }

    public bool IsAfter { get; init; }

    /// <summary>True for a step that the class has added, to store a computed member.</summary>
    public bool IsComputed { get; init; }

    public bool IsGuard => Kind == EditKind.Expect || AtLeast is not null;

    public IEnumerable<DocumentMember> Members => new[] { Target, Moved, Neighbour }.OfType<DocumentMember>();

    /// <summary>Adds the step at the stored place of its target. With <paramref name="replaces"/>, an object stays whole.</summary>
    public void AddTo(DocumentSteps steps, string pointer, Func<DocumentMember, ElementMatch> matchOf, bool replaces)
    {
        switch (Kind)
        {
            case EditKind.Set when replaces && Value is JsonObject:
                steps.Replace(pointer, Value);
                break;
            case EditKind.Set:
                steps.Set(pointer, Value);
                break;
            case EditKind.Remove:
                steps.Remove(pointer);
                break;
            case EditKind.Increment:
                steps.Increment(pointer, By, AtLeast);
                if (StoredNumbers.LimitOf(Target.Contract, By) is { } last) steps.Limit(pointer, last);
                break;
            case EditKind.Append:
                steps.Append(pointer, Value);
                break;
            case EditKind.Expect:
                steps.Expect(pointer, Value);
                break;
            case EditKind.Arrange:
                Arrange(steps, pointer, matchOf);
                break;
            default:
                throw new UnreachableException($"No step for {Kind}.");
        }
    }

    private void Arrange(DocumentSteps steps, string array, Func<DocumentMember, ElementMatch> matchOf)
    {
        var anchor = Neighbour is null ? Anchor.Edge : new Anchor(matchOf(Neighbour));
        var after = IsAfter ? anchor : null;
        var before = IsAfter ? null : anchor;
        if (Moved is null) steps.Insert(array, Value, after, before);
        else steps.Move(array, matchOf(Moved), after, before);
    }
}
