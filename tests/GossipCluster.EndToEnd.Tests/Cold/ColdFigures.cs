using System.Diagnostics;
using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Cold;

/// <summary>Measures values on disk, for docs/operate/benchmarks.md. It checks the data, and no time.</summary>
/// <remarks>Set <c>GOSSIPCLUSTER_PUBLISHED_NODE</c> to measure a published node.</remarks>
public sealed class ColdFigures : ClusterTest
{
    private const int HeapMegabytes = 256;
    private const int Partitions = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    private readonly DirectoryInfo _backups = Directory.CreateTempSubdirectory("gossip-cold-");

    [Theory(Explicit = true, DisableParallelization = true)]
    [InlineData(16_000, "\"/customer\"", 10)]
    [InlineData(2_000, "\"/customer\",\"/state\",\"/version\"", 5)]
    public async Task Many_times_the_heap_through_a_refill_a_rolling_restart_a_backup_and_its_restore(int bytes, string indexes, int times)
    {
        var archive = new Archive(bytes) { Indexes = indexes };
        var tickets = (int)((long)times * (HeapMegabytes << 20) / bytes) + 1;
        var cluster = await StartAsync(3, archive);

        await TimeAsync($"write {tickets} tickets", cluster, () => archive.PutAsync(cluster, Enumerable.Range(0, tickets), version: 0));
        await TimeAsync("refill a lost disk", cluster, () => RestartAsync(cluster, cluster[2], emptyDisk: true));
        foreach (var node in cluster) await TimeAsync($"restart {node.Name}", cluster, () => RestartAsync(cluster, node, emptyDisk: false));
        await TimeAsync("read all", cluster, () => archive.AssertWholeAsync(cluster[2]));
        await TimeAsync("back up", cluster, () => GossipAsync(cluster, "backup", "create", _backups.FullName));

        await cluster.StopAsync();
        foreach (var node in cluster) await node.RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await TimeAsync("restore", cluster, () => GossipAsync(cluster, "backup", "restore", _backups.FullName));
        await archive.AssertWholeAsync(cluster[0]);
    }

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task The_file_after_five_overwrites()
    {
        var archive = new Archive();
        var cluster = await StartAsync(1, archive);

        for (var version = 0; version <= 5; version++)
        {
            await archive.PutAsync(cluster, Enumerable.Range(0, 30_000), version);
            Say($"version {version}: the files have {(double)FileBytesOf(cluster[0]) / archive.LiveBytes:0.00} times the live bytes");
        }

        await archive.AssertWholeAsync(cluster[0]);
    }

    [Theory(Explicit = true, DisableParallelization = true)]
    [InlineData(2_000)]
    [InlineData(20_000)]
    public async Task A_start_and_reads_from_the_disk(int bytes)
    {
        const int Tickets = 50_000;
        Platform.RequireLinux("dropping a file from the page cache");
        var archive = new Archive(bytes);
        var cluster = await StartAsync(1, archive);
        var node = cluster[0];
        await archive.PutAsync(cluster, Enumerable.Range(0, Tickets), version: 0);

        for (var round = 0; round < 5; round++)
        {
            await node.KillAsync();
            var watch = Stopwatch.StartNew();
            await node.RestartAsync();
            await node.WaitReadyAsync(Patience, Cancel);
            var started = watch.Elapsed;

            await MedianReadAsync(Enumerable.Range(0, 5000).Select(count => count % 100));
            var tickets = Enumerable.Range(1, 300).Select(count => (count * 97) + round).ToArray();
            DropFromPageCache(Path.Combine(node.DataFolder, "values.db"));
            var cold = await MedianReadAsync(tickets);
            var cached = await MedianReadAsync(tickets);
            Say($"ready after {started.TotalSeconds:0.00} s; a read takes {cold:0.00} ms from the disk, and {cached:0.00} ms from memory");
        }

        async Task<double> MedianReadAsync(IEnumerable<int> tickets)
        {
            List<double> times = [];
            foreach (var ticket in tickets)
            {
                var watch = Stopwatch.StartNew();
                Assert.Equal(200, (await node.GetAsync(archive.PathOf(ticket))).Status);
                times.Add(watch.Elapsed.TotalMilliseconds);
            }

            return times.Order().ElementAt(times.Count / 2);
        }
    }

    protected override ValueTask CleanUpAsync()
    {
        _backups.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static void DropFromPageCache(string file)
    {
        using var process = Platform.Start("dd", $"if={file}", "iflag=nocache", "count=0", "status=none");
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }

    private static long FileBytesOf(ClusterNode node) => new DirectoryInfo(node.DataFolder).GetFiles("values.db*").Sum(file => file.Length);

    private static async Task RestartAsync(ProcessCluster cluster, ClusterNode node, bool emptyDisk)
    {
        await node.KillAsync();
        await node.RestartAsync(emptyDisk: emptyDisk);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
    }

    private static async Task GossipAsync(ProcessCluster cluster, params string[] arguments)
    {
        var result = await GossipCli.RunAsync(cluster[0], arguments, Patience, Cancel);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    private static async Task TimeAsync(string step, ProcessCluster cluster, Func<Task> run)
    {
        var watch = Stopwatch.StartNew();
        await run();
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        var files = string.Join(", ", cluster.Select(node => FileBytesOf(node) >> 20));
        Say($"{step}: {watch.Elapsed.TotalSeconds:0} s; the files of values have {files} MiB");
    }

    private static void Say(FormattableString line) => TestContext.Current.SendDiagnosticMessage(FormattableString.Invariant(line));

    private async Task<ProcessCluster> StartAsync(int nodes, Archive archive)
    {
        var cluster = Start(nodes, Archive.PlanWithHeap(HeapMegabytes, Partitions));
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await archive.DeclareAsync(cluster[0]);
        return cluster;
    }
}
