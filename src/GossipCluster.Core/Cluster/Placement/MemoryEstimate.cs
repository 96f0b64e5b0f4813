using System.Collections.Immutable;
using System.Globalization;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>How full each member of a ring is when all data has moved.</summary>
/// <param name="Nodes">The members by name. Empty if no node has reported its memory.</param>
public sealed record MemoryEstimate(ImmutableArray<NodeMemory> Nodes)
{
    /// <summary>Data fits up to this share of a node's memory. Writes are refused from 75 % on, and the rest is for the error.</summary>
    public const int FitsPercentMax = 70;

    private const int NamedMax = 5;

    /// <summary>The members that the data fills, the fullest first.</summary>
    public IEnumerable<NodeMemory> Filled => Nodes.Where(node => node.IsFilled).OrderByDescending(node => node.PercentAfter);

    /// <summary>Names the members whose memory or disk the data fills, as the end of a sentence; null if the data fits.</summary>
    public string? Shortage
    {
        get
        {
            var inMemory = Filled.Select(TextOf).ToList();
            if (inMemory.Count > 0)
                return $"the data would fill {Name(inMemory)}, and a node should stay within {FitsPercentMax} % of its memory";

            var onDisk = Nodes.Where(node => node.IsDiskFilled).Select(DiskTextOf).ToList();
            return onDisk.Count > 0 ? $"the data would fill the disk of {Name(onDisk)}" : null;
        }
    }

    private static string Name(List<string> nodes) =>
        string.Join(", ", nodes.Take(NamedMax)) + (nodes.Count > NamedMax ? $" and {nodes.Count - NamedMax} more" : string.Empty);

    private static string DiskTextOf(NodeMemory node)
    {
        var assumption = node.IsAssumed ? ", if it has as much room as the others" : string.Empty;
        var missingMiB = ((node.IncomingDiskBytes - node.DiskRoomBytes) >> 20) + 1;
        return string.Create(CultureInfo.InvariantCulture, $"{node.Name} ({missingMiB} MiB are missing{assumption})");
    }

    private static string TextOf(NodeMemory node)
    {
        var assumption = node.IsAssumed ? ", if it has as much memory as the others" : string.Empty;
        return string.Create(CultureInfo.InvariantCulture, $"{node.Name} ({node.PercentAfter} %{assumption})");
    }
}

/// <summary>The memory of one member, now and when all data has moved.</summary>
/// <param name="Name">The member.</param>
/// <param name="LimitBytes">The memory that it may use.</param>
/// <param name="UsedBytes">What it uses now; null if it has not reported that.</param>
/// <param name="AfterBytes">What it uses afterwards.</param>
/// <param name="IncomingBytes">What it has to receive until then.</param>
public sealed record NodeMemory(NodeName Name, long LimitBytes, long? UsedBytes, long AfterBytes, long IncomingBytes)
{
    // A node that is full for other reasons is no fuller with a two-hundredth of its memory.
    private const int NegligiblePart = 200;

    /// <inheritdoc cref="MemoryReport.DiskRoomBytes"/>
    public long? DiskRoomBytes { get; init; }

    /// <summary>The space on its disk that the incoming data takes; 0 without <see cref="DiskRoomBytes"/>.</summary>
    public long IncomingDiskBytes { get; init; }

    /// <summary>True if it receives data, and has too little disk space for it.</summary>
    public bool IsDiskFilled => IncomingDiskBytes > DiskRoomBytes;

    /// <summary>True for a node without a report. It is assumed to have the memory of the member with the nearest weight.</summary>
    public bool IsAssumed => UsedBytes is null;

    /// <summary><see cref="AfterBytes"/> as a share of the limit, rounded up. It can be above 100.</summary>
    public long PercentAfter => (long)Math.Ceiling(100.0 * AfterBytes / LimitBytes);

    /// <summary>True if it receives data, and has too little memory for it.</summary>
    public bool IsFilled => IncomingBytes > LimitBytes / NegligiblePart && PercentAfter > MemoryEstimate.FitsPercentMax;
}
