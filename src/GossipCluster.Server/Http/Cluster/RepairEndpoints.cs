using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Shows the divergence of this node's replicas, controls their repair, and checks them.</summary>
internal static class RepairEndpoints
{
    private static readonly TimeSpan InvariantsWait = TimeSpan.FromSeconds(30);

    private static Refusal CannotSay => Refusal.Unavailable("The node is starting or too busy to answer. Try again later.");

    public static void MapRepairs(this IEndpointRouteBuilder cluster)
    {
        cluster.MapRead("/entropy", EntropyAsync);
        cluster.MapRead("/hints", HintsAsync);
        cluster.MapRead("/convergence/{token}", ConvergenceAsync);
        cluster.MapPost("/hints/pause", Pause);
        cluster.MapPost("/hints/resume", Resume);
        cluster.MapPost("/hints/drop", Drop);
        cluster.MapPost("/sync", Sync);
        cluster.MapRead("/audit", AuditsAsync);
        cluster.MapPost("/audit", AuditAsync);
        cluster.MapPost("/invariants", InvariantsAsync);
    }

    /// <summary>Show the divergence</summary>
    /// <remarks>
    /// How far the replicas of this node differ from those of other nodes. For each replica and other node: the number of changes that the other node is missing (`dots_lacking`)
    /// and that this node is missing (`dots_ahead`), the age of the oldest, and the last synchronization. `dots` is the total; 0 means that all replicas are equal.
    /// `regions` says how far each other region is behind. Each partition is counted by one node of a region.
    /// </remarks>
    internal static async Task<IResult> EntropyAsync(IRepairs repairs, CancellationToken cancel)
    {
        if (await repairs.EntropyAsync(cancel) is not { } entropy) return CannotSay;
        return Answer.Json(new
        {
            entropy.Node,
            entropy.Dots,
            Synced = entropy.Replicas.All(replica => !replica.IsPrimary || replica.HasSynced),
            entropy.Repair,
            Hints = HintsOf(entropy.Hints),
            DroppedIdempotencyKeys = entropy.DroppedIds is { } dropped
                ? new { dropped.Count, LastKey = dropped.LastKey.ToString(), SecondsAgo = (long)dropped.Age.TotalSeconds }
                : null,
            Regions = RegionReport.Of(entropy),
            Replicas = entropy.Replicas.Select(ReplicaOf),
        });
    }

    /// <summary>Show the hints</summary>
    /// <remarks>
    /// Hints are writes that this node keeps for other nodes that are away. With `wait`, the answer comes when all hints that exist now are delivered, or when the wait is over.
    /// `left` is the number of replicas with hints that are not delivered yet.
    /// </remarks>
    internal static async Task<IResult> HintsAsync(string? wait, IRepairs repairs, CancellationToken cancel)
    {
        if (Wait.Parse(wait, out var waitMax) is { } badWait) return badWait;
        var left = await repairs.HintsLeftAsync(waitMax, cancel);
        if (left is null || await repairs.EntropyAsync(cancel) is not { } entropy) return CannotSay;
        return Answer.Json(new { entropy.Node, Hints = HintsOf(entropy.Hints), Done = left == 0, Left = left, Replicas = entropy.Replicas.Where(replica => replica.HintDots > 0).Select(ReplicaOf) });
    }

    /// <summary>Check whether a write is on all primaries</summary>
    /// <remarks>
    /// The token is the `GossipCluster-Context` of any answer. The answer comes when every primary has all changes that the token covers, or when the wait is over. It says which
    /// nodes do not have them.
    /// </remarks>
    internal static async Task<IResult> ConvergenceAsync(string token, string? wait, IRepairs repairs, StoreGateway gateway)
    {
        if (Wait.Parse(wait, out var waitMax) is { } badWait) return badWait;
        if (gateway.Decode(token, out var place, out var clock) is { } badToken) return badToken;
        if (await repairs.ConvergenceAsync(place, clock, waitMax) is not { } reply)
            return Refusal.Unavailable("This node does not know the ring yet, or too many such requests are waiting.");
        return Answer.Json(new { Converged = reply.IsConverged, Replicas = reply.Replicas.Select(replica => new { replica.Node, replica.Has, Reachable = replica.IsReachable }) });
    }

    /// <summary>Pause the delivery of hints</summary>
    /// <remarks>This node delivers no hints until `resume` or a restart. It still keeps and accepts hints within its limits.</remarks>
    internal static IResult Pause(HttpContext http, IRepairs repairs, IStore store, AuditLog log) =>
        Order(http, store, log, "to pause the delivery of hints", () => repairs.PauseHandoff(true));

    /// <summary>Resume the delivery of hints</summary>
    internal static IResult Resume(HttpContext http, IRepairs repairs, IStore store, AuditLog log) =>
        Order(http, store, log, "to resume the delivery of hints", () => repairs.PauseHandoff(false));

    /// <summary>Drop hints</summary>
    /// <remarks>
    /// This node drops hints for writes that are already on a write quorum of primaries. The other nodes get these writes by synchronization. The only copy of a write is never
    /// dropped.
    /// </remarks>
    internal static IResult Drop(HttpContext http, IRepairs repairs, IStore store, AuditLog log) =>
        Order(http, store, log, "to drop hints for writes that a write quorum has", repairs.DropHints);

    /// <summary>Synchronize all replicas</summary>
    /// <remarks>Starts the synchronization of this node's replicas with all other replicas, within the configured speed of repairs. `/cluster/entropy` shows the progress.</remarks>
    internal static IResult Sync(HttpContext http, IRepairs repairs, IStore store, AuditLog log) => Order(http, store, log, "to synchronize all replicas", repairs.SyncNow);

    /// <summary>Show audit results</summary>
    /// <remarks>The last audit that this node started, for each partition of which it is a primary.</remarks>
    internal static async Task<IResult> AuditsAsync(IAudits audits, CancellationToken cancel) => AuditsOf(await audits.AuditsAsync(cancel), StatusCodes.Status200OK);

    /// <summary>Start an audit</summary>
    /// <remarks>Compares the replicas of this node with those of the other primaries, item by item, and repairs differences. The status is 202 if the audit is still running after the wait.</remarks>
    internal static async Task<IResult> AuditAsync(string? wait, HttpContext http, IAudits audits, AuditLog log, CancellationToken cancel)
    {
        if (Wait.Parse(wait, out var waitMax) is { } badWait) return badWait;
        log.Add(http, "an audit of all replicas", "started");
        var status = await audits.AuditNowAsync(waitMax, cancel);
        return AuditsOf(status, status is { IsRunning: true } ? StatusCodes.Status202Accepted : StatusCodes.Status200OK);
    }

    /// <summary>Check the invariants</summary>
    /// <remarks>Checks whether the replicas of this node satisfy the invariants of the store. It reads every item once and changes nothing. The node keeps serving requests.</remarks>
    internal static async Task<IResult> InvariantsAsync(string? wait, IAudits checks, CancellationToken cancel)
    {
        if (Wait.Parse(wait, out var waitMax) is { } badWait) return badWait;
        try
        {
            if (await checks.CheckInvariantsAsync(waitMax > TimeSpan.Zero ? waitMax : InvariantsWait, cancel) is not { } found) return CannotSay;
            return Answer.Json(new
            {
                found.Node,
                Replicas = found.Replicas.Length,
                Items = found.Replicas.Sum(replica => replica.Items),
                PeersAnswered = found.Replicas.Sum(replica => replica.PeersAnswered),
                PeersCompared = found.Replicas.Sum(replica => replica.PeersCompared),
                BreachCount = found.Replicas.Sum(replica => replica.ViolationCount),
                Breaches = found.Replicas.SelectMany(replica => replica.Violations.Select(violation => new
                {
                    Rule = NameOf(violation.Rule),
                    replica.Partition,
                    NVal = replica.N,
                    Key = violation.Key?.ToString(),
                    Peer = violation.Peer?.Text,
                    Dots = violation.Dots.ToString(),
                })),
            });
        }
        catch (TimeoutException)
        {
            return Refusal.Again("invariant-check-takes-longer", "The check takes longer than the given wait, or too many checks are waiting. Try again with a longer wait, such as ?wait=5m.");
        }
    }

    private static IResult Order(HttpContext http, IStore store, AuditLog log, string request, Action order)
    {
        if (!store.Status.Recovered) return Refusal.Unavailable("The node is starting.");
        order();
        log.Add(http, request, "done");
        return Results.Accepted("/cluster/entropy");
    }

    private static object HintsOf(HintProgress hints) => new { Paused = hints.IsPaused, hints.Bytes, hints.KeysDropped, hints.Refused };

    private static object ReplicaOf(ReplicaEntropy replica) => new
    {
        replica.N,
        replica.Partition,
        Primary = replica.IsPrimary,
        Synced = replica.HasSynced,
        UpToDate = replica.IsUpToDate,
        Voter = replica.IsVoter,
        replica.Keys,
        replica.Bytes,
        replica.LogEntries,
        replica.LogBytes,
        replica.UnsettledBytes,
        HintDots = replica.HintDots > 0 ? replica.HintDots : (long?)null,
        HintAgeSeconds = Seconds(replica.HintAge),
        Transfer = replica.TransferFrom is { } source ? new { From = source, Keys = replica.TransferKeys } : null,
        SinceAuditSeconds = Seconds(replica.SinceAudit),
        Peers = replica.Peers.Select(peer => new
        {
            peer.Node,
            Reachable = peer.IsReachable,
            peer.DotsLacking,
            peer.DotsAhead,
            OldestAgeSeconds = Seconds(peer.OldestAge),
            SinceSyncSeconds = Seconds(peer.SinceSync),
            Syncing = peer.IsSyncing ? true : (bool?)null,
        }),
    };

    private static IResult AuditsOf(NodeAudits? audits, int status) => audits is null ? CannotSay : Answer.Json(
        new
        {
            audits.Node,
            Running = audits.IsRunning,
            Partitions = audits.Partitions.Select(audit => new
            {
                audit.Partition,
                NVal = audit.N,
                Running = audit.IsRunning,
                At = audit.At is { } at ? Answer.Time(at) : null,
                Result = audit.Result is { } result ? NameOf(result) : null,
                With = audit.At is null ? (IEnumerable<string>?)null : audit.With,
                audit.Keys,
                audit.Differences,
                audit.Repaired,
                audit.Bytes,
                TookMs = (long)audit.Took.TotalMilliseconds,
                audit.DifferencesTotal,
                audit.RepairedTotal,
            }),
        },
        status);

    private static double? Seconds(TimeSpan? span) => span is { } known ? Math.Round(known.TotalSeconds, 3) : null;

    private static string NameOf(Enum value) => System.Text.Json.JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
