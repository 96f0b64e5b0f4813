using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace GossipCluster.Cli.Backup;

/// <summary>A key in a backup.</summary>
/// <param name="Leaf">The leaf of the hash tree that contains the key. If a leaf changes, the next backup copies all of its keys.</param>
/// <param name="Type">The bucket type.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The key.</param>
/// <param name="Datatype">The data type, such as <c>set</c>.</param>
/// <param name="Value">The value as in the HTTP API.</param>
/// <param name="Registers">What an hll has counted, in base64; null for other types.</param>
/// <param name="Expires">When the key expires: the end of the year 9999 for never, null if keys of its type do not.</param>
/// <param name="End">True for the last line of a file, which is no key.</param>
/// <param name="Initial">For a limit: its initial stock.</param>
internal sealed record BackupKey(int Leaf, string Type, string Bucket, string Key, string Datatype, JsonElement Value, string? Registers = null, DateTimeOffset? Expires = null, bool End = false, long? Initial = null);

/// <summary>The first line of a file.</summary>
/// <param name="Leaves">The hashes of all leaves.</param>
/// <param name="Changed">The leaves whose keys the file has.</param>
/// <param name="Keys">How many keys the leaves have. Those that were deleted minutes ago may be among them, and do not follow.</param>
internal sealed record BackupHead(string Leaves, int[] Changed, long Keys);

/// <summary>Reads a file of a backup, line by line.</summary>
/// <exception cref="CommandException">The file is damaged.</exception>
internal sealed class BackupReader(string file) : IDisposable
{
    /// <summary>The JSON of a line.</summary>
    public static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, MaxDepth = 128 };

    private readonly StreamReader _lines = new(new GZipStream(File.OpenRead(file), CompressionMode.Decompress));

    /// <summary>The first line of a file.</summary>
    public static async Task<BackupHead> HeadOfAsync(string file, CancellationToken cancel)
    {
        using var reader = new BackupReader(file);
        return await reader.NextAsync<BackupHead>(cancel);
    }

    /// <summary>All keys of a partition as they were at the time of the newest backup of a chain.</summary>
    /// <param name="folder">The folder of the backups.</param>
    /// <param name="chain">From <see cref="BackupFolder.ChainOf"/>: the newest first.</param>
    /// <param name="n">The partition's n_val.</param>
    /// <param name="partition">The partition's number.</param>
    /// <param name="cancel">Ends reading.</param>
    public static async IAsyncEnumerable<BackupKey> KeysOfAsync(
        BackupFolder folder, IReadOnlyList<BackupManifest> chain, int n, int partition, [EnumeratorCancellation] CancellationToken cancel)
    {
        // The newest backup with a leaf has all of its keys. Older ones have keys that were changed or deleted since.
        var isCovered = new HashSet<int>();
        foreach (var backup in chain)
        {
            if (backup.Files.FirstOrDefault(file => file.NVal == n && file.Partition == partition) is not { } file) continue;
            using var reader = new BackupReader(folder.PathOf(backup, file));
            var head = await reader.NextAsync<BackupHead>(cancel);
            while (await reader.NextAsync<BackupKey>(cancel) is { End: false } key)
            {
                if (!isCovered.Contains(key.Leaf)) yield return key;
            }

            isCovered.UnionWith(head.Changed);
        }
    }

    /// <summary>The partitions that have keys in a chain.</summary>
    public static IReadOnlyList<(int N, int Partition)> PartitionsOf(IEnumerable<BackupManifest> chain) =>
        [.. chain.SelectMany(backup => backup.Files).Select(file => (file.NVal, file.Partition)).Distinct().Order()];

    /// <inheritdoc/>
    public void Dispose() => _lines.Dispose();

    private async Task<T> NextAsync<T>(CancellationToken cancel)
    {
        try
        {
            if (await _lines.ReadLineAsync(cancel) is { } line) return JsonSerializer.Deserialize<T>(line, Json)!;
        }
        catch (Exception damaged) when (damaged is InvalidDataException or JsonException)
        {
            // Said below.
        }

        throw new CommandException($"{file} is damaged. To check all files: gossip backup verify");
    }
}
