using System.Globalization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using Microsoft.AspNetCore.Mvc;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Shows the members, the ring, and what a change would move. All answers come from what this node knows; no other node is contacted.</summary>
internal static class ClusterEndpoints
{
    public static void MapRing(this IEndpointRouteBuilder cluster)
    {
        cluster.MapRead("/members", Members);
        cluster.MapRead("/ring", ShowRing);
        cluster.MapRead("/ring/partitions/{partition:int:min(0)}", Partition);
        cluster.MapRead("/ring/plan", Plan);
        cluster.MapRead("/ring/memory", Memory);
        cluster.MapRegions();
    }

    /// <summary>The version of a ring. It is a hash and can only be compared for equality, so it is a string.</summary>
    public static string VersionOf(long version) => version.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The name of a standing in JSON.</summary>
    public static string NameOf(RingStanding standing) => standing == RingStanding.Left ? "left" : "member";

    /// <summary>List the members</summary>
    /// <remarks>
    /// The members of the ring and the nodes that have left it, as this node sees them. `reachable` says whether this node can connect to the member. `akka` is the state in
    /// Akka.Cluster, on which the data does not depend. With `remove-dead-after`, `removal` says when the cluster removes an unreachable
    /// member, or which guard holds that back. A node with a `tag` also answers below `/cluster/nodes/NAME` of this node.
    /// </remarks>
    internal static IResult Members(ICluster cluster, [FromServices] IRelay? relay)
    {
        var state = cluster.State;
        return Answer.Json(new { Node = state.Self.Text, RingVersion = VersionOf(state.Ring.Version), Members = Nodes(RingStanding.Member), Left = Nodes(RingStanding.Left) });

        IEnumerable<object> Nodes(RingStanding standing) =>
            state.Nodes.Where(node => node.Standing == standing).Select(node => Describe(node, state.Self, TagOf(node)));

        string? TagOf(NodeState node) =>
            relay is not null && node.Facts is not null ? NodeTag.Of(cluster.Id, node.Member.Name.Text) : null;
    }

    /// <summary>Show the ring</summary>
    /// <remarks>The number of partitions, the ring version, and for each member and each n_val in use the number of partitions of which it is a primary. With `primaries=true`, also the primaries of each partition.</remarks>
    internal static IResult ShowRing(bool? primaries, ICluster cluster)
    {
        var state = cluster.State;
        var counts = state.NVals.Select(n => (N: n, Primary: RingPlan.PrimaryCounts(state.Ring, n))).ToArray();
        var places = Math.Max(1, counts.Sum(count => count.Primary.Sum()));
        return Answer.Json(new
        {
            Node = state.Self.Text,
            RingVersion = VersionOf(state.Ring.Version),
            Partitions = state.Ring.PartitionCount,
            state.NVals,
            Primaries = primaries == true ? PrimariesOf(state.Ring, state) : null,
            Members = state.Ring.Members.Select((member, index) => new
            {
                Name = member.Name.Text,
                member.Weight,
                member.Zone,
                Region = RegionOf(member),
                Primary = counts.ToDictionary(count => count.N, count => count.Primary[index]),
                Share = Math.Round((double)counts.Sum(count => count.Primary[index]) / places, 4),
            }),
        });
    }

    /// <summary>Show the nodes of a partition</summary>
    /// <remarks>All members in their order of preference for this partition, and its primaries for each n_val in use.</remarks>
    internal static IResult Partition(int partition, ICluster cluster)
    {
        var state = cluster.State;
        if (partition >= state.Ring.PartitionCount) return new Refusal(404, "unknown-partition", $"This cluster has the partitions 0 to {state.Ring.PartitionCount - 1}.");
        var list = state.Ring.PreferenceList(partition);
        return Answer.Json(new
        {
            Partition = partition,
            RingVersion = VersionOf(state.Ring.Version),
            Preference = list.Members.Select(node => node.Text),
            Primaries = state.NVals.ToDictionary(n => n, n => list.Primaries(n).ToArray().Select(node => node.Text)),
        });
    }

    /// <summary>Preview a change of the ring</summary>
    /// <remarks>
    /// Shows how much data a change would move, without making it. Set one of the parameters: `leave=NAME`, `leave_region=REGION`,
    /// `weight=NAME:W` or `join=NAME[:W[:ZONE]]`. `join` takes several nodes with commas between them. In a cluster with regions it also
    /// needs `region=REGION`, which may be a new one. `places` counts replicas: one for each partition, n_val and copy. `memory`
    /// estimates how full each member is afterwards. `risks` says why the removal of an unreachable node is unsafe.
    /// </remarks>
    internal static IResult Plan(
        string? leave, [FromQuery(Name = "leave_region")] string? leaveRegion, string? weight, string? join, string? region,
        bool? primaries, ICluster cluster)
    {
        var state = cluster.State;
        var planned = new PlannedRing(state);
        var refusal = (leave, leaveRegion, weight, join) switch
        {
            (not null, null, null, null) => planned.Leave(leave),
            (null, not null, null, null) => planned.LeaveRegion(leaveRegion),
            (null, null, not null, null) => planned.SetWeight(weight),
            (null, null, null, not null) => planned.Join(join.Split(','), region),
            _ => PlannedRing.BadPlan,
        };
        if (refusal is not null) return refusal;
        var after = planned.Ring;
        var plan = RingPlan.Of(state.Ring, after, state.NVals);
        return Answer.Json(new
        {
            RingVersion = VersionOf(state.Ring.Version),
            Members = after.Members.Select(member =>
                new { Name = member.Name.Text, member.Weight, member.Zone, Region = RegionOf(member) }),
            Primaries = primaries == true ? PrimariesOf(after, state) : null,
            Places = plan.PlaceCount,
            Moved = plan.MovedCount,
            MovedShare = Math.Round(plan.MovedShare, 4),
            Moves = plan.Moves.Select(move => new { From = Answer.OrNull(move.From?.Text), To = Answer.OrNull(move.To?.Text), Places = move.Count }),
            Memory = PlannedMemory.Of(state.NewEstimator().After(after)),
            Risks = planned.FindRisks(),
        });
    }

    /// <summary>Estimate the memory of the members</summary>
    /// <remarks>
    /// `memory` says how full each member is when the data that moves now has arrived. It is missing in the first seconds after a start.
    /// `tight_removals` lists the members for whose data the others have too little memory.
    /// </remarks>
    internal static IResult Memory(ICluster cluster)
    {
        var state = cluster.State;
        var estimator = state.NewEstimator();
        return Answer.Json(new
        {
            RingVersion = VersionOf(state.Ring.Version),
            Memory = PlannedMemory.Of(estimator.After(state.Ring)),
            TightRemovals = PlannedMemory.TightRemovalsOf(state.Ring, estimator).ToList(),
        });
    }

    /// <summary>The primaries of each partition for the greatest n_val in use. A smaller n_val uses the first of each region.</summary>
    private static IEnumerable<IEnumerable<string>> PrimariesOf(Ring ring, ClusterState state) => Enumerable.Range(0, ring.PartitionCount)
        .Select(partition => ring.PreferenceList(partition).Regions.SelectMany(region => region.Take(state.NVals.LastOrDefault())))
        .Select(nodes => nodes.Select(node => node.Text));

    private static string? RegionOf(RingMember member) => member.Region.Length == 0 ? null : member.Region;

    private static object Describe(NodeState node, NodeName self, string? tag) => new
    {
        Name = node.Member.Name.Text,
        node.Member.Weight,
        node.Member.Zone,
        Region = RegionOf(node.Member),
        Standing = NameOf(node.Standing),
        Self = node.Member.Name == self,
        Reachable = node.IsReachable,
        UnreachableMs = (long?)node.UnreachableFor?.TotalMilliseconds,
        node.Facts?.Http,
        Tag = tag,
        Remote = node.Facts?.Remote.ToString(),
        node.Facts?.Version,
        node.Facts?.Incarnation,
        Capabilities = node.Facts?.Capabilities.ToNames(),
        Load = node.Load is { } load ? new { Cores = Math.Round(load.Cores, 3), load.Keys, load.Entropy, load.Hints, AgeMs = (long)node.LoadAge.TotalMilliseconds } : null,
        RemovedAsDead = node.WasDead ? true : (bool?)null,
        Removal = PlannedRemoval.Of(node),
        Akka = new { Status = node.Akka ?? "absent", Reachable = node.Akka is not null && !node.IsUnreachableInAkka },
    };
}
