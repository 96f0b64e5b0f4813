using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>The document that a change has started from: the result of the change <paramref name="After"/>, or else a text.</summary>
internal sealed record StartDocument(string? Json, long After = 0);

/// <summary>Knows what each waiting or failed change has started from. A series of edits stores its document only once.</summary>
internal sealed class StartDocuments(Outbox outbox)
{
    private readonly Dictionary<(long Id, string Key), long> _successors = [];

    // For each key, the waiting change whose result the device still shows.
    private readonly Dictionary<string, long> _shownResults = new(StringComparer.Ordinal);

    /// <summary>Runs steps in place, as the device shows them.</summary>
    public static JsonObject? Replay(JsonObject? document, IEnumerable<Step> steps)
    {
        var draft = new DocumentDraft(document);
        foreach (var step in steps.Where(step => !step.OnlyDefaults)) draft.Apply(step, checksGuards: false);
        return draft.Document;
    }

    /// <summary>A start for a change that was applied once, and has lost its own: the present document, as its guards expect it.</summary>
    public static JsonObject? Expected(JsonObject present, IEnumerable<Step> steps)
    {
        var draft = new DocumentDraft(present.DeepClone().AsObject());
        foreach (var step in steps.Where(step => step.Kind == StepKind.Edit).Reverse())
        {
            foreach (var guard in step.ParseEdit().Steps.Where(part => part.Kind is EditKind.Expect or EditKind.ExpectMissing))
            {
                var undo = guard with { Kind = guard.Kind == EditKind.Expect ? EditKind.Set : EditKind.Remove };
                var isCreation = undo is { Kind: EditKind.Remove, Pointer: [] };
                if (!isCreation) draft.Apply(Step.Edit(step.Key, EditStep.JsonOf([undo])), checksGuards: false);
            }
        }

        return draft.Document;
    }

    public Dictionary<string, StartDocument> ForNew(Change change, Func<string, string?> read) => change.Keys().ToDictionary(
        key => key,
        key => _shownResults.TryGetValue(key, out var id) ? new StartDocument(Json: null, id) : new StartDocument(read(key)),
        StringComparer.Ordinal);

    public void NoteStored(Change newest)
    {
        foreach (var key in newest.Keys()) _shownResults[key] = newest.Id;
    }

    /// <summary>A new instance of the document before a change of the outbox; null if it was missing, or is not known.</summary>
    public JsonObject? Of(Change change, string key)
    {
        Stack<Change> earlier = [];
        var start = change.Starts?.GetValueOrDefault(key);
        while (start is { After: > 0 } && outbox.Find(start.After) is { } previous)
        {
            earlier.Push(previous);
            start = previous.Starts?.GetValueOrDefault(key);
        }

        var first = start?.Json is { } text ? JsonNode.Parse(text)!.AsObject() : null;
        return Replay(first, earlier.SelectMany(one => one.StepsOn(key)));
    }

    /// <summary>The starts of changes that are in order. Each is valid only until the next one, so a series is replayed once.</summary>
    public IEnumerable<(Change Change, Dictionary<string, JsonObject?> Starts)> OfAll(IEnumerable<Change> changes)
    {
        Dictionary<(long Id, string Key), JsonObject?> results = [];
        foreach (var change in changes)
        {
            var starts = change.Keys().ToDictionary(key => key, key => StartOf(change, key), StringComparer.Ordinal);
            yield return (change, starts);

            foreach (var (key, start) in starts.Where(one => _successors.ContainsKey((change.Id, one.Key))))
                results[(change.Id, key)] = Replay(start, change.StepsOn(key));
        }

        JsonObject? StartOf(Change change, string key) =>
            results.Remove((change.Starts?.GetValueOrDefault(key)?.After ?? 0, key), out var result) ? result : Of(change, key);
    }

    /// <summary>Gives a text to each change whose predecessor is applied, deleted or upgraded by a write.</summary>
    public void HandOver(BucketWrite write)
    {
        var leaving = write.Changes.Keys.Select(outbox.Find).OfType<Change>()
            .Where(old => write.Changes[old.Id] is not { Starts: not null } next || !ReferenceEquals(next.Steps, old.Steps))
            .ToList();
        foreach (var (id, key) in leaving.SelectMany(change => change.Keys(), (change, key) => (change.Id, key)))
        {
            if (!_successors.TryGetValue((id, key), out var nextId)) continue;
            if (write.Changes.GetValueOrDefault(nextId, outbox.Find(nextId)) is not { Starts: not null } next) continue;

            var starts = next.Starts.ToDictionary(StringComparer.Ordinal);
            starts[key] = new StartDocument(Of(next, key)?.ToJsonString());
            write.Changes[nextId] = next with { Starts = starts };
        }
    }

    /// <summary>Takes a write before the outbox does.</summary>
    public void Remember(BucketWrite write)
    {
        foreach (var key in write.Documents.Keys) _shownResults.Remove(key);
        foreach (var (id, change) in write.Changes)
        {
            var old = outbox.Find(id);
            foreach (var step in old?.ShownSteps ?? []) _shownResults.Remove(step.Key);
            foreach (var link in LinksOf(old)) _successors.Remove(link);
            foreach (var link in LinksOf(change)) _successors[link] = id;
        }
    }

    private static IEnumerable<(long Id, string Key)> LinksOf(Change? change) =>
        change?.Starts?.Where(start => start.Value.After > 0).Select(start => (start.Value.After, start.Key)) ?? [];
}
