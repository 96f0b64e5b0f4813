using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Rules;

/// <summary>The rules of a device for one bucket. It shows the confirmed documents with the steps of the outbox applied.</summary>
/// <remarks>
/// Not thread-safe. Each input becomes at most one <see cref="BucketWrite"/>, and memory changes only after the file has taken it.
/// So a crash or a full disk leaves the state before or after an input, and nothing is sent that the file lacks.
/// </remarks>
internal sealed partial class BucketCopy
{
    private readonly string _device;
    private readonly Func<ulong> _random;
    private readonly DeviceRules _rules;
    private readonly ConfirmedTags _confirmed;
    private readonly Outbox _outbox;
    private readonly ResolvedLines _resolvedLines;
    private readonly TimeSpan _ageAtOpen;

    // A run is never continued from the file, because a copy of the file may have used its next numbers.
    private Change? _lastOfRun;

    public BucketCopy(IBucketFile file, string device, Func<ulong> random, DeviceRules? rules = null)
    {
        _device = device;
        _random = random;
        _rules = rules ?? new DeviceRules();
        Stored = new StoredBucket(file, _rules);
        _confirmed = Stored.Confirmed;
        _outbox = Stored.Outbox;
        _progress = new DownloadProgress(_rules);
        _resolvedLines = new ResolvedLines(Stored);
        _ageAtOpen = State.Age;
        LastSync = State.LastSync;
    }

    public StoredBucket Stored { get; }

    public BucketState State => Stored.State;

    public int WaitingCount => _outbox.Waiting.Count;

    public int FailedCount => _outbox.Failed.Count;

    public IEnumerable<Change> Waiting => _outbox.Waiting.Values;

    public IEnumerable<Change> Failed => _outbox.Failed.Values;

    public long LastId => _outbox.LastId;

    /// <summary>The text of a document; null if it does not exist.</summary>
    public string? Read(string key) => _outbox.Views.ContainsKey(key) ? ViewOf(key)?.ToJsonString() : Stored.ConfirmedText(key);

    public bool Exists(string key) => Stored.Exists(key);

    /// <summary>True if the device knows only that the document exists. It counts as an empty object.</summary>
    public bool IsTooLarge(string key) => _confirmed.Find(key) is { IsTooLarge: true } && Exists(key);

    public IReadOnlyList<string> Keys(string prefix = "") => [.. _confirmed.Keys
        .Concat(_outbox.Views.Keys)
        .Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
        .Distinct(StringComparer.Ordinal)
        .Where(Exists)
        .Order(StringComparer.Ordinal)];

    /// <summary>Stores a change in the outbox.</summary>
    /// <exception cref="Client.GossipClusterException">The change does not fit the documents that the device shows.</exception>
    public Change Make(IReadOnlyList<Step> steps, DateTimeOffset now)
    {
        if (!steps.Any(step => step.IsRepair)) return Enqueue(steps, now);

        // A repair is a change of its own, so that its failure refuses nothing else. None is stored unless all steps fit.
        Prepare(steps, putsCreate: true);
        var repairs = steps.DistinctBy(step => step.Key, StringComparer.Ordinal).Where(step => step.IsRepair && Exists(step.Key)).ToList();
        foreach (var repair in repairs) Enqueue([repair], now);

        var rest = steps.Where(step => !repairs.Exists(repair => ReferenceEquals(repair, step)));
        return Enqueue([.. rest.Select(step => step with { IsRepair = false })], now);
    }

    /// <summary>True if a step only stores defaults, and the outbox has it already.</summary>
    public bool IsRedundant(Step step) =>
        step.OnlyDefaults && _outbox.Views.TryGetValue(step.Key, out var view) && (view.Has(step) || view.Has(WithoutCreation(step)));

    /// <summary>Uploads a refusal in place of a waiting change. Returns null if it is too late for that.</summary>
    public Change? Withdraw(long id)
    {
        var change = _outbox.Waiting.GetValueOrDefault(id) ?? Stored.Kept.Resent.GetValueOrDefault(id);
        if (change is not { Refusal: null }) return null;

        var write = new BucketWrite(State);
        Stored.Requeue(change with { Refusal = Refusal.Withdrawn }, write);
        Stored.Commit(write);
        return change;
    }

    /// <summary>The head of an ended run proves its changes to a backup of the file, however many changes follow.</summary>
    public void EndRun() => _lastOfRun = null;

    /// <summary>Continues the current run on a copy of the file, as a snapshot of the process would.</summary>
    public BucketCopy SnapshotOn(IBucketFile copy) => new(copy, _device, _random, _rules) { _lastOfRun = _lastOfRun };

    /// <summary>Tries the steps on the view, and returns them as they are uploaded.</summary>
    private Step[] Prepare(IReadOnlyList<Step> steps, bool putsCreate)
    {
        if (ChangeLimits.Check(steps) is { } excess) throw excess.ToException();

        var drafts = steps.Select(step => step.Key).Distinct(StringComparer.Ordinal)
            .ToDictionary(key => key, key => new DocumentDraft(ViewOf(key)), StringComparer.Ordinal);
        try
        {
            List<Step> prepared = [];
            var wasSeen = false;
            foreach (var step in steps)
            {
                // A document that only the defaults of this edit create is still new.
                var followsDefaults = prepared is [.., { OnlyDefaults: true } last] && last.Key == step.Key;
                if (!followsDefaults) wasSeen = drafts[step.Key].Document is not null && IsCreated(step.Key);
                prepared.Add(Prepare(step, drafts[step.Key], putsCreate, wasSeen));
            }

            return [.. prepared];
        }
        finally
        {
            foreach (var draft in drafts.Values) draft.Undo();
        }
    }

    private Step Prepare(Step step, DocumentDraft draft, bool putsCreate, bool wasSeen)
    {
        var replaces = draft.Document is not null && (step.Kind == StepKind.Put || step.StoresWhole);
        if (replaces && _outbox.Views.GetValueOrDefault(step.Key)?.AwaitsNumber() == true)
            throw Refusal.AwaitsNumber(step.Key).ToException();

        if (step.Kind == StepKind.Edit) step = GuardedAgainstTwins(step, draft.Document);
        if (step.Kind == StepKind.Put && draft.Document is null && putsCreate) step = step with { Kind = StepKind.Create };
        if (step is { Kind: StepKind.Edit, OnlyDefaults: false } && DocumentIdentities.MayCreate(step))
            step = step with { IsOrCreate = true };
        if (step is { Kind: StepKind.Edit, Recreates: false } && wasSeen && _rules.EditsNeverCreate) step = WithoutCreation(step);
        if (draft.Apply(step, checksGuards: true) is not { } refusal) return step;

        var lacksMembers = step.Kind == StepKind.Edit && IsTooLarge(step.Key);
        throw (lacksMembers ? Refusal.DocumentTooLarge(step.Key) : refusal).ToException();
    }

    /// <summary>True if the bucket has had the document, or gets it from a creation in the outbox.</summary>
    private bool IsCreated(string key) => _confirmed.Find(key) is not null
        || (_outbox.Views.TryGetValue(key, out var view) && (view.Creations.Count > 0 || _outbox.Applied.ContainsKey(view.OldestId)));

    private static Step WithoutCreation(Step step)
    {
        var fallback = step.Fallback;
        if (fallback?.Json is { } basic) fallback = fallback with { Json = JsonWithoutCreation(step with { Json = basic }) };
        return step with { Json = JsonWithoutCreation(step), Fallback = fallback };
    }

    private static string? JsonWithoutCreation(Step step)
    {
        var edit = step.Parse();
        var part = EditGrammar.NameOf(EditKind.Default);
        if (edit[part] is not JsonObject defaults) return step.Json;

        defaults.Remove(string.Empty);
        if (defaults.Count == 0) edit.Remove(part);
        return Step.Edit(step.Key, edit).Json;
    }

    /// <summary>The next change of the run. It is not stored yet.</summary>
    private Change Draft(IReadOnlyList<Step> asked, DateTimeOffset now, IReadOnlyList<Change> replaced)
    {
        if (!replaced.All(Stored.Versions.MayRepeat)) throw Refusal.OtherVersion.ToException();

        var steps = Prepare(asked, putsCreate: replaced is []);
        RepeatedChange[] firsts = [.. replaced.SelectMany(failed => failed.Firsts()).DistinctBy(first => first.Id)];
        ulong[] awaited = [.. replaced.SelectMany(failed => failed.Awaits ?? []).Except(firsts.Select(first => first.Id))];
        long[] follows = _rules.FollowsCreations ? [.. asked.Zip(steps, BasesOf).SelectMany(ids => ids).Distinct()] : [];
        var change = _lastOfRun is { } last
            ? new Change(LastId + 1, last.Run, last.Start, last.Number + 1, now, steps, follows) { After = last.UniqueId }
            : new Change(LastId + 1, _random(), State.Start + 1, Number: 1, now, steps, follows);

        change = change with
        {
            UniqueId = ChangeIds.Of(change, _random()),
            Starts = Stored.Starts.ForNew(change, Read),
            Repeats = firsts.FirstOrDefault(),
            Replaces = firsts is [_, _, ..] ? firsts[1..] : null,
            Awaits = awaited is [] ? null : awaited,
            Splits = Split.Of(replaced),
            LostPlace = replaced.Select(failed => failed.LostPlace).FirstOrDefault(place => place is not null),
            IsDone = replaced.Any(failed => failed.IsDone),
            IsMerged = replaced is [_, _, ..] or [{ IsMerged: true }],
            AtRestore = State.IsRecovering ? AtRestore.Waiting : AtRestore.None,
        };
        change = new DocumentIdentities(Stored).Name(change, replaced);
        change = Stored.Versions.Note(change, ViewOf);
        return ChangeLimits.Check(change) is { } excess ? throw excess.ToException() : change;
    }

    private Change Enqueue(IReadOnlyList<Step> steps, DateTimeOffset now) => Enqueue(Draft(steps, now, replaced: []), replaced: []);

    private Change Enqueue(Change change, IReadOnlyList<Change> replaced, IReadOnlyList<Change>? rests = null)
    {
        var write = new BucketWrite(State with { Start = Math.Max(State.Start, change.Start) }) { Changes = { [change.Id] = change } };
        RemoveFailed(replaced, change, write);
        AddFailed(rests ?? [], change.Id + 1, write);
        Stored.Commit(write);
        Stored.Starts.NoteStored(change);
        _lastOfRun = change;
        return change;
    }

    /// <inheritdoc cref="StoredBucket.ViewOf"/>
    public JsonObject? ViewOf(string key) => Stored.ViewOf(key);

    private JsonObject? ConfirmedDocument(string key) => Stored.ConfirmedDocument(key);
}
