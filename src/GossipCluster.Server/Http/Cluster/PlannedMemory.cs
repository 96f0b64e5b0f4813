using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>A <see cref="MemoryEstimate"/> as the HTTP API shows it.</summary>
/// <param name="Fits">False if the data fills a member.</param>
/// <param name="Warning">The same for people; null if the data fits.</param>
/// <param name="Nodes">The members afterwards.</param>
internal sealed record PlannedMemory(bool Fits, string? Warning, PlannedNodeMemory[] Nodes)
{
    /// <summary>Null if no node has reported its memory yet.</summary>
    public static PlannedMemory? Of(MemoryEstimate estimate)
    {
        if (estimate.Nodes.IsEmpty) return null;
        var what = estimate.Filled.Any() ? "memory" : "disk space";
        var warning = estimate.Shortage is { } shortage ? $"There is too little {what}: {shortage}. A full node refuses writes." : null;
        return new PlannedMemory(warning is null, warning, [.. estimate.Nodes.Select(PlannedNodeMemory.Of)]);
    }

    /// <summary>The warning about a change that was just made; null if the data fits.</summary>
    public static string? WarningOf(ClusterState before, Ring after) => Of(before.NewEstimator().After(after))?.Warning;

    /// <summary>The members whose removal would fill others. Those that the present ring fills are left out of the others.</summary>
    public static IEnumerable<TightRemoval> TightRemovalsOf(Ring ring, MemoryEstimator estimator)
    {
        var alreadyFilled = estimator.After(ring).Filled.Select(node => node.Name).ToHashSet();
        foreach (var member in ring.Members)
        {
            if (!ring.TryWithout(member.Name, out var after, out _)) continue;
            var filled = estimator.After(after).Filled.Where(node => !alreadyFilled.Contains(node.Name));
            if (filled.FirstOrDefault() is { } fullest) yield return new(member.Name.Text, fullest.Name.Text, fullest.PercentAfter);
        }
    }
}

/// <summary>One member in a <see cref="PlannedMemory"/>. See <see cref="NodeMemory"/>.</summary>
internal sealed record PlannedNodeMemory(
    string Name, long LimitBytes, long? UsedBytes, long AfterBytes, long AfterPercent, long IncomingBytes, bool Assumed, bool Filled)
{
    /// <summary>Null unless the member keeps values on disk.</summary>
    public PlannedDisk? Disk { get; init; }

    public static PlannedNodeMemory Of(NodeMemory node) => new(
        node.Name.Text, node.LimitBytes, node.UsedBytes, node.AfterBytes, node.PercentAfter, node.IncomingBytes, node.IsAssumed,
        node.IsFilled)
    {
        Disk = node.DiskRoomBytes is { } room ? new PlannedDisk(room, node.IncomingDiskBytes, node.IsDiskFilled) : null,
    };
}

/// <summary>The disk of one member in a <see cref="PlannedMemory"/>.</summary>
/// <param name="RoomBytes">The free space beyond its reserve.</param>
/// <param name="IncomingBytes">The space that the incoming data takes.</param>
/// <param name="Filled">True if that is more.</param>
internal sealed record PlannedDisk(long RoomBytes, long IncomingBytes, bool Filled);

/// <summary>A member for whose data the others have too little memory.</summary>
/// <param name="Node">The member.</param>
/// <param name="Fullest">The member that its removal fills most.</param>
/// <param name="AfterPercent">How full that one is afterwards.</param>
internal sealed record TightRemoval(string Node, string Fullest, long AfterPercent);
