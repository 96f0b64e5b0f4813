using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Redis;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Measures all bytes that the links carry between two regions, in both directions, against the size of the changes.</summary>
public sealed class RegionBytesFigures : DistantRegions
{
    private const int ValueBytes = 100;

    // The nodes publish their counts every two seconds.
    private static readonly TimeSpan CountDelay = TimeSpan.FromSeconds(3);
    private static readonly HttpClient Http = new();

    // Values are random bytes, which cannot be compressed. The test client separates words by spaces.
    private static readonly char[] Bytes = [.. Enumerable.Range(0, 256).Select(code => (char)code).Except(" ;")];

    private int _writes;
    private (int Writes, double Bytes, long At) _last;

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Filling_a_region_and_steady_writes()
    {
        var cluster = await StartRegionsAsync(nodes: 3);
        await WriteAsync(cluster, count: 30_000, pipeline: 100);

        _last.At = Stopwatch.GetTimestamp();
        for (var i = 0; i < 3; i++) cluster.Add();
        MoveApart(cluster);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Operator.WaitSettledAsync(cluster, 6, Patience, Cancel);
        await ReportAsync(cluster, "filling");
        await WriteAsync(cluster, count: 30_000, pipeline: 100);
        await ReportAsync(cluster, "pipelined");
        await WriteAsync(cluster, count: 6_000, pipeline: 1);
        await ReportAsync(cluster, "single");
    }

    private static string SetOf(int key) => $"SET key:{key:d8} {RandomNumberGenerator.GetString(Bytes, ValueBytes)}";

    /// <summary>The size of the record that a node logs for one of the writes.</summary>
    private static int SizeOfChange()
    {
        var set = new RunCommands([Operation.Utf8("SET", new string('v', ValueBytes))], OnlyReads: false, R: 1, Seed: 1);
        var context = new WriteContext(DateTimeOffset.UtcNow, TimeToLive: new TimeToLive(TimeToLive.Never));
        var replica = new Replica(new ReplicaId(NodeName.Of("n1"), ulong.MaxValue));
        return replica.Stage(DataType.Map, Key.Of("redis", "0", "key:00000001"), set, context).Delta!.Bytes.Length;
    }

    private static async Task<double> SentByAsync(ClusterNode node) =>
        (await Http.GetStringAsync(new Uri(node.Url, "/metrics"), Cancel)).Split('\n')
            .Where(line => line.StartsWith("gossipcluster_regions_sent_bytes_total", StringComparison.Ordinal))
            .Sum(line => double.Parse(line[line.LastIndexOf('}')..].Split(' ')[1], CultureInfo.InvariantCulture));

    private Task WriteAsync(ProcessCluster cluster, int count, int pipeline) => Task.WhenAll(cluster.Select(async node =>
    {
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        for (var sent = 0; sent < count / cluster.Count; sent += pipeline)
        {
            var commands = Enumerable.Range(0, pipeline).Select(_ => SetOf(Interlocked.Increment(ref _writes)));
            Assert.Equal(["+OK"], (await redis.RunAsync(string.Join("; ", commands))).Split("; ").Distinct(StringComparer.Ordinal));
        }
    }));

    private async Task ReportAsync(ProcessCluster cluster, string name)
    {
        var (writes, seconds) = (_writes - _last.Writes, Stopwatch.GetElapsedTime(_last.At).TotalSeconds);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await Task.Delay(CountDelay, Cancel);
        var total = (await Task.WhenAll(cluster.Select(SentByAsync))).Sum();
        var (each, change) = ((total - _last.Bytes) / writes, SizeOfChange());
        Print($"{name}: {writes / seconds:0} keys a second, {each:0} bytes for each, {each / change:0.00} times a change of {change}");
        _last = (_writes, total, Stopwatch.GetTimestamp());
    }
}
