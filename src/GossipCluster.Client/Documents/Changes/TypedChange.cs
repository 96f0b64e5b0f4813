using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The steps of a change for one stored document.</summary>
/// <param name="Repair">An edit that must run first, or null. It stores values in the form that the steps need.</param>
/// <param name="Steps">The change itself.</param>
internal sealed record FittedChange(DocumentSteps? Repair, DocumentSteps Steps)
{
    /// <summary>True if a concurrent write can make these steps fail, although others would succeed.</summary>
    public bool RestsOnValues { get; init; }

    /// <summary>True if the class would notice the repair, because a null becomes 0 or an empty collection.</summary>
    public bool ReplacesNull { get; init; }
}

/// <summary>A finished <see cref="DocumentChange{T}"/>. Its steps on the wire depend on how the document is stored.</summary>
internal sealed class TypedChange(IReadOnlyList<ChangeStep> steps, DocumentJson json)
{
    public IReadOnlyList<ChangeStep> Steps => steps;

    public DocumentJson Json => json;

    public bool HasGuards => steps.Any(step => step.IsGuard);

    /// <summary>True if <see cref="Optimistic"/> could succeed with a wrong result.</summary>
    public bool NeedsRead => json.PreservesReferences || steps.SelectMany(step => step.Members).Any(MatchesUnstored);

    /// <summary>The steps for a document that is stored as its class writes it.</summary>
    public DocumentSteps Plain(bool replaces)
    {
        var plain = new DocumentSteps();
        foreach (var step in steps) step.AddTo(plain, step.Target.Pointer, element => element.Match!, replaces);
        return plain;
    }

    /// <summary>The plain steps, with checks that fail for any other document. The checks need no majority.</summary>
    public DocumentSteps Optimistic(bool replaces)
    {
        var optimistic = Plain(replaces);
        var needed = steps.Where(step => step.Kind != EditKind.Expect)
            .SelectMany(step => step.Members)
            .Select(member => member.IsExactEntry ? member.Parent!.Pointer : member.Pointer)
            .Where(pointer => pointer.Length > 0)
            .Distinct(StringComparer.Ordinal)
            .ToList();
        needed.ForEach(optimistic.ExpectPresent);
        if (needed.Count > 0 && !HasGuards) optimistic.CheckLocally();
        return optimistic;
    }

    /// <summary>The steps for this document, which stays as it is. Null is a missing or unknown one.</summary>
    public FittedChange FitTo(JsonObject? stored) => new ChangeFitter(stored, json).Fit(this, replaces: false);

    /// <summary>True if an element can match for its class, but not for a node, while another element matches for both.</summary>
    private bool MatchesUnstored(DocumentMember? member)
    {
        if (member is null) return false;
        if (member.Match?.Pattern is not JsonObject pattern) return MatchesUnstored(member.Parent);

        var defaults = json.ConstantsOf(member.Contract.Type);
        return pattern.Any(wanted => defaults.TryGetValue(wanted.Key, out var initial) && JsonNode.DeepEquals(initial, wanted.Value))
            || MatchesUnstored(member.Parent);
    }
}
