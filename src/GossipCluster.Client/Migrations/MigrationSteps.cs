using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The write that migrates one document.</summary>
/// <param name="Stored">The document as it was read.</param>
/// <param name="Difference">The changes of the callback.</param>
/// <param name="Versioned">The new values of the version, and of the members that are computed from it, by their pointers.</param>
internal sealed record MigrationSteps(JsonObject Stored, DocumentDifference Difference, IReadOnlyDictionary<string, JsonNode?> Versioned)
{
    public DocumentSteps In(StepForm form)
    {
        var steps = Difference.ForMigration(form);

        // An edit can change each member only once.
        foreach (var (kind, part) in steps.Json.ToArray())
        {
            foreach (var pointer in PointersIn(part).Where(pointer => Versioned.ContainsKey(MemberOf(pointer))))
            {
                if (part is JsonArray pointers) pointers.RemoveAll(one => (string?)one == pointer);
                else part!.AsObject().Remove(pointer);
            }

            if (PointersIn(part).Length == 0) steps.Json.Remove(kind);
        }

        foreach (var (pointer, value) in Versioned) steps.Set(pointer, value);
        return steps;
    }

    /// <summary>The members that others have changed without any effect on the steps, such as a counter of views.</summary>
    public List<string> UnrelatedChangesSince(MigrationSteps earlier)
    {
        var steps = In(StepForm.Current);
        if (!JsonNode.DeepEquals(steps.Json, earlier.In(StepForm.Current).Json)) return [];

        var changed = Stored.Where(member => !JsonNode.DeepEquals(member.Value, earlier.Stored[member.Key]));
        return [.. changed.Select(member => PointerOf(member.Key)).Except(MembersOf(steps), StringComparer.Ordinal)];
    }

    public DocumentSteps GuardingAllBut(List<string> busy, StepForm form)
    {
        var steps = In(form);
        var stored = Stored.ToDictionary(member => PointerOf(member.Key), member => member.Value, StringComparer.Ordinal);
        foreach (var pointer in MembersOf(steps).Where(pointer => !stored.ContainsKey(pointer))) steps.ExpectMissing(pointer);
        foreach (var (pointer, value) in stored.Where(member => !busy.Contains(member.Key))) steps.Expect(pointer, value);
        return steps;
    }

    private static string PointerOf(string name) => DocumentMember.PointerTo(string.Empty, name);

    /// <summary>The pointer of the document's own member into which a pointer leads.</summary>
    private static string MemberOf(string pointer) => string.Join('/', pointer.Split('/').Take(2));

    private static string[] MembersOf(DocumentSteps steps) =>
        [.. steps.Json.SelectMany(part => PointersIn(part.Value)).Select(MemberOf).Distinct(StringComparer.Ordinal)];

    private static string[] PointersIn(JsonNode? part) => part is JsonArray pointers
        ? [.. pointers.Select(pointer => (string)pointer!)]
        : [.. part!.AsObject().Select(step => step.Key)];
}
