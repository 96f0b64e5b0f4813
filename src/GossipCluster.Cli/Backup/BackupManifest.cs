using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>What a backup contains.</summary>
/// <param name="Format">The version of the form of manifest and files.</param>
/// <param name="Id">The name of its folder: the time at which it began, in UTC.</param>
/// <param name="Parent">The backup that it builds on; null if it contains everything itself.</param>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Types">The bucket types, as in <c>GET /cluster/backup</c>.</param>
/// <param name="Buckets">The buckets with properties of their own.</param>
/// <param name="Files">One for each partition in which something has changed.</param>
internal sealed record BackupManifest(
    int Format, string Id, string? Parent, string Cluster, JsonElement Types, JsonElement Buckets, IReadOnlyList<BackupFile> Files)
{
    /// <summary>The only format so far.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The largest file of a manifest: about twice what a cluster with the most bucket properties needs.</summary>
    public const int BytesMax = 32 << 20;

    // Far more than any file has, and small enough for sums.
    private const long CountMax = 1L << 44;

    private static readonly string NoChecksum = new('0', 2 * SHA256.HashSizeInBytes);

    // A damaged name of the checksum must not make the manifest look like one that has none.
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        WriteIndented = true,
        NewLine = "\n",
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>The SHA-256 of the manifest's file, with zeros in place of this value. Null in older backups.</summary>
    public string? Checksum { get; init; }

    /// <summary>The backups that were made before this one although their names are later. Null unless a clock was wrong.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Follows { get; init; }

    /// <summary>The key that opens its files; null if they are not encrypted. It is not public, so it is no part of the JSON.</summary>
    internal EncryptionKey? Key { get; init; }

    /// <summary>How many keys the files have.</summary>
    public long KeyCount => Files.Sum(file => file.Keys);

    /// <summary>The size of the files.</summary>
    public long ByteCount => Files.Sum(file => file.Bytes);

    /// <summary>Reads the file of a manifest. Returns null if it is damaged or has another format.</summary>
    public static BackupManifest? TryRead(byte[] bytes)
    {
        try
        {
            var backup = JsonSerializer.Deserialize<BackupManifest>(bytes, Json);
            return backup is { Format: CurrentFormat } && backup.IsConsistent() && backup.Matches(bytes) ? backup : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The file of this manifest, with its checksum.</summary>
    public byte[] ToBytes()
    {
        var blank = JsonSerializer.SerializeToUtf8Bytes(this with { Checksum = NoChecksum }, Json);
        return JsonSerializer.SerializeToUtf8Bytes(this with { Checksum = Convert.ToHexStringLower(SHA256.HashData(blank)) }, Json);
    }

    /// <summary>What can be checked without a checksum.</summary>
    private bool IsConsistent() => string.CompareOrdinal(Parent, Id) < 0
        && Files.All(file => file is { Keys: >= 0 and < CountMax, Bytes: >= 0 and < CountMax }
            && file.Name == BackupFile.NameOf(file.NVal, file.Partition))
        && AreDescriptions(Types, "name") && AreDescriptions(Buckets, "type", "bucket");

    private static bool AreDescriptions(JsonElement list, params string[] names) => list.ValueKind == JsonValueKind.Array
        && list.EnumerateArray().All(one => Member(one, "props") is var props
            && names.All(name => Member(one, name).ValueKind == JsonValueKind.String)
            && Member(props, "datatype").ValueKind == JsonValueKind.String
            && Member(props, "n_val").ValueKind == JsonValueKind.Number);

    private static JsonElement Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;

    private bool Matches(byte[] bytes)
    {
        if (Checksum is null) return true;
        var at = bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Checksum));
        if (at < 0 || Checksum.Length != NoChecksum.Length) return false;
        byte[] blank = [.. bytes];
        Encoding.UTF8.GetBytes(NoChecksum, blank.AsSpan(at));
        return Convert.ToHexStringLower(SHA256.HashData(blank)) == Checksum;
    }
}

/// <summary>The keys of a partition.</summary>
/// <param name="NVal">The n_val of its bucket types.</param>
/// <param name="Partition">The number of the partition.</param>
/// <param name="Name">The name of the file.</param>
/// <param name="Keys">How many keys it has.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="Sha256">Its checksum before encryption.</param>
internal sealed record BackupFile(int NVal, int Partition, string Name, long Keys, long Bytes, string Sha256)
{
    /// <summary>The name of the file of a partition.</summary>
    public static string NameOf(int nVal, int partition) => $"n{nVal}-p{partition}.jsonl.gz";

    /// <summary>The name under which a file is stored.</summary>
    public static string StoredNameOf(string name, EncryptionKey? key) => key is null ? name : name + BackupNames.EncryptedSuffix;
}
