using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>The first line of a file.</summary>
/// <param name="Leaves">The hashes of all leaves.</param>
/// <param name="Changed">The leaves whose keys the file has.</param>
/// <param name="Keys">How many keys the leaves have. Those that were deleted minutes ago may be among them, and do not follow.</param>
internal sealed record BackupHead(string Leaves, int[] Changed, long Keys)
{
    /// <summary>True if an atomic bucket of the partition may have half of a transaction.</summary>
    public bool Torn { get; init; }

    /// <summary>That of the cluster, if the file has the identities of its documents and the records about devices.</summary>
    public string? Family { get; init; }

    /// <summary>How many of those records follow the keys, at most.</summary>
    public long Records { get; init; }

    public static string WarningFor(int tornCount) =>
        $"Warning: {tornCount} partitions were copied without a majority. An atomic bucket there may have half of a transaction.";
}

/// <summary>Reads a file of a backup, line by line.</summary>
/// <exception cref="CommandException">The file is damaged.</exception>
internal sealed class BackupReader(BackupSource file) : IDisposable
{
    // The hashes and the numbers of 1,024 leaves take 27 KB.
    private const int HeadBytesMax = 64 << 10;

    // A key takes several times its size while it is parsed and sent, and a restore reads several files at once.
    private static readonly long LineBytesMax = Math.Min(1 << 30, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    private readonly PipeReader _lines = PipeReader.Create(
        new GZipStream(file.Open(), CompressionMode.Decompress), new StreamPipeReaderOptions(bufferSize: 64 << 10));

    /// <summary>The first line of a file.</summary>
    public static async Task<BackupHead> HeadOfAsync(BackupSource file, CancellationToken cancel)
    {
        using var reader = new BackupReader(file);
        return await reader.NextHeadAsync(cancel);
    }

    /// <summary>All keys of a partition as they were at the time of the newest backup of a chain.</summary>
    /// <param name="folder">The folder of the backups.</param>
    /// <param name="chain">From <see cref="BackupCatalog.ChainOf"/>: the newest first.</param>
    /// <param name="n">The partition's n_val.</param>
    /// <param name="partition">The partition's number.</param>
    /// <param name="cancel">Ends reading.</param>
    public static IAsyncEnumerable<KeyContent> KeysOfAsync(
        BackupFolder folder, IReadOnlyList<BackupManifest> chain, int n, int partition, CancellationToken cancel) =>
        MergeAsync(FilesOf(folder, chain, n, partition), (reader, _) => reader.KeysAsync(cancel), key => key.Leaf, cancel);

    /// <summary>Like <see cref="KeysOfAsync"/>, for what the buckets of the partition store about their devices.</summary>
    public static IAsyncEnumerable<SavedRecord> RecordsOfAsync(
        BackupFolder folder, IReadOnlyList<BackupManifest> chain, int n, int partition, CancellationToken cancel) =>
        MergeAsync(FilesOf(folder, chain, n, partition), (reader, head) => reader.RecordsAsync(head, cancel), one => one.Leaf, cancel);

    /// <summary>The <see cref="BackupHead.Family"/> that all files of a chain have; null if one has none or another.</summary>
    public static async Task<string?> FamilyOfAsync(BackupFolder folder, IReadOnlyList<BackupManifest> chain, CancellationToken cancel)
    {
        string? family = null;
        foreach (var source in chain.SelectMany(backup => backup.Files.Select(file => folder.SourceOf(backup, file))))
        {
            var head = await HeadOfAsync(source, cancel);
            family ??= head.Family;
            if (head.Family is null || head.Family != family) return null;
        }

        return family;
    }

    /// <summary>The partitions that have keys in a chain.</summary>
    public static IReadOnlyList<(int N, int Partition)> PartitionsOf(IEnumerable<BackupManifest> chain) =>
        [.. chain.SelectMany(backup => backup.Files).Select(file => (file.NVal, file.Partition)).Distinct().Order()];

    /// <summary>The number of partitions whose newest file in a chain is <see cref="BackupHead.Torn"/>.</summary>
    public static async Task<int> CountTornAsync(BackupFolder folder, IReadOnlyList<BackupManifest> chain, CancellationToken cancel)
    {
        var newest = chain.SelectMany(backup => backup.Files.Select(file => (Backup: backup, File: file)))
            .DistinctBy(one => (one.File.NVal, one.File.Partition));
        var count = 0;
        foreach (var (backup, file) in newest)
        {
            var head = await HeadOfAsync(folder.SourceOf(backup, file), cancel);
            if (head.Torn) count++;
        }

        return count;
    }

    /// <inheritdoc/>
    public void Dispose() => _lines.Complete();

    private static IEnumerable<BackupSource> FilesOf(BackupFolder folder, IReadOnlyList<BackupManifest> chain, int n, int partition) =>
        from backup in chain
        from file in backup.Files
        where file.NVal == n && file.Partition == partition
        select folder.SourceOf(backup, file);

    /// <summary>The newest file with a leaf has all of its lines. Older ones have lines that were changed or deleted since.</summary>
    private static async IAsyncEnumerable<T> MergeAsync<T>(
        IEnumerable<BackupSource> files, Func<BackupReader, BackupHead, IAsyncEnumerable<T>> linesOf, Func<T, int> leafOf,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var isCovered = new HashSet<int>();
        foreach (var source in files)
        {
            using var reader = new BackupReader(source);
            var head = await reader.NextHeadAsync(cancel);
            await foreach (var line in linesOf(reader, head))
            {
                if (!isCovered.Contains(leafOf(line))) yield return line;
            }

            isCovered.UnionWith(head.Changed);
        }
    }

    /// <summary>Reads a file again from the first part of a key, so that no more than one part is in memory.</summary>
    private static async IAsyncEnumerable<KeyContent> PartsAsync(
        BackupSource file, long linesBefore, DataKey name, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var reader = new BackupReader(file);
        for (var line = 0L; line < linesBefore; line++) await reader.NextAsync(_ => true, LineBytesMax, cancel);
        while (await reader.NextKeyAsync(cancel) is { } part && part.Name == name) yield return part;
    }

    /// <summary>The keys after the first line, each once.</summary>
    private async IAsyncEnumerable<KeyContent> KeysAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        DataKey? divided = null;
        for (var linesBefore = 1L; await NextKeyAsync(cancel) is { } key; linesBefore++)
        {
            if (key.Part.ValueKind == JsonValueKind.Undefined)
            {
                yield return key;
            }
            else if (key.Name != divided)
            {
                divided = key.Name;
                yield return key with { Parts = PartsAsync(file, linesBefore, key.Name, cancel) };
            }
        }
    }

    private async IAsyncEnumerable<SavedRecord> RecordsAsync(BackupHead head, [EnumeratorCancellation] CancellationToken cancel)
    {
        while (head.Records > 0)
        {
            var (record, isLast) = await NextAsync(ParseRecord, LineBytesMax, cancel);
            if (isLast) yield break;
            if (record is null) continue;

            yield return record is { Record: not null, Type: not null, Bucket: not null, Content: not null } ? record : throw Damaged();
        }
    }

    private async Task<BackupHead> NextHeadAsync(CancellationToken cancel) =>
        await NextAsync(Parse<BackupHead>, HeadBytesMax, cancel) is { Leaves: not null, Changed: not null } head ? head : throw Damaged();

    /// <summary>Returns null at the last line.</summary>
    private async Task<KeyContent?> NextKeyAsync(CancellationToken cancel) =>
        await NextAsync(Parse<KeyContent>, LineBytesMax, cancel) switch
        {
            { End: true } => null,
            { Type: not null, Bucket: not null, Key: not null, Datatype: not null, Value.ValueKind: not JsonValueKind.Undefined } key =>
                key,
            { Type: not null, Bucket: not null, Key: not null, Datatype: "map", Part.ValueKind: JsonValueKind.Object } key =>
                key with { Value = key.Part },
            _ => throw Damaged(),
        };

    /// <summary>A few kilobytes of a compressed file can hold a line of any length, so the length is checked while it is read.</summary>
    private async Task<T> NextAsync<T>(Func<ReadOnlySequence<byte>, T> parse, long bytesMax, CancellationToken cancel)
    {
        try
        {
            SequencePosition? searchFrom = null;
            while (true)
            {
                var read = await _lines.ReadAsync(cancel);
                var end = read.Buffer.Slice(searchFrom ?? read.Buffer.Start).PositionOf((byte)'\n');
                var line = end is { } at ? read.Buffer.Slice(0, at) : read.Buffer;
                if (line.Length > bytesMax) throw TooLong(bytesMax);
                if (end is not null)
                {
                    var parsed = parse(line);
                    _lines.AdvanceTo(read.Buffer.GetPosition(1, end.Value));
                    return parsed;
                }

                if (read.IsCompleted) throw Damaged();
                searchFrom = read.Buffer.IsEmpty ? null : read.Buffer.End;
                _lines.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            }
        }
        catch (Exception damaged) when (damaged is InvalidDataException or JsonException)
        {
            throw Damaged();
        }
    }

    private static T? Parse<T>(ReadOnlySequence<byte> line) =>
        JsonSerializer.Deserialize<T>(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), KeyContent.Json);

    /// <summary>Most lines have keys, and are not parsed.</summary>
    private static (SavedRecord? Record, bool IsLast) ParseRecord(ReadOnlySequence<byte> line)
    {
        var start = new SequenceReader<byte>(line);
        return (start.IsNext("{\"record\":"u8) ? Parse<SavedRecord>(line) : null, start.IsNext("{\"end\":true}"u8));
    }

    private CommandException Damaged() => new($"{file.Path} is damaged. To check all files: gossip backup verify");

    private CommandException TooLong(long bytesMax) => bytesMax == HeadBytesMax
        ? Damaged()
        : new($"{file.Path} has a key of more than {bytesMax} bytes, which is too much for the memory of this process. "
            + "Give it more memory.");
}
