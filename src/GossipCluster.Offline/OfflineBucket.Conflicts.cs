using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline;

/// <content>Refused changes as objects.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Sets the handler for conflicts of the changes that are made with a class. Call it before the first write.</summary>
    /// <remarks>
    /// From now on, those changes are refused if somebody else has changed a value that they assign. The handler runs on a thread of
    /// the sync, also for changes that were refused before this call, and again if the document changes once more.
    /// </remarks>
    /// <param name="resolve">Returns the document as it shall be. If it returns null or throws, the changes stay failed.</param>
    public void OnConflict<T>(Func<Conflict<T>, T?> resolve)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(resolve);
        _resolver.SetHandler(TypedWrite.ClassOf<T>(), conflict => StepsFor(conflict, resolve));
        if (Status.FailedCount > 0) Loop.NoteChange();
    }

    internal bool HandlesConflictsOf<T>() => _resolver.HasHandler(TypedWrite.ClassOf<T>());

    internal DocumentVersions<T> VersionsOf<T>(long id, string key)
        where T : class
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        var (start, mine, present) = Copy.Use(rules => TextsOf(rules.Stored, id, key));
        return new DocumentVersions<T>(ObjectOf(start), ObjectOf(mine), ObjectOf(present));

        T? ObjectOf(string? text) => text is null ? null : Parse<T>(key, text);
    }

    private (string? Start, string? Mine, string? Present) TextsOf(StoredBucket stored, long id, string key)
    {
        if (!stored.Outbox.Failed.TryGetValue(id, out var failed))
            throw new InvalidOperationException("The change was dismissed or repeated, so the file no longer has its documents.");

        var before = stored.Starts.Of(failed, key);
        var start = before?.ToJsonString();
        if (failed.Starts is null) before = stored.ViewOf(key)?.DeepClone().AsObject();
        return (start, StartDocuments.Replay(before, failed.StepsOn(key))?.ToJsonString(), TextOf(key));
    }

    /// <summary>The edit that turns the present document into the result of a handler; null if there is no result.</summary>
    private List<Step>? StepsFor<T>(DocumentConflict conflict, Func<Conflict<T>, T?> resolve)
        where T : class
    {
        T? result = null;
        var write = TypedWrite.Edit<T>(Name, conflict.Key, initial: null, Edit, EditMode.Merge, _json, guardsValues: true);
        var steps = TypedChanges.StepsOf([write], _ => conflict.Present);
        return result is null ? null : steps;

        T Edit(T present)
        {
            var merged = Read(conflict.Merge(EditsBetween));
            result = resolve(new Conflict<T>(conflict.Key, Read(conflict.Start), Read(conflict.Mine), present, merged));
            return result ?? present;
        }

        Step[] EditsBetween(JsonObject before, JsonObject after) =>
            TypedWrite.Edit<T>(Name, conflict.Key, initial: null, _ => Read(after), EditMode.Merge, _json).FitTo(before);

        T Read(JsonObject version) => Parse<T>(conflict.Key, version.ToJsonString());
    }
}
