using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;
using Microsoft.AspNetCore.Mvc;
using Direction = Akka.Remote.Transport.ThrottleTransportAdapter.Direction;

namespace GossipCluster.Node;

/// <summary>Endpoints for tests. They exist only if the settings in <c>gossip-cluster.testing</c> enable them. They are not part of the API and may change at any time.</summary>
internal static class TestingEndpoints
{
    public static void MapLinkFaults(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/testing/links", SetLinkAsync).ExcludeFromDescription();
        routes.MapGet("/testing/membership", Membership).ExcludeFromDescription();
        routes.MapPost("/testing/failure", Fail).ExcludeFromDescription();
    }

    public static void MapDamage(this IEndpointRouteBuilder routes) => routes.MapPost("/testing/damage", DamageAsync).ExcludeFromDescription();

    /// <summary>Sets a fault: <c>?peer=HOST:PORT&amp;mode=blackhole|pass|throttle|disconnect&amp;direction=send|receive|both&amp;bytes-per-second=N</c></summary>
    private static async Task<IResult> SetLinkAsync(string peer, string direction, string mode, [FromQuery(Name = "bytes-per-second")] int? rate, LinkFaults faults)
    {
        if (!HostPort.TryParse(peer, out var address) || !Enum.TryParse<Direction>(direction, ignoreCase: true, out var way)) return Results.BadRequest();
        await (mode switch
        {
            "blackhole" => faults.ApplyAsync(address, way, 0),
            "pass" => faults.ApplyAsync(address, way, null),
            "throttle" => faults.ApplyAsync(address, way, rate!.Value),
            _ => faults.DisconnectAsync(address),
        });
        return Results.NoContent();
    }

    /// <summary>Makes an actor below <c>/user/gossip</c> throw: <c>?actor=pairwise-sync</c></summary>
    private static IResult Fail(string actor, NodeRuntime runtime)
    {
        runtime.System?.ActorSelection($"/user/gossip/{actor}").Tell(Kill.Instance);
        return Results.NoContent();
    }

    /// <summary>Shows the members of Akka.Cluster as this node sees them, and how many times it has restarted its ActorSystem.</summary>
    private static Answer Membership(NodeRuntime runtime)
    {
        var state = runtime.System is { } system ? Akka.Cluster.Cluster.Get(system).State : null;
        return Answer.Json(new
        {
            Restarts = runtime.RestartCount,
            Members = (state?.Members ?? []).Where(member => MemberRoles.TryNodeOf(member, out _)).Select(member => new
            {
                Name = MemberRoles.TryNodeOf(member, out var node) ? node.Text : null,
                Address = $"{member.Address.Host}:{member.Address.Port}",
                Status = member.Status.ToString(),
                Reachable = !state!.Unreachable.Contains(member),
            }),
        });
    }

    /// <summary>Damages a key in this node's replica, in memory or also on disk.</summary>
    private static async Task<IResult> DamageAsync(string type, string bucket, string key, string kind, bool? disk, IAudits audits, IStore store)
    {
        if (store.Schema.Find(type) is not { } bucketType) return Refusal.UnknownType(type);
        if (!bucketType.TryKey(bucket, key, out var damaged, out var badKey)) return Refusal.BadKey(badKey);
        DamageKind? damage = kind switch
        {
            "lose-item" => DamageKind.LoseItem,
            "lose-key" => DamageKind.LoseKey,
            "flip-payload" => DamageKind.FlipPayload,
            "resurrect" => DamageKind.Resurrect,
            _ => null, // Remembers the state of the key, so that it can be resurrected later.
        };
        return Results.StatusCode(await audits.DamageAsync(damaged, bucketType.N, damage, disk == true) ? StatusCodes.Status204NoContent : StatusCodes.Status409Conflict);
    }
}
