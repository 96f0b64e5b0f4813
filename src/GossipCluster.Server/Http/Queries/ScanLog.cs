using GossipCluster.Actors.Store;
using GossipCluster.Commands.Top;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Remembers which scans of this node's clients are costly, for <c>gossip top</c> and the doctor. Thread-safe.</summary>
internal sealed class ScanLog(IStore store, TimeProvider clock)
{
    private const int EntriesMax = 256;
    private const int OutlineLengthMax = 300;

    // This many documents take some seconds of a processor.
    private const int BusyDocumentsPerMinute = 2_000_000;

    private static readonly TimeSpan KeepFor = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Type, string Bucket, string Outline), Entry> _entries = [];

    public void Note(Query query, BucketType type, QueryReply reply)
    {
        var search = query.Plan!.Search;
        var isRefused = reply is QueryReply.OverBudget;
        var documents = isRefused ? search.Budget : Math.Min(search.Budget, (reply as QueryReply.Page)?.Cost.Reads ?? 0);
        var advice = new IndexAdvice(type, search);
        var outline = string.Concat(advice.Outline.Take(OutlineLengthMax));
        var seen = new CostlyScan(type.Name, query.Bucket.Bucket, outline, advice.HelpfulIndex, documents, search.Budget);
        var now = clock.GetUtcNow();
        lock (_gate)
        {
            var entry = EntryOf(seen, now);
            entry.Add(documents, now);
            var isCostly = query.IsLargeScan(reply) || entry.PerMinute(now) >= BusyDocumentsPerMinute;
            if (isCostly) entry.Costly = (seen with { Refused = isRefused }, now);
        }
    }

    /// <summary>The scans that were costly in the last hour, unless their advice has been followed.</summary>
    public List<CostlyScan> Read()
    {
        var now = clock.GetUtcNow();
        List<CostlyScan> scans = [];
        lock (_gate)
        {
            foreach (var entry in _entries.Values)
            {
                if (entry.Costly is var (scan, at) && now - at < KeepFor) scans.Add(scan with { PerMinute = (long)entry.PerMinute(now) });
            }
        }

        return scans.FindAll(scan => scan.Index is null || !IsDeclared(scan.Type, scan.Index));
    }

    /// <summary>The index of a class has the same members, and a condition.</summary>
    private bool IsDeclared(string type, string index)
    {
        var partial = index.StartsWith('(') ? $"{index} where " : $"({index}) where ";
        var names = store.Schema.Find(type)?.Properties.Indexes.Names ?? [];
        return names.Any(name => name == index || name.StartsWith(partial, StringComparison.Ordinal));
    }

    private Entry EntryOf(CostlyScan scan, DateTimeOffset now)
    {
        var name = (scan.Type, scan.Bucket, scan.Query);
        if (_entries.TryGetValue(name, out var known)) return known;
        if (_entries.Count == EntriesMax) _entries.Remove(_entries.MinBy(one => one.Value.ImportanceAt(now)).Key);

        var entry = new Entry(now);
        _entries.Add(name, entry);
        return entry;
    }

    private sealed class Entry(DateTimeOffset addedAt)
    {
        private DateTimeOffset _addedAt = addedAt;
        private double _documents;

        /// <summary>The latest scan that was costly.</summary>
        public (CostlyScan Scan, DateTimeOffset At)? Costly { get; set; }

        /// <summary>An average in which older scans count less.</summary>
        public double PerMinute(DateTimeOffset now) => _documents * Math.Exp(-Math.Max(0, (now - _addedAt).TotalMinutes));

        public (bool IsShown, double PerMinute) ImportanceAt(DateTimeOffset now) => (now - Costly?.At < KeepFor, PerMinute(now));

        public void Add(long documents, DateTimeOffset now)
        {
            _documents = PerMinute(now) + documents;
            _addedAt = now;
        }
    }
}
