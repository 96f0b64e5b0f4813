using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Doctor;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Cluster;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Telemetry;
using GossipCluster.Node.Testing;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Collects a report from every node and says what they mean together.</summary>
internal sealed class OverviewEndpoints(
    ICluster cluster, IStore store, IRepairs repairs, TrafficHistory traffic, MemoryRoom memory, NodeUsage usage, MemberReader members,
    RequestProfile profile, TimeProvider clock, DevFileWatcher? dev = null)
{
    // Under load, some changes are always on their way.
    private static readonly TimeSpan InTransit = TimeSpan.FromSeconds(1.5);

    // Shorter than other nodes wait for the report, so that they learn about a shard that hangs.
    private static readonly TimeSpan ShardTimeout = TimeSpan.FromSeconds(1.5);

    // The speed of repairs is measured between two overviews that are this far apart.
    private static readonly TimeSpan SpeedIntervalMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SpeedIntervalMax = TimeSpan.FromMinutes(1);
    private static readonly Refusal BadHistory = Refusal.BadParameter($"'history' must be 1 to {TrafficHistory.SecondsMax} seconds.");

    private volatile Earlier _earlier = new([], 0);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapRead("/overview", OverviewAsync).DisableHttpMetrics();
        routes.MapRead("/report", ReportAsync).DisableHttpMetrics();
    }

    /// <summary>Show the state of the whole cluster</summary>
    /// <remarks>
    /// Says in sentences whether requests are served and what is wrong, with the report of each node. `health` is `healthy`, `at-risk` or
    /// `failing`. `state` says only whether requests are served. `history` is the number of seconds of traffic to include.
    /// </remarks>
    internal async Task<IResult> OverviewAsync(HttpContext http, int history = TrafficHistory.IntervalSeconds)
    {
        if (history is < 1 or > TrafficHistory.SecondsMax) return BadHistory;
        var state = cluster.State;
        if (state.Nodes.IsEmpty) return Refusal.Unavailable("This node is starting and does not know the other nodes yet.");
        var answers = await Task.WhenAll(state.Nodes.Where(node => node.Standing != RingStanding.Left || node.IsReachable).Select(async node =>
        {
            var name = node.Member.Name;
            var report = name == state.Self ? await OwnReportAsync(history, http.RequestAborted) : await members.GetAsync<NodeReport>(node, $"/cluster/report?history={history}", http);
            return new NodeOverview(name.Text, report?.Node == name.Text ? report : null)
            {
                HasLeft = node.Standing == RingStanding.Left,
                Version = node.Facts?.Version,
                Capabilities = [.. node.Facts?.Capabilities.ToNames() ?? []],
                Zone = string.IsNullOrEmpty(node.Member.Zone) ? null : node.Member.Zone,
                Region = string.IsNullOrEmpty(node.Member.Region) ? null : node.Member.Region,
            };
        }));

        var earlier = _earlier;
        var elapsed = clock.GetElapsedTime(earlier.At);
        var nodes = NodeOverview.Compare(answers, elapsed < SpeedIntervalMax ? earlier.Nodes : [], elapsed);
        if (elapsed >= SpeedIntervalMin) _earlier = new(nodes, clock.GetTimestamp());
        var verdict = Verdict.Of(nodes, state.Ring, [.. store.Schema.Types.Where(type => !type.Properties.Retired).Select(TypeOf)]);
        return Answer.Json(new
        {
            verdict.State,
            verdict.Health,
            verdict.Risk,
            verdict.Statements,
            Node = state.Self.Text,
            RingVersion = ClusterEndpoints.VersionOf(state.Ring.Version),
            state.NVals,
            DevDashboard = dev?.Dashboard,
            Nodes = nodes,
        });
    }

    /// <summary>Show this node's part of the overview</summary>
    /// <remarks>Which nodes it reaches, which changes they lack, and its traffic in the last `history` seconds, up to an hour.</remarks>
    internal async Task<IResult> ReportAsync(HttpContext http, int history = TrafficHistory.IntervalSeconds) =>
        history is < 1 or > TrafficHistory.SecondsMax ? BadHistory : Answer.Json(await OwnReportAsync(history, http.RequestAborted));

    private TypeAnswer TypeOf(BucketType type) => new(type.Name, TypeJson.Of(type.DataType).Name, type.N)
    {
        Regions = type.Properties.WaitsForRegions ? "all" : null,
        Home = cluster.HomeOf(type.Name),
    };

    private async Task<NodeReport> OwnReportAsync(int history, CancellationToken cancel)
    {
        var (status, disk) = (store.Status, usage.DiskAsync(cancel));
        var entropy = status.IsReady ? await EntropyAsync(cancel) : null;
        var replicas = entropy?.Replicas ?? [];
        return new NodeReport(cluster.State.Self.Text)
        {
            Now = clock.GetUtcNow().ToUnixTimeSeconds(),
            NotReady = status.IsReady ? null : status.RecoveryProgress,
            Stalled = status.IsReady && entropy is null,
            DiskRefusesWrites = status.DiskTrouble.Length > 0,
            MemoryIsFull = !memory.Has(0),
            Reaches = [.. status.Reachable],
            Lags =
            [
                .. from replica in replicas
                   from peer in replica.Peers
                   where peer.DotsLacking > 0 && (peer.OldestAge >= InTransit || !peer.IsReachable)
                   select new Lag(peer.Node, replica.N, replica.Partition, peer.DotsLacking),
            ],
            Receiving = [.. replicas.Where(replica => replica is { IsPrimary: true, HasSynced: false }).Select(replica => replica.Partition).Distinct()],
            HandingOff = replicas.Count(replica => !replica.IsPrimary),
            Traffic = traffic.Last(history),
            UptimeSeconds = usage.UptimeSeconds,
            Keys = entropy?.Replicas.Sum(replica => (long)replica.Keys),
            Memory = NodeUsage.Memory(),
            Disk = await disk,
            Regions = RegionReport.Of(entropy),
            Removals = PlannedRemoval.AllOf(cluster.State),
            LastBackup = LastBackupEndpoints.Describe(cluster.State, clock.GetUtcNow()),
            ExpectedBackup = LastBackupEndpoints.DescribeExpected(cluster.State, clock.GetUtcNow()),
            NonVoters =
            [
                .. from replica in replicas
                   where replica is { IsPrimary: true, IsVoter: false }
                   select new NonVoter(replica.N, replica.Partition),
            ],
            SlowWriteMs = traffic.Disk.SlowWriteMs,
            RecentErrors = traffic.RecentErrors,
            UsesDecisions = profile.Features.HasDecisions,
            UsesLimits = profile.Features.HasLimits,
        };
    }

    private async Task<NodeEntropy?> EntropyAsync(CancellationToken cancel)
    {
        try
        {
            return await repairs.EntropyAsync(CancellationToken.None).AsTask().WaitAsync(ShardTimeout, clock, cancel);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private sealed record Earlier(NodeOverview[] Nodes, long At);
}
