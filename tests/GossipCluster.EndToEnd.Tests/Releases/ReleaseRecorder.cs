using System.Collections.Concurrent;
using System.Net;
using GossipCluster.Commands.Security;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Network;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Makes the <see cref="Recording"/> of this version, in the directory GOSSIPCLUSTER_RECORD.</summary>
/// <remarks>Run it once for each release. It needs Linux, pg_dump and a PostgreSQL server.</remarks>
public sealed class ReleaseRecorder : ClusterTest
{
    // The data contains the addresses of the nodes, so no other test may use them.
    private const string Public = "127.0.0.77";
    private const string Bound = "127.0.0.78";
    private const string TailBytesMax = "GOSSIPCLUSTER__STORAGE__TAIL_BYTES_MAX";
    private const string HeapBytesMax = "DOTNET_GCHeapHardLimit";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly ConcurrentQueue<byte[]> _frames = new();

    [Fact(Explicit = true)]
    public async Task Record()
    {
        await using var database = await PostgresDatabase.CreateAsync(Cancel);
        var recording = new Recording(Directory.CreateDirectory(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_RECORD")!).FullName);
        var secret = ClusterSecret.Create();
        recording.Save("secret.txt", [secret]);
        recording.Save("region.txt", ["eu"]);
        recording.Save(BackupDump.KeyFile, [ClusterSecret.Create()]);
        var environment = recording.EnvironmentOf(isOpen: true);
        environment[TailBytesMax] = "16KiB";
        environment[HeapBytesMax] = DiskSample.HeapBytes;
        var ofN3 = PostgresDatabase.EnvironmentOf(database.Connection).ToDictionary();
        var cluster = Start(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            Loopback = Public,
            Redis = true,
            Extra = [.. Recording.Arguments, "--remote-bind", Bound],
            ExtraOf = name => name == "n4" ? ["--region", "us"] : [],
            Environment = environment,
            EnvironmentOf = name => name == "n3" ? ofN3 : [],
        });
        var taps = await Task.WhenAll(cluster.Select(node => TapAsync(IPEndPoint.Parse(node.Remote), secret)));
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        var (data, backups) = (new SampleData(cluster, hasRedis: true, hasDecisions: true), cluster[0].DataFolder + "-backups");
        await DiskSample.CreateAsync(cluster);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        // Frames with ballast would make the recording large.
        _frames.Clear();
        await ConfigureAsync(cluster[0], data);

        // The early writes end in snapshots and in a full backup.
        await WriteAsync(cluster, data, "early");
        await DeviceSample.Plain.SaveAsync(recording, cluster);
        await DeviceSample.EncryptedSelection.SaveAsync(recording, cluster);
        await recording.SaveTokensAsync(cluster[0]);
        await CauseSearchesAsync(cluster);
        await CauseMessagesAsync(cluster);
        await BackUpAsync(cluster, backups);

        // The late writes stay in the log, and are in a backup that builds on the first.
        environment.Remove(TailBytesMax);
        environment.Remove(HeapBytesMax);
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        await StartAgainAsync(cluster);
        await WriteAsync(cluster, data, "late");
        await DiskSample.EditAsync(cluster);
        await data.DeleteAsync();
        await BackUpAsync(cluster, backups);
        await BackUpAsync(cluster, [$"{backups}-encrypted", .. recording.EncryptionArguments()]);
        await recording.SaveDocumentsAsync(cluster[0], ["early", "late"], DiskSample.Reads);
        await recording.SaveAnswersAsync(data, cluster[0]);
        await recording.SaveAtomicAnswersAsync(cluster[0], ["early", "late"]);
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        await recording.SaveTablesAsync(database.Connection, Cancel);
        recording.SaveBackups(backups);
        recording.SaveBackups($"{backups}-encrypted", BackupDump.Encrypted);

        // n3 changes from PostgreSQL to an empty data directory, and gets full transfers from the others.
        ofN3.Clear();
        await cluster[2].RestartAsync(emptyDisk: true);
        await StartAgainAsync(cluster);
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        foreach (var node in cluster) DataDump.Save(node.DataFolder, recording.PathOf(node.Name));

        // A second region joins only for its messages.
        await StartAgainAsync(cluster);
        var distant = cluster.Add();
        taps = [.. taps, await TapAsync(IPEndPoint.Parse(distant.Remote), secret)];
        await distant.WaitReadyAsync(Patience, Cancel);
        await Operator.WaitSettledAsync(cluster, 4, Patience, Cancel);
        await data.WriteAsync("relayed");

        foreach (var tap in taps) await tap.StopAsync();
        recording.Save("capabilities.txt", Capabilities.All.ToNames());
        SaveFrames(recording);
    }

    private static async Task ConfigureAsync(ClusterNode node, SampleData data)
    {
        await data.CreateTypesAsync();
        await AtomicSample.CreateTypeAsync(node);
        await DocumentSample.CreateTypesAsync(node);
        await SearchSample.CreateTypeAsync(node);
        await node.ChangeAsync(HttpMethod.Put, "/cluster/homes/strict", """{"region":"eu"}""");
        Assert.Equal("+OK", await node.RedisAsync("CONFIG SET notify-keyspace-events Egx"));
    }

    private static async Task WriteAsync(ProcessCluster cluster, SampleData data, string name)
    {
        await data.WriteAsync(name);
        await AtomicSample.WriteAsync(cluster, name);
        await DocumentSample.WriteAsync(cluster, name);
        await DocumentSample.EditElementsAsync(cluster, name);
        await SearchSample.JoinAsync(cluster[1], name);
    }

    /// <summary>With one copy of each key, a node must ask the others to search, to scan and to group.</summary>
    private static async Task CauseSearchesAsync(ProcessCluster cluster)
    {
        const string Bucket = "/types/spread/buckets/b";
        await cluster[0].ChangeAsync(HttpMethod.Put, "/types/spread", """{"props":{"datatype":"document","n_val":1,"indexes":["/a"]}}""");
        foreach (var key in "abcdef") await cluster[0].ChangeAsync(HttpMethod.Put, $"{Bucket}/documents/{key}", """{"a":1,"b":2}""");
        foreach (var query in (string[])["""{"where":{"/a":1}}""", """{"where":{"/b":2}}""", """{"group":"/b"}"""])
            await cluster[0].ChangeAsync(HttpMethod.Post, $"{Bucket}/query", query);
        foreach (var node in cluster) await node.GetAsync(SearchSample.Reads.First());
    }

    /// <summary>Makes the nodes send rare kinds of message: for a watcher, forwarded writes, a listing, a sync and an audit.</summary>
    private static async Task CauseMessagesAsync(ProcessCluster cluster)
    {
        using var http = new HttpClient { BaseAddress = cluster[0].Url };
        await cluster[0].ChangeAsync(HttpMethod.Put, "/types/single", """{"props":{"datatype":"counter","n_val":1}}""");
        using var watch = await http.GetAsync("/types/single/buckets/b/watch", HttpCompletionOption.ResponseHeadersRead, Cancel);
        foreach (var node in cluster)
        {
            foreach (var key in "abc") await node.ChangeAsync(HttpMethod.Post, $"/types/single/buckets/b/datatypes/{key}", "1");
            await node.RedisAsync("CLIENT TRACKING ON; SELECT 17; SET tracked 1; GET tracked; DEL tracked");
        }

        await Healing.IncrementAsync(cluster[0], 2, 20, Cancel);
        await cluster[0].GetAsync("/types/sets/buckets/b/keys?keys=true");
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[0], 2, 3, Cancel);
        await StartAgainAsync(cluster);
        await cluster[0].ChangeAsync(HttpMethod.Post, "/cluster/audit?wait=60s", "{}");
    }

    private static async Task StartAgainAsync(ProcessCluster cluster)
    {
        foreach (var node in cluster.Where(node => !node.IsRunning)) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
    }

    private static async Task BackUpAsync(ProcessCluster cluster, params string[] arguments)
    {
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        var result = await GossipCli.RunAsync(cluster[0], ["backup", "create", .. arguments], Cancel);
        Assert.True(result.ExitCode == 0, result.Error);
    }

    /// <summary>Saves the shortest frame with each kind of message, except frames that this version drops itself.</summary>
    private void SaveFrames(Recording recording)
    {
        HashSet<string> seen = [];
        recording.Save(
            "frames.txt",
            from frame in _frames.OrderBy(frame => frame.Length)
            let kinds = RecordedFrame.KindsIn(frame)
            where kinds?.FindAll(seen.Add).Count > 0
            select $"{string.Join(',', kinds!)} {Convert.ToHexString(frame)}");
    }

    /// <summary>Passes on all connections to a node, and keeps the frames.</summary>
    private async Task<NodePort> TapAsync(IPEndPoint node, string secret)
    {
        var port = new NodePort(new LinkIdentity(ClusterSecret.TryParse(secret)!, NullLogger.Instance), 1 << 20, Patience);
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
