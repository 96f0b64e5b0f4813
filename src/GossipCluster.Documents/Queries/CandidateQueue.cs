using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries;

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
    private readonly RunReader _reader = new(task.Plan.Path, ReplicaIndex.PrefixOf(task.Bucket).ToArray());
    private readonly PriorityQueue<Head, byte[]> _heads = new(task.Plan.Path.Order);

    public bool IsEmpty => _heads.Count == 0;

    public void Add(IndexRun run, List<SearchedIndex> sources)
    {
        var rest = task.After is { } after ? run with { Positions = run.Positions.After(after) } : run;
        foreach (var source in _reader.Among(sources, rest))
            Advance(new Head(source, _reader.Read(source, rest).GetEnumerator(), default));
    }

    /// <summary>Adds a key whose position no entry shows.</summary>
    public void Add(Key key, byte[] position, SearchedIndex source)
    {
        if (task.After is null || _path.Order.Compare(position, task.After) > 0)
            _heads.Enqueue(new Head(source, Entries: null, key), position);
    }

    public Candidate Take()
    {
        _heads.TryDequeue(out var head, out var position);
        if (head!.Entries is null) return new Candidate(head.Source, position!, head.Key.NameBytes.ToArray(), default, IsFresh: false);

        var (entry, _, version) = head.Entries.Current;
        var name = entry[^_path.Shape.Skip(entry.Span, _path.Shape.Parts.Count).Length..];
        Advance(head);
        return new Candidate(head.Source, position!, name, entry, IsFresh: version == head.Source.Entries.Version);
    }

    private void Advance(Head head)
    {
        if (head.Entries!.MoveNext()) _heads.Enqueue(head, head.Entries.Current.Position);
    }

    /// <summary>The next entry of a run, or else a single key.</summary>
    private sealed record Head(SearchedIndex Source, IEnumerator<PlacedEntry>? Entries, Key Key);
}
