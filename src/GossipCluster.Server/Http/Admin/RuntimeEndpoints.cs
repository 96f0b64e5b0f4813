using GossipCluster.Actors.Runtime;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Admin;

/// <summary>Shows the node's ActorSystem and the state of Akka.Cluster as this node sees it.</summary>
internal static class RuntimeEndpoints
{
    private const int ActorsMax = 10_000;
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);
    private static readonly string Version = typeof(RuntimeEndpoints).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    private static Refusal NoSystem => Refusal.Unavailable("This node is starting or restarting its ActorSystem. Try again in some seconds.");

    public static void MapRuntime(this IEndpointRouteBuilder routes)
    {
        var node = routes.MapGroup("/actors").WithTags("Node").Needs(Access.Observe);
        node.MapRead("/system", ShowSystem);
        node.MapRead(string.Empty, Actors);
        var akka = routes.MapGroup("/cluster/akka").WithTags("Cluster").Needs(Access.Observe);
        akka.MapRead(string.Empty, Membership);
        akka.MapRead("/events", EventsAsync).WithMetadata(RequestKind.Watch).AddEndpointFilter<StreamGuard>();
        akka.MapPost("/down", Down);
    }

    /// <summary>Show the ActorSystem</summary>
    /// <remarks>The name, address and uptime of the Akka.NET ActorSystem in which the node runs.</remarks>
    internal static IResult ShowSystem(IRuntime runtime) => runtime.System is not { } system ? NoSystem : Answer.Json(new
    {
        system.Name,
        Address = system.Address.ToString(),
        UptimeSeconds = (long)system.Uptime.TotalSeconds,
        Version,
        system.AkkaVersion,
        system.Restarts,
        Process = Environment.ProcessId,
    });

    /// <summary>List the actors</summary>
    /// <remarks>The actors below `path`, parents first: `depth` levels, and at most `limit` (1,000) actors. `left_out` is the number of children that are not listed.</remarks>
    internal static IResult Actors(string? path, int? depth, int? limit, IRuntime runtime)
    {
        if (depth < 1 || limit is < 1 or > ActorsMax) return Refusal.BadParameter($"depth must be at least 1, and limit must be from 1 to {ActorsMax}");
        if (runtime.System is null) return NoSystem;
        return runtime.Actors(path ?? "/", depth ?? int.MaxValue, limit ?? 1000) is { } tree
            ? Answer.Json(new { Path = path ?? "/", Actors = tree.Paths, tree.LeftOut })
            : new Refusal(404, "unknown-actor", $"There is no actor '{path}'. A path looks like /user/gossip. To list the paths: GET /actors");
    }

    /// <summary>Show Akka.Cluster</summary>
    /// <remarks>
    /// The members and the leader of Akka.Cluster as this node sees them. Earlier incarnations of nodes may appear too. The data does not depend on this; the ring decides where data
    /// is stored.
    /// </remarks>
    internal static IResult Membership(IRuntime runtime) => runtime.Membership is { } akka
        ? Answer.Json(new { Self = akka.Self.ToString(), Leader = Answer.OrNull(akka.Leader?.ToString()), Members = akka.Members.Select(Describe) })
        : NoSystem;

    /// <summary>Remove members from Akka.Cluster</summary>
    /// <remarks>
    /// Removes one `member`, or all members with `unreachable=true`. A reachable member needs `force=true`: it restarts its ActorSystem and joins again. The ring and the data do not
    /// change; to move the data of a dead node to other nodes, remove it from the ring.
    /// </remarks>
    internal static IResult Down(string? member, bool? unreachable, bool? force, HttpContext http, IRuntime runtime, AuditLog log)
    {
        if (member is null != (unreachable == true))
            return Refusal.BadParameter("Set either member=NAME (or the member's address), or unreachable=true for all members that Akka.Cluster reports as unreachable");
        var reply = runtime.Down(member, isForced: force == true);
        log.Add(http, $"the removal of {member ?? "all unreachable members"} from Akka.Cluster", reply.GetType().Name);
        return reply switch
        {
            DownReply.Asked { Members.IsEmpty: true } => Answer.Json(new { Members = Array.Empty<string>(), Sentence = "Akka.Cluster reports no unreachable members, so nothing was done." }),
            DownReply.Asked asked => Answer.Json(
                new
                {
                    Members = asked.Members.Select(Describe),
                    Sentence = "The members are being removed from Akka.Cluster only. The ring and the data do not change. To move the data of a dead node to other nodes, remove it from the ring (leave).",
                },
                StatusCodes.Status202Accepted),
            DownReply.Unknown => new Refusal(404, "unknown-member", $"Akka.Cluster has no member '{member}'. To list names and addresses: GET /cluster/akka"),
            DownReply.Reachable => new Refusal(
                409, "member-reachable", $"'{member}' is reachable, so it would restart its ActorSystem and join again. To do this anyway, set force=true (--force). To take the node out of service, remove it from the ring instead (leave)."),
            _ => NoSystem,
        };
    }

    /// <summary>Watch Akka.Cluster</summary>
    /// <remarks>
    /// Sends the current members and then each change as it happens, one JSON object on each line. If the node ends the stream, the last event is `end`. Empty lines keep the
    /// connection alive.
    /// </remarks>
    internal static async Task<IResult> EventsAsync(HttpContext http, IRuntime runtime, IHostApplicationLifetime process)
    {
        if (runtime.System is null) return NoSystem;
        Answer.Begin(http, Negotiation.JsonLines);
        if (HttpMethods.IsHead(http.Request.Method)) return Results.Empty;

        using var ends = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, process.ApplicationStopping);
        await using var events = runtime.EventsAsync(ends.Token).GetAsyncEnumerator(CancellationToken.None);
        var next = events.MoveNextAsync().AsTask();
        try
        {
            while (true)
            {
                await Task.WhenAny(next, Task.Delay(KeepAlive, ends.Token));
                if (!next.IsCompleted) await http.Response.WriteAsync("\n", ends.Token);
                else if (!await next) break;
                else
                {
                    await SendAsync(new { At = Answer.Time(events.Current.At), Event = events.Current.Name, Member = events.Current.Member is { } member ? Describe(member) : null });
                    next = events.MoveNextAsync().AsTask();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The client has disconnected, or the node is stopping.
        }
        finally
        {
            await ends.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        const string why = "The node is stopping or restarting its ActorSystem, or the client read the events too slowly. Try again, or use another node.";
        if (!http.RequestAborted.IsCancellationRequested) await SendAsync(new { Event = "end", Sentence = why });
        return Results.Empty;

        async Task SendAsync(object line)
        {
            await http.Response.BodyWriter.WriteAsync(Answer.Serialize(line), http.RequestAborted);
            await http.Response.WriteAsync("\n", http.RequestAborted);
        }
    }

    private static object Describe(MemberState member) => new
    {
        Node = member.Node?.Text,
        Address = member.Address.ToString(),
        member.Roles,
        member.Status,
        Reachable = member.IsReachable,
        member.Version,
    };
}
