using System.Collections.ObjectModel;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Writes;

/// <summary>The steps of a change on one document, after a migration: they lead from the migrated start to the migrated result.</summary>
/// <param name="Start">The migrated start.</param>
/// <param name="Steps">The steps on members that the migration leaves alone stay as they are.</param>
internal sealed record UpgradedSteps(JsonObject Start, List<Step> Steps)
{
    /// <summary>Throws, with the cause, if no steps are certain to do the same work.</summary>
    /// <param name="old">The steps of the change on the document.</param>
    /// <param name="start">The document before them.</param>
    /// <param name="upgrades">The migrations that the document has passed since, in order.</param>
    public static UpgradedSteps Of(List<Step> old, JsonObject start, List<DocumentUpgrade> upgrades)
    {
        var key = old[0].Key;
        var mine = Replay(start, old) ?? throw new InvalidOperationException($"It edits '{key}', and then deletes it.");
        var (newStart, last) = Migrate(key, start, upgrades);
        if (last is null) throw new InvalidOperationException($"OnMigration has no callback for the version of '{key}'.");

        // A callback that makes up ids or reads the clock has given the real document other values.
        if (!JsonNode.DeepEquals(newStart, Migrate(key, start, upgrades).Document))
            throw new InvalidOperationException($"The migration gives '{key}' other values each time, such as new ids.");

        var newMine = Migrate(key, mine, upgrades).Document;
        var touched = Changed(start, newStart).Union(Changed(mine, newMine), StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        var replaces = old.Exists(ReplacesDocument);
        var ownParts = old.Where(step => step is { Class: null, OnlyDefaults: false }).SelectMany(PartsOf);
        if (ownParts.FirstOrDefault(part => IsCondition(part) && IsTouched(part)) is { } condition)
            throw new InvalidOperationException($"Its guard tests '{key}{condition.Pointer}', which the migration changes.");

        var name = old.Select(step => step.Class).FirstOrDefault(found => found is not null);
        var computed = last.StepsBetween(key, newStart, newMine).Select(step => step with { Class = step.OnlyDefaults ? null : name });
        List<Step> steps =
        [
            .. computed.SelectMany(step => Only(step, IsTouched, newStart)),
            .. old.Where(step => !ReplacesDocument(step)).SelectMany(step => Only(step, part => !IsTouched(part), newStart)),
        ];
        return JsonNode.DeepEquals(Replay(newStart, steps), newMine)
            ? new UpgradedSteps(newStart, steps)
            : throw new InvalidOperationException($"The class of the migration cannot express the change of '{key}'.");

        bool IsTouched(EditStep part) => replaces || JsonPointer.TokensOf(part.Pointer) is not [var member, ..] || touched.Contains(member);
    }

    private static JsonObject? Replay(JsonObject document, IEnumerable<Step> steps) =>
        StartDocuments.Replay(document.DeepClone().AsObject(), steps);

    private static (JsonObject Document, DocumentUpgrade? Last) Migrate(string key, JsonObject document, List<DocumentUpgrade> upgrades)
    {
        (JsonObject Document, DocumentUpgrade? Last) result = (document, null);
        foreach (var upgrade in upgrades)
        {
            if (upgrade.Run(key, result.Document) is { } migrated) result = (migrated, upgrade);
        }

        return result;
    }

    /// <summary>The members that differ, as tokens of pointers.</summary>
    private static IEnumerable<string> Changed(JsonObject before, JsonObject after) => before.Concat(after)
        .Select(member => member.Key)
        .Where(name => before.ContainsKey(name) != after.ContainsKey(name) || !JsonNode.DeepEquals(before[name], after[name]))
        .Select(JsonPointer.Escape);

    private static IReadOnlyList<EditStep> PartsOf(Step step) => step.Kind == StepKind.Edit ? step.ParseEdit().Steps : [];

    private static bool ReplacesDocument(Step step) =>
        step.Kind is StepKind.Create or StepKind.Put or StepKind.Delete
        || PartsOf(step).Any(part => part is { IsWrite: true, Pointer: [] });

    /// <summary>A condition of the application is about the old form. Nobody else knows what it means in the new one.</summary>
    private static bool IsCondition(EditStep part) => part.IsGuard || part.AtLeast is not null;

    private static Step[] Only(Step step, Func<EditStep, bool> isKept, JsonObject shown)
    {
        var all = PartsOf(step);
        List<EditStep> kept = [.. all.Where(isKept)];
        if (kept.Count == all.Count) return [step];
        if (kept is []) return [];
        if (step.OnlyDefaults) return [Step.Edit(step.Key, EditStep.JsonOf(kept)) with { OnlyDefaults = true }];

        var fitted = new EditForms(step.Key, shown, ReadOnlyDictionary<string, JsonNode?>.Empty).StepsOf(kept, kept, EditMode.Merge);
        fitted[^1] = step with { Json = fitted[^1].Json, Fallback = fitted[^1].Fallback, IsOrCreate = false, Recreates = false };
        return fitted;
    }
}
