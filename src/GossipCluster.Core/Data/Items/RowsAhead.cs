using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>Loads the rows for a walk over many keys, a small group at a time. They do not enter the cache.</summary>
/// <param name="cold">The rows of the replica.</param>
/// <param name="names">The names that the dots get; null for those of the replica when the items are taken.</param>
public sealed class RowsAhead(ColdRows cold, ReplicaTable? names = null)
{
    private const int GroupCountMax = 64;
    private const int GroupBytesMax = 256 << 10;

    private Queue<KeyEntry>? _upcoming;
    private RowLoad? _load;

    /// <summary>True while a load that <see cref="Begin"/> has started is on its way.</summary>
    internal bool IsLoading => _load is { HasEnded: false };

    /// <summary>Names the entries that the walk will ask for, in their order. It may skip some.</summary>
    public void Plan(IEnumerable<KeyEntry> upcoming) => _upcoming = new Queue<KeyEntry>(upcoming.Where(entry => entry.IsCold));

    /// <summary>Returns the items of an entry; null if the disk has failed.</summary>
    public Sliced<ItemTree?> ItemsOf(in KeyEntry entry, Slicer slicer) => Has(entry) ? Take(entry) : LoadAndTake(entry, slicer);

    /// <summary>True if <see cref="Take"/> needs no load.</summary>
    public bool Has(in KeyEntry entry) => entry.Stub is not { } stub || PlaceOf(stub) >= 0;

    /// <summary>The items of an entry that it <see cref="Has"/>; null if the disk has failed.</summary>
    public ItemTree? Take(in KeyEntry entry) =>
        entry.Stub is { } stub ? cold.Decode(entry.Key, stub, _load!.Reads![PlaceOf(stub)], names ?? cold.Table) : entry.Value;

    /// <summary>Loads a cold entry, and the next ones of the plan. They replace the loaded ones.</summary>
    public async Sliced Load(KeyEntry first, Slicer slicer)
    {
        Begin(first, slicer.CanWait);
        await slicer.WaitFor(_load!);
    }

    /// <summary>As many of the first entries as one load takes. They must be cold.</summary>
    internal static List<KeyEntry> GroupOf(IEnumerable<KeyEntry> entries)
    {
        List<KeyEntry> group = [];
        var bytes = 0;
        foreach (var entry in entries)
        {
            bytes += entry.ByteCount;
            if (group.Count == GroupCountMax || (group.Count > 0 && bytes > GroupBytesMax)) break;
            group.Add(entry);
        }

        return group;
    }

    /// <summary>Like <see cref="Load"/>, for a walk that tries again later.</summary>
    internal void Begin(KeyEntry first, bool canWait = true)
    {
        var row = first.Stub!.Value.Row;
        while (_upcoming?.TryDequeue(out var passed) == true && passed.Stub!.Value.Row != row)
        {
        }

        _load = cold.Begin(GroupOf((_upcoming ?? []).Prepend(first)), canWait);
    }

    private async Sliced<ItemTree?> LoadAndTake(KeyEntry entry, Slicer slicer)
    {
        await Load(entry, slicer);
        return Take(entry);
    }

    private int PlaceOf(Stub stub) =>
        _load is { HasEnded: true } load ? load.Entries.FindIndex(one => one.Stub!.Value.Row == stub.Row) : -1;
}
