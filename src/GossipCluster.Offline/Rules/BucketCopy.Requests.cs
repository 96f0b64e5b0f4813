using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>The requests that the device sends.</content>
internal sealed partial class BucketCopy
{
    private static readonly Refusal TooLargeToSend = new(Refusal.TooLarge, "The server or a proxy accepts no request of this size.");

    private readonly RequestBudget<SentChange> _changeBudget = new(RequestJson.Write);
    private readonly RequestBudget<RangeQuestion> _rangeBudget = new(RequestJson.Write);

    // The prefixes that the current comparison has yet to ask for. Without any, the next request starts at the root.
    private List<string> _openRanges = [];
    private SyncRequest? _newest;
    private long? _unsendableId;

    // A node that has answered no range is building its index, and takes no changes until it is done. Each request still has one,
    // because writers can leave the index behind again before the next request.
    private bool _isNodeIndexing;

    public bool IsComparing => _openRanges.Count > 0;

    /// <summary>True if nothing is left to upload or to download, as far as the device knows.</summary>
    public bool IsSettled => KnowsBucket && !IsComparing && !HasOutboxUpTo(LastId);

    /// <summary>Without the mark and the epoch, the device could not tell if a restore has undone an upload.</summary>
    private bool KnowsBucket => _state is { Mark: not null, Epoch: not null } && Reset == ResetCause.None;

    /// <summary>True if a change up to this one still waits for its outcome or its documents.</summary>
    public bool HasOutboxUpTo(long id) => _outbox.Waiting.Keys.Take(1).Concat(_outbox.Applied.Keys.Take(1)).Any(first => first <= id);

    /// <summary>Makes the next comparison see all that the bucket has by now. Downloaded documents stay.</summary>
    public void RestartComparison()
    {
        _openRanges = [];
        _newest = null;
    }

    /// <summary>The next request. Replies to earlier ones are ignored from now on.</summary>
    public SyncRequest NextRequest(int waitSeconds = 0, bool uploads = true, int uploadBytesMax = SyncRequest.BytesMax)
    {
        var changes = uploads && KnowsBucket ? OldestChanges() : [];
        var questions = _openRanges.DefaultIfEmpty(string.Empty).Take(_rules.RangesMax)
            .Select(prefix => _confirmed.QuestionFor(prefix, _rules.ListedTagsMax));

        var sent = _changeBudget.Take(changes, uploadBytesMax);
        var asked = _rangeBudget.Take(questions);
        _unsendableId = null;
        _newest = new SyncRequest(_device, _state.Mark, _state.Revision, _state.Epoch, sent, asked, IsSettled ? waitSeconds : 0);
        return _newest;
    }

    /// <summary>Halves the next request after one has failed. Each success doubles the size again.</summary>
    public void Shrink(SyncRequest request)
    {
        _changeBudget.Failed(request.Changes);
        _rangeBudget.Failed(request.Ranges);
    }

    /// <summary>Takes the answer that a request is too large. Returns false if no smaller one exists.</summary>
    public bool ReceiveTooLarge(SyncRequest request)
    {
        Shrink(request);
        if (request.Changes.Count > 1 || request.Ranges.Count > 1) return true;
        if (!ReferenceEquals(request, _newest) || request.Changes is not [{ Refusal: null }]) return false;

        // This change would block all later ones. Its refusal goes through the mark, in case an earlier attempt has arrived.
        _unsendableId = _outbox.Waiting.Keys.First();
        return true;
    }

    private IEnumerable<SentChange> OldestChanges()
    {
        HashSet<ulong> runs = [];
        Dictionary<long, int> positions = [];
        foreach (var change in _outbox.Waiting.Values.Take(_isNodeIndexing ? 1 : _rules.ChangesMax))
        {
            runs.Add(change.Run);
            if (runs.Count > _rules.UploadRunsMax) yield break;

            positions.Add(change.Id, positions.Count);
            var refusal = change.Id == _unsendableId ? TooLargeToSend : change.Refusal;
            var needs = change.Follows.Where(positions.ContainsKey).Select(id => positions[id]);
            var whole = new SentChange(change.Run, change.Start, change.Number, change.Steps, [.. needs], Refusal: null);
            var sent = refusal is null ? FitToServer(change.Id, whole, isFirst: positions.Count == 1) : whole.Refused(refusal);
            if (sent is null) yield break;

            yield return sent;
        }
    }
}
