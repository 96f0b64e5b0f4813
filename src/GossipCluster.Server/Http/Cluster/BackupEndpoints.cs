using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Json.Devices;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Schema;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Copies the data of the cluster, one partition at a time, for <c>gossip backup</c>.</summary>
internal static class BackupEndpoints
{
    private const int LeafBytes = 16;
    private const string IdleHeader = "GossipCluster-Idle";
    private const long ExportsAtOnce = 3;

    // As a chunk, as items, as a value and as JSON, some of them in buffers that double.
    private const int CopiesOfExportedKey = 8;

    public static void MapBackup(this IEndpointRouteBuilder cluster)
    {
        var backup = cluster.MapGroup("/backup").Needs(Access.Read, Access.Read);
        backup.MapRead(string.Empty, Describe);
        backup.MapPost("/{n:int:min(1)}/{partition:int:min(0)}", ExportAsync);
    }

    /// <summary>Show what a backup contains</summary>
    /// <remarks>The id of the cluster, the partitions with the nodes that can export each of them, the bucket types, and the buckets that have properties of their own. Access tokens are not part of a backup.</remarks>
    internal static IResult Describe(HttpContext http, ICluster cluster, IStore store, AuditLog log)
    {
        if (cluster.State.IsProvisional)
        {
            return Refusal.Unavailable(
                "This node has never reached its other seeds, so a backup could lack their data. "
                + "Start them, or start this node without other seeds if it is the only one.");
        }

        log.Add(http, "a backup of all data", "started");
        var (ring, schema) = (cluster.State.Ring, store.Schema);
        return Answer.Json(new
        {
            Cluster = cluster.Id.ToString("x16", CultureInfo.InvariantCulture),
            Family = FamilyOf(cluster)?.ToString(),
            Partitions = from n in cluster.State.NVals
                         from partition in Enumerable.Range(0, ring.PartitionCount)
                         select new { NVal = n, Partition = partition, Nodes = ring.PreferenceList(partition).Primaries(n).ToArray().Select(node => node.Text) },
            Types = schema.Types.Select(type => new { type.Name, Props = SchemaEndpoints.Describe(schema, type, string.Empty) }),
            Buckets = schema.Buckets.Select(
                bucket => new { bucket.Type, bucket.Bucket, Props = SchemaEndpoints.DescribeOwn(schema, bucket.Type, bucket.Bucket) }),
        });
    }

    /// <summary>Export a partition</summary>
    /// <remarks>
    /// All keys of a partition with their values, as they are at one moment, with everything that was acknowledged before and that a reachable node has. The answer has one JSON object
    /// on each line. The first one has the hashes of the partition's 1,024 leaves; with these as `known`, a later export contains only the leaves that have changed (`changed`). The
    /// last line is `{"end":true}`; without it, the export is incomplete.
    /// `"torn":true` in the first line says that no majority has confirmed that atomic buckets have only whole transactions.
    /// A Redis key of more than 72 MiB has several lines in a row. Each has a `part` of the map in place of `value`, and all but
    /// the first have `"continues":true`.
    /// With `"devices":true`, the first line has the cluster's `family`, atomic documents have their `identity`, and the records about
    /// devices follow the keys.
    /// An export pauses, so that it does not delay clients. A node without clients, and with much free memory, answers with the
    /// header `GossipCluster-Idle`. If all nodes do, send `"idle":true`: the export then pauses only if this node gets clients.
    /// </remarks>
    internal static async Task<IResult> ExportAsync(
        int n, int partition, ExportRequest body, HttpContext http, ICluster cluster, IExports exports, TrafficHistory traffic)
    {
        if (partition >= cluster.State.Ring.PartitionCount || !cluster.State.NVals.Contains(n)) return new Refusal(404, "unknown-partition", "There is no such partition. To list them: GET /cluster/backup");
        if (body.Known is { Length: not MerkleTree.LeafCount * LeafBytes }) return new Refusal(400, "bad-leaves", $"'known' must be the {MerkleTree.LeafCount * LeafBytes} bytes of 'leaves' in an earlier export, in base64.");
        var known = ImmutableArray.Create<UInt128>(MemoryMarshal.Cast<byte, UInt128>(body.Known));
        var family = body.Devices ? FamilyOf(cluster) : null;
        var parts = exports.ExportAsync(new ReplicaAddress(n, partition), known, withDevices: family is not null, http.RequestAborted);
        using var json = new JsonBuffer();
        var lines = new ExportLines(json, family);
        var (pace, since) = (new ExportPace(TimeProvider.System), Stopwatch.GetTimestamp());
        await foreach (var part in parts)
        {
            if (part is null && !http.Response.HasStarted) return Refusal.Unavailable("This node cannot export the partition now. Try another one of its nodes.");
            if (part is null) break;
            if (!http.Response.HasStarted)
            {
                http.Response.ContentType = Negotiation.JsonLines;
                if (IsIdle(traffic)) http.Response.Headers[IdleHeader] = "true";
                lines.WriteHead(part);
            }

            var work = TimeSpan.Zero;
            if (!await ExportSender.TrySendAsync(http, part, json, Write)) return ExportSender.NoMemory(http, part);

            var pauses = traffic.HasClients || !body.Idle;
            if (pauses && part.Next is not null) await pace.PauseAsync(work, traffic.HasClients, http.RequestAborted);
            since = Stopwatch.GetTimestamp();

            void Write()
            {
                lines.Write(part);
                work = Stopwatch.GetElapsedTime(since);
            }
        }

        return Results.Empty;
    }

    /// <summary>A backup asks an idle node for several exports at once, and each can hold a large key several times.</summary>
    private static bool IsIdle(TrafficHistory traffic)
    {
        var memory = HeapUse.OfProcess.Use;
        var largestKeys = Math.Min(memory.UsedBytes, ExportsAtOnce * OperationLimits.Default.WholeKeyBytesMax);
        return !traffic.HasClients && memory.LimitBytes - memory.UsedBytes > CopiesOfExportedKey * largestKeys;
    }

    /// <summary>Null if devices could not rely on a backup: during a restore, the cluster may lack marks.</summary>
    private static Hex? FamilyOf(ICluster cluster) => cluster.History is { IsRestoring: false } history ? new Hex(history.Family) : null;

    /// <param name="Known">The leaves of an earlier export; null for all keys.</param>
    /// <param name="Idle">True if no other node has clients, whose requests this one would have to serve.</param>
    /// <param name="Devices">True to add what devices need after a restore.</param>
    internal sealed record ExportRequest(byte[]? Known, bool Idle = false, bool Devices = false);
}
