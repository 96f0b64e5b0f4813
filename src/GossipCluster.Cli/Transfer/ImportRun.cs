using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Checks a whole file, and then writes its keys.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="file">The file.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class ImportRun(GossipClusterClient node, ImportFile file, Action<string> progress)
{
    private const int ParallelMax = 4;
    private const int WaitingBytesMax = 4 << 20;

    private long _expired;

    /// <summary>True to write nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The Redis port of the cluster, as HOST:PORT; null to ask the node.</summary>
    public string? RedisAddress { get; init; }

    /// <summary>The time before a failed write is tried again. A node gives a write up after 5 s.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Returns how many keys have the values of the file now, and how many were left out because they have expired.</summary>
    /// <exception cref="CommandException">The file has problems, or the cluster does not take it.</exception>
    public async Task<(long Keys, long Expired)> RunAsync(CancellationToken cancel)
    {
        var (checkedKeys, expired) = (new KeyProgress("checked", progress), 0L);
        ImportKey? expiring = null;
        await file.CheckAsync(key =>
        {
            checkedKeys.Add(1);
            if (HasExpired(key)) expired++;
            else if (key is { Type.Ttl: null, Key.Expires: not null } && !file.NewTypes.Contains(key.Type)) expiring ??= key;
        }, cancel);
        if (expiring is not null) await RequireExpiryAsync(expiring.Key, cancel);
        foreach (var note in file.Notes) progress(note);
        await using var redis = file.HasRedisKeys ? await RedisTarget.ConnectAsync(node, RedisAddress, cancel) : null;
        if (IsDryRun) return (checkedKeys.Count - expired, expired);

        if (await LoadNotice.SendAsync(node, cancel) is { } warning) progress(warning);
        foreach (var type in file.NewTypes.Where(NeedsCreation)) await type.CreateAsync(node, cancel);
        var (written, replacer) = (new KeyProgress("imported", progress), new KeyReplacer(node, RetryPause));
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
            await Parallel.ForEachAsync(GroupsAsync(cancel), options, async (keys, stop) =>
            {
                if (keys[0].Redis is null) await replacer.ReplaceAsync(keys[0].Type, [.. keys.Select(key => key.Key)], stop);
                else await Task.WhenAll(keys.Select(key => WriteAsync(redis!, key, stop)));
                written.Add(keys.Length);
            });
            return (written.Count, _expired);
        }
        catch (Exception failed) when (failed is CommandException or GossipClusterException)
        {
            throw new CommandException(
                $"{(failed as GossipClusterException)?.Sentence ?? failed.Message}\nThe import is incomplete: {written.Count} of "
                + $"{checkedKeys.Count} keys are done. Others that it was replacing may be missing. Run it again; nothing counts twice.");
        }
    }

    /// <summary>Older nodes refuse an expiry in a type without <c>ttl</c>. That must show before a key is deleted to be replaced.</summary>
    private async Task RequireExpiryAsync(FileKey key, CancellationToken cancel)
    {
        try
        {
            await node.TouchAsync(new DataKey(key.Type, key.Bucket, $"missing-{Guid.NewGuid():N}"), TimeSpan.FromMinutes(1), cancel);
        }
        catch (GossipClusterException refused)
        {
            throw new CommandException($"Nothing was imported, because {key.Name} cannot get its expiry: {refused.Sentence}");
        }
    }

    /// <summary>Only administrators may create a type. Anybody's first write creates an offered one, for Redis through its port.</summary>
    private bool NeedsCreation(StoredType type) => type.IsRedis ? file.HasRedisMaps : StoredType.Offered(type.Name) is null;

    private static bool HasExpired(ImportKey key) => key.Key.Expires <= DateTimeOffset.UtcNow;

    private static async Task WriteAsync(RedisTarget redis, ImportKey key, CancellationToken cancel)
    {
        if (await redis.WriteAsync(key.Redis!, cancel) is { } refusal) throw new CommandException($"{key.Key.Name} was refused: {refusal}");
    }

    /// <summary>Groups the keys into those that one request can write.</summary>
    private async IAsyncEnumerable<ImportKey[]> GroupsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var (waiting, bytes) = (new List<ImportKey>(), 0L);
        await foreach (var key in file.KeysAsync(cancel))
        {
            if (HasExpired(key))
            {
                _expired++;
                continue;
            }

            waiting.Add(key);
            bytes += JsonMarshal.GetRawUtf8Value(key.Key.Value).Length + (key.Key.Registers?.Length ?? 0);
            if (waiting.Count < Batches.KeysMax && bytes < WaitingBytesMax) continue;
            foreach (var group in Split(waiting)) yield return group;
            (waiting, bytes) = ([], 0);
        }

        foreach (var group in Split(waiting)) yield return group;

        static IEnumerable<ImportKey[]> Split(List<ImportKey> keys) =>
            keys.GroupBy(key => (key.Type, IsRedis: key.Redis is not null), (_, group) => group.ToArray());
    }
}
