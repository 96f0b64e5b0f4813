using GossipCluster.Json.Devices;

namespace GossipCluster.Offline.Rules.Migrations;

/// <summary>Lets the changes of a document keep its version when the document leaves the device.</summary>
/// <remarks>
/// A later migration can choose any integer at the top of a document as its version. <see cref="ChangeVersions.Learn"/> then reads it from
/// the document, which would be gone. So the changes without a start document take all such integers along.
/// </remarks>
internal sealed class LeavingDocuments(StoredBucket stored, BucketWrite write)
{
    /// <summary>Some documents are tables of numbers, and each change would have a copy.</summary>
    private const int IntegersMax = 64;

    private readonly Dictionary<string, List<DocumentVersion>> _integers = new(StringComparer.Ordinal);

    private readonly HashSet<string> _keys = write.Documents
        .Where(document => document.Value is null && stored.Confirmed.Find(document.Key) is not null)
        .Select(document => document.Key)
        .ToHashSet(StringComparer.Ordinal);

    public void NoteVersions()
    {
        if (_keys.Count == 0) return;

        foreach (var kept in stored.Kept.On(_keys, write))
        {
            if (Noted(kept) is { } noted) stored.Kept.Correct(noted, write);
        }

        var outbox = stored.Outbox;
        var ids = outbox.Waiting.Keys.Concat(outbox.Failed.Keys).Concat(outbox.Resolved.Keys).Union(write.Changes.Keys).ToList();
        foreach (var change in ids.Select(id => stored.ChangeAfter(write, id)).OfType<Change>())
        {
            if (change is { Starts: null, State: not ChangeState.Applied } && Noted(change) is { } noted) write.Changes[change.Id] = noted;
        }
    }

    /// <summary>Null if there is nothing to add.</summary>
    private Change? Noted(Change change)
    {
        var known = change.Versions ?? [];
        var integers = ChangeVersions.KeysOf(change).Where(_keys.Contains).SelectMany(IntegersOf);
        List<DocumentVersion> added = [.. integers.Where(integer => !known.Any(noted => noted.Is(integer.Key, integer.Member)))];
        return added is [] ? null : change with { Versions = [.. known, .. added] };
    }

    private List<DocumentVersion> IntegersOf(string key)
    {
        if (_integers.TryGetValue(key, out var found)) return found;

        var migrations = (stored.State.Migrations ?? []).Where(migration => migration.Covers(key)).ToList();
        var integers =
            from member in stored.ConfirmedDocument(key) ?? []
            let integer = new DocumentVersion(key, member.Key, Migration.VersionIn(member.Value))
            where integer.Version != 0 && !migrations.Exists(migration => integer.Is(key, migration.Member))
            orderby member.Key.Contains("version", StringComparison.OrdinalIgnoreCase) descending
            select integer;
        return _integers[key] = [.. integers.Take(IntegersMax)];
    }
}
