using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Mvc;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Removes a whole region, and shows and moves the home regions of bucket types.</summary>
internal static class RegionEndpoints
{
    private const long HomeBytesMax = 1024;

    public static void MapRegions(this IEndpointRouteBuilder cluster)
    {
        cluster.MapPost("/regions/{name}/leave", LeaveAsync);
        cluster.MapRead("/homes", Homes);
        cluster.MapPut("/homes/{name}", MoveHomeAsync).WithMetadata(new RequestSizeLimitAttribute(HomeBytesMax));
    }

    /// <summary>Null if the ring has members in this region.</summary>
    public static Refusal? RefuseUnknown(Ring ring, string region) => ring.Regions switch
    {
        [] => Refusal.Unavailable(new MetadataError.NoRing().Sentence),
        [""] => new Refusal(404, "unknown-region", "The cluster has no regions."),
        var all when all.Contains(region, StringComparer.Ordinal) => null,
        var all => new Refusal(404, "unknown-region", $"The ring has no such region. Its regions are: {string.Join(", ", all)}."),
    };

    /// <summary>Remove a region from the ring</summary>
    /// <remarks>
    /// Removes all its members, running or dead. Those that run hand off their data. After 503, some may have left: repeat the request.
    /// </remarks>
    internal static async Task<IResult> LeaveAsync(string name, HttpContext http, ICluster cluster, AuditLog log)
    {
        var state = cluster.State;
        var nodes = state.Nodes.Where(node => node.Member.Region == name).Select(node => node.Member.Name).ToList();
        if (nodes.Count == 0 && RefuseUnknown(state.Ring, name) is { } unknown) return unknown;
        var refusal = state.Ring.RefuseRemoval(name) is { } last ? Refusal.RingRefused(last.Sentence) : null;

        // A client that disconnects must not leave half a region, to which all data of the other half would move.
        foreach (var removal in nodes.Select(node => new MetadataProtocol.RemoveMember(node)))
            refusal ??= MemberEndpoints.RefusalOf(await cluster.ChangeAsync(removal, CancellationToken.None));
        log.Add(http, $"a change of the ring, leave for the region {name}", refusal?.Sentence ?? "done");
        if (refusal is not null) return refusal;
        return Answer.Json(
            new
            {
                Region = name,
                Nodes = nodes.Select(node => node.Text),
                Standing = ClusterEndpoints.NameOf(RingStanding.Left),
                RingVersion = ClusterEndpoints.VersionOf(cluster.State.Ring.Version),
            },
            StatusCodes.Status202Accepted);
    }

    /// <summary>List the home regions</summary>
    /// <remarks>For each bucket type, the region whose primaries vote on its decisions. It is empty in a cluster without regions.</remarks>
    internal static IResult Homes(ICluster cluster, IStore store) =>
        Answer.Json(new { Homes = store.Schema.Types.Select(type => new { Type = type.Name, Region = cluster.HomeOf(type.Name) }) });

    /// <summary>Move the home region of a bucket type</summary>
    /// <remarks>No data moves. The move is refused unless a majority of each partition's primaries is reachable in each region.</remarks>
    internal static async Task<IResult> MoveHomeAsync(
        string name, NewHome body, HttpContext http, ICluster cluster, IStore store, AuditLog log)
    {
        var state = cluster.State;
        if (string.IsNullOrEmpty(body.Region)) return Refusal.BadJson("it needs the property region");
        if ((store.Schema.Find(name) ?? BucketType.Offered(name) ?? BucketType.OfferedToRedis(name)) is null)
            return Refusal.UnknownType(name);
        if (RefuseUnknown(state.Ring, body.Region) is { } unknown) return unknown;
        var nVals = store.Schema.Types.Select(type => type.N).Distinct();
        var refusal = state.Ring.RefuseMove(node => state.Find(node) is { IsReachable: true }, nVals) is { } away
            ? Refusal.RingRefused(away.Sentence)
            : MemberEndpoints.RefusalOf(await cluster.ChangeAsync(new MetadataProtocol.MoveHome(name, body.Region), http.RequestAborted));
        log.Add(http, $"a change of the ring, home {body.Region} for {name}", refusal?.Sentence ?? "done");
        if (refusal is not null) return refusal;
        var version = ClusterEndpoints.VersionOf(cluster.State.Ring.Version);
        return Answer.Json(new { Type = name, body.Region, RingVersion = version }, StatusCodes.Status202Accepted);
    }
}

/// <summary>The body of a request for another home region.</summary>
/// <param name="Region">A region that has members.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record NewHome(string Region);
