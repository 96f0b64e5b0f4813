using System.Diagnostics;
using System.Net;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;
using GossipCluster.Commands.Repairs;

namespace GossipCluster.Commands.Doctor;

/// <summary>Collects the snapshot of the cluster from all nodes.</summary>
internal static class SnapshotReader
{
    private const string TopPath = "/cluster/top?local=true&limit=200";

    // The memory of one log entry, without its delta.
    private const int LogEntryBytes = 120;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // The invariant check reads all items, about 150,000 a second.
    private static readonly TimeSpan InvariantCheckPatience = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan SizesPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SizesPause = TimeSpan.FromMilliseconds(250);

    // Differences that are normal under load are gone in a second sample after this time.
    private static readonly TimeSpan RecheckAfter = TimeSpan.FromSeconds(2);

    // Longer than a node takes to notice that another one is gone (links.silence-max).
    private static readonly TimeSpan Noticing = TimeSpan.FromSeconds(3);

    // Longer than a primary takes to become a voter after a start.
    private static readonly TimeSpan Census = TimeSpan.FromSeconds(5);

    /// <summary>Takes a snapshot.</summary>
    /// <exception cref="GossipClusterException">The node that receives the command does not answer.</exception>
    public static async Task<ClusterSnapshot> ReadAsync(CommandRun run, bool skipsData, CancellationToken cancel)
    {
        var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
        await using var nodes = new RollCall(run.Node, cluster.All, Patience, cancel);
        await nodes.WaitAsync();

        // The slowest request comes first, so that the other answers are from about the same moment.
        var rules = skipsData
            ? new InvariantsAnswer?[nodes.Members.Length]
            : await Task.WhenAll(nodes.Members.Select(member => RulesAsync(nodes.Find(member), cancel)));
        if (!skipsData) await Task.WhenAll(nodes.Members.Where((_, index) => rules[index] is not null).Select(WaitForSizesOfAsync));
        var snapshots = await CheckAsync();
        if (snapshots.Any(node => node.Self is null && snapshots.Any(other => other.Reaches(node.Name))))
        {
            await Task.Delay(Noticing, cancel);
            nodes.CallSilentOnesAgain();
            await nodes.WaitAsync();
            snapshots = await CheckAsync();
        }

        var types = await run.Node.GetAsync<TypesAnswer>("/types", cancel);
        snapshots = [.. snapshots.Zip(rules, (snapshot, found) => snapshot with { Rules = found })];
        var homes = (await IfServedAsync<HomesAnswer>(run.Node, "/cluster/homes", cancel))?.Homes ?? [];
        var active = types.Types.Where(type => !type.Retired)
            .Select(type => type with { Home = homes.FirstOrDefault(home => home.Type == type.Name)?.Region });
        return new ClusterSnapshot([.. snapshots], [.. active])
        {
            Primaries = [.. (await IfServedAsync<RingAnswer>(run.Node, "/cluster/ring?primaries=true", cancel))?.Primaries ?? []],
            Memory = await RingMemory.AskAsync(run.Node, cancel),
            At = DateTimeOffset.UtcNow,
        };

        Task WaitForSizesOfAsync(Member member) => WaitForSizesAsync(nodes.Find(member), cancel);

        Task<NodeSnapshot[]> CheckAsync() => Task.WhenAll(nodes.Members.Select(member => NodeAsync(member, nodes.Find(member), cancel)));
    }

    private static async Task<NodeSnapshot> NodeAsync(Member listed, NodeInSet? node, CancellationToken cancel)
    {
        var snapshot = new NodeSnapshot(listed.Name, listed.Standing == "member")
        {
            Region = listed.Region,
            Zone = listed.Zone,
        };
        if (node is null) return snapshot with { Error = $"{listed.Http} did not answer in time.", IsHanging = true };
        if (node.Client is not { } client) return snapshot with { Error = "Its HTTP address is not known." };
        var watch = Stopwatch.StartNew();
        try
        {
            var self = await client.GetAsync<SelfAnswer>("/cluster/self", cancel);
            var (took, now) = (watch.Elapsed, DateTimeOffset.UtcNow);
            if (self.Node != snapshot.Name) return snapshot with { Error = $"The node that answers at {client.Nodes[0].Authority} is {self.Node}." };
            var seen = await client.GetAsync<ClusterAnswer>("/cluster/members", cancel);
            return snapshot with
            {
                Self = self,
                Clock = (self.Now - (now - (took / 2)), took / 2),
                Member = seen.All.FirstOrDefault(member => member.Self) ?? snapshot.Member,
                Peers = [.. seen.Members.Where(member => !member.Self)],
                Replicas = await ReplicasAsync(node, cancel),
                RefusedCommands = [.. (await IfServedAsync<RedisAnswer>(client, "/cluster/redis", cancel))?.Refused ?? []],
                Service = await ServiceAsync(client, cancel),
                Top = await IfServedAsync<Top.TopReport>(client, TopPath, cancel),
                Audits = await AuditsAsync(node, cancel),
                Types = [.. (await client.GetAsync<TypesAnswer>("/types", cancel)).Types.Select(type => $"{type.Name} ({type.Datatype}, n_val {type.NVal})")],
            };
        }
        catch (GossipClusterException failed)
        {
            return snapshot with
            {
                Error = failed.Sentence,
                IsHanging = failed.InnerException is OperationCanceledException,
                RefusesToken = failed.Status == HttpStatusCode.Unauthorized,
            };
        }
    }

    /// <summary>A shard that is late once, for example after the check of all its data, is not slow.</summary>
    private static async Task<ServiceAnswer> ServiceAsync(GossipClusterClient node, CancellationToken cancel)
    {
        var service = await IfServedAsync<ServiceAnswer>(node, "/cluster/report", cancel);
        if (service is { Stalled: true }) service = await IfServedAsync<ServiceAnswer>(node, "/cluster/report", cancel);
        return service ?? new ServiceAnswer();
    }

    /// <summary>Null if the node does not have the resource, because it is older or still starting.</summary>
    private static async Task<T?> IfServedAsync<T>(GossipClusterClient node, string path, CancellationToken cancel)
        where T : class
    {
        try
        {
            return await node.GetAsync<T>(path, cancel);
        }
        catch (GossipClusterException refused) when (refused.Status is not null)
        {
            return null;
        }
    }

    /// <summary>Reads the replicas of a node; null if it cannot report them yet. If differences last longer than a moment, a second sample shows whether they shrink.</summary>
    private static async Task<ReplicasSnapshot?> ReplicasAsync(NodeInSet node, CancellationToken cancel)
    {
        var first = await CheckAsync();
        for (var watch = Stopwatch.StartNew(); first is { NonVoters.IsEmpty: false } && watch.Elapsed < Census; first = await CheckAsync())
            await Task.Delay(Census / 10, cancel);
        if (first is null || first.Lacking.All(peer => peer.Age < RecheckAfter)) return first;
        await Task.Delay(RecheckAfter, cancel);
        return await CheckAsync() is not { } second ? null : second with
        {
            Lacking = [.. second.Lacking.Select(peer => peer with { Dots = (first.Lacking.FirstOrDefault(before => before.Name == peer.Name)?.Dots.Now ?? 0, peer.Dots.Now) })],
            TransferKeys = (first.TransferKeys.Now, second.TransferKeys.Now),
        };

        async Task<ReplicasSnapshot?> CheckAsync() =>
            await node.AskAsync(client => client.GetAsync("/cluster/entropy", cancel)) is { Error: null } reply ? ReplicasOf(reply.Answer.As<EntropyAnswer>()) : null;
    }

    private static ReplicasSnapshot ReplicasOf(EntropyAnswer entropy)
    {
        var primaries = entropy.Replicas.Where(replica => replica.Primary).ToArray();
        var keys = entropy.Replicas.Sum(replica => replica.Transfer?.Keys ?? 0);
        return new ReplicasSnapshot
        {
            Unsynced = primaries.Count(replica => !replica.Synced),
            NonVoters = [.. primaries.Where(replica => !replica.Voter).Select(replica => (replica.N, replica.Partition))],
            Lacking =
            [
                .. primaries.SelectMany(replica => replica.Peers).Where(peer => peer is { Reachable: true, DotsLacking: > 0 }).GroupBy(peer => peer.Node, StringComparer.Ordinal)
                    .Select(peer => (peer.Key, Dots: peer.Sum(replica => replica.DotsLacking), Age: TimeSpan.FromSeconds(peer.Max(replica => replica.OldestAgeSeconds))))
                    .Select(peer => new LackingSnapshot(peer.Key, (peer.Dots, peer.Dots), peer.Age)),
            ],
            TransferKeys = (keys, keys),
            LogBytes = entropy.Replicas.Sum(replica => replica.LogBytes + (replica.LogEntries * LogEntryBytes)),
            UnsettledBytes = entropy.Replicas.Sum(replica => replica.UnsettledBytes),
            Hints = entropy.Hints,
            Dropped = entropy.DroppedIdempotencyKeys,
            Regions = [.. entropy.Regions],
        };
    }

    private static async Task<(int Repaired, int Differing)> AuditsAsync(NodeInSet node, CancellationToken cancel)
    {
        if (await node.AskAsync(client => client.GetAsync("/cluster/audit", cancel)) is not { Error: null } reply) return default;
        var partitions = reply.Answer.As<AuditAnswer>().Partitions;
        return (partitions.Count(partition => partition.Result == "repaired"), partitions.Count(partition => partition.Result == "differs"));
    }

    private static async Task<InvariantsAnswer?> RulesAsync(NodeInSet? node, CancellationToken cancel)
    {
        if (node?.Client is not { } client) return null;

        // This request has a short time limit, so that a node that hangs is skipped early.
        if (await node.AskAsync(one => one.GetAsync("/cluster/self", cancel)) is not { Error: null }) return null;
        using var patient = client.ForOther(client.Nodes[0], InvariantCheckPatience);
        try
        {
            var wait = (int)InvariantCheckPatience.TotalSeconds - 5;
            return (await patient.PostAsync($"/cluster/invariants?wait={wait}s", cancel)).As<InvariantsAnswer>();
        }
        catch (GossipClusterException failed)
        {
            return failed.Status == HttpStatusCode.Forbidden ? new InvariantsAnswer(Items: 0, []) { IsForbidden = true } : null;
        }
    }

    /// <summary>A node with many keys measures them for longer than one request waits.</summary>
    private static async Task WaitForSizesAsync(NodeInSet? node, CancellationToken cancel)
    {
        for (var watch = Stopwatch.StartNew(); node is not null && watch.Elapsed < SizesPatience;)
        {
            var reply = await node.AskAsync(client => client.GetAsync(TopPath, cancel));
            if (reply.Error is not null || reply.Answer.As<Top.TopReport>().Measuring.Count == 0) return;
            await Task.Delay(SizesPause, cancel);
        }
    }

    private sealed record TypesAnswer(TypeAnswer[] Types);

    private sealed record HomesAnswer(HomeAnswer[] Homes);

    private sealed record HomeAnswer(string Type, string Region = "");

    private sealed record RingAnswer(string[][]? Primaries = null);

    private sealed record RedisAnswer(RefusedCommand[]? Refused = null);
}
