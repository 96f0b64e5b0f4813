using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Data.Queries;

/// <summary>A built index of one replica, as it was when a search began.</summary>
internal sealed class SearchedIndex(DurableState durable, ReplicaIndex index)
{
    public DurableState Durable => durable;

    public ReplicaIndex Index => index;

    public SortedEntries Entries { get; } = index.Entries;

    /// <summary>False if the index was dropped or reset while the search paused.</summary>
    public bool IsCurrent => index.Entries == Entries && ReplicaIndexes.Of(durable).Contains(index);
}

/// <summary>A key that may match at a position.</summary>
/// <param name="Source">Its replica.</param>
/// <param name="Position">The position.</param>
/// <param name="Name">The name of the key.</param>
/// <param name="Entry">Its entry without the bucket; empty if it does not come from the index.</param>
/// <param name="IsFresh">True if the index certainly still has the entry.</param>
internal readonly record struct Candidate(
    SearchedIndex Source, byte[] Position, ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Entry, bool IsFresh);

/// <summary>Merges the runs of several replicas in the order of a query. It keeps its place in each run.</summary>
internal sealed class CandidateQueue(SearchTask task)
{
    private readonly IndexPath _path = task.Plan.Path;
    private readonly byte[] _bucket = ReplicaIndex.PrefixOf(task.Bucket).ToArray();
    private readonly PriorityQueue<Head, byte[]> _heads = new(task.Plan.Path.Order);

    public bool IsEmpty => _heads.Count == 0;

    public void Add(IndexRun run, List<SearchedIndex> sources)
    {
        var positions = task.After is { } after ? run.Positions.After(after) : run.Positions;
        if (positions.IsEmpty) return;

        var low = run.EntryAt(_bucket, positions.Low);
        var high = run.EntryAt(_bucket, positions.High);
        foreach (var source in sources)
        {
            if (run.IsOfTimes && !source.Index.MayHaveTimes) continue;
            Advance(new Head(source) { Run = run, Entries = source.Entries.Between(low, high, _path.IsDescending).GetEnumerator() });
        }
    }

    /// <summary>Adds a key whose position no entry shows.</summary>
    public void Add(Key key, byte[] position, SearchedIndex source)
    {
        if (task.After is null || _path.Order.Compare(position, task.After) > 0)
            _heads.Enqueue(new Head(source) { NameLength = key.NameBytes.Length }, position);
    }

    public Candidate Take()
    {
        _heads.TryDequeue(out var head, out var position);
        var name = position.AsMemory(^head!.NameLength);
        if (head.Entries is null) return new Candidate(head.Source, position!, name, Entry: default, IsFresh: false);

        var entry = head.Entries.Current.AsMemory(_bucket.Length);
        var isFresh = head.Version == head.Source.Entries.Version;
        Advance(head);
        return new Candidate(head.Source, position!, name, entry, isFresh);
    }

    private void Advance(Head head)
    {
        if (!head.Entries!.MoveNext()) return;

        var entry = head.Entries.Current.AsSpan(_bucket.Length);
        head.Version = head.Source.Entries.Version;
        head.NameLength = _path.Shape.Skip(entry, _path.Shape.Parts.Count).Length;
        _heads.Enqueue(head, head.Run!.PositionOf(entry));
    }

    /// <summary>The next candidate of a run, or a single key. Each position ends with the name of its key.</summary>
    private sealed class Head(SearchedIndex source)
    {
        public SearchedIndex Source => source;

        public IndexRun? Run { get; init; }

        public IEnumerator<byte[]>? Entries { get; init; }

        public int NameLength { get; set; }

        public long Version { get; set; }
    }
}
