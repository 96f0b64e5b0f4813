using System.IO.Compression;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes a backup: copies each partition from one of its nodes into a file.</summary>
/// <param name="node">The node that describes the cluster.</param>
/// <param name="folder">Where the backups are.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class BackupRun(GossipClusterClient node, BackupFolder folder, Action<string> progress) : IDisposable
{
    private const int RoundsMax = 5;
    private static readonly TimeSpan PartitionTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan OverOneSecond = TimeSpan.FromSeconds(1.1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, GossipClusterClient> _members = new(StringComparer.Ordinal);
    private readonly byte[] _buffer = new byte[64 << 10];
    private int _tornCount;

    /// <summary>True if a partition was copied without a majority, so that it may have half of a transaction.</summary>
    public bool IsTorn => _tornCount > 0;

    /// <summary>What is done and what to do, if the run ends now; null before the first partition.</summary>
    public string? State { get; private set; }

    /// <summary>Makes a backup.</summary>
    /// <param name="isFull">True to copy everything, although an earlier backup exists.</param>
    /// <param name="cancel">Ends the run.</param>
    /// <exception cref="CommandException">A partition could not be copied from any node.</exception>
    public async Task<BackupManifest> RunAsync(bool isFull, CancellationToken cancel)
    {
        using var alone = folder.Lock();
        var content = await node.JsonAsync(HttpMethod.Get, "/cluster/backup", cancel: cancel);
        foreach (var route in await MemberRoutes.FindAllAsync(node, cancel))
        {
            _members[route.Node] = node.ForOther(route.Address, PartitionTimeout);
        }

        var cluster = content.GetProperty("cluster").GetString()!;
        var chain = isFull ? [] : await BaseOfAsync(cluster, cancel);

        // A name has whole seconds, and a small backup takes less than one.
        if (folder.All is [.., var old] && old.Id == BackupFolder.IdOf(DateTimeOffset.UtcNow)) await Task.Delay(OverOneSecond, cancel);
        var id = BackupFolder.IdOf(DateTimeOffset.UtcNow);
        if (folder.All is [.., var last] && string.CompareOrdinal(id, last.Id) <= 0) throw new CommandException($"The newest backup, {last.Id}, is dated later than the clock of this machine. Correct the clock.");
        var partitions = content.GetProperty("partitions").Deserialize<Partition[]>(BackupReader.Json)!;
        try
        {
            var files = await CopyAllAsync(partitions, chain, folder.Begin(id), cancel);
            var backup = new BackupManifest(BackupManifest.CurrentFormat, id, chain is [var parent, ..] ? parent.Id : null, cluster, content.GetProperty("types"), content.GetProperty("buckets"), files);
            folder.Complete(backup);
            return backup;
        }
        finally
        {
            folder.Clean();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var member in _members.Values) member.Dispose();
    }

    /// <summary>The backups that a new one can build on: undamaged, and of the same cluster. Empty if there are none.</summary>
    private async Task<IReadOnlyList<BackupManifest>> BaseOfAsync(string cluster, CancellationToken cancel)
    {
        if (folder.IsEmpty) return [];
        try
        {
            var chain = folder.ChainOf(null);
            var trouble = chain[0].Cluster != cluster ? "The last backup is of another cluster." : await folder.VerifyAsync(chain, cancel) is [var wrong, ..] ? wrong : null;
            if (trouble is null) return chain;
            progress($"{trouble} So this backup contains everything.");
        }
        catch (CommandException incomplete)
        {
            progress($"{incomplete.Message} So this backup contains everything.");
        }

        return [];
    }

    private async Task<IReadOnlyList<BackupFile>> CopyAllAsync(Partition[] partitions, IReadOnlyList<BackupManifest> chain, string target, CancellationToken cancel)
    {
        var files = new List<BackupFile>();
        var (done, next) = (0, DateTime.UtcNow + ProgressInterval);
        foreach (var partition in partitions)
        {
            State = $"No backup was made; it had {done} of {partitions.Length} partitions. Earlier backups are unchanged. Run it again.";
            if (await CopyAsync(partition, chain, target, cancel) is { } file) files.Add(file);
            done++;
            if (DateTime.UtcNow < next) continue;
            next = DateTime.UtcNow + ProgressInterval;
            progress($"{done} of {partitions.Length} partitions, {KeyProgress.KeysOf(files.Sum(one => one.Keys))}");
        }

        if (_tornCount > 0) progress(BackupHead.WarningFor(_tornCount));
        return [.. files.OrderBy(file => (file.NVal, file.Partition))];
    }

    /// <summary>Copies a partition. Returns null if nothing has changed since the last backup.</summary>
    private async Task<BackupFile?> CopyAsync(Partition partition, IReadOnlyList<BackupManifest> chain, string target, CancellationToken cancel)
    {
        var before = chain.SelectMany(backup => backup.Files.Select(file => (Backup: backup, File: file))).FirstOrDefault(one => one.File.NVal == partition.NVal && one.File.Partition == partition.Number);
        var known = before.File is null ? null : (await BackupReader.HeadOfAsync(folder.PathOf(before.Backup, before.File), cancel)).Leaves;
        var name = BackupFile.NameOf(partition.NVal, partition.Number);
        var path = Path.Combine(target, name);
        var trouble = "None of its nodes has a known address.";
        for (var round = 0; round < RoundsMax; round++)
        {
            if (round > 0) await Task.Delay(RetryAfter, cancel);

            // Each partition begins with another node, so that all of them share the work.
            for (var place = 0; place < partition.Nodes.Length; place++)
            {
                if (!_members.TryGetValue(partition.Nodes[(partition.Number + place) % partition.Nodes.Length], out var member)) continue;
                try
                {
                    var head = await ReceiveAsync(member, partition, known, path, cancel);
                    if (head.Torn && round == 0 && place + 1 < partition.Nodes.Length) continue;
                    if (head.Torn) _tornCount++;
                    if (head.Changed.Length > 0) return new BackupFile(partition.NVal, partition.Number, name, head.Keys, new FileInfo(path).Length, await BackupFolder.HashOfAsync(path, cancel));
                    File.Delete(path);
                    return null;
                }
                catch (Exception failed) when (failed is GossipClusterException or HttpRequestException && !cancel.IsCancellationRequested)
                {
                    trouble = failed is GossipClusterException refused ? refused.Sentence : failed.Message;
                }
            }
        }

        throw new CommandException($"Partition {partition.Number} could not be copied from any of {string.Join(", ", partition.Nodes)}: {trouble} To find the cause: gossip doctor");
    }

    private async Task<BackupHead> ReceiveAsync(
        GossipClusterClient from, Partition partition, string? known, string path, CancellationToken cancel)
    {
        var request = JsonSerializer.Serialize(new { known });
        using var response = await from.SendAsync(HttpMethod.Post, $"/cluster/backup/{partition.NVal}/{partition.Number}", request, HttpCompletionOption.ResponseHeadersRead, cancel);
        await using var source = await response.Content.ReadAsStreamAsync(cancel);
        await using var file = File.Create(path);
        await using var packed = new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true);

        // The last bytes say whether the export is complete.
        var tail = Array.Empty<byte>();
        var keys = 0L;
        for (int length; (length = await ReadAsync(source, _buffer, cancel)) > 0;)
        {
            await packed.WriteAsync(_buffer.AsMemory(0, length), cancel);
            byte[] seam = [.. tail.TakeLast(KeyStart.Length - 1), .. _buffer.AsSpan(0, Math.Min(length, KeyStart.Length - 1))];
            keys += seam.AsSpan().Count(KeyStart) + _buffer.AsSpan(0, length).Count(KeyStart);
            tail = [.. tail, .. _buffer.AsSpan(Math.Max(0, length - End.Length), Math.Min(length, End.Length))];
            tail = tail[Math.Max(0, tail.Length - End.Length)..];
        }

        if (!tail.AsSpan().SequenceEqual(End)) throw new HttpRequestException("The node stopped in the middle.");
        await packed.DisposeAsync();
        file.Flush(flushToDisk: true);
        file.Close();

        // The node also counts keys that were deleted or have expired, and sends no lines for them.
        return await BackupReader.HeadOfAsync(path, cancel) with { Keys = keys };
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
