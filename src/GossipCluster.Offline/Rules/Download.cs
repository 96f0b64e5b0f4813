using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Adds the settled ranges of a reply to a write that has its outcomes.</summary>
internal sealed class Download(StoredBucket stored, RangeComparison comparison, BucketWrite write)
{
    private readonly DocumentIdentities _identities = new(stored);

    public void Store(DateTimeOffset now)
    {
        var applied = stored.Outbox.Applied.Keys.Union(write.Changes.Keys)
            .Select(id => stored.ChangeAfter(write, id))
            .OfType<Change>()
            .Where(change => change.State == ChangeState.Applied)
            .ToList();

        foreach (var (key, document) in comparison.Documents) write.Documents[key] = document;
        stored.Saved.DropReturned(write);
        if (write.State.SavesDocuments && stored.Rules.SavesDocuments) SaveOverwritten(new ExpectedDocuments(stored, applied), now);
        foreach (var change in applied) Strike(change);
        _identities.NameInWaiting(write);
        if (!stored.Rules.KeepsChangesOfGoneDocuments) DropChangesOfGoneDocuments();
    }

    private void SaveOverwritten(ExpectedDocuments expected, DateTimeOffset now)
    {
        foreach (var key in write.Documents.Keys.Union(expected.Keys.Where(comparison.Settles), StringComparer.Ordinal))
        {
            if (expected.NewestOf(key) is not { } own) continue;

            var replacement = write.Documents.TryGetValue(key, out var document) ? document?.Json : stored.ConfirmedText(key);
            stored.Saved.Save(key, own, replacement, now, write);
        }
    }

    /// <summary>A settled document contains the steps of all applied changes. A change leaves the outbox with its last step.</summary>
    private void Strike(Change applied)
    {
        var bySettled = applied.Steps.ToLookup(step => comparison.Settles(step.Key));
        _identities.Learn(applied, bySettled[true], write);

        Step[] left = stored.Rules.KeepsStepsUntilDownload ? [.. bySettled[false]] : [];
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
