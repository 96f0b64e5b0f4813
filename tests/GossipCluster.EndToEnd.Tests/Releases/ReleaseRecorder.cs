using System.Collections.Concurrent;
using System.Net;
using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Network;
using GossipCluster.Node.Settings;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Saves data and messages of this version for <see cref="ReleaseSpec"/>, into the directory GOSSIPCLUSTER_RECORD. Run it once for each release.</summary>
public sealed class ReleaseRecorder : ClusterTest
{
    internal static readonly string[] Arguments = ["--partitions", "8"];

    // The data contains the addresses of the nodes, so no other test may use them.
    private const string Public = "127.0.0.77";
    private const string Bound = "127.0.0.78";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly HttpClient Http = new();
    private static readonly (string Type, string Json)[] Writes =
    [
        ("counters", """{"increment":5}"""), ("sets", """{"add_all":["milk","tea"]}"""), ("sets", """{"remove":"milk"}"""), ("gsets", """{"add":"a"}"""), ("hlls", """{"add_all":["a","b"]}"""),
        ("registers", """{"assign":"Ann"}"""), ("flags", "\"enable\""), ("limits", """{"initial":100,"decrement":3}"""), ("expiring", """{"add":"a"}"""),
        ("maps", """{"update":{"visits_counter":2,"tags_set":{"add":"new"},"paid_flag":"enable","address_map":{"update":{"zip_register":"123"}}}}"""),
    ];

    private readonly ConcurrentQueue<byte[]> _frames = new();

    [Fact(Explicit = true)]
    public async Task Record()
    {
        var folder = Directory.CreateDirectory(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_RECORD")!).FullName;
        var settings = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__STORAGE__TAIL_BYTES_MAX"] = "16KiB" };
        var cluster = Start(3, new ClusterPlan { Loopback = Public, Extra = [.. Arguments, "--remote-bind", Bound], Environment = settings });
        var taps = await Task.WhenAll(cluster.Select(node => TapAsync(IPEndPoint.Parse(node.Remote))));
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await SendAsync(cluster[0], HttpMethod.Put, "/types/expiring", """{"props":{"datatype":"set","n_val":2,"ttl":0}}""");
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        // The first writes end in snapshots, and the last ones stay in the log.
        using var watch = await Http.GetAsync(new Uri(cluster[0].Url, "/types/expiring/buckets/b/watch"), HttpCompletionOption.ResponseHeadersRead, Cancel);
        foreach (var node in cluster) await WriteAsync(node, "early");
        await Healing.IncrementAsync(cluster[0], 2, 20, Cancel);
        await Healing.GetAsync(cluster[0], "/types/sets/buckets/b/keys?keys=true", Cancel);
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[0], 2, 3, Cancel);
        settings.Clear();
        await cluster[2].RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await SendAsync(cluster[0], HttpMethod.Post, "/cluster/audit?wait=60s", "{}");
        foreach (var node in cluster) await WriteAsync(node, "late");
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        var paths = from key in (string[])["early", "late"] from write in Writes select $"/types/{write.Type}/buckets/b/datatypes/{key}?include_context=false";
        await File.WriteAllLinesAsync($"{folder}/answers.txt", await Task.WhenAll(paths.Distinct(StringComparer.Ordinal).Select((path, index) => AnswerAsync(cluster[index % 3], path))), Cancel);
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        foreach (var tap in taps) await tap.StopAsync();
        foreach (var node in cluster) DataDump.Save(node.DataFolder, $"{folder}/{node.Name}");
        await File.WriteAllLinesAsync($"{folder}/capabilities.txt", Capabilities.All.ToNames(), Cancel);

        // The shortest frame with each kind of message.
        HashSet<string> seen = [];
        var examples = _frames.OrderBy(frame => frame.Length).Where(frame => RecordedFrame.KindsIn(frame).FindAll(seen.Add).Count > 0);
        await File.WriteAllLinesAsync($"{folder}/frames.txt", examples.Select(frame => $"{string.Join(',', RecordedFrame.KindsIn(frame))} {Convert.ToHexString(frame)}"), Cancel);
    }

    /// <summary>A read with a context token of this version, and its answer.</summary>
    private static async Task<string> AnswerAsync(ClusterNode node, string path)
    {
        using var answer = (await Http.GetAsync(new Uri(node.Url, path), Cancel)).EnsureSuccessStatusCode();
        return $"{path}&context={answer.Headers.GetValues("GossipCluster-Context").Single()} {await answer.Content.ReadAsStringAsync(Cancel)}";
    }

    private static async Task WriteAsync(ClusterNode node, string key)
    {
        foreach (var (type, json) in Writes) await SendAsync(node, HttpMethod.Post, $"/types/{type}/buckets/b/datatypes/{key}?w=all", json);
    }

    private static Task SendAsync(ClusterNode node, HttpMethod method, string path, string json) => Eventually.TrueAsync(
        async token =>
        {
            using var request = new HttpRequestMessage(method, new Uri(node.Url, path)) { Content = new StringContent(json, Encoding.UTF8, "application/json") };
            if (node.Name == "n2") request.Headers.Add("Idempotency-Key", Guid.CreateVersion7().ToString());
            using var answer = await Http.SendAsync(request, token);
            return answer.IsSuccessStatusCode ? null : $"{path}: {await answer.Content.ReadAsStringAsync(token)}";
        },
        TimeSpan.FromSeconds(30),
        Cancel);

    /// <summary>Passes on all connections to a node, and keeps the frames.</summary>
    private async Task<NodePort> TapAsync(IPEndPoint node)
    {
        var port = new NodePort(identity: null, 1 << 20, Patience);
        await port.ListenAsync(node, async (outer, first, _) =>
        {
            var (inner, isDirect) = (await port.ConnectAsync(new HostPort(Bound, node.Port)), first[0] == 0);
            await Task.WhenAll(CopyAsync(outer, inner, first), CopyAsync(inner, outer, null));

            async Task CopyAsync(MessagePipe from, MessagePipe to, byte[]? message)
            {
                for (message ??= await from.ReceiveAsync(); message is not null && to.TrySend(message); message = await from.ReceiveAsync())
                {
                    if (isDirect) _frames.Enqueue(message);
                }

                to.Abort();
            }
        });
        return port;
    }
}
