using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Migrations;

/// <summary>The version of a document on which a change was made. The names of its members are part of the file's format.</summary>
internal sealed record DocumentVersion(string Key, string Member, long Version)
{
    /// <summary>A class reads the name of a member in any case.</summary>
    public bool Is(string key, string member) => Key == key && Member.Equals(member, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Keeps each change on its side of the bucket's migrations.</summary>
internal sealed class ChangeVersions(StoredBucket stored)
{
    private IReadOnlyList<Migration> Known => stored.State.Migrations ?? [];

    /// <summary>A creation and a delete do not depend on what the document was before.</summary>
    public static IEnumerable<string> KeysOf(Change change) => change.Steps
        .DistinctBy(step => step.Key, StringComparer.Ordinal)
        .Where(step => step.Kind is StepKind.Edit or StepKind.Put or StepKind.Number)
        .Select(step => step.Key);

    /// <summary>The document that the edits of a change were made on, also if they may create it.</summary>
    public static JsonObject? BaseOf(Change change, string key, JsonObject? start) => start
        ?? change.StepsOn(key).Where(step => step.Kind == StepKind.Edit).Select(step => step.ParseEdit().Initial).OfType<JsonObject>()
            .FirstOrDefault();

    /// <summary>The versions that a node must find.</summary>
    public List<VersionRange> RangesOf(Change change) =>
        Known is [] ? [] : [.. KeysOf(change).SelectMany(key => VersionRange.Around(key, member => VersionOf(change, key, member), Known))];

    /// <summary>The documents that the device shows on another side of a migration.</summary>
    public IEnumerable<string> MigratedKeysOf(Change change) => RangesOf(change)
        .Where(range => !range.Admits(stored.ViewOf(range.Key)))
        .Select(range => range.Key)
        .Distinct(StringComparer.Ordinal);

    public bool MayRepeat(Change change) => !stored.Rules.RepeatsOnlyOnSameVersion || !MigratedKeysOf(change).Any();

    /// <summary>Notes the versions of the documents that a new change starts from.</summary>
    public Change Note(Change change, Func<string, JsonObject?> startOf) => Known is [] ? change : Noted(change, Known, startOf);

    /// <summary>Takes the list of a reply, before its documents. Until now, no migration has changed the new members.</summary>
    public void Learn(IReadOnlyList<Migration> listed)
    {
        List<Migration> added = [.. listed.Except(Known)];
        var write = new BucketWrite(stored.State with { MigrationCount = listed.Count });
        if (added.Count > 0)
        {
            write.State = write.State with { Migrations = [.. Known, .. added], NeedsVersion3 = true };
            NoteInOutbox(added, write);
            if (stored.Rules.KeepsVersions) NoteInKept(added, write);
        }

        stored.Commit(write);
    }

    private static long VersionOf(Change change, string key, string member) =>
        change.Versions?.FirstOrDefault(noted => noted.Is(key, member))?.Version ?? 0;

    /// <summary>Returns the same instance if all those versions are 0.</summary>
    private static Change Noted(Change change, IEnumerable<Migration> migrations, Func<string, JsonObject?> startOf)
    {
        List<DocumentVersion> found =
        [
            .. from key in KeysOf(change)
            from member in migrations.Where(one => one.Covers(key)).Select(one => one.Member).Distinct(StringComparer.Ordinal)
            let version = BaseOf(change, key, startOf(key)) is { } document ? Migration.VersionOf(document, member) : 0
            where version != 0
            select new DocumentVersion(key, member, version),
        ];
        return found is [] ? change : change with { Versions = [.. change.Versions ?? [], .. found] };
    }

    private Change NotedLate(Change change, List<Migration> added, Func<string, JsonObject?> startOf)
    {
        var noted = Noted(change, added, startOf);
        List<DocumentVersion> versions = [.. (noted.Versions ?? []).Skip(change.Versions?.Count ?? 0).Where(IsNew)];
        return versions is [] ? change : change with { Versions = [.. change.Versions ?? [], .. versions] };

        bool IsNew(DocumentVersion version) => !Known.Any(known => known.Member == version.Member && known.Covers(version.Key));
    }

    private void NoteInOutbox(List<Migration> added, BucketWrite write)
    {
        var outbox = stored.Outbox;
        var changes = outbox.Waiting.Values.Concat(outbox.Failed.Values).Concat(outbox.Resolved.Values).OrderBy(change => change.Id);
        foreach (var (change, starts) in stored.Starts.OfAll(changes))
        {
            var noted = NotedLate(change, added, key => change.Starts is null ? stored.ConfirmedDocument(key) : starts[key]);
            if (!ReferenceEquals(noted, change)) write.Changes[change.Id] = noted;
        }
    }

    private void NoteInKept(List<Migration> added, BucketWrite write)
    {
        Dictionary<string, JsonObject?> documents = new(StringComparer.Ordinal);
        foreach (var kept in stored.Kept.From(0))
        {
            var noted = NotedLate(kept, added, Confirmed);
            if (!ReferenceEquals(noted, kept)) stored.Kept.Correct(noted, write);
        }

        JsonObject? Confirmed(string key)
        {
            if (!documents.ContainsKey(key)) documents[key] = stored.ConfirmedDocument(key);
            return documents[key];
        }
    }
}
