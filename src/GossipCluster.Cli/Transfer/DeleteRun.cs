using System.Text;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Redis;

namespace GossipCluster.Cli.Transfer;

/// <summary>Deletes the keys of a bucket. Like the delete of one key, it removes only what it has read.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="type">The bucket type.</param>
/// <param name="bucket">The bucket.</param>
/// <param name="prefix">What the keys start with; empty for all.</param>
/// <param name="deleted">Counts the keys that are gone.</param>
internal sealed class DeleteRun(GossipClusterClient node, StoredType type, string bucket, string prefix, KeyProgress deleted)
{
    private const int ParallelMax = 4;

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);

    public RetryTimes Times { get; init; } = RetryTimes.Default;

    public async Task<long> CountAsync(CancellationToken cancel) => await NamesAsync(cancel).LongCountAsync(cancel);

    /// <summary>Lists the keys again, so that memory is constant and a second run needs no state.</summary>
    public Task RunAsync(CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        return Parallel.ForEachAsync(NamesAsync(cancel).Chunk(Batches.KeysMax), options, async (names, stop) =>
            deleted.Add(await Times.RepeatAsync(() => DeleteAsync(names, stop), stop)));
    }

    private IAsyncEnumerable<string> NamesAsync(CancellationToken cancel) => node.KeysAsync(type.Name, bucket, cancel).Where(Matches);

    /// <summary>A binary Redis name is listed in base64. The prefix applies to its bytes, or <c>b</c> would match them all.</summary>
    private bool Matches(string name) => type.IsRedis
        ? RedisText.FromStored(Encoding.UTF8.GetBytes(name)).Span.StartsWith(_prefix)
        : name.StartsWith(prefix, StringComparison.Ordinal);

    private async Task<int> DeleteAsync(string[] names, CancellationToken cancel)
    {
        var found = await Batches.ReadAsync(node, type, [.. names.Select(name => (bucket, name))], "r=all", cancel)
            .Where(read => read.Key is not null || read.IsTooLarge)
            .Select(read => read with { Key = null })
            .ToListAsync(cancel);
        await Batches.DeleteAsync(node, type, bucket, found, cancel);
        return names.Length;
    }
}
