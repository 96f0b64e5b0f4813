using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Writes known amounts over HTTP, and checks when every replica has them.</summary>
internal static class Healing
{
    private const string Bucket = "healing";
    private const int BatchSize = 1000;
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(60) };

    /// <summary>Increments each of the counters several times by one. Every write must be acknowledged.</summary>
    public static async Task IncrementAsync(ClusterNode through, int counters, int times, CancellationToken cancel, int first = 0)
    {
        for (var time = 0; time < times; time++)
        {
            foreach (var batch in Enumerable.Range(first, counters).Chunk(BatchSize))
            {
                var results = await through.Client.BatchAsync([.. batch.Select(number => new BatchItem(KeyOf(number), Operation.Increment()))], cancel);
                var refused = results.FirstOrDefault(result => !result.IsDone);
                Assert.True(refused is null, $"{refused?.Status} {refused?.Body}");
            }
        }
    }

    /// <summary>Waits until no node reports a divergence, a hint or an unsynced replica.</summary>
    /// <param name="nodes">All nodes of the cluster.</param>
    /// <param name="within">The longest time to wait.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <param name="ofReachable">Whether to ignore unreachable peers and the hints for them.</param>
    public static Task WaitConvergedAsync(IEnumerable<ClusterNode> nodes, TimeSpan within, CancellationToken cancel, bool ofReachable = false) => Eventually.TrueAsync(
        async token =>
        {
            foreach (var node in nodes)
            {
                if (await TryEntropyAsync(node, token) is not { } entropy) return $"{node.Name} does not report its divergence yet";
                var (dots, hints) = (entropy.GetProperty("dots").GetInt64(), entropy.GetProperty("hints").GetProperty("bytes").GetInt64());
                if (ofReachable) (dots, hints) = (DotsOfReachable(entropy), 0);
                if (dots != 0 || hints != 0 || !entropy.GetProperty("synced").GetBoolean()) return $"{node.Name}: {dots} missing changes, {hints} bytes of hints, {entropy.GetProperty("repair").GetRawText()}";
            }

            return null;
        },
        within,
        cancel);

    private static long DotsOfReachable(JsonElement entropy) =>
        (from replica in entropy.GetProperty("replicas").EnumerateArray()
         where replica.GetProperty("primary").GetBoolean()
         from peer in replica.GetProperty("peers").EnumerateArray()
         where peer.GetProperty("reachable").GetBoolean()
         select peer.GetProperty("dots_lacking").GetInt64() + peer.GetProperty("dots_ahead").GetInt64()).Sum();

    /// <summary>Asserts the value of each counter on this node's own disk. The node must be a primary of all of them.</summary>
    public static async Task AssertCountersAsync(ClusterNode node, int counters, long value, CancellationToken cancel, int first = 0)
    {
        foreach (var batch in Enumerable.Range(first, counters).Chunk(BatchSize))
        {
            var results = await node.Client.BatchAsync([.. batch.Select(number => new BatchItem(KeyOf(number), null))], cancel);
            for (var i = 0; i < batch.Length; i++)
            {
                Assert.True(results[i].IsDone, $"{node.Name}, counter {batch[i]}: {results[i].Status} {results[i].Body}");
                Assert.Equal(value, results[i].Body.GetProperty("value").GetInt64());
            }
        }
    }

    /// <summary>The divergence that a node reports; null if it cannot report one yet.</summary>
    public static async Task<JsonElement?> TryEntropyAsync(ClusterNode node, CancellationToken cancel)
    {
        using var response = await SendAsync(HttpMethod.Get, node, "/cluster/entropy", cancel);
        if (!response.IsSuccessStatusCode) return null;
        using var document = JsonDocument.Parse(await response.Content.ReadAsStringAsync(cancel));
        return document.RootElement.Clone();
    }

    public static async Task OrderAsync(ClusterNode node, string order, CancellationToken cancel)
    {
        using var response = await SendAsync(HttpMethod.Post, node, $"/cluster/{order}", cancel);
        Assert.Equal(System.Net.HttpStatusCode.Accepted, response.StatusCode);
    }

    public static async Task<JsonElement> GetAsync(ClusterNode node, string path, CancellationToken cancel)
    {
        using var document = JsonDocument.Parse(await Http.GetStringAsync(new Uri(node.Url, path), cancel));
        return document.RootElement.Clone();
    }

    private static DataKey KeyOf(int number) => new("counters", Bucket, "c" + number.ToString(CultureInfo.InvariantCulture));

    private static async Task<HttpResponseMessage> SendAsync(HttpMethod method, ClusterNode node, string path, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, new Uri(node.Url, path));
        if (node.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await Http.SendAsync(request, cancel);
    }

    /// <summary>Waits until the frames of so many peers reach the node on direct connections.</summary>
    public static async Task WaitDirectAsync(ClusterNode node, int peers, CancellationToken cancel)
    {
        using var http = new HttpClient { BaseAddress = node.Url };
        await Eventually.EqualAsync(
            peers,
            async token => (await http.GetStringAsync("/metrics", token)).Split('\n').Count(line => line.StartsWith("gossipcluster_links_direct{", StringComparison.Ordinal) && line.Split(' ')[1] == "1"),
            TimeSpan.FromSeconds(60),
            cancel);
    }
}
