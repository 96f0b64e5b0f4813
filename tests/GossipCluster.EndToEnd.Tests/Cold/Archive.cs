using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Cold;

/// <summary>Tickets in a bucket type whose values are on disk. It knows which version of each ticket was acknowledged last.</summary>
/// <param name="ticketBytes">The size of a ticket's text.</param>
/// <param name="isAtomic">Whether the bucket type is atomic.</param>
internal sealed class Archive(int ticketBytes = 16_000, bool isAtomic = false)
{
    public const string Type = "/types/archive";

    private const int Callers = 12;
    private const int Customers = 50;
    private const int Deleted = -1;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<int, int> _versions = new();

    /// <summary>The names of the indexes, as JSON strings with commas between them.</summary>
    public string Indexes { get; init; } = "\"/customer\"";

    public long LiveBytes => (long)ticketBytes * _versions.Values.Count(version => version != Deleted);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Nodes that keep only a part of a few thousand tickets in memory.</summary>
    public static ClusterPlan PlanWithHeap(int megabytes, int partitions = 8) => new()
    {
        Processes = ClusterPlan.EveryNode,
        Extra = ["--partitions", Invariant($"{partitions}")],
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DOTNET_GCHeapHardLimit"] = Invariant($"0x{(long)megabytes << 20:x}"),
        },
    };

    /// <summary>The sum of a metric over the shards of a node.</summary>
    public static async Task<double> MetricAsync(ClusterNode node, string name) =>
        (await node.GetAsync("/metrics")).Body.Split('\n')
            .Where(line => line.StartsWith($"gossipcluster_{name}{{", StringComparison.Ordinal))
            .Sum(line => double.Parse(line[(line.LastIndexOf('}') + 2)..].Split(' ')[0], CultureInfo.InvariantCulture));

    public static Task WaitColdAsync(ClusterNode node, int keys) => Eventually.TrueAsync(
        async _ => await MetricAsync(node, "cold_keys") is var count && count >= keys ? null : $"{node.Name} has {count} cold keys",
        Patience,
        Cancel);

    /// <summary>The text that each version of this ticket begins with, and no other ticket has.</summary>
    public static string MarkOf(int ticket) => Invariant($"<ticket {ticket}>");

    /// <summary>In an atomic type, each bucket is on one partition. So the tickets are in many buckets.</summary>
    public string PathOf(int ticket) => Invariant($"{BucketOf(ticket % Customers)}/documents/t{ticket}");

    public Task DeclareAsync(ClusterNode node, string storage = "disk")
    {
        var atomic = isAtomic ? "true" : "false";
        var props = $$"""{"datatype":"document","atomic":{{atomic}},"storage":"{{storage}}","indexes":[{{Indexes}}]}""";
        return node.ChangeAsync(HttpMethod.Put, Type, $$"""{"props":{{props}} }""");
    }

    public string TextOf(int ticket, int version)
    {
        var text = new Random((ticket * 1000) + version).GetString("abcdefghijklmnopqrstuvwxyz ", ticketBytes);
        var (customer, state) = (ticket % Customers, ticket % 7);
        return Invariant($$"""{"customer":"c{{customer}}","state":{{state}},"text":"{{MarkOf(ticket)}}{{text}}","version":{{version}}}""");
    }

    /// <summary>Each ticket has its own node, and a write is repeated there until it is acknowledged. So no write stays in doubt.</summary>
    public Task PutAsync(IReadOnlyList<ClusterNode> nodes, IEnumerable<int> tickets, int version) => ForEachAsync(tickets, async ticket =>
    {
        await nodes[ticket % nodes.Count].ChangeAsync(HttpMethod.Put, PathOf(ticket), TextOf(ticket, version));
        _versions[ticket] = version;
    });

    /// <inheritdoc cref="PutAsync"/>
    public Task DeleteAsync(IReadOnlyList<ClusterNode> nodes, IEnumerable<int> tickets) => ForEachAsync(tickets, async ticket =>
    {
        var node = nodes[ticket % nodes.Count];
        Assert.Equal(200, (await node.GetAsync(PathOf(ticket))).Status);

        // A repeated delete finds nothing if its first attempt has had an effect.
        Assert.Contains((await node.DeleteAsync(PathOf(ticket))).Status, (int[])[204, 404]);
        _versions[ticket] = Deleted;
    });

    /// <summary>Reads each ticket, and counts those of one customer with the index.</summary>
    public async Task AssertWholeAsync(ClusterNode node, string query = "")
    {
        await ForEachAsync(_versions.Keys, ticket => AssertRightAsync(node, ticket, query));

        var expected = _versions.Count(ticket => ticket.Key % Customers == 1 && ticket.Value != Deleted);
        const string Count = """{"where":{"/customer":"c1"},"count":true}""";
        var counted = await node.ChangeAsync(HttpMethod.Post, $"{BucketOf(1)}/query{query}", Count);
        Assert.Equal(Invariant($$"""{"count":{{expected}}}"""), counted);
    }

    public async Task AssertRightAsync(ClusterNode node, int ticket, string query = "")
    {
        var reply = await node.GetAsync(PathOf(ticket) + query);
        var version = _versions[ticket];
        var isRight = version == Deleted ? reply.Status == 404 : reply.Status == 200 && AreEqual(reply.Body, TextOf(ticket, version));
        Assert.True(isRight, $"{node.Name} answers {reply.Status} for ticket {ticket} of version {version}: {EndOf(reply.Body)}");
    }

    private static bool AreEqual(string left, string right) => JsonElement.DeepEquals(JsonElement.Parse(left), JsonElement.Parse(right));

    private static string EndOf(string text) => text[Math.Max(0, text.Length - 200)..];

    private static Task ForEachAsync(IEnumerable<int> tickets, Func<int, Task> act) => Parallel.ForEachAsync(
        tickets,
        new ParallelOptions { MaxDegreeOfParallelism = Callers, CancellationToken = Cancel },
        async (ticket, _) => await act(ticket));

    private string BucketOf(int customer) => Invariant($"{Type}/buckets/b{(isAtomic ? customer : 0)}");
}
