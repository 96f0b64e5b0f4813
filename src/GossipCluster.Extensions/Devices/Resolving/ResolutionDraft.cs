using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Json.Edits;

namespace GossipCluster.Extensions.Devices;

/// <summary>Builds the change that takes the place of a refused one. Each document gets either a repeat, or a result.</summary>
/// <param name="work">The refused change.</param>
/// <param name="migrations">Those of its bucket.</param>
/// <param name="json">How classes are stored.</param>
internal sealed class ResolutionDraft(ReportedWork work, IReadOnlyList<Migration> migrations, DocumentJson json)
{
    private const string FollowsRefused = "follows-refused";

    private readonly List<Migration> _migrations = [.. migrations.Union(work.Work.Migrations?.OfType<Migration>() ?? [])];
    private readonly List<JsonObject> _operations = [];
    private readonly List<VersionRange> _versions = [];

    private bool IsFollower => work.Error == FollowsRefused;

    /// <summary>Its documents in the order of their first operations, without their present values.</summary>
    /// <exception cref="JsonException">The work is damaged.</exception>
    public static List<ReportedDocument> DocumentsOf(ReportedWork work)
    {
        var operations = JsonNode.Parse(work.Operations) as JsonArray ?? throw new JsonException("It has no operations.");
        return [.. operations.OfType<JsonObject>().GroupBy(KeyOf, StringComparer.Ordinal).Select(DocumentOf)];

        ReportedDocument DocumentOf(IGrouping<string, JsonObject> ofKey)
        {
            var start = work.Work.Starts.GetValueOrDefault(ofKey.Key) is { } text ? ObjectOf(text) : null;
            return new ReportedDocument(ofKey.Key, [.. ofKey], start, Present: null);
        }

        static string KeyOf(JsonObject operation) => operation["key"]?.ToString() ?? throw new JsonException("An operation has no key.");

        static JsonObject ObjectOf(string text) => JsonNode.Parse(text) as JsonObject ?? throw new JsonException("A start is no object.");
    }

    /// <summary>True if a class can show a document of the change.</summary>
    public static bool IsOf<T>(ReportedDocument document) =>
        document is { Present: not null, Mine: not null }
        && document.Key.StartsWith(KeyPrefixAttribute.Of(typeof(T)) ?? string.Empty, StringComparison.Ordinal);

    public OfflineConflict<T> Show<T>(ReportedDocument document)
        where T : class
    {
        var merged = Merge<T>(document) is { } merge ? Read<T>(document, merge.Document) : null;
        return ConflictOf(document, Read<T>(document, document.Present!), merged);
    }

    /// <summary>Takes the operations as they are, with their guards.</summary>
    /// <exception cref="GossipClusterException">They could land in somebody else's object, or undo a later change.</exception>
    public void Repeat(ReportedDocument document)
    {
        if (ObstacleOf(document) is { } obstacle)
        {
            var message = $"The change of '{document.Key}' cannot be repeated, because {obstacle}. Use ResolveAsync.";
            throw new GossipClusterException(Failure.Refused, message) { Title = IsFollower ? FollowsRefused : EditRefusal.GuardFailed };
        }

        if (IsFollower && document.Present is not null) ExpectPresent(document);
        _operations.AddRange(document.Operations);
        _versions.AddRange(document.RangesOfRepeat(_migrations));
    }

    /// <summary>Writes a result as its difference from the merged document, which keeps steps on members that the class lacks.</summary>
    public void Resolve<T>(ReportedDocument document, Func<OfflineConflict<T>, T> resolve)
        where T : class
    {
        var merge = Merge<T>(document);
        var drops = false;
        var edited = ElementOf(merge?.Document ?? document.Present!);
        var (_, difference) = ObjectEdit.Run<T>(edited, initial: null, Edit, json, PlaceOf(document));
        if (drops) return;

        ExpectPresent(document);
        _operations.AddRange(merge?.Edits ?? []);
        var plan = difference.Plan(EditRoute.Transaction, StepForm.Current);
        if (difference.IsChanged || plan.Computed.Count > 0)
            _operations.Add(ReportedDocument.OperationOf(document.Key, plan.ToSteps().Json));
        _operations.AddRange(document.Numbers());

        T Edit(T tracked)
        {
            var present = merge is null ? tracked : Read<T>(document, document.Present!);
            var before = json.Write(present);
            var result = resolve(ConflictOf(document, present, merge is null ? null : tracked))
                ?? throw new InvalidOperationException("The callback has returned null. To drop the change, return Present.");
            drops = ReferenceEquals(result, present) && JsonNode.DeepEquals(json.Write(present), before);
            return result;
        }
    }

    public SentResolution ToRequest()
    {
        var operations = new JsonArray([.. _operations.Select(operation => operation.DeepClone())]);
        var bare = work.Work with { Starts = new Dictionary<string, string?>(StringComparer.Ordinal), Migrations = null };
        RawJson? raw = operations.Count == 0 ? null : new(Place: default, Encoding.UTF8.GetBytes(operations.ToJsonString()));
        return new SentResolution(work.Device, work.Mark, work.Era, bare, migrations.Count, _versions, raw);
    }

    private static JsonElement ElementOf(JsonObject document) => JsonElement.Parse(document.ToJsonString());

    private bool IsMigrated(ReportedDocument document) => !document.RangesOfBase(_migrations).All(range => range.Admits(document.Present));

    private string? ObstacleOf(ReportedDocument document)
    {
        if (work.Work.Overtaken) return "the device has assigned the same member again since";
        return IsFollower && document.HasOtherGround ? "it builds on another refused change, which must be resolved first" : null;
    }

    private void ExpectPresent(ReportedDocument document) =>
        _operations.Add(ReportedDocument.OperationOf(document.Key, EditStep.JsonOf([Slot.GuardOf(document.Present, string.Empty)])));

    private (JsonObject Document, List<JsonObject> Edits)? Merge<T>(ReportedDocument document)
        where T : class
    {
        return IsMigrated(document) || ObstacleOf(document) is not null ? null : document.Merge(EditBetween);

        JsonObject EditBetween(JsonObject before, JsonObject after) => ObjectEdit
            .Run<T>(ElementOf(before), initial: null, _ => Read<T>(document, after), json, PlaceOf(document))
            .Difference.ForDevice(EditMode.Merge, StepForm.Current).Json;
    }

    private OfflineConflict<T> ConflictOf<T>(ReportedDocument document, T present, T? merged)
        where T : class
    {
        var start = document.Base is { } known ? Read<T>(document, known) : null;
        var obstacle = IsMigrated(document) ? "the document was migrated since" : ObstacleOf(document) ?? "a step or a guard does not fit";
        return new OfflineConflict<T>(document.Key, start, Read<T>(document, document.Mine!), present, merged, obstacle);
    }

    private T Read<T>(ReportedDocument document, JsonObject version) => json.Read<T>(ElementOf(version), PlaceOf(document));

    private string PlaceOf(ReportedDocument document) => $"{work.Bucket}/{document.Key}";
}
