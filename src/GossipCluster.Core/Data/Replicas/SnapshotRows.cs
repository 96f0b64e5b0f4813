using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The rows of one snapshot. Its new rows take effect when the snapshot is complete.</summary>
/// <param name="cooling">That of the replica.</param>
/// <param name="set">The number of the snapshot. The numbers of its new rows begin with it.</param>
/// <param name="isForDisk">Chooses the keys that shall become cold; null if none shall.</param>
internal sealed class SnapshotRows(Cooling cooling, long set, Func<Key, bool>? isForDisk)
{
    private const int IndexBits = 24;

    private long _next = set << IndexBits;

    /// <summary>All rows that the stubs of the snapshot name.</summary>
    public List<long> Needed { get; } = [];

    /// <summary>The keys that have got a row and are not cold yet, with their items at the moment of the snapshot.</summary>
    public Queue<(KeyEntry Entry, Stub Stub)> Written { get; } = new();

    /// <summary>The size of the chosen keys that must stay in memory.</summary>
    public long StayingBytes { get; private set; }

    public long Set => set;

    /// <summary>False if the snapshot writes no new rows.</summary>
    public bool Cools => isForDisk is not null;

    /// <summary>Rows of later snapshots have at least this number.</summary>
    public static long EndOf(long set) => (set + 1) << IndexBits;

    /// <summary>Gives a frozen key a row, and returns its stub; null if the key stays in memory.</summary>
    public Stub? TryAdd(KeyEntry entry, ReplicaTable names)
    {
        if (_next == EndOf(set) || isForDisk?.Invoke(entry.Key) != true) return null;
        if (cooling.StubOf(entry, _next, names) is not { } stub)
        {
            StayingBytes += entry.ByteCount;
            return null;
        }

        _next++;
        Written.Enqueue((entry, stub));
        return stub;
    }
}
