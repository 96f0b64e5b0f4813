namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>The finished changes that a restored cluster may need again. Their content stays in the file until then.</summary>
internal sealed class KeptChanges(IBucketFile file, DeviceRules rules)
{
    private readonly SortedDictionary<long, (TimeSpan Age, long Bytes)> _sizes = [];
    private readonly SortedDictionary<long, Change> _resent = [];
    private long _bytes;

    public IReadOnlyCollection<long> Ids => _sizes.Keys;

    /// <summary>The changes that are sent again. They are not shown, because the confirmed documents still contain them.</summary>
    public IReadOnlyDictionary<long, Change> Resent => _resent;

    /// <summary>The number of those that had been applied.</summary>
    public int LostCount { get; private set; }

    public IReadOnlyList<Change> From(long id) => file.KeptChanges(id, long.MaxValue);

    /// <summary>A kept change as it will be after a write.</summary>
    public Change? After(BucketWrite write, long id) =>
        write.Kept.TryGetValue(id, out var written) ? written?.Change : file.KeptChanges(id, id).SingleOrDefault();

    /// <summary>A kept change with other content, and the same age.</summary>
    public KeptChange Corrected(Change change) => KeptChange.Of(change, _sizes[change.Id].Age);

    public void Store(long id, KeptChange? kept)
    {
        if (_sizes.Remove(id, out var old)) _bytes -= old.Bytes;
        if (_resent.Remove(id, out var sent) && !KeptChange.IsRefusal(sent)) LostCount--;
        if (kept is null) return;

        _sizes.Add(id, (kept.Age, kept.Bytes));
        _bytes += kept.Bytes;
        if (!kept.IsResent) return;

        _resent.Add(id, kept.Change!);
        if (!KeptChange.IsRefusal(kept.Change!)) LostCount++;
    }

    /// <summary>Drops the oldest changes beyond the limits. The caller has just learned that the cluster still has them.</summary>
    public void DropOldest(BucketWrite write)
    {
        var bytes = _bytes + write.Kept.Where(row => !_sizes.ContainsKey(row.Key)).Sum(row => row.Value?.Bytes ?? 0);
        List<long> dropped = [];
        foreach (var (id, size) in _sizes)
        {
            if (bytes <= rules.KeptBytesMax && write.State.Age - size.Age < rules.KeepChangesFor) break;

            bytes -= size.Bytes;
            dropped.Add(id);
        }

        // A damaged change goes together with the next one.
        if (dropped is [] || After(write, dropped[^1]) is not { } last) return;

        write.State = write.State with { LastDropped = last.Place() };
        foreach (var id in dropped) write.Kept[id] = null;
    }
}
