using System.Threading.Channels;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>The documents that differ from their records, each once. Thread-safe.</summary>
/// <remarks>
/// <code>
///   Add -> ready -Take-> taken -Finish-> gone, or ready if the feed has reported it again
///            ^             `-Postpone-> resting
///            `------Tick, or a new state-----'
/// </code>
/// The record of a document changes only while that document is taken.
/// </remarks>
internal sealed class Backlog(IReadOnlyDictionary<DocumentId, Tag> records, TimeProvider clock, int retriesMax)
{
    public const int BatchCountMax = 512;

    private const int BatchBytesMax = 4 << 20;
    private const int DoublingsMax = 6;

    private readonly Lock _gate = new();
    private readonly Dictionary<DocumentId, Entry> _entries = [];
    private readonly Channel<Entry> _ready = Channel.CreateUnbounded<Entry>();
    private readonly HashSet<Entry> _resting = [];

    // Failed documents take turns, so that slow failures cannot occupy all handlers.
    private readonly Queue<Entry> _dueRetries = new();
    private readonly HashSet<Entry> _runningRetries = [];

    // During a snapshot: the known documents that it has not shown yet.
    private HashSet<DocumentId>? _unseen;
    private long _snapshotSince;

    public void BeginSnapshot()
    {
        lock (_gate)
        {
            if (_unseen is null) _snapshotSince = clock.GetTimestamp();
            _unseen = [.. records.Keys, .. _entries.Keys];
        }
    }

    public void EndSnapshot(SubscriptionRules rules)
    {
        lock (_gate)
        {
            var missing = _unseen ?? [];
            _unseen = null;
            if (!rules.ComparesRecords) return;

            foreach (var id in missing) Add(new Notice(id, Tag.Absent));
        }
    }

    public void Add(Notice notice)
    {
        lock (_gate)
        {
            _unseen?.Remove(notice.Id);
            if (_entries.TryGetValue(notice.Id, out var entry))
            {
                if (entry.Latest.Tag != notice.Tag && _resting.Remove(entry)) _ready.Writer.TryWrite(entry);
                entry.Latest = notice;
            }
            else
            {
                AddIfDifferent(notice);
            }
        }
    }

    public ValueTask<bool> WaitAsync(CancellationToken cancel) => _ready.Reader.WaitToReadAsync(cancel);

    /// <summary>Takes the documents that have been ready for longest. The caller must finish or postpone each.</summary>
    public List<Notice> Take()
    {
        lock (_gate)
        {
            List<Notice> batch = [];
            var bytes = 0;
            while (batch.Count < BatchCountMax && bytes < BatchBytesMax && _ready.Reader.TryRead(out var entry))
            {
                batch.Add(entry.Latest);
                bytes += entry.Latest.Bytes;
            }

            return batch;
        }
    }

    /// <summary>The record now has a state that is at least as new as the notice.</summary>
    public void Finish(Notice taken)
    {
        lock (_gate)
        {
            _entries.Remove(taken.Id, out var entry);
            if (!ReferenceEquals(entry!.Latest, taken)) AddIfDifferent(entry.Latest);
            _runningRetries.Remove(entry);
            StartRetries();
        }
    }

    /// <summary>Returns how often a context of the document was refused since the last call of the handler.</summary>
    public int CountBadContext(Notice taken)
    {
        lock (_gate) return ++_entries[taken.Id].BadContexts;
    }

    /// <summary>Tries a document again later. Returns the number of its attempts so far.</summary>
    public int Postpone(Notice taken, bool hasFailed)
    {
        lock (_gate)
        {
            var entry = _entries[taken.Id];
            entry.Attempts++;
            entry.HasFailed |= hasFailed;
            if (hasFailed) entry.BadContexts = 0;
            entry.TicksLeft = 1 << Math.Min(entry.Attempts, DoublingsMax);
            if (entry.Latest.Tag == taken.Tag) _resting.Add(entry);
            else _ready.Writer.TryWrite(entry);
            _runningRetries.Remove(entry);
            StartRetries();
            return entry.Attempts;
        }
    }

    public void Tick()
    {
        lock (_gate)
        {
            foreach (var entry in _resting)
            {
                entry.TicksLeft--;
                if (entry.TicksLeft > 0) continue;

                if (entry.HasFailed) _dueRetries.Enqueue(entry);
                else _ready.Writer.TryWrite(entry);
            }

            _resting.RemoveWhere(entry => entry.TicksLeft == 0);
            StartRetries();
        }
    }

    public BacklogSummary Summarize()
    {
        lock (_gate)
        {
            var isComparing = _unseen is not null;
            var since = _entries.Values.Select(entry => entry.Since).Append(isComparing ? _snapshotSince : clock.GetTimestamp()).Min();
            var failing = _entries.Values.Count(entry => entry.HasFailed);
            return new BacklogSummary(_entries.Count, failing, clock.GetElapsedTime(since), isComparing);
        }
    }

    private void StartRetries()
    {
        while (_runningRetries.Count < retriesMax && _dueRetries.TryDequeue(out var entry))
        {
            _runningRetries.Add(entry);
            _ready.Writer.TryWrite(entry);
        }
    }

    private void AddIfDifferent(Notice notice)
    {
        if (notice.Tag == records.GetValueOrDefault(notice.Id)) return;

        var entry = new Entry { Latest = notice, Since = clock.GetTimestamp() };
        _entries.Add(notice.Id, entry);
        _ready.Writer.TryWrite(entry);
    }

    private sealed class Entry
    {
        public required Notice Latest { get; set; }

        public long Since { get; init; }

        public int Attempts { get; set; }

        public int BadContexts { get; set; }

        public int TicksLeft { get; set; }

        public bool HasFailed { get; set; }
    }
}

/// <summary>A backlog at one moment.</summary>
/// <param name="Count">The documents that wait, or are being handled.</param>
/// <param name="Failing">Those for which the handler has thrown.</param>
/// <param name="Age">How long the oldest document or an unfinished comparison has waited.</param>
/// <param name="IsComparing">True during a snapshot, which can find further documents.</param>
internal sealed record BacklogSummary(int Count, int Failing, TimeSpan Age, bool IsComparing);
