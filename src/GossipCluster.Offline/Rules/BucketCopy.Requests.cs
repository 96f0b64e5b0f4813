using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <content>The requests that the device sends.</content>
internal sealed partial class BucketCopy
{
    private static readonly Refusal TooLargeToSend = new(Refusal.TooLarge, "The server or a proxy accepts no request of this size.");
    private static readonly Refusal AlreadyDone = new(Refusal.Repeated, "The restored cluster has the change that this one repeats.");

    private readonly RequestBudget<SentChange> _changeBudget = new(RequestJson.BytesOf);
    private readonly RequestBudget<RangeQuestion> _rangeBudget = new(RequestJson.BytesOf);
    private readonly RequestBudget<TaggedDocument> _haveBudget = new(RequestJson.BytesOf);

    private DownloadProgress _progress;
    private SyncRequest? _newest;
    private long? _unsendableId;

    // A node that has answered no range is building its index, and takes no changes until it is done. Each request still has one,
    // because writers can leave the index behind again before the next request.
    private bool _isNodeIndexing;

    public bool IsComparing => _progress.Open.Count > 0;

    /// <summary>True while a restored cluster lacks kept changes.</summary>
    public bool IsResending => Stored.Kept.Resent.Count > 0;

    /// <summary>True if the documents are those of the cluster, as far as the device knows.</summary>
    public bool IsUpToDate => KnowsBucket && !IsComparing && !State.SavesDocuments;

    /// <summary>True if nothing is left to upload or to download, as far as the device knows.</summary>
    public bool IsSettled => IsUpToDate && !HasOutboxUpTo(LastId);

    /// <summary>Without the mark and the epoch, the device could not tell if a restore has undone an upload.</summary>
    private bool KnowsBucket => State is { Mark: not null, Epoch: not null } && Reset == ResetCause.None;

    /// <summary>True if a change up to this one still waits for its outcome or its documents.</summary>
    public bool HasOutboxUpTo(long id) =>
        IsResending || _outbox.Waiting.Keys.Take(1).Concat(_outbox.Applied.Keys.Take(1)).Any(first => first <= id);

    /// <summary>Makes the next comparison see all that the bucket has by now. Downloaded documents stay.</summary>
    public void RestartComparison()
    {
        _progress = _progress.Restarted();
        _newest = null;
    }

    /// <summary>The next request. Replies to earlier ones are ignored from now on.</summary>
    public SyncRequest NextRequest(int waitSeconds = 0, bool uploads = true, int uploadBytesMax = SyncRequest.BytesMax)
    {
        // Before its first upload in version 2, the device must learn which documents version 1 has created without their identities.
        var knowsVersion = Version == 1 || State.NeedsVersion2;
        var changes = uploads && KnowsBucket && knowsVersion ? OldestChanges() : [];

        // A download would take away what the device is about to bring back. Only basic steps need it.
        var rangesMax = IsResending && !_fallsBack ? 0 : _rules.RangesMax;
        var questions = _progress.Questions(Stored.Pending.Tags).Take(rangesMax);

        var sent = _changeBudget.Take(changes, uploadBytesMax);
        var asked = _rangeBudget.Take(questions);
        var uploaded = _outbox.Applied.Values.Concat(Stored.Unprocessed.Take(sent.Count));
        _unsendableId = null;
        _newest = new SyncRequest(_device, State.Mark, State.Revision, State.Epoch, sent, asked, IsSettled ? waitSeconds : 0)
        {
            Version = Version,
            Era = State.Era,
            Origin = State.Origin,
            MigrationCount = Version > 2 ? State.MigrationCount : 0,
            Open = Version > 2 ? _resolvedLines.NextQuestions() : [],
            Have = State.NeedsVersion2 && asked.Count > 0 ? _haveBudget.Take(new ExpectedDocuments(Stored, uploaded).In(asked)) : [],
        };
        return _newest;
    }

    /// <summary>The next request, with reports of failed changes in place of an upload; null if there are none.</summary>
    public SyncRequest? NextReports()
    {
        if (!State.NeedsVersion2 || Stored.Reports.Count == 0) return null;

        _newest = NextRequest(uploads: false) with { Failed = Stored.Reports.Next(hasWork: State.NeedsVersion3) };
        return _newest;
    }

    /// <summary>Halves the next request after one has failed. Each success doubles the size again.</summary>
    public void Shrink(SyncRequest request)
    {
        _changeBudget.Failed(request.Changes);
        _rangeBudget.Failed(request.Ranges);
        _haveBudget.Failed(request.Have);
    }

    /// <summary>Takes the answer that a request is too large. Returns false if no smaller one exists.</summary>
    public bool ReceiveTooLarge(SyncRequest request)
    {
        Shrink(request);
        if (request.Changes.Count > 1 || request.Ranges.Count > 1 || request.Have.Count > 1) return true;
        if (!ReferenceEquals(request, _newest) || request.Changes is not [{ Refusal: null }]) return false;

        // This change would block all later ones. Its refusal goes through the mark, in case an earlier attempt has arrived.
        _unsendableId = Stored.Unprocessed.First().Id;
        return true;
    }

    private IEnumerable<SentChange> OldestChanges()
    {
        HashSet<ulong> runs = [];
        Dictionary<long, int> positions = [];
        foreach (var change in Stored.Unprocessed.Take(_isNodeIndexing ? 1 : _rules.ChangesMax))
        {
            runs.Add(change.Run);
            if (runs.Count > _rules.UploadRunsMax) yield break;

            positions.Add(change.Id, positions.Count);
            var refusal = change.Id == _unsendableId ? TooLargeToSend : change.Refusal;
            if (change.IsDone) refusal = AlreadyDone;

            var needs = change.Needs().Where(positions.ContainsKey).Select(id => positions[id]);
            var whole = ToSend(change, [.. needs]);
            var sent = refusal is null ? FitToServer(change.Id, whole, isFirst: positions.Count == 1) : whole.Refused(refusal);
            if (sent is null) yield break;

            yield return sent;
        }
    }

    private SentChange ToSend(Change change, int[] needs)
    {
        var sent = new SentChange(change.Run, change.Start, change.Number, Parking.StepsToSend(change), needs, Refusal: null);
        if (Version == 1) return sent;

        return sent with
        {
            Id = _rules.NamesIds ? change.UniqueId : 0,
            After = _rules.NamesIds ? change.After : 0,
            Repeats = _rules.NamesRepeats ? change.Repeats : null,
            Replaces = Version > 2 && _rules is { NamesRepeats: true, NamesAllReplaced: true } ? change.Replaces ?? [] : [],
            Behind = Version > 2 ? change.Awaits ?? [] : [],
            Versions = _rules.NamesVersions ? Stored.Versions.RangesOf(change) : [],
            Identities = _rules.NamesIdentities ? change.Identities : null,
            Creates = change.Creates,
        };
    }
}
