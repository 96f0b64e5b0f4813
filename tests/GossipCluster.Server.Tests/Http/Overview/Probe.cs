using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Overview;

/// <summary>The kinds of requests about which the doctor and the dashboard make promises.</summary>
internal enum Request
{
    Read,
    Add,
    Remove,
    Pop,
    Decision,
    Sale,
    EndOfLimit,
    Strict,
}

/// <summary>A request of a client. Only those of the kind <see cref="Request.Strict"/> set a quorum.</summary>
/// <param name="Kind">What kind of request it is.</param>
/// <param name="Name">Names it in the message of a test.</param>
/// <param name="SendAsync">Returns the refusal, or null if the node has served the request.</param>
internal sealed record Probe(Request Kind, string Name, Func<ClusterNode, Task<string?>> SendAsync)
{
    /// <summary>Part of each refusal after which the request may have been applied.</summary>
    public const string Uncertain = "UNCERTAIN";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static Probe[] All { get; } =
    [
        Http(Request.Read, "read", store => store.Sets.ReadAsync("b", "k", cancel: Cancel)),
        Http(Request.Read, "read of a limit", store => store.Limits.ReadAsync("b", "stock", cancel: Cancel)),
        Http(Request.Read, "list of keys", store => store.KeysAsync("sets", "b", Cancel).ToListAsync(Cancel).AsTask()),
        Http(Request.Add, "increment", store => store.Counters.IncrementAsync("b", "k", cancel: Cancel)),
        Http(Request.Add, "add", store => store.Sets.AddAsync("b", "k", "tea", cancel: Cancel)),
        Http(Request.Add, "assign", store => store.Registers.AssignAsync("b", "k", "v", cancel: Cancel)),
        Http(Request.Add, "new stock", store => store.Limits.AddAsync("b", "stock", 100, cancel: Cancel)),
        Http(Request.Remove, "remove", store => store.Sets.RemoveAsync("b", "k", "tea", cancel: Cancel)),
        Http(Request.Remove, "delete", store => store.DeleteAsync(new DataKey("counters", "b", "k"), cancel: Cancel)),
        Http(Request.Decision, "compare-and-set", store => store.Registers.CompareAndSetAsync("b", "cas", null, "v", Cancel)),
        Http(Request.Decision, "lease", store => store.Leases.TryAcquireAsync("b", "lease", "ann", Hour, Cancel)),
        Http(Request.Decision, "atomic batch",
            store => store.AtomicBatchAsync("accounts", "b", [new("k", Operation.Increment(1))], null, Cancel)),
        Http(Request.Decision, "decide=all", store => store.Sets.ReadAsync("deciding", "k", cancel: Cancel)),
        Http(Request.Sale, "sale", SellAsync),
        Http(Request.EndOfLimit, "renewal", store => store.TouchAsync(new DataKey("limits", "b", "stock"), Hour, Cancel)),
        Http(Request.EndOfLimit, "delete of a limit", store => store.DeleteAsync(new DataKey("limits", "b", "old"), cancel: Cancel)),
        Http(Request.Strict, "pr", store => store.Sets.ReadAsync("b", "k", new() { PR = Quorum.Majority }, Cancel)),
        Http(Request.Strict, "pw", store => store.Sets.AddAsync("b", "k", "tea", new() { PW = Quorum.Majority }, Cancel)),
        Redis(Request.Read, "GET k"),
        Redis(Request.Add, "SET k 1; INCR k; RPUSH jobs a b"),
        Redis(Request.Remove, "DEL k; LREM jobs 1 b"),
        Redis(Request.Pop, "LPOP jobs"),
        Redis(Request.Decision, "SET lock v NX"),
        Redis(Request.Decision, "EVAL return(redis.call('INCR',KEYS[1])) 1 n"),
        Redis(Request.Decision, "SELECT 16; GET k"),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task PrepareAsync(ProcessCluster cluster)
    {
        await cluster.Client.CreateAtomicTypeAsync("accounts", "counter", Cancel);
        await cluster.Client.JsonAsync(HttpMethod.Put, "/types/sets/buckets/deciding/props", """{"props":{"decide":"all"}}""", Cancel);
    }

    public static async Task<string?> RefusalOfAsync(Func<Task> send)
    {
        try
        {
            await send();
            return null;
        }
        catch (GossipClusterException failed)
        {
            return failed.MayHaveBeenApplied ? $"{Uncertain} {failed.Sentence}" : failed.Sentence;
        }
    }

    public static async Task<string?> RefusalOfAsync(ClusterNode node, string commands)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        var replies = await client.RunAsync(commands);
        return replies.Split("; ").Any(reply => reply.StartsWith('-')) ? replies : null;
    }

    private static async Task SellAsync(IGossipCluster store)
    {
        var taken = await store.Limits.TakeAsync("b", "stock", cancel: Cancel);
        if (!taken.Succeeded) throw new GossipClusterException(Failure.Refused, "The stock is out of reach.");
    }

    private static Probe Http(Request kind, string name, Func<IGossipCluster, Task> send) =>
        new(kind, name, node => RefusalOfAsync(() => send(node.Client)));

    private static Probe Redis(Request kind, string commands) => new(kind, commands, node => RefusalOfAsync(node, commands));
}
