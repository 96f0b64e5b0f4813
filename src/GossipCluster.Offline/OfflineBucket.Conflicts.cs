using GossipCluster.Client;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline;

/// <content>Refused changes as objects.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Sets the handler for conflicts of a class and its listed subclasses. Call it before the first write.</summary>
    /// <remarks>
    /// From now on, those changes are refused if somebody else has changed a value that they assign. The handler runs on a thread of
    /// the sync, also for changes that were refused before this call, and again if the document changes once more.
    /// </remarks>
    /// <param name="resolve">Returns the document as it shall be. If it returns null or throws, the changes stay failed.</param>
    public void OnConflict<T>(Func<Conflict<T>, T?> resolve)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(resolve);
        _resolver.SetHandler(new TypedHandler<T>(Name, resolve, _json).ToHandler());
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
}
