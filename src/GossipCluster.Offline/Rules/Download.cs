using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Migrations;

namespace GossipCluster.Offline.Rules;

/// <summary>Adds the settled ranges of a reply to a write that has its outcomes.</summary>
internal sealed class Download(StoredBucket stored, RangeComparison comparison, BucketWrite write)
{
    private readonly DocumentIdentities _identities = new(stored);

    /// <summary>Returns the progress that holds once the write is stored.</summary>
    public DownloadProgress Store(DownloadProgress before, IReadOnlyList<RangeAnswer> answers, DateTimeOffset now)
    {
        var applied = stored.Outbox.Applied.Keys.Union(write.Changes.Keys)
            .Select(id => stored.ChangeAfter(write, id))
            .OfType<Change>()
            .Where(change => change.State == ChangeState.Applied)
            .ToList();

        var after = before.After(answers, comparison, applied);
        if (before.IsOutrun) Publish(comparison.Settles, applied, now);
        else if (after.Open.Count == 0) Publish(_ => true, applied.FindAll(change => after.Contained.Contains(change.Id)), now);
        else KeepPending();

        if (!stored.Rules.KeepsStepsUntilDownload) applied.ForEach(change => write.Changes[change.Id] = null);
        return after;
    }

    private void KeepPending()
    {
        foreach (var (key, document) in comparison.Documents) write.Pending[key] = document;
    }

    /// <summary>Shows the downloaded documents with these keys, which contain the effects of these changes.</summary>
    private void Publish(Func<string, bool> isSettled, List<Change> contained, DateTimeOffset now)
    {
        write.Published.UnionWith(stored.Pending.Keys.Where(isSettled));
        foreach (var key in write.Published) write.Documents[key] = stored.Pending.Find(key);
        foreach (var (key, document) in comparison.Documents) write.Documents[key] = document;

        stored.Saved.DropReturned(write);
        if (write.State.SavesDocuments && stored.Rules.SavesDocuments)
            SaveOverwritten(new ExpectedDocuments(stored, contained), isSettled, now);
        foreach (var change in contained) Strike(change, isSettled);
        _identities.NameInWaiting(write);
        if (stored.Rules.KeepsVersionsOfGoneDocuments) new LeavingDocuments(stored, write).NoteVersions();
        if (!stored.Rules.KeepsChangesOfGoneDocuments) DropChangesOfGoneDocuments();
    }

    private void SaveOverwritten(ExpectedDocuments expected, Func<string, bool> isSettled, DateTimeOffset now)
    {
        foreach (var key in write.Documents.Keys.Union(expected.Keys.Where(isSettled), StringComparer.Ordinal))
        {
            if (expected.NewestOf(key) is { } own) stored.Saved.Save(key, own, stored.ConfirmedTextAfter(write, key), now, write);
        }
    }

    /// <summary>A change leaves the outbox with its last step.</summary>
    private void Strike(Change applied, Func<string, bool> isSettled)
    {
        var bySettled = applied.Steps.ToLookup(step => isSettled(step.Key));
        _identities.Learn(applied, bySettled[true], write);

        Step[] left = [.. bySettled[false]];
        if (left.Length == 0) write.Changes[applied.Id] = null;
        else if (left.Length < applied.Steps.Count) write.Changes[applied.Id] = applied with { Steps = left };
    }

    private void DropChangesOfGoneDocuments()
    {
        var gone = write.Documents.Where(entry => entry.Value is null).Select(entry => entry.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var change in stored.Outbox.Waiting.Values.Where(change => gone.Overlaps(change.Keys())))
        {
            write.Changes.TryAdd(change.Id, change with { Steps = [], Refusal = Refusal.Withdrawn });
        }
    }
}
