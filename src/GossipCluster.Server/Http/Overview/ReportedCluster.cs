using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Nodes;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Turns the reports of the nodes into the snapshot on which the checks of <c>gossip doctor</c> work.</summary>
/// <remarks>A report is cheap, and has only the facts that findings with a headline need. The other checks find nothing in it.</remarks>
internal static class ReportedCluster
{
    public static ClusterSnapshot SnapshotOf(IReadOnlyList<NodeOverview> nodes, Ring ring, IReadOnlyList<TypeAnswer> types)
    {
        var members = nodes.Where(node => !node.HasLeft).Select(MemberOf).ToArray();
        var n = types.Select(type => type.NVal).DefaultIfEmpty().Max();
        var partitions = ring.Members.IsEmpty ? [] : Enumerable.Range(0, ring.PartitionCount);
        return new ClusterSnapshot([.. nodes.Select(node => SnapshotOf(node, members))], [.. types])
        {
            Primaries = [.. partitions.Select(partition => PrimariesOf(ring.PreferenceList(partition), n))],
        };
    }

    private static string[] PrimariesOf(PreferenceList list, int n) =>
        [.. list.Regions.SelectMany(region => region.Take(n)).Select(node => node.Text)];

    private static Member MemberOf(NodeOverview node) => new(node.Name) { Version = node.Version, Capabilities = [.. node.Capabilities] };

    private static NodeSnapshot SnapshotOf(NodeOverview node, Member[] members)
    {
        var snapshot = new NodeSnapshot(node.Name, IsMember: !node.HasLeft)
        {
            Region = node.Region,
            Zone = node.Zone ?? string.Empty,
            Member = MemberOf(node),
        };
        if (node.Report is not { } report) return snapshot;

        var reached = report.Reaches.ToHashSet(StringComparer.Ordinal);
        var peers = members.Where(member => member.Name != node.Name);
        return snapshot with
        {
            Self = SelfOf(report),
            Peers = [.. peers.Select(peer => reached.Contains(peer.Name) ? peer : Unreachable(peer, report))],
            Replicas = ReplicasOf(report),
            Service = ServiceOf(report),
        };
    }

    private static Member Unreachable(Member peer, NodeReport report)
    {
        var plan = report.Removals?.FirstOrDefault(plan => plan.Node == peer.Name);
        return peer with { Reachable = false, Removal = plan is null ? null : new RemovalAnswer(plan.DueInMs, plan.HeldBy, plan.Sentence) };
    }

    private static SelfAnswer SelfOf(NodeReport report) => new()
    {
        Node = report.Node,
        Ready = report.NotReady is null,
        LastBackup = report.LastBackup,
        ExpectedBackup = report.ExpectedBackup,
        Disk = new DiskStatus(
            string.Empty, report.DiskRefusesWrites ? "It refuses writes." : string.Empty, report.Disk?.LimitBytes - report.Disk?.UsedBytes,
            report.Disk?.LimitBytes),
        MemoryPercent = report.Memory is { IsShort: true } memory ? (int)Math.Ceiling(100.0 * memory.UsedBytes / memory.LimitBytes) : 0,
    };

    private static ReplicasSnapshot ReplicasOf(NodeReport report) => new()
    {
        Unsynced = report.Receiving.Count,
        NonVoters = [.. report.NonVoters.Select(replica => (replica.NVal, replica.Partition))],
        Regions =
        [
            .. from lag in report.Regions ?? []
               select new RegionPair(lag.From, lag.Region, lag.Reachable, lag.ChangesBehind, lag.SecondsBehind, lag.BytesPerSecond),
        ],
    };

    private static ServiceAnswer ServiceOf(NodeReport report) => new()
    {
        Stalled = report.Stalled,
        MemoryIsFull = report.MemoryIsFull,
        SlowWriteMs = report.SlowWriteMs,
        RecentErrors = report.RecentErrors,
        Traffic = report.Traffic is [.., var last] ? [new(last.ReadsPerSecond, last.WritesPerSecond, last.ErrorsPerSecond)] : [],
    };
}
