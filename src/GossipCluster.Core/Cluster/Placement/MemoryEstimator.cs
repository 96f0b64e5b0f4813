using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>Estimates how full each node is after a change of the ring, from the reports of the nodes.</summary>
/// <remarks>
/// A node needs its fixed memory, and the size of each partition of which it is a primary. So weights, zones, regions and n_vals count
/// exactly as they do for placement, and a large partition counts with its own size. Immutable and pure.
/// <para>
/// An estimate from the weights alone would miss a large atomic bucket. A removal that fills the other nodes turns the loss of one copy
/// into the loss of all writes, so an automatic removal waits until the data fits. Meanwhile, the keys of the dead node have one copy
/// fewer. Each report takes about 8 bytes for each replica.
/// </para>
/// </remarks>
public sealed class MemoryEstimator
{
    // A node keeps evictable keys only up to this share of its memory.
    private const double EvictsAbove = 0.6;

    // A node still uses the buffers of a transfer after its end. A small transfer fits into the buffers that it has anyway.
    private const long TransferBuffersBytesMax = 16 << 20;
    private const long SmallTransferBytes = 1 << 20;

    // A file also has half-empty pages, and old values that wait for their deletion.
    private const double DiskBytesPerByte = 1.5;

    private readonly Ring _ring;
    private readonly IReadOnlyDictionary<NodeName, MemoryReport> _reports;
    private readonly Dictionary<(NodeName Node, int N, int Partition), ReplicaSize> _held = [];
    private readonly ImmutableArray<ReplicaSize> _partitions;

    /// <summary>Finds the size of each partition. O(Q) for each n_val, and O(1) for each reported replica.</summary>
    /// <param name="ring">The present ring.</param>
    /// <param name="reports">The last report of each node that has sent one.</param>
    /// <param name="isReachable">False for a node whose report may be old.</param>
    public MemoryEstimator(Ring ring, IReadOnlyDictionary<NodeName, MemoryReport> reports, Func<NodeName, bool> isReachable)
    {
        ArgumentNullException.ThrowIfNull(ring);
        ArgumentNullException.ThrowIfNull(reports);
        _ring = ring;
        _reports = reports;
        foreach (var (node, report) in reports)
        {
            foreach (var replica in report.Replicas) _held[(node, replica.N, replica.Partition)] = replica;
        }

        var copies = _held.Select(held => new Copy(held.Value, IsCurrent: ring.Contains(held.Key.Node) && isReachable(held.Key.Node)));
        _partitions = [.. copies.GroupBy(copy => copy.Size.N).SelectMany(ofN => SizesOf(ofN, ring.PartitionCount))];
    }

    /// <summary>The estimate for a ring with the same partitions. For the present ring, it shows the end of the moves that run.</summary>
    public MemoryEstimate After(Ring after)
    {
        ArgumentNullException.ThrowIfNull(after);
        if (_reports.Count == 0) return new MemoryEstimate([]);

        var loads = after.Members.ToDictionary(member => member.Name, _ => new Load());
        var onlyRemoves = after.Members.All(member => _ring.Find(member.Name) == member);
        foreach (var size in _partitions)
        {
            var had = _ring.PreferenceList(size.Partition).Primaries(size.N);

            // A list costs O(m log m). Removing other members than its primaries does not change them.
            var has = onlyRemoves && AreAllIn(had, loads) ? had : after.PreferenceList(size.Partition).Primaries(size.N);
            foreach (var node in has) loads[node].Add(size, IncomingOf(node, size, wasPrimary: had.Contains(node)));
        }

        return new MemoryEstimate([.. after.Members.Select(member => MemoryOf(member, loads[member.Name]))]);
    }

    /// <summary>The size of each partition under one n_val. One that no node has reported is assumed to have the mean size.</summary>
    private static IEnumerable<ReplicaSize> SizesOf(IGrouping<int, Copy> copies, int partitionCount)
    {
        var byPartition = copies.ToLookup(copy => copy.Size.Partition);
        var known = byPartition.Where(ofOne => ofOne.Any(copy => copy.Size.IsComplete)).ToDictionary(ofOne => ofOne.Key, LargestOf);
        var count = Math.Max(1, known.Count);
        var meanBytes = known.Values.Sum(size => size.Bytes) / count;
        var meanEvictable = known.Values.Sum(size => size.EvictableBytes) / count;
        var meanOnDisk = known.Values.Sum(size => size.DiskBytes) / count;
        for (var partition = 0; partition < partitionCount; partition++)
        {
            var mean = new ReplicaSize(copies.Key, partition, IsComplete: false, meanBytes, meanEvictable) { DiskBytes = meanOnDisk };
            yield return known.TryGetValue(partition, out var size)
                ? size
                : byPartition[partition].Select(copy => copy.Size).Append(mean).MaxBy(part => part.AllBytes);
        }
    }

    /// <summary>A full node may lack keys, so the largest copy counts. An old report may have keys that are deleted by now.</summary>
    private static ReplicaSize LargestOf(IEnumerable<Copy> copies)
    {
        var all = copies.ToList();
        var hasCurrent = all.Exists(copy => copy is { IsCurrent: true, Size.IsComplete: true });
        return all.Where(copy => copy.IsCurrent || !hasCurrent).Select(copy => copy.Size).MaxBy(size => size.AllBytes);
    }

    private static bool AreAllIn(ReadOnlySpan<NodeName> nodes, Dictionary<NodeName, Load> loads)
    {
        foreach (var node in nodes)
        {
            if (!loads.ContainsKey(node)) return false;
        }

        return true;
    }

    /// <summary>The part of a partition that a node has to receive.</summary>
    private ReplicaSize IncomingOf(NodeName node, ReplicaSize size, bool wasPrimary)
    {
        // The last report of a node that has left shows what it has handed off since.
        if (!_ring.Contains(node)) return size;
        if (!_held.TryGetValue((node, size.N, size.Partition), out var own)) return wasPrimary ? default : size;
        if (wasPrimary && own.IsComplete) return default;
        return size with { Bytes = Math.Max(0, size.Bytes - own.Bytes), DiskBytes = Math.Max(0, size.DiskBytes - own.DiskBytes) };
    }

    private NodeMemory MemoryOf(RingMember member, Load load)
    {
        var own = _reports.GetValueOrDefault(member.Name);
        var report = own ?? MostAlike(member);
        var usesDisk = report.DiskRoomBytes is not null;
        var allIncoming = load.IncomingBytes + load.IncomingDiskBytes;
        var buffers = allIncoming > SmallTransferBytes ? Math.Min(allIncoming, TransferBuffersBytesMax) : 0;
        var all = report.FixedBytes + buffers + load.Bytes + (usesDisk ? 0 : load.DiskBytes);
        var needed = all - load.EvictableBytes;
        var kept = Math.Min(all, (long)(EvictsAbove * report.LimitBytes));
        var incoming = usesDisk ? load.IncomingBytes : allIncoming;
        return new NodeMemory(member.Name, report.LimitBytes, own?.UsedBytes, Math.Max(needed, kept), incoming)
        {
            DiskRoomBytes = report.DiskRoomBytes,
            IncomingDiskBytes = usesDisk ? (long)(DiskBytesPerByte * allIncoming) : 0,
        };
    }

    /// <summary>Operators give nodes of one size the same weight. Of several such nodes, the smallest is the safe guess.</summary>
    private MemoryReport MostAlike(RingMember member) => _reports
        .OrderBy(report => _ring.Find(report.Key) is { } other ? Math.Abs(other.Weight - member.Weight) : int.MaxValue)
        .ThenBy(report => report.Value.LimitBytes)
        .ThenBy(report => report.Key)
        .First().Value;

    private readonly record struct Copy(ReplicaSize Size, bool IsCurrent);

    /// <summary>The sums over the partitions of one member.</summary>
    private sealed class Load
    {
        public long Bytes { get; private set; }

        public long EvictableBytes { get; private set; }

        public long IncomingBytes { get; private set; }

        public long DiskBytes { get; private set; }

        public long IncomingDiskBytes { get; private set; }

        public void Add(ReplicaSize size, ReplicaSize incoming)
        {
            Bytes += size.Bytes;
            EvictableBytes += size.EvictableBytes;
            DiskBytes += size.DiskBytes;
            IncomingBytes += incoming.Bytes;
            IncomingDiskBytes += incoming.DiskBytes;
        }
    }
}
