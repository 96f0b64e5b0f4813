using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>Gives a replica the items of its cold keys: from the cache, by a load that other work need not wait for, or at once.</summary>
/// <remarks>
/// Requests, copies, syncs and walks load what they need. Any other code reads a cold key like one in memory, and then blocks its shard
/// unless the row is in the cache. A read never changes the table of keys.
/// </remarks>
public sealed class ColdRows
{
    private readonly IRowFile? _file;
    private readonly Dictionary<long, RowLoad> _warming = [];

    internal ColdRows(ReplicaTable table, IRowFile? file, ColdRules rules, long rowBytesMax)
    {
        Table = table;
        _file = file;
        Rules = rules;
        RowBytesMin = rules.RowBytesMin;
        RowBytesMax = rowBytesMax;
    }

    internal ReplicaTable Table { get; }

    internal ColdRules Rules { get; }

    /// <summary>A shard replaces it by the one that all its replicas share.</summary>
    internal RowCache Cache { get; set; } = new();

    /// <summary>Null while the replica is in no shard. Loads then block.</summary>
    internal IRowLoader? Loader { get; set; }

    /// <summary>Is told of each row that is missing or damaged.</summary>
    internal Action<Key, Stub>? Lost { get; set; }

    /// <summary>The highest row that the replica's snapshot has named at the start; 0 if there is none.</summary>
    internal long HighestStored { get; set; }

    internal RowCounts Counts { get; set; } = new();

    /// <summary>A cold key is smaller than this, so it is read in one step.</summary>
    internal long RowBytesMax { get; }

    private int RowBytesMin { get; }

    /// <summary>True if the items of an entry can be read without the disk.</summary>
    public bool IsReady(in KeyEntry entry) => entry.Stub is not { } stub || Cached(stub) is not null;

    /// <summary>Returns the items of an entry, with the names of dots at the end of the call; null if the disk has failed.</summary>
    public Sliced<ItemTree?> Load(in KeyEntry entry, Slicer slicer) => IsReady(entry) ? (ItemTree?)entry.Value : LoadRow(entry, slicer);

    /// <summary>For work that cannot pause and tries again later: begins to bring the first rows of some entries into the cache.</summary>
    /// <returns>True if the first entry is ready.</returns>
    public bool TryWarm(IEnumerable<KeyEntry> upcoming)
    {
        var first = upcoming.FirstOrDefault();
        if (!IsReady(first) && !IsWarming(first)) Warm(RowsAhead.GroupOf(upcoming.Where(entry => !IsReady(entry) && !IsWarming(entry))));
        return IsReady(first);
    }

    /// <summary>True if a key of this size is worth a row, and is still read in one step.</summary>
    internal bool Fits(int itemBytes) => itemBytes >= RowBytesMin && itemBytes < RowBytesMax;

    /// <summary>Brings a row into the cache. The action runs when the load has ended, also if it has failed, and perhaps at once.</summary>
    /// <remarks>The actions for one row run in the order of the calls.</remarks>
    internal void WhenLoaded(in KeyEntry entry, Action then)
    {
        Counts.Waits++;
        var load = _warming.GetValueOrDefault(entry.Stub!.Value.Row) ?? Warm([entry]);
        if (load.HasEnded) then();
        else load.Then += _ => then();
    }

    /// <inheritdoc cref="KeyEntry.Value"/>
    internal ItemTree Read(Key key, Stub stub)
    {
        if (Cached(stub) is { } cached) return cached;

        Counts.Blocked++;
        Counts.Reads++;
        var read = ReadNow(stub.Row);
        return Keep(key, stub, read) ?? throw new RowUnavailableException(key) { IsLost = read.IsLost || !read.Bytes.IsEmpty };
    }

    /// <summary>Begins to read the rows of cold entries. If nobody can wait for that, it blocks.</summary>
    internal RowLoad Begin(List<KeyEntry> entries, bool canWait, Action<RowLoad>? then = null)
    {
        var load = new RowLoad(entries) { Then = then };
        Counts.Reads += entries.Count;
        if (canWait && Loader is { } loader) loader.Begin(load);
        else load.End(Array.ConvertAll(load.Numbers, ReadNow));
        return load;
    }

    /// <summary>Null if the read has failed, or if the row is lost.</summary>
    internal ItemTree? Decode(Key key, Stub stub, RowRead read, ReplicaTable names)
    {
        if (RowCodec.Read(read.Bytes, stub.Row, key, names) is { } items) return items;

        Counts.Failed++;
        if (read.IsLost || !read.Bytes.IsEmpty)
        {
            Counts.Lost++;
            Lost?.Invoke(key, stub);
        }

        return Rules.Unreadable;
    }

    internal ItemTree? Cached(Stub stub) => Cache.Find(stub.Row, Rules.NamesOf(Table));

    internal void AddToCache(Stub stub, ItemTree items) => Cache.Add(stub.Row, Rules.NamesOf(Table), items);

    private bool IsWarming(in KeyEntry entry) => _warming.ContainsKey(entry.Stub!.Value.Row);

    private RowRead ReadNow(long number) => _file?.Read(number) ?? default;

    private async Sliced<ItemTree?> LoadRow(KeyEntry entry, Slicer slicer)
    {
        var load = Begin([entry], slicer.CanWait);
        await slicer.WaitFor(load);
        return Keep(entry.Key, entry.Stub!.Value, load.Reads![0]);
    }

    private RowLoad Warm(List<KeyEntry> entries)
    {
        var load = Begin(entries, canWait: true, Warmed);
        foreach (var number in load.HasEnded ? [] : load.Numbers) _warming[number] = load;
        return load;
    }

    private void Warmed(RowLoad load)
    {
        foreach (var (entry, read) in load.Entries.Zip(load.Reads!))
        {
            _warming.Remove(entry.Stub!.Value.Row);
            Keep(entry.Key, entry.Stub.Value, read);
        }
    }

    private ItemTree? Keep(Key key, Stub stub, RowRead read)
    {
        var items = Decode(key, stub, read, Table);
        if (items is { } found) AddToCache(stub, found);
        return items;
    }
}
