using System.Text.Json;
using GossipCluster.Cli.Tests.Backup;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>Any data, exported and imported into an empty cluster, is equal in everything that a client can see.</summary>
public sealed class FileTransferPropertyTests : ClusterTest
{
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData(1, 3)]
    public async Task An_imported_cluster_shows_the_same_and_continues_the_same(int seed, int nodes)
    {
        TakesLong();
        var (old, copy) = ((await StartCompleteAsync(1, Plan))[0], (await StartCompleteAsync(nodes, Plan))[0]);
        var writes = new RandomWrites(old, seed, Cancel);
        await writes.CreateTypesAsync();
        await new RandomWrites(copy, seed, Cancel).CreateTypesAsync();
        await writes.WriteAsync();
        await writes.WriteAsync();
        await writes.WriteLargeAsync();
        await WriteHostileAsync(old, new Random(seed));

        // Flat values go through CSV first, so that each format writes into empty keys.
        await CopyAsync(old, copy, type => CsvValue.IsFlat(type.Datatype) ? "a.csv" : "a.jsonl");
        await AssertSameAsync(old, copy);

        // Further writes show what reads do not, such as the registers of an hll and the initial stock of a limit.
        foreach (var node in (ClusterNode[])[old, copy]) await new RandomWrites(node, seed + 1000, Cancel).WriteAsync();
        await AssertSameAsync(old, copy);

        // Now the keys exist already.
        await CopyAsync(old, copy, _ => "a.jsonl");
        await AssertSameAsync(old, copy);
    }

    protected override ValueTask CleanUpAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task WriteHostileAsync(ClusterNode node, Random random)
    {
        var operations = Enumerable.Range(0, 200)
            .Select(_ =>
                new { type = "registers", bucket = "=b", key = HostileText.Next(random, partsMin: 1), op = HostileText.Next(random) });
        await node.Client.JsonAsync(HttpMethod.Post, "/batch", JsonSerializer.Serialize(new { operations }), Cancel);
    }

    /// <summary>The maps of Redis keys may differ, because an import stores a number with its increments as one text.</summary>
    private static async Task AssertSameAsync(ClusterNode old, ClusterNode copy)
    {
        var differences = (await ClientView.OfAsync(old, Cancel)).DifferencesTo(await ClientView.OfAsync(copy, Cancel))
            .Where(line => !line.StartsWith("/types/redis/buckets/", StringComparison.Ordinal)).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private async Task CopyAsync(ClusterNode from, ClusterNode to, Func<StoredType, string> fileOf)
    {
        foreach (var listed in (await from.Client.GetAsync("/types", Cancel)).GetProperty("types").EnumerateArray())
        {
            var type = (await StoredType.FindAsync(from.Client, listed.TextOf("name"), bucket: null, Cancel))!;
            var path = _scratch.PathOf(fileOf(type));
            await new ExportRun(from.Client, type, bucket: null, string.Empty, _ => { }).ToFileAsync(path, Cancel);
            using var source = new TextSource(path, encoding: null);
            var file = new ImportFile(source, (key, stop) => StoredType.FindAsync(to.Client, key.Type, key.Bucket, stop));
            await new ImportRun(to.Client, file, _ => { }).RunAsync(Cancel);
        }
    }
}
