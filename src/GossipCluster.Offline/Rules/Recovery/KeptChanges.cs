namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>The finished changes that a restored cluster may need again. Their content stays in the file until then.</summary>
internal sealed class KeptChanges(IBucketFile file, DeviceRules rules)
{
    private readonly SortedDictionary<long, (TimeSpan Age, long Bytes)> _sizes = [];
    private readonly SortedDictionary<long, Change> _resent = [];
    private long _bytes;

    // The documents of each change. They are loaded when a document first leaves the device.
    private Dictionary<long, string[]>? _keys;

    public IReadOnlyCollection<long> Ids => _sizes.Keys;

    /// <summary>The changes that are sent again. They are not shown, because the confirmed documents still contain them.</summary>
    public IReadOnlyDictionary<long, Change> Resent => _resent;

    /// <summary>The number of those that had been applied.</summary>
    public int LostCount { get; private set; }

    public IReadOnlyList<Change> From(long id) => file.KeptChanges(id, long.MaxValue);

    /// <summary>A kept change as it will be after a write.</summary>
    public Change? After(BucketWrite write, long id) =>
        write.Kept.TryGetValue(id, out var written) ? written?.Change : file.KeptChanges(id, id).SingleOrDefault();

    /// <summary>The kept changes that work on one of these documents, as they will be after a write.</summary>
    public List<Change> On(HashSet<string> keys, BucketWrite write)
    {
        _keys ??= From(0).ToDictionary(change => change.Id, change => change.Keys().ToArray());
        var ids = _keys.Where(row => Array.Exists(row.Value, keys.Contains)).Select(row => row.Key).Union(write.Kept.Keys);
        return [.. ids.Select(id => After(write, id)).OfType<Change>().Where(change => keys.Overlaps(change.Keys()))];
    }

    /// <summary>Gives a kept change other content. Its age stays.</summary>
    public void Correct(Change change, BucketWrite write)
    {
        var age = write.Kept.GetValueOrDefault(change.Id)?.Age ?? _sizes[change.Id].Age;
        write.Kept[change.Id] = KeptChange.Of(change, age);
    }

    public void Store(long id, KeptChange? kept)
    {
        if (_sizes.Remove(id, out var old)) _bytes -= old.Bytes;
        if (_resent.Remove(id, out var sent) && !KeptChange.IsRefusal(sent)) LostCount--;
        _keys?.Remove(id);
        if (kept is null) return;

        _keys?.Add(id, [.. kept.Change!.Keys()]);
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
