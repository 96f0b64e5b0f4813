using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Devices;

/// <summary>What a device must do to have the bucket's documents of a range: store these, and delete those with these tags.</summary>
internal sealed record TagDifference(List<DocumentTag> Missing, List<ulong> Gone);

/// <summary>The tags of the documents in one view. It is derived, and exists only in memory (docs/design.md#offline-devices).</summary>
/// <remarks>
/// Invariant: a key that the walk has passed is <see cref="Stale"/>, or has the tag of its durable items. The hash tree of the replica
/// cannot serve, because it includes dots: an id compaction would make devices download unchanged documents. The index remembers its recent
/// sums, so a device with such a sum gets the difference in one round trip.
/// <para>
/// A build reads all selected documents, and their uploads wait for that. It is repeated after an idle time, a change of the proposer, a
/// full transfer or an id compaction. Sums have 64 bits. That is safe against accidents, but a client that may write to a bucket could
/// construct changes that leave its sum the same.
/// </para>
/// </remarks>
internal sealed class TagIndex(Key bucket, BucketView view, int recentSumsMin)
{
    // Estimates of the heap, without the bytes of the keys.
    private const int EmptyBytes = 800;
    private const int DocumentBytes = 160;
    private const int ReferenceBytes = 80;

    // A bucket can have thousands of small selections, so each remembers about as many sums as it has documents.
    private const int SumsOfSelectionMin = 64;

    private static readonly Comparer<DocumentTag> ByEnd = Comparer<DocumentTag>.Create(
        (one, other) => one.ValidUntil == other.ValidUntil ? one.Key.CompareTo(other.Key) : one.ValidUntil.CompareTo(other.ValidUntil));

    private readonly Dictionary<Key, DocumentTag> _byKey = [];
    private readonly SortedSet<DocumentTag> _expiring = new(ByEnd);
    private readonly List<(Key Key, ulong? TagBefore, ulong SumBefore)> _recent = [];
    private long _keyBytes;

    public BucketView View => view;

    public TagTree Tree { get; } = new(NameRange.Root);

    public StaleKeys Stale { get; } = new(bucket);

    public int Count => _byKey.Count;

    /// <summary>The keys that the first walk has yet to visit; null before it begins.</summary>
    public Candidates? Unvisited { get; set; }

    public bool IsWalked => Unvisited is { Current: null };

    public bool IsFarBehind => Stale.Count > Count + DeviceLimits.DocumentsMax;

    /// <summary>Grows with each commit that concerns the view, and when the index is dropped.</summary>
    public long Version { get; private set; }

    /// <summary>True once it has had the tags of all documents.</summary>
    public bool IsBuilt { get; set; }

    /// <summary>How many requests in a row have not kept up with the writers.</summary>
    public int UnfinishedCount { get; set; }

    /// <summary>The time of the last request, in milliseconds since 1970 UTC.</summary>
    public long UsedAt { get; private set; }

    /// <summary>The approximate memory that the index takes.</summary>
    public long Bytes => EmptyBytes + _keyBytes + (view.Selection?.Bytes ?? 0)
        + ((long)Count * DocumentBytes) + ((long)(_recent.Count + _expiring.Count + Stale.Count) * ReferenceBytes);

    public DocumentTag? Find(Key key) => _byKey.GetValueOrDefault(key);

    public void NoteChange(Key key)
    {
        Stale.Add(key);
        EndWaits();
    }

    public void EndWaits() => Version++;

    /// <summary>Begins a request. Documents that have expired become stale.</summary>
    public void Use(long now)
    {
        UsedAt = now;
        while (_expiring.Min is { } first && first.ValidUntil <= now)
        {
            _expiring.Remove(first);
            Stale.Add(first.Key);
        }
    }

    /// <summary>Sets the tag of a key; null if it has no document.</summary>
    public void Set(Key key, DocumentTag? document)
    {
        var before = Find(key);
        if (IsBuilt && recentSumsMin > 0 && before?.Tag != document?.Tag) Remember(key, before?.Tag);
        if (before is not null) Remove(before);
        if (document is not null) Add(document);
    }

    /// <summary>What has changed since the whole view had this sum; null if it has not had it recently.</summary>
    /// <remarks>A sum names a set of documents. So it does not matter whether the states in between were ever chosen.</remarks>
    public TagDifference? Since(ulong sum)
    {
        var first = _recent.FindLastIndex(change => change.SumBefore == sum);
        if (first < 0) return null;

        var difference = new TagDifference([], []);
        foreach (var (key, tagBefore, _) in _recent.Skip(first).DistinctBy(change => change.Key))
        {
            var document = Find(key);
            if (document?.Tag == tagBefore) continue;
            if (document is not null) difference.Missing.Add(document);
            if (tagBefore is { } gone) difference.Gone.Add(gone);
        }

        return difference;
    }

    private void Remember(Key key, ulong? tagBefore)
    {
        var keptCount = view.Selection is null ? recentSumsMin : Math.Min(recentSumsMin, SumsOfSelectionMin + Count);
        if (_recent.Count >= 2 * keptCount)
        {
            _keyBytes -= _recent.Take(keptCount).Sum(change => change.Key.Flat.Length);
            _recent.RemoveRange(0, keptCount);
        }

        _recent.Add((key, tagBefore, Tree.Sum));
        _keyBytes += key.Flat.Length;
    }

    private void Add(DocumentTag document)
    {
        _byKey.Add(document.Key, document);
        Tree.Add(document);
        if (document.ValidUntil < Lifespan.Never) _expiring.Add(document);
        _keyBytes += document.Key.Flat.Length;
    }

    private void Remove(DocumentTag document)
    {
        _byKey.Remove(document.Key);
        Tree.Remove(document);
        _expiring.Remove(document);
        _keyBytes -= document.Key.Flat.Length;
    }
}
