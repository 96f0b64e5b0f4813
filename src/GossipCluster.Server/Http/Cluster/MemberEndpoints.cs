using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Mvc;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Changes one member of the ring, and shows how far its data has moved.</summary>
/// <remarks>A change is accepted when it is stored on this node and is being sent to the others. The data moves afterwards.</remarks>
internal static class MemberEndpoints
{
    private const long WeightBytesMax = 1024;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    public static void MapMembers(this IEndpointRouteBuilder cluster)
    {
        cluster.MapPost("/members/{name}/leave", LeaveAsync);
        cluster.MapPost("/members/{name}/join", JoinAsync);
        cluster.MapPut("/members/{name}/weight", WeightAsync).WithMetadata(new RequestSizeLimitAttribute(WeightBytesMax));
        cluster.MapRead("/members/{name}/handoff", HandoffAsync);
    }

    /// <summary>Remove a member from the ring</summary>
    /// <remarks>
    /// The member can be this node, another node, or a dead node. Its data moves to the other members; `Location` is the address that shows the progress. Until it is stopped, the
    /// node passes requests on to the members. With its disk, it returns only through `join`.
    /// </remarks>
    internal static Task<IResult> LeaveAsync(string name, HttpContext http, ICluster cluster, AuditLog log) =>
        ChangeAsync(name, "leave", node => new MetadataProtocol.RemoveMember(node), RingStanding.Left, http, cluster, log);

    /// <summary>Add a node that has left back to the ring</summary>
    /// <remarks>The node keeps its former weight and zone. A new node needs no request: it joins when it starts.</remarks>
    internal static Task<IResult> JoinAsync(string name, HttpContext http, ICluster cluster, AuditLog log) =>
        ChangeAsync(name, "join", node => new MetadataProtocol.ReturnMember(node), RingStanding.Member, http, cluster, log);

    /// <summary>Change a member's weight</summary>
    /// <remarks>A weight is a number from 1 to 10,000. A member with twice the weight gets about twice the data. Only the difference moves.</remarks>
    internal static async Task<IResult> WeightAsync(string name, NewWeight body, HttpContext http, ICluster cluster, AuditLog log)
    {
        if (body.Weight is < RingMember.WeightMin or > RingMember.WeightMax) return new Refusal(400, "bad-weight", "A weight must be a number from 1 to 10000.");
        if (Find(name, cluster.State, out var node) is { } unknown) return unknown;
        if (node.Standing == RingStanding.Left) return Refusal.RingRefused(new MetadataError.HasLeft(node.Member.Name).Sentence);
        return await ChangeAsync(name, $"weight {body.Weight}", member => new MetadataProtocol.SetWeight(member, body.Weight), RingStanding.Member, http, cluster, log);
    }

    /// <summary>Show the progress of data movement</summary>
    /// <remarks>
    /// How many replicas the node still has to hand off (`outgoing`), and how many have not received all of their data yet (`incoming`). With `standing`, it is `done` only if the
    /// node also knows that it has left or joined. Only the node itself knows this, so other nodes redirect to it.
    /// </remarks>
    internal static async Task<IResult> HandoffAsync(string name, string? wait, string? standing, HttpContext http, ICluster cluster, TimeProvider clock)
    {
        if (standing is not (null or "member" or "left")) return Refusal.BadParameter("standing query parameter must be 'member' or 'left'");
        if (Wait.Parse(wait, out var waitMax) is { } badWait) return badWait;
        var state = cluster.State;
        if (Find(name, state, out var node) is { } unknown) return unknown;
        if (node.Member.Name != state.Self)
        {
            return node is { IsReachable: true, Facts.Http: { Length: > 0 } address }
                ? Results.Redirect($"{address.TrimEnd('/')}{http.Request.Path}{http.Request.QueryString}", preserveMethod: true)
                : Refusal.Again("member-unreachable", $"Only '{node.Member.Name}' itself can answer this, and this node cannot reach it.");
        }

        var started = clock.GetTimestamp();
        var handoff = await cluster.HandoffAsync(http.RequestAborted);
        while (!IsDone() && clock.GetElapsedTime(started) < waitMax)
        {
            await Task.Delay(CheckInterval, clock, http.RequestAborted);
            handoff = await cluster.HandoffAsync(http.RequestAborted);
        }

        if (handoff is null) return Refusal.Unavailable("The node is starting or too busy to answer. Try again later.");
        return Answer.Json(new
        {
            Node = node.Member.Name.Text,
            Standing = ClusterEndpoints.NameOf(handoff.HasLeft ? RingStanding.Left : RingStanding.Member),
            RingVersion = ClusterEndpoints.VersionOf(handoff.RingVersion),
            Outgoing = new { handoff.Replicas, handoff.Keys },
            Incoming = new { Replicas = handoff.Unsynced },
            Done = IsDone(),
        });

        bool IsDone() => handoff is { IsDone: true } && (standing is null || handoff.HasLeft == (standing == "left"));
    }

    /// <summary>Null if the ring was changed.</summary>
    public static Refusal? RefusalOf(ChangeReply reply) => reply switch
    {
        ChangeReply.Refused { Error: MetadataError.NoRing none } => Refusal.Unavailable(none.Sentence),
        ChangeReply.Refused refused => Refusal.RingRefused(refused.Error.Sentence),
        ChangeReply.Undecided undecided => Refusal.Unavailable(undecided.Sentence),
        _ => null,
    };

    private static Refusal? Find(string name, ClusterState state, out NodeState node)
    {
        node = (NodeName.TryParse(name, out var parsed) ? state.Find(parsed) : null)!;
        if (node is not null) return null;
        return state.Ring.Members.IsEmpty ? Refusal.Unavailable(new MetadataError.NoRing().Sentence) : Refusal.UnknownMember(name);
    }

    private static async Task<IResult> ChangeAsync(
        string name, string change, Func<NodeName, MetadataProtocol.ICommand> command, RingStanding standing, HttpContext http, ICluster cluster, AuditLog log)
    {
        var before = cluster.State;
        if (Find(name, before, out var node) is { } unknown) return unknown;
        var refusal = RefusalOf(await cluster.ChangeAsync(command(node.Member.Name), http.RequestAborted));
        var after = cluster.State.Ring;
        var warning = refusal is null ? PlannedMemory.WarningOf(before, after) : null;
        log.Add(http, $"a change of the ring, {change} for {name}", refusal?.Sentence ?? (warning is null ? "done" : $"done. {warning}"));
        if (refusal is not null) return refusal;
        var handoff = $"/cluster/members/{name}/handoff?standing={ClusterEndpoints.NameOf(standing)}";
        http.Response.Headers.Location = handoff;
        return Answer.Json(
            new
            {
                Node = name,
                Standing = ClusterEndpoints.NameOf(standing),
                RingVersion = ClusterEndpoints.VersionOf(after.Version),
                Handoff = handoff,
                Warning = warning,
            },
            StatusCodes.Status202Accepted);
    }
}

/// <summary>The body of a request for another weight.</summary>
/// <param name="Weight">1 to 10,000.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[JsonNumberHandling(JsonNumberHandling.Strict)]
internal sealed record NewWeight(int Weight);
