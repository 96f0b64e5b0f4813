using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Nodes;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Cluster;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Admin;

/// <summary>Describes the node that answers: to people, to Riak clients, to load balancers and service managers, and to <c>gossip doctor</c>.</summary>
internal static class NodeEndpoints
{
    /// <summary>The resource names that Riak clients look up, with their first path segments.</summary>
    private static readonly (string Name, string Path)[] Resources =
    [
        ("riak_kv_wm_bucket_type", "/types"),
        ("riak_kv_wm_buckets", "/types"),
        ("riak_kv_wm_crdt", "/types"),
        ("riak_kv_wm_keylist", "/types"),
        ("riak_kv_wm_object", "/types"),
        ("riak_kv_wm_ping", "/ping"),
        ("riak_kv_wm_props", "/types"),
        ("riak_kv_wm_stats", "/stats"),
    ];

    private static readonly string Version = typeof(NodeEndpoints).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "0";
    private static readonly JsonSerializerOptions Pretty = new() { WriteIndented = true, IndentSize = 4, NewLine = "\n" };

    public static void MapNode(this IEndpointRouteBuilder routes)
    {
        var node = routes.MapGroup(string.Empty).WithTags("Node").Needs(Access.Observe);
        node.MapRead("/", Root).AllowAnonymous();
        node.MapRead("/ping", Ping).AllowAnonymous().WithMetadata(RequestKind.Health);
        node.MapRead("/stats", Stats);
        node.MapRead("/health/live", Live).AllowAnonymous().WithMetadata(RequestKind.Health);
        node.MapRead("/health/ready", ReadyAsync).AllowAnonymous().WithMetadata(RequestKind.Health);
        node.MapRead("/cluster/self", Self);
    }

    /// <summary>Show the start page</summary>
    /// <remarks>An HTML page. If the Accept header prefers JSON, the list of resources that Riak clients request.</remarks>
    internal static IResult Root(HttpContext http, IStore store, HttpOptions options)
    {
        http.Response.Headers.Link = string.Join(',', Resources.Select(resource => $"<{resource.Path}>; rel=\"{resource.Name}\""));
        http.Response.Headers.Vary = "Accept";
        return Negotiation.Prefers(http.Request, Negotiation.Json, "text/html")
            ? Answer.Json(Resources.ToDictionary(resource => resource.Name, resource => resource.Path, StringComparer.Ordinal))
            : new Answer(StatusCodes.Status200OK, "text/html", Encoding.UTF8.GetBytes(Welcome(http.Request, store.Status.Name, options.Docs)));
    }

    /// <summary>Check that the process answers</summary>
    /// <remarks>It does not show whether the node is ready. For that, use /health/ready.</remarks>
    internal static IResult Ping() => new Answer(StatusCodes.Status200OK, "text/html", "OK"u8.ToArray());

    /// <summary>Show versions, members and memory</summary>
    /// <remarks>As JSON, or as indented text if the Accept header prefers text/plain.</remarks>
    internal static IResult Stats(HttpContext http, IStore store)
    {
        var isText = Negotiation.Prefers(http.Request, "text/plain", Negotiation.Json);
        if (!isText && !Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        var status = store.Status;
        var stats = new JsonObject
        {
            // Riak clients use this version to decide which features the server has. The HTTP API is compatible with it.
            ["riak_kv_version"] = "3.2.0",
            ["gossip_cluster_version"] = Version,
            ["nodename"] = status.Name,
            ["connected_nodes"] = new JsonArray([.. status.Members.Where(member => member.Reachable && member.Name != status.Name).Select(member => (JsonNode)member.Name)]),
            ["ring_members"] = new JsonArray([.. status.Members.Select(member => (JsonNode)member.Name)]),
            ["ready"] = status.IsReady,
            ["mem_total"] = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            ["mem_allocated"] = Environment.WorkingSet,
            ["cpu_nprocs"] = Environment.ProcessorCount,
        };
        http.Response.Headers.Vary = "Accept";
        return isText ? new Answer(StatusCodes.Status200OK, "text/plain", Encoding.UTF8.GetBytes(stats.ToJsonString(Pretty) + "\n")) : Answer.Json(stats);
    }

    /// <summary>Check that the process is alive</summary>
    /// <remarks>For service managers that restart the process if it is not. `GossipCluster-Tag` identifies the node.</remarks>
    internal static IResult Live(HttpContext http, ICluster cluster, IStore store, TimeProvider clock)
    {
        // Backups take their time from here. The server would send that of this machine, which may differ from the cluster's.
        http.Response.GetTypedHeaders().Date = clock.GetUtcNow();
        http.Response.Headers[MemberRoutes.TagHeader] = NodeTag.Of(cluster.Id, store.Status.Name);
        return Answer.Json(new { Status = "live" });
    }

    /// <summary>Check that the node is ready</summary>
    /// <remarks>
    /// For load balancers. A node is ready if it knows the ring, has read its data from disk, and all of its parts answer. If not, the
    /// status is 503 and `sentence` says why. With `filled=true`, a node that is new or has lost its disk must also have received its data.
    /// </remarks>
    internal static async Task<IResult> ReadyAsync(HttpContext http, IStore store, PartHealth parts, bool filled = false)
    {
        var status = store.Status;
        var silent = status.IsReady ? await parts.FindSilentPartAsync() : null;
        var serves = status.IsReady && silent is null;
        var lacksData = serves && filled && !await IsFilledAsync(http);
        var isReady = serves && !lacksData;
        var sentence = status switch
        {
            _ when silent is not null => $"The part {silent} of this node does not answer, so some requests would fail. If this persists, restart the node.",
            _ when lacksData => "The node serves requests, but has not received all of its data yet.",
            { IsReady: true, HasLeft: true } => "The node has left the ring. It passes reads and writes on to the members.",
            { IsReady: true, DiskTrouble: { Length: > 0 } trouble } => $"The node serves reads and passes writes on to other nodes, because it cannot write to its disk. {trouble}",
            { IsReady: true } => "The node serves reads and writes.",
            { Recovered: false } => status.RecoveryProgress.Length > 0 ? status.RecoveryProgress : "The node is starting and reads its data from disk.",
            _ => "The node is waiting to join the cluster.",
        };
        if (!isReady) http.Response.Headers.RetryAfter = "1";
        return Answer.Json(new { Status = isReady ? "ready" : "not-ready", Node = status.Name, Sentence = sentence }, isReady ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
    }

    /// <summary>Show what only this node knows</summary>
    /// <remarks>
    /// `gossip doctor` compares these facts between nodes: the cluster, a fingerprint of its secret, the node's time, its last starts, its data directory, free disk space, disk
    /// errors, and when its certificate expires.
    /// </remarks>
    internal static IResult Self(ISelfSource self, ICluster cluster, IStore store, TimeProvider clock)
    {
        var (facts, state, status) = (self.Read(), cluster.State, store.Status);
        return Answer.Json(new
        {
            Node = state.Self.Text,
            Ready = status.IsReady,
            WaitsFor = status.IsReady ? string.Empty : status.RecoveryProgress,
            RingVersion = ClusterEndpoints.VersionOf(state.Ring.Version),
            Partitions = state.Ring.PartitionCount,
            Cluster = new { Name = facts.ClusterName, Id = Answer.OrNull(facts.ClusterId?.ToString("x16", CultureInfo.InvariantCulture)), facts.Secret },
            Now = Answer.Time(facts.MachineTime ?? clock.GetUtcNow()),
            facts.UsesClusterTime,
            facts.StartedOutsideRing,
            facts.FormsAlone,
            facts.SeedCount,
            Starts = facts.Starts.Select(Answer.Time),
            Disk = new
            {
                Folder = facts.DataFolder,
                Trouble = status.DiskTrouble,
                FreeBytes = facts.Disk?.Free,
                TotalBytes = facts.Disk?.Total,
                TakesValues = facts.DiskTakesValues,
            },
            LogShortenedAt = facts.LogShortenedAt is { } shortened ? Answer.Time(shortened) : null,
            facts.MemoryPercent,
            Open = facts.IsOpen,
            facts.HintBytesMax,
            LastBackup = LastBackupEndpoints.Describe(state, clock.GetUtcNow()),
            ExpectedBackup = LastBackupEndpoints.DescribeExpected(state, clock.GetUtcNow()),
            UnfinishedRestore = cluster.History.Backup,
            CertificateEnd = facts.CertificateEnd is { } end ? Answer.Time(end) : null,
        });
    }

    private static async Task<bool> IsFilledAsync(HttpContext http) =>
        await http.RequestServices.GetRequiredService<ICluster>().HandoffAsync(http.RequestAborted) is { Unsynced: 0 };

    private static string Welcome(HttpRequest request, string node, bool hasDocs)
    {
        var datum = HtmlEncoder.Default.Encode($"{request.Scheme}://{request.Host}/types/counters/buckets/pages/datatypes/home");
        return $$"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>GossipCluster</title>
            <style>
            :root { color-scheme: light dark }
            body { font: 1rem/1.6 system-ui, sans-serif; max-width: 48rem; margin: 3rem auto; padding: 0 1rem }
            pre { padding: 1rem; white-space: pre-wrap; background: #8882; border-radius: .4rem }
            </style>
            </head>
            <body>
            <h1>GossipCluster</h1>
            <p>This is node <b>{{HtmlEncoder.Default.Encode(node)}}</b> of a store of counters, sets, maps and other replicated data types.</p>
            <ul>
            <li><a href="/dashboard">Dashboard</a>: is everything all right?</li>
            {{(hasDocs ? "<li><a href=\"/docs\">API documentation</a>, where you can also try out requests</li>" : string.Empty)}}
            <li><a href="/health/ready">Health</a>: is this node ready?</li>
            <li><a href="/cluster/members">Members</a> of the cluster</li>
            <li><a href="/metrics">Metrics</a>, for Prometheus</li>
            </ul>
            <h2>Write and read a counter</h2>
            <pre>curl -H 'Content-Type: application/json' -d '{"increment":1}' {{datum}}
            curl {{datum}}</pre>
            </body>
            </html>

            """;
    }
}
