using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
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

    /// <summary>True if the steps are right only for the very document that was read.</summary>
    public bool NeedsDocument { get; init; }

    /// <summary>True if the steps must not merge with their like, so that a majority must check the document.</summary>
    public bool MustDecide { get; init; }

    /// <summary>True if a guard or step of the application does not fit the document.</summary>
    public bool IsGoingToFail { get; init; }

    /// <summary>The pointers of changed members that are stored under another spelling than that of their class.</summary>
    public IReadOnlyCollection<string> ForeignNames { get; init; } = [];

    /// <summary>The pointers of the computed members that the steps store.</summary>
    public IReadOnlyCollection<string> Computed { get; init; } = [];

    /// <summary>Lets the steps fail unless they find the document that was read, after the repair.</summary>
    public void Expect(JsonElement read)
    {
        if (read.IsMissing()) Steps.ExpectMissing(string.Empty);
        else if (Repair is null) Steps.ExpectHash(string.Empty, read.Text());
        else Steps.Expect(string.Empty, ReadBack.Apply(JsonObject.Create(read)!, Repair));
    }
}

/// <summary>A finished <see cref="DocumentChange{T}"/>. Its steps on the wire depend on how the document is stored.</summary>
internal sealed class TypedChange(IReadOnlyList<ChangeStep> steps, DocumentJson json)
{
    public IReadOnlyList<ChangeStep> Steps => steps;

    public DocumentJson Json => json;

    public DocumentMember Root => steps[0].Target.Owners.Last();

    public ClassLogic Logic { get; } = steps.Aggregate(ClassLogic.None, (logic, step) => logic | ClassLogics.Of(step));

    /// <summary>True if it only increments and appends.</summary>
    public bool OnlyAdds => steps.All(step => step.Kind is EditKind.Increment or EditKind.Append && !step.IsGuard);

    /// <summary>The same for each repeat of the change, whatever the document is like by then.</summary>
    public string Receipt => Plain(replaces: false).Json.ToJsonString();

    public bool HasGuards => steps.Any(step => step.IsGuard);

    /// <summary>True if <see cref="Optimistic"/> could succeed with a wrong result.</summary>
    public bool NeedsRead => Logic != ClassLogic.None || MayMisfit;

    /// <summary>The same, if the logic of the class is left aside.</summary>
    public bool MayMisfit => json.PreservesReferences || steps.SelectMany(step => step.Members).Any(MatchesUnstored);

    public TypedChange With(IReadOnlyList<ChangeStep> others) => new(others, json);

    /// <summary>For a document that the application may not read.</summary>
    /// <exception cref="InvalidOperationException">They would bypass a setter or converter.</exception>
    public void RequireNoRead()
    {
        if (steps.FirstOrDefault(step => ClassLogics.Of(step).HasFlag(ClassLogic.Writes)) is not { Target: var member }) return;

        throw new InvalidOperationException(
            $"'{member.Pointer}' has a setter or converter of its own, which needs the document. Use a token that may also read it.");
    }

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
