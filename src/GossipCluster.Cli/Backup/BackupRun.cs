using System.IO.Compression;
using System.Text.Json;
using System.Threading.RateLimiting;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes a backup: copies each partition from one of its nodes into a file.</summary>
/// <remarks>
/// With each export, a node says whether it is idle: it has no clients, and enough free memory for several large keys. A node without
/// clients still serves those of other nodes, so it cannot decide alone to hurry. The backup therefore copies three partitions at once,
/// without pauses, only while all nodes are idle. A single client slows the whole backup.
/// </remarks>
/// <param name="node">The node that describes the cluster.</param>
/// <param name="folder">Where the backups are.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class BackupRun(GossipClusterClient node, BackupFolder folder, Action<string> progress) : IDisposable
{
    private const int RoundsMax = 5;

    // A shard runs four exports at most. One is left for others.
    private const int ParallelMax = 3;

    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, ExportingNode> _members = new(StringComparer.Ordinal);

    // Unless the cluster is idle, one partition is copied at a time.
    private readonly ConcurrencyLimiter _turns = new(new ConcurrencyLimiterOptions { PermitLimit = 1, QueueLimit = ParallelMax });
    private int _tornCount;
    private volatile bool _hasFailed;

    /// <summary>True if a partition was copied without a majority, so that it may have half of a transaction.</summary>
    public bool IsTorn => _tornCount > 0;

    /// <summary>What is done and what to do, if the run ends now; null before the first partition.</summary>
    public string? State { get; private set; }

    /// <summary>The age of the last full backup at which the next one is due; null for never.</summary>
    public TimeSpan? FullAfter { get; init; }

    /// <summary>The clock that has named the backup; null before the run.</summary>
    public ClusterTime? Time { get; private set; }

    /// <summary>True if no node has clients. After a failure it is false: a node may run too many exports.</summary>
    private bool IsIdle =>
        !_hasFailed && _members.Values.Any(member => member.IsIdle == true) && _members.Values.All(member => member.IsIdle != false);

    /// <summary>Makes a backup. The storage must be locked.</summary>
    /// <param name="isFull">True to copy everything, although an earlier backup exists.</param>
    /// <param name="cancel">Ends the run.</param>
    /// <exception cref="CommandException">A partition could not be copied from any node.</exception>
    public async Task<BackupManifest> RunAsync(bool isFull, CancellationToken cancel)
    {
        var earlier = new BackupBase(folder, await folder.ReadAsync(cancel), progress);
        earlier.RequireKey(isFull);

        var content = await node.JsonAsync(HttpMethod.Get, "/cluster/backup", cancel: cancel);
        foreach (var route in await MemberRoutes.FindAllAsync(node, cancel))
        {
            _members[route.Node] = new ExportingNode(node, route.Address);
        }

        var cluster = content.GetProperty("cluster").GetString()!;
        earlier.Family = content.TryGetProperty("family", out var family) ? family.GetString() : null;
        Time = await ClusterTime.ReadAsync(node, progress, cancel);
        var id = await earlier.NextIdAsync(Time, cancel);
        var chain = isFull ? [] : await earlier.ChainAsync(id, cluster, FullAfter, cancel);
        var partitions = content.GetProperty("partitions").Deserialize<Partition[]>(KeyContent.Json)!;
        try
        {
            var draft = await folder.BeginAsync(id, cancel);
            var files = await CopyAllAsync(partitions, chain, draft, cancel);
            var parent = chain is [var newest, ..] ? newest.Id : null;
            var backup = new BackupManifest(
                BackupManifest.CurrentFormat, id, parent, cluster, content.GetProperty("types"), content.GetProperty("buckets"), files);
            return await draft.CompleteAsync(backup with { Follows = earlier.NamedLaterThan(id) }, cancel);
        }
        catch (Exception)
        {
            // The storage may be what has failed. The next run then cleans up.
            using var deadline = new CancellationTokenSource(CleanUpTimeout);
            await folder.CleanAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var member in _members.Values) member.Dispose();
        _turns.Dispose();
    }

    private async Task<IReadOnlyList<BackupFile>> CopyAllAsync(
        Partition[] partitions, IReadOnlyList<BackupManifest> chain, BackupDraft draft, CancellationToken cancel)
    {
        var files = new List<BackupFile>();
        var (done, next) = (0, DateTime.UtcNow + ProgressInterval);
        NoteState();
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForEachAsync(partitions, options, async (partition, stop) =>
        {
            var file = await CopyAsync(partition, chain, draft, stop);
            lock (files) NoteCopied(file);
        });

        if (_tornCount > 0) progress(BackupHead.WarningFor(_tornCount));
        return [.. files.OrderBy(file => (file.NVal, file.Partition))];

        void NoteState() =>
            State = $"No backup was made; it had {done} of {partitions.Length} partitions. Earlier backups are unchanged. Run it again.";

        void NoteCopied(BackupFile? file)
        {
            if (file is not null) files.Add(file);
            done++;
            NoteState();
            if (DateTime.UtcNow < next) return;

            next = DateTime.UtcNow + ProgressInterval;
            progress($"{done} of {partitions.Length} partitions, {KeyProgress.KeysOf(files.Sum(one => one.Keys))}");
        }
    }

    /// <summary>Copies a partition. Returns null if nothing has changed since the last backup.</summary>
    private async Task<BackupFile?> CopyAsync(
        Partition partition, IReadOnlyList<BackupManifest> chain, BackupDraft draft, CancellationToken cancel)
    {
        var before = chain.SelectMany(backup => backup.Files.Select(file => (Backup: backup, File: file))).FirstOrDefault(one => one.File.NVal == partition.NVal && one.File.Partition == partition.Number);
        var last = before.File is null ? null : await BackupReader.HeadOfAsync(folder.SourceOf(before.Backup, before.File), cancel);
        var name = BackupFile.NameOf(partition.NVal, partition.Number);
        var trouble = "None of its nodes has a known address.";
        var hasTornCopy = false;
        for (var round = 0; round < RoundsMax; round++)
        {
            // After a torn copy, there is nothing to wait for: its node is asked again.
            if (round > 0 && !hasTornCopy) await Task.Delay(RetryAfter, cancel);
            hasTornCopy = false;

            using var turn = IsIdle ? null : await _turns.AcquireAsync(cancellationToken: cancel);
            var members = await NodesOfAsync(partition, round, cancel);
            foreach (var member in members)
            {
                try
                {
                    var head = await ReceiveAsync(member, partition, last?.Leaves, draft, cancel);
                    var triesOthers = head.Torn && round == 0 && member != members[^1];
                    hasTornCopy |= triesOthers;
                    if (triesOthers) continue;

                    if (head.Torn) Interlocked.Increment(ref _tornCount);

                    // Even without changes, a whole copy shows that the last one has no half of a transaction.
                    var isNews = head.Changed.Length > 0 || (last is { Torn: true } && !head.Torn);
                    if (isNews) return await draft.KeepAsync(partition.NVal, partition.Number, head.Keys, cancel);
                    draft.Discard(name);
                    return null;
                }
                catch (Exception failed) when (failed is GossipClusterException or HttpRequestException && !cancel.IsCancellationRequested)
                {
                    trouble = failed is GossipClusterException refused ? refused.Sentence : failed.Message;
                    member.ForgetProbe();
                    _hasFailed = true;
                }
            }
        }

        throw new CommandException($"Partition {partition.Number} could not be copied from any of {string.Join(", ", partition.Nodes)}: {trouble} To find the cause: gossip doctor");
    }

    /// <summary>The nodes to ask for a partition. In the last round, also those that seem to hang: they may only be slow.</summary>
    private async Task<ExportingNode[]> NodesOfAsync(Partition partition, int round, CancellationToken cancel)
    {
        // Each partition begins with another node, so that all of them share the work.
        var names = partition.Nodes.Select((_, place) => partition.Nodes[(partition.Number + place) % partition.Nodes.Length]);
        ExportingNode[] members = [.. names.Select(_members.GetValueOrDefault).OfType<ExportingNode>()];
        if (round > 0) Array.ForEach(members, member => member.ForgetProbe());

        var answers = await Task.WhenAll(members.Select(member => member.AnswersAsync(cancel)));
        var answering = members.Where((_, place) => answers[place]);
        return round == RoundsMax - 1 ? [.. answering.Union(members)] : [.. answering];
    }

    private async Task<BackupHead> ReceiveAsync(
        ExportingNode from, Partition partition, string? known, BackupDraft draft, CancellationToken cancel)
    {
        var request = JsonSerializer.Serialize(new { known, idle = IsIdle, devices = true });
        using var response = await from.ExportAsync(partition.NVal, partition.Number, request, cancel);
        await using var source = await response.Content.ReadAsStreamAsync(cancel);
        var name = BackupFile.NameOf(partition.NVal, partition.Number);
        await using var file = draft.Create(name);
        await using var packed = new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true);

        // The last bytes say whether the export is complete.
        var tail = Array.Empty<byte>();
        var keys = 0L;
        var buffer = new byte[64 << 10];
        for (int length; (length = await ReadAsync(source, buffer, cancel)) > 0;)
        {
            await packed.WriteAsync(buffer.AsMemory(0, length), cancel);
            byte[] seam = [.. tail.TakeLast(KeyStart.Length - 1), .. buffer.AsSpan(0, Math.Min(length, KeyStart.Length - 1))];
            keys += seam.AsSpan().Count(KeyStart) + buffer.AsSpan(0, length).Count(KeyStart);
            tail = [.. tail, .. buffer.AsSpan(Math.Max(0, length - End.Length), Math.Min(length, End.Length))];
            tail = tail[Math.Max(0, tail.Length - End.Length)..];
        }

        if (!tail.AsSpan().SequenceEqual(End)) throw new HttpRequestException("The node stopped in the middle.");
        await packed.DisposeAsync();
        file.Close();

        // The node also counts keys that were deleted or have expired, and sends no lines for them.
        return await BackupReader.HeadOfAsync(draft.SourceOf(name), cancel) with { Keys = keys };
    }

    /// <summary>Distinguishes a lost connection, after which another node can help, from a full disk of this machine.</summary>
    private static async Task<int> ReadAsync(Stream source, byte[] buffer, CancellationToken cancel)
    {
        // A machine that is switched off does not close its connections.
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(SilenceMax);
        try
        {
            return await source.ReadAsync(buffer, deadline.Token);
        }
        catch (Exception lost) when (lost is IOException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            throw new HttpRequestException(lost is IOException ? lost.Message : "The node stopped in the middle.", lost);
        }
    }

    /// <summary>How the first line of each key begins. Further parts of a key, and the last line, begin otherwise.</summary>
    private static ReadOnlySpan<byte> KeyStart => "\n{\"leaf\":"u8;

    private static ReadOnlySpan<byte> End => "{\"end\":true}\n"u8;

    private sealed record Partition(int NVal, [property: System.Text.Json.Serialization.JsonPropertyName("partition")] int Number, string[] Nodes);
}
