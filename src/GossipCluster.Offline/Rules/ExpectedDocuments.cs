using System.Text.Json.Nodes;
using GossipCluster.Json;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>What some changes make of the confirmed documents, if nobody else writes.</summary>
internal sealed class ExpectedDocuments(StoredBucket stored, IEnumerable<Change> changes)
{
    private const int AnnouncedMax = 4_096;
    private const int AnnouncedLengthMax = 16 << 20;

    private readonly ILookup<string, (Change Change, Step Step)> _steps = changes
        .SelectMany(change => change.ShownSteps, (change, step) => (change, step))
        .ToLookup(entry => entry.step.Key, StringComparer.Ordinal);

    public IEnumerable<string> Keys => _steps.Select(steps => steps.Key);

    /// <summary>The newest version that the device has of its confirmed document. An own creation is another document.</summary>
    public JsonObject? NewestOf(string key)
    {
        var isCreated = _steps[key].Any(entry => entry.Step.Kind == StepKind.Create);
        return isCreated && stored.Confirmed.Find(key) is { IsTooLarge: false } ? stored.ConfirmedDocument(key) : Of(key).Document;
    }

    public (JsonObject? Document, uint? Identity) Of(string key)
    {
        var confirmed = stored.Confirmed.Find(key);
        if (confirmed is { IsTooLarge: true }) return default;

        var identity = confirmed?.Identity;
        var draft = new DocumentDraft(stored.ConfirmedDocument(key));
        foreach (var (change, step) in _steps[key])
        {
            if (draft.Document is null) identity = DocumentIdentities.Find(change.Creates, key);
            draft.Apply(step, checksGuards: false);
        }

        return (draft.Document, identity);
    }

    /// <summary>The changed documents in some ranges. The node need not send those whose tags are right.</summary>
    public IEnumerable<TaggedDocument> In(IEnumerable<RangeQuestion> ranges)
    {
        var prefixes = ranges.Select(range => range.Prefix).ToHashSet(StringComparer.Ordinal);
        var length = 0;
        foreach (var key in Keys.Where(key => ConfirmedTags.IsInAny(key, prefixes)).Take(AnnouncedMax))
        {
            if (Of(key) is not ({ } document, { } identity)) continue;

            var text = NodeSpelling.TextOf(document);
            length += text.Length;
            if (length > AnnouncedLengthMax) yield break;
            if (text.Length < stored.Rules.ExpectedLengthMin) continue;

            yield return new TaggedDocument(key, NodeSpelling.TagOf(key, text, identity), text) { Identity = identity };
        }
    }
}
