using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes a whole backup into an empty cluster, or continues after an interruption.</summary>
/// <remarks>
/// Each key is an ordinary replacement, which can be repeated after any failure, and works with any number of nodes and partitions. Loading
/// files straight into replicas would need its own rules for both. The cost is that each key goes through a decision, and is written to the
/// log twice.
/// </remarks>
/// <param name="node">A node of the cluster.</param>
/// <param name="folder">Where the backups are.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class RestoreRun(GossipClusterClient node, BackupFolder folder, Action<string> progress)
{
    // More keys in flight only make the garbage collector of a node copy them.
    private const int GroupKeysMax = 250;
    private const int ParallelPerNode = 4;
    private const int ParallelMax = 8;

    private KeyProgress _restored = new("restored", progress);
    private bool _hasBegun;
    private long _expired;
    private string[] _uniqueTypes = [];

    /// <summary>How long a write is repeated. The cluster may be new, and still be forming.</summary>
    public RetryTimes Times { get; init; } = RetryTimes.Default with { Patience = TimeSpan.FromSeconds(90) };

    /// <summary>What is done and what to do, if the run ends now; null before the first write.</summary>
    public string? State => !_hasBegun ? null : $"The restore is incomplete: at least {KeyProgress.KeysAre(_restored.Count)} restored. "
        + "Keep clients away from this cluster, and run the same command again to continue.";

    /// <summary>After the run: true if all indexes are built.</summary>
    public bool AnswersQueries { get; private set; }

    /// <summary>After the run: how many devices the cluster knows from the backup.</summary>
    public long DeviceCount { get; private set; }

    /// <summary>Restores a backup. Returns how many keys the cluster has of it, and how many had expired.</summary>
    /// <param name="chain">From <see cref="BackupCatalog.ChainOf"/>.</param>
    /// <param name="cancel">Ends the run.</param>
    /// <exception cref="CommandException">The cluster holds other data, the backup is damaged, or the cluster refuses a value.</exception>
    public async Task<(long Keys, long Expired)> RunAsync(IReadOnlyList<BackupManifest> chain, CancellationToken cancel)
    {
        await _restored.DuringAsync("Checking the files of the backup", RequireUndamagedAsync(chain, cancel));
        var torn = await BackupReader.CountTornAsync(folder, chain, cancel);
        if (torn > 0) progress(BackupHead.WarningFor(torn));

        var target = new RestoreTarget(node, chain[0], Times);
        var partitions = BackupReader.PartitionsOf(chain)
            .Select(partition => BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, cancel))
            .Select(keys => keys.Where(key => key.Name != RestoreTarget.Marker));
        await CheckTargetAsync();
        await NewerRedisValues.RequireReadableAsync(node, partitions.ToAsyncEnumerable().SelectMany(keys => keys), progress, cancel);
        await LoadNotice.SendAsync(node, cancel);
        await target.ClaimAsync(cancel);

        _hasBegun = true;
        var devices = new RestoredDevices(node, folder, chain, Times);
        await devices.PauseAsync(isTorn: torn > 0, cancel);
        if (devices.Warning is { } warning) progress(warning);

        var schema = new RestoredSchema(node, chain[0], progress);
        var indexes = new IndexWait(node, Times, progress);
        await schema.CreateTypesAsync(cancel);
        _uniqueTypes = await schema.UniqueTypesAsync(cancel);
        try
        {
            await WriteAsync(chain, partitions, target, indexes, devices, cancel);
        }
        catch (CommandException failed) when (schema.HasIndexes && IsMemoryShort(failed))
        {
            // The keys matter more, and the original may have had no room for an index either.
            progress("The nodes have too little memory for keys and indexes. The restore continues with the keys alone.");
            await schema.DropIndexesAsync(cancel);
            await CheckTargetAsync();
            await WriteAsync(chain, partitions, target, indexes, devices, cancel);
        }

        // The files may have changed since the first check.
        await _restored.DuringAsync("Checking the files of the backup", RequireUndamagedAsync(chain, cancel));
        await schema.SetPropertiesAsync(cancel);
        AnswersQueries = await indexes.RunAsync(cancel);
        foreach (var type in _uniqueTypes) await new RestoredDuplicates(node, progress).ReportAsync(type, bucket: null, cancel);
        await target.ReleaseAsync(cancel);
        await devices.AdmitAsync(cancel);
        DeviceCount = devices.Count;
        if (devices.Outlook is { } outlook) progress(outlook);
        return (_restored.Count, _expired);

        Task CheckTargetAsync()
        {
            var check = target.CheckAsync(partitions.ToAsyncEnumerable().SelectMany(keys => keys), progress, cancel);
            return _restored.DuringAsync("Checking the keys of the cluster", check);
        }
    }

    /// <summary>This refusal has no title of its own.</summary>
    private static bool IsMemoryShort(CommandException failed) => failed.Message.Contains(" memory", StringComparison.Ordinal);

    private async Task RequireUndamagedAsync(IReadOnlyList<BackupManifest> chain, CancellationToken cancel)
    {
        if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) throw new CommandException(wrong);
    }

    private async Task WriteAsync(
        IReadOnlyList<BackupManifest> chain, IEnumerable<IAsyncEnumerable<KeyContent>> partitions, RestoreTarget target, IndexWait indexes,
        RestoredDevices devices, CancellationToken cancel)
    {
        // Later backups repeat an unknown number of keys.
        long? total = chain is [var full] ? full.KeyCount : null;
        _restored = new KeyProgress("restored", progress) { Total = total, PartitionCount = BackupReader.PartitionsOf(chain).Count };
        _expired = 0;

        using var cluster = await WholeClusterAsync(cancel);
        var time = await ClusterTime.ReadAsync(node, progress, cancel);
        using var writer = new KeyWriter(cluster, Times, progress)
        {
            Clock = time, SavesOldValues = false, AllowsDuplicatesIn = _uniqueTypes,
        };

        var notices = new RestoreNotices(cluster, Times, progress);
        var parallel = Math.Min(ParallelMax, ParallelPerNode * cluster.Options.Nodes.Count);
        var options = new ParallelOptions { MaxDegreeOfParallelism = parallel, CancellationToken = cancel };
        await notices.RepeatAfterAsync(WriteAllAsync, cancel);

        async Task WriteAllAsync()
        {
            await Parallel.ForEachAsync(partitions, options, WritePartitionAsync);
            await _restored.DuringAsync("Restoring the marks of devices", devices.WriteAsync(notices, cancel));
        }

        async ValueTask WritePartitionAsync(IAsyncEnumerable<KeyContent> keys, CancellationToken stop)
        {
            await foreach (var group in keys.InGroupsAsync(GroupKeysMax)) await WriteGroupAsync(group, stop);
            _restored.EndPartition();
        }

        async Task WriteGroupAsync(List<KeyContent> group, CancellationToken stop)
        {
            var now = time.Earliest;
            var expired = group.RemoveAll(key => key.Expires <= now);
            Interlocked.Add(ref _expired, expired);
            _restored.LeaveOut(expired);
            var buckets = group.Select(key => (key.Type, key.Bucket)).Distinct().ToList();
            foreach (var (type, bucket) in buckets) indexes.Note(type, bucket);
            await Parallel.ForEachAsync(
                buckets, stop, async (one, _) => await devices.AnnounceAsync(one.Type, one.Bucket, notices, cancel));

            var left = await GroupWriter.TryReplaceAsync(cluster, group.FindAll(key => !target.Has(key)), stop);
            await Task.WhenAll(left.Select(key => writer.ReplaceAsync(key, stop)));
            _restored.Add(group.Count);
        }
    }

    /// <summary>A client that spreads its requests over the members that this machine reaches directly, if there are any.</summary>
    private async Task<GossipClusterClient> WholeClusterAsync(CancellationToken cancel)
    {
        var routes = await MemberRoutes.FindAllAsync(node, cancel);
        Uri[] members = [.. routes.Where(route => !route.IsForwarded).Select(route => route.Address)];
        return new GossipClusterClient(members.Length == 0 ? node.Options : node.Options with { Nodes = members });
    }
}
