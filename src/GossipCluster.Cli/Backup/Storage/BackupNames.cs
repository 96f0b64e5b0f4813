using System.Globalization;
using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>The names of backups and of their files. Whatever has another name belongs to somebody else.</summary>
internal static partial class BackupNames
{
    public const string Manifest = "backup.json";
    public const string EncryptedSuffix = ".enc";

    private const string IdFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>The name of a backup that begins now.</summary>
    public static string IdOf(DateTimeOffset now) => now.UtcDateTime.ToString(IdFormat, CultureInfo.InvariantCulture);

    /// <summary>When a backup began.</summary>
    public static DateTimeOffset TimeOf(string id) =>
        DateTimeOffset.ParseExact(id, IdFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    public static bool IsId(string name) =>
        DateTime.TryParseExact(name, IdFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    public static bool IsOfBackup(string file) => file == Manifest || PartitionFile().IsMatch(file);

    [GeneratedRegex(@"^n[0-9]+-p[0-9]+\.jsonl\.gz(?:\.enc)?\z", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex PartitionFile();
}
