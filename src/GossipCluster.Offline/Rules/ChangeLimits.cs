using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Finds changes that no cluster accepts, so that the application learns of them at once and not weeks later.</summary>
internal static class ChangeLimits
{
    public const int NameBytesMax = 1_024;
    private const int DepthMax = 32;
    private const int StepsMax = 1_000;
    private const int ReplacesMax = 1_000;

    // A node takes 1 MiB of changes. The rest is for the numbers, ids and needs.
    private const int NamedBytesMax = 1_040_000;

    public static void RequireName(string name, int bytesMax = NameBytesMax, [CallerArgumentExpression(nameof(name))] string? what = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name, what);
        if (Utf8.FromUtf16(name, stackalloc byte[bytesMax], out _, out _, replaceInvalidSequences: false) != OperationStatus.Done)
            throw new ArgumentException($"The name must be valid Unicode of at most {bytesMax} bytes in UTF-8.", what);
    }

    public static Refusal? Check(IReadOnlyList<Step> steps)
    {
        if (steps.Count > StepsMax) return new(Refusal.TooLarge, $"The change has {steps.Count} steps; at most {StepsMax} are allowed.");
        if (RequestJson.Write(steps).Length is > SyncRequest.BytesMax and var bytes)
            return new(Refusal.TooLarge, $"The change has {bytes} bytes; at most {SyncRequest.BytesMax} are allowed.");
        return steps.Select(Check).FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>Identities name the keys once more, which matters for many long keys.</summary>
    public static Refusal? Check(Change change)
    {
        if (change.Replaces?.Count > ReplacesMax) return new(Refusal.TooLarge, $"The change replaces more than {ReplacesMax} others.");
        if (change.Steps.Count == 1) return null;

        var sent = new SentChange(change.Run, change.Start, change.Number, change.Steps, Needs: [], Refusal: null);
        var bytes = RequestJson.BytesOf(sent with { Identities = change.Identities, Creates = change.Creates });
        return bytes > NamedBytesMax ? new(Refusal.TooLarge, $"The change has {bytes} bytes; at most {NamedBytesMax} are allowed.") : null;
    }

    private static Refusal? Check(Step step)
    {
        RequireName(step.Key, what: "key");
        if (step.Kind == StepKind.Delete) return null;

        var edit = step.Kind == StepKind.Edit ? step.ParseEdit() : null;
        if (edit?.FindOverlap() is { } pointer)
            return new("bad-pointer", $"The change of '{step.Key}' writes '{pointer}' twice, or also an object around it.");

        var depth = edit is null ? DepthOf(step.Parse()) : DepthOfEdit(edit);
        return depth > DepthMax ? new("too-deep", $"The document '{step.Key}' would be nested more than {DepthMax} deep.") : null;
    }

    private static int DepthOfEdit(ParsedEdit edit) => edit.Steps
        .Where(write => write.Kind != EditKind.Increment)
        .Select(write => write.Pointer.AsSpan().Count('/') + DepthOfValues(write))
        .DefaultIfEmpty()
        .Max();

    private static int DepthOfValues(EditStep write) =>
        write.Entries.Select(entry => 1 + DepthOf(entry.Inserted)).Append(DepthOf(write.Value)).Max();

    private static int DepthOf(JsonNode? value) => value switch
    {
        JsonObject members => 1 + members.Select(member => DepthOf(member.Value)).DefaultIfEmpty().Max(),
        JsonArray elements => 1 + elements.Select(DepthOf).DefaultIfEmpty().Max(),
        _ => 0,
    };
}
