using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Checks a whole file, and then writes its keys.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="file">The file.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class ImportRun(GossipClusterClient node, ImportFile file, Action<string> progress)
{
    private const int ParallelMax = 4;

    private readonly KeyProgress _written = new("imported", progress);
    private ClusterTime _time = new(DateTimeOffset.UtcNow);
    private KeyWriter? _writer;
    private long _expired;

    /// <summary>True to write nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The Redis port of the cluster, as HOST:PORT; null to ask the node.</summary>
    public string? RedisAddress { get; init; }

    public RetryTimes Times { get; init; } = RetryTimes.Default;

    /// <summary>What is done and what to do, if the run ends now; null before the first write.</summary>
    public string? State => _written.Total is not { } total ? null
        : $"The import is incomplete: at least {KeyProgress.KeysAre(_written.Count, total)} done. {_writer!.OtherKeys} "
            + "Run it again; nothing counts twice.";

    /// <summary>Returns how many keys have the values of the file now, and how many were left out because they have expired.</summary>
    /// <exception cref="CommandException">The file has problems, or the cluster does not take it.</exception>
    public async Task<(long Keys, long Expired)> RunAsync(CancellationToken cancel)
    {
        _time = await ClusterTime.ReadAsync(node, progress, cancel);
        file.Clock = _time;
        var checkedKeys = new KeyProgress("checked", progress);
        var expired = 0L;
        var indexes = new FileIndexes();
        var properties = new FileProperties(node, progress);
        var queries = new IndexWait(node, Times, progress);
        await file.CheckAsync(key =>
        {
            checkedKeys.Add(1);
            indexes.Add(key);
            var mayHaveIndexes = key.Type.Datatype == "document" || key.Type.Indexes is [_, ..] || key.Key.Indexes is not null;
            if (mayHaveIndexes && !HasExpired(key)) queries.Note(key.Key.Type, key.Key.Bucket);
            properties.Add(key.Key);
            if (HasExpired(key)) expired++;
        }, cancel);
        foreach (var note in file.MayCreateTypes ? file.Notes : file.Notes.Concat(indexes.Notes)) progress(note);
        var unique = new UniqueImport(node, Times, _time);
        await unique.CheckAsync(file, file.KeysAsync(cancel).Where(key => !HasExpired(key)), indexes.All(file.MayCreateTypes), cancel);
        using var writer = new KeyWriter(node, Times, progress) { Clock = _time };
        _writer = writer;
        await using var redis = file.HasRedisKeys ? await RedisTarget.ConnectAsync(node, writer, RedisAddress, Times, cancel) : null;
        if (!IsDryRun) await PrepareClusterAsync(indexes, properties, cancel);
        await properties.NoteDifferencesAsync(file.MayCreateTypes, cancel);
        if (IsDryRun) return (checkedKeys.Count - expired, expired);

        _written.Total = checkedKeys.Count - expired;
        var replacer = new KeyReplacer(node, writer, Times, _written);
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForEachAsync(GroupsAsync(unique, cancel), options, async (keys, stop) =>
        {
            file.RequireUnchanged();
            if (keys[0].Redis is null) await replacer.ReplaceAsync(keys[0].Type, [.. keys.Select(key => key.Key)], stop);
            else await Task.WhenAll(keys.Select(key => WriteAsync(redis!, key, stop)));
        });
        await unique.WriteWaitingAsync(keys => WriteUncheckedAsync(keys, cancel), _written, cancel);
        await queries.RunAsync(cancel);
        return (_written.Count, _expired);
    }

    /// <summary>Only an administrator of the bucket may do this. No duplicates remain once all these documents are written.</summary>
    private async Task WriteUncheckedAsync(List<FileKey> keys, CancellationToken cancel)
    {
        progress($"{KeyProgress.KeysOf(keys.Count)} exchange unique values, and do not fit into a transaction. That needs 'admin'.");
        using var writer = new KeyWriter(node, Times, progress) { Clock = _time, AllowsDuplicatesIn = [keys[0].Type] };
        var replacer = new KeyReplacer(node, writer, Times, _written);
        var type = new StoredType(keys[0].Type, "document", Ttl: null);
        foreach (var some in keys.Chunk(Batches.KeysMax)) await replacer.ReplaceAsync(type, some, cancel);
    }

    private async Task PrepareClusterAsync(FileIndexes indexes, FileProperties properties, CancellationToken cancel)
    {
        await LoadNotice.SendAsync(node, cancel);
        foreach (var type in file.NewTypes.Where(NeedsCreation)) await type.CreateAsync(node, cancel);
        if (!file.MayCreateTypes) return;

        if (file.Type is null) await properties.SetOnEmptyTypesAsync(cancel);
        await properties.SetOnBucketsAsync(cancel);
        await indexes.DeclareAsync(node, cancel);
    }

    /// <summary>Only administrators may create a type. Anybody's first write creates an offered one, for Redis through its port.</summary>
    private bool NeedsCreation(StoredType type) => type != StoredType.Offered(type.Name) || (type.IsRedis && file.HasRedisMaps);

    private bool HasExpired(ImportKey key) => key.Key.Expires <= _time.Earliest;

    private async Task WriteAsync(RedisTarget redis, ImportKey key, CancellationToken cancel)
    {
        var databases = key.Type.Atomic ? redis.Atomic : redis;
        if (await databases.WriteAsync(key.Redis!, cancel) is { } refusal)
            throw new CommandException($"{key.Key.Name} was refused: {refusal}");
        _written.Add(1);
    }

    /// <summary>Groups the keys into those that one request can write.</summary>
    private async IAsyncEnumerable<ImportKey[]> GroupsAsync(UniqueImport unique, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (waiting, bytes) = (new List<ImportKey>(), 0L);
        await foreach (var key in file.KeysAsync(cancel))
        {
            if (HasExpired(key))
            {
                _expired++;
                continue;
            }

            if (unique.TryPostpone(key.Key)) continue;

            waiting.Add(key);
            bytes += JsonMarshal.GetRawUtf8Value(key.Key.Value).Length + (key.Key.Registers?.Length ?? 0);
            if (waiting.Count < Batches.KeysMax && bytes < BatchSender.LengthMax) continue;
            foreach (var group in Split(waiting)) yield return group;
            (waiting, bytes) = ([], 0);
        }

        foreach (var group in Split(waiting)) yield return group;

        static IEnumerable<ImportKey[]> Split(List<ImportKey> keys) =>
            keys.GroupBy(key => (key.Type, IsRedis: key.Redis is not null), (_, group) => group.ToArray());
    }
}
