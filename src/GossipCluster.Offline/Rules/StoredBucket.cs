using System.Text.Json.Nodes;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Migrations;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <summary>What the file has of a bucket. Memory changes only after the file has taken a write.</summary>
internal sealed class StoredBucket
{
    private readonly IBucketFile _file;

    public StoredBucket(IBucketFile file, DeviceRules rules)
    {
        _file = file;
        Rules = rules;
        Pending = new PendingDocuments(Confirmed);
        Kept = new KeptChanges(file, rules);
        Saved = new SavedVersions(file);
        Starts = new StartDocuments(Outbox);
        Reports = new FailureReports(this);
        Versions = new ChangeVersions(this);
        Remember(file.Load());
    }

    public DeviceRules Rules { get; }

    public BucketState State { get; private set; } = BucketState.New;

    public ConfirmedTags Confirmed { get; } = new();

    public PendingDocuments Pending { get; }

    public Outbox Outbox { get; } = new();

    public FailureReports Reports { get; }

    public KeptChanges Kept { get; }

    public SavedVersions Saved { get; }

    public StartDocuments Starts { get; }

    public ChangeVersions Versions { get; }

    /// <summary>The changes that the mark has yet to process, in the order of their upload.</summary>
    public IEnumerable<Change> Unprocessed =>
        Kept.Resent.Count == 0 ? Outbox.Waiting.Values : Kept.Resent.Values.Concat(Outbox.Waiting.Values).OrderBy(change => change.Id);

    /// <summary>The document that the device shows. A caller that changes it must undo that.</summary>
    public JsonObject? ViewOf(string key) =>
        Outbox.Views.TryGetValue(key, out var view) ? view.Over(() => ConfirmedDocument(key)) : ConfirmedDocument(key);

    public bool Exists(string key) => Outbox.Views.ContainsKey(key) ? ViewOf(key) is not null : Confirmed.Find(key) is not null;

    public JsonObject? ConfirmedDocument(string key) => ConfirmedText(key) is { } text ? JsonNode.Parse(text)!.AsObject() : null;

    public string? ConfirmedText(string key) => Confirmed.Find(key) switch
    {
        null => null,
        { IsTooLarge: true } => "{}",
        _ => _file.TextOf(key),
    };

    public string? ConfirmedTextAfter(BucketWrite write, string key) =>
        write.Documents.ContainsKey(key) ? write.TextOf(key, _file) : ConfirmedText(key);

    /// <summary>True if a change builds on one that is refused or withdrawn, and has not been repeated.</summary>
    public bool LacksBase(Change change) => change.HasLostBase || change.Follows.Any(id => Outbox.Find(id)?.Refusal is not null);

    /// <summary>A change of the outbox as it will be after a write.</summary>
    public Change? ChangeAfter(BucketWrite write, long id) => write.Changes.TryGetValue(id, out var written) ? written : Outbox.Find(id);

    /// <summary>Puts a change that the mark has yet to process into a write.</summary>
    public void Requeue(Change change, BucketWrite write)
    {
        if (Outbox.Waiting.ContainsKey(change.Id)) write.Changes[change.Id] = change;
        else write.Kept[change.Id] = KeptChange.Of(change, write.State.Age);
    }

    public void Commit(BucketWrite write)
    {
        if (write.State == State && !write.HasRows) return;

        Starts.HandOver(write);
        _file.Commit(write);
        Remember(write);
    }

    private void Remember(BucketWrite write)
    {
        State = write.State;
        Starts.Remember(write);
        foreach (var (id, change) in write.Changes) Outbox.Store(id, change);
        foreach (var (id, kept) in write.Kept) Kept.Store(id, kept);
        foreach (var (id, saved) in write.Saved) Saved.Store(id, saved);
        foreach (var (id, report) in write.Reports) Reports.Store(id, report);
        foreach (var id in write.Kept.Keys.Concat(write.Reports.Keys)) Outbox.Reserve(id);
        foreach (var (key, document) in write.Documents)
        {
            Confirmed.Store(key, document);
            Outbox.Views.GetValueOrDefault(key)?.Invalidate();
        }

        Pending.Remember(write);
    }
}
