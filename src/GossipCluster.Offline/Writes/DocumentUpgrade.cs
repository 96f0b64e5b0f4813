using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Writes;

/// <summary>The callback of a migration, on a device.</summary>
/// <param name="Migration">Its member, version and keys.</param>
/// <param name="Class">Its class.</param>
/// <param name="Run">Returns a key's document as the migration stores it; null if it leaves that one alone.</param>
/// <param name="StepsBetween">The guarded edit of a key from one migrated document to another.</param>
internal sealed record DocumentUpgrade(
    Migration Migration, Type Class, Func<string, JsonObject, JsonObject?> Run, Func<string, JsonObject, JsonObject, Step[]> StepsBetween)
{
    public static DocumentUpgrade Of<T>(
        string bucket, LambdaExpression version, int from, int to, Func<T, T> edit, string? keyPrefix, DocumentJson json)
        where T : class
    {
        var versioned = new VersionedEdit<T>(json, version, from, to, edit);
        var migration = new Migration(versioned.Member, to, keyPrefix ?? KeyPrefixAttribute.Of(typeof(T)) ?? string.Empty);
        return new DocumentUpgrade(migration, typeof(T), Run, StepsBetween);

        JsonObject? Run(string key, JsonObject document)
        {
            if (versioned.StepsFor(ElementOf(document), $"{bucket}/{key}") is not { } steps) return null;

            var draft = new EditedDocument(document.DeepClone().AsObject());
            var refusal = draft.Edit(new ParsedEdit(steps.In(StepForm.Current).Json), checksGuards: false);
            return refusal is null ? draft.Document : throw new InvalidOperationException(refusal.Message);
        }

        // The callback may compute a member from several others. Without a guard, it could undo what somebody has done to one of them.
        Step[] StepsBetween(string key, JsonObject before, JsonObject after)
        {
            var result = json.Read<T>(ElementOf(after), $"{bucket}/{key}");
            return TypedWrite.Edit<T>(bucket, key, initial: null, _ => result, EditMode.Merge, json, guardsValues: true).FitTo(before);
        }
    }

    private static JsonElement ElementOf(JsonObject document) => JsonElement.Parse(document.ToJsonString());
}
