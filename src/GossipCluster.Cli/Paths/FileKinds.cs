using System.Text;
using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Paths;

/// <summary>Recognizes files and folders that people try to import or restore. Each sentence names one, and the way to its data.</summary>
internal static partial class FileKinds
{
    private const int StartBytes = 4 << 10;
    private const int TarMagicAt = 257;
    private const string BackupManifest = "backup.json";
    private const string AsCsv = "Save it as CSV with the columns key and value, and import that file.";
    private const string ThroughDatabase = "Load it into its database, and import a table as CSV with the columns key and value.";
    private const string FromNode = "Start the node on it. Then copy its data with 'gossip backup create' or 'gossip export'.";

    /// <summary>For a folder, or a file that is certainly neither CSV nor JSON Lines; otherwise null.</summary>
    public static string? OfForeign(string path)
    {
        if (Directory.Exists(path)) return OfFolder(Path.TrimEndingDirectorySeparator(path));
        var start = StartOf(path);
        if (start.Length == 0) return null;
        return OfOwnFile(path) ?? RedisFiles.Of(path, start) ?? OfArchive(path, start) ?? OfTable(path, start);
    }

    /// <summary>Only for a text that could not be imported, because a title above CSV can look like these; else null.</summary>
    public static string? OfText(string path, bool takesAnyJson = false)
    {
        using var reader = new StreamReader(new MemoryStream(StartOf(path)));
        var text = reader.ReadToEnd().TrimStart();
        if (takesAnyJson && text is ['[' or '{', ..]) return null;

        var file = LocalPath.Quote(path);
        var lines = LocalPath.Quote($"{path}.jsonl");
        if (JsonArray().IsMatch(text)) return $"{path} is a JSON array. {ToJsonLines("'.[]'")}";
        if (IndentedJson().IsMatch(text)) return $"{path} is JSON with objects over several lines. {ToJsonLines(".")}";
        if (Sql().IsMatch(text)) return $"{path} is an SQL script. {ThroughDatabase}";
        if (Markup().IsMatch(text)) return $"{path} is XML or HTML. If a download has saved a web page, repeat it. Otherwise: {AsCsv}";
        return RedisFiles.OfCommands(path, text);

        string ToJsonLines(string filter)
        {
            var convert = reader.CurrentEncoding is UnicodeEncoding
                ? $"iconv -f UTF-16 -t UTF-8 {file} | jq -c {filter}"
                : $"jq -c {filter} {file}";
            return "To import each object as a document, add --key MEMBER and --bucket. "
                + "If the objects have key and value as in an export, convert the file, and import the result:\n"
                + $"{convert} > {lines}";
        }
    }

    /// <summary>For a file that a command does not take: any sentence above, or else the import itself.</summary>
    public static string OfAny(string path) => OfForeign(path) ?? OfText(path)
        ?? $"{path} is a {(Directory.Exists(path) ? "folder" : "file")}. To import CSV or JSON Lines:\ngossip import "
        + LocalPath.Quote(Directory.Exists(path) ? Path.Combine(path, "FILE") : path);

    /// <summary>Empty for a pipe or a device, from which reading would take the bytes away, and for a file that cannot be read.</summary>
    private static byte[] StartOf(string path)
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return [];
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            if (!file.CanSeek) return [];
            var start = new byte[StartBytes];
            return start[..file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }

    private static string? OfFolder(string path)
    {
        if (IsBackup(path)) return $"{path} is one backup of GossipCluster. {Restore(path)}";
        if (IsNodeData(path)) return $"{path} is the data directory of a node. {FromNode}";
        if (Directory.EnumerateDirectories(path).Any(IsBackup))
            return $"{path} has backups of GossipCluster. To restore the newest:\ngossip backup restore {LocalPath.Quote(path)}";
        return RedisFiles.OfFolder(path);
    }

    private static string? OfOwnFile(string path)
    {
        var name = Path.GetFileName(path);
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (IsBackup(folder) && (name == BackupManifest || BackupPart().IsMatch(name)))
            return $"{path} is a part of a backup of GossipCluster. {Restore(folder)}";
        if (BackupPart().IsMatch(name))
            return $"{path} is a part of a backup of GossipCluster. To restore it, you need its whole folder, with {BackupManifest}.";
        var isOfNode = name is "log.db" or "snapshots.db" && IsNodeData(folder);
        return isOfNode ? $"{path} is from the data directory of a node. {FromNode}" : null;
    }

    private static bool IsBackup(string folder) => File.Exists(Path.Combine(folder, BackupManifest));

    private static bool IsNodeData(string folder) => File.Exists(Path.Combine(folder, "storage-provider"));

    private static string Restore(string backup)
    {
        var full = Path.GetFullPath(backup);
        var all = LocalPath.Quote(Path.GetDirectoryName(full) ?? full);
        var id = LocalPath.Quote(Path.GetFileName(full));
        return $"To restore that backup into an empty cluster:\ngossip backup restore {all} --backup {id}";
    }

    private static string? OfArchive(string path, ReadOnlySpan<byte> start)
    {
        var file = LocalPath.Quote(path);
        var unpacked = LocalPath.Quote($"{path}.unpacked");
        return start switch
        {
            [0x1F, 0x8B, ..] => Compressed("gzip"),
            [0x28, 0xB5, 0x2F, 0xFD, ..] => Compressed("zstd"),
            [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0, ..] => Compressed("xz"),
            [0x42, 0x5A, 0x68, _, 0x31, 0x41, 0x59, 0x26, ..] => Compressed("bzip2"),
            [0x04, 0x22, 0x4D, 0x18, ..] => Compressed("lz4"),
            [0x50, 0x4B, 3, 4, ..] when IsWorkbook(path, start) => $"{path} is a spreadsheet. {AsCsv}",
            [0x50, 0x4B, 3, 4, ..] => Archive("ZIP", $"unzip {file} -d {unpacked}"),
            [0x37, 0x7A, 0xBC, 0xAF, 0x27, 0x1C, ..] => Archive("7z", $"7z x {file} -o{unpacked}"),
            _ when start.Length > TarMagicAt && start[TarMagicAt..].StartsWith("ustar"u8) && start[..TarMagicAt].Contains((byte)0) =>
                Archive("tar", $"mkdir {unpacked} && tar -xf {file} -C {unpacked}"),
            _ => null,
        };

        string Compressed(string tool) =>
            $"{path} is compressed with {tool}. Unpack it, and import the result:\n{tool} -dc {file} > {unpacked}";

        string Archive(string kind, string command) => $"{path} is a {kind} archive. Unpack it, and import what it contains:\n{command}";
    }

    /// <summary>Office documents are ZIP archives. Some programs write the entries that show this only at the end.</summary>
    private static bool IsWorkbook(string path, ReadOnlySpan<byte> start) =>
        Path.GetExtension(path).ToUpperInvariant() is ".XLSX" or ".XLSM" or ".XLSB" or ".ODS" or ".NUMBERS"
        || start.IndexOf("opendocument.spreadsheet"u8) >= 0
        || start.IndexOf("xl/work"u8) >= 0
        || start.IndexOf("xl/_rels"u8) >= 0;

    private static string? OfTable(string path, ReadOnlySpan<byte> start)
    {
        if (start is [0xD0, 0xCF, 0x11, 0xE0, ..]) return $"{path} is a spreadsheet or another Office document. {AsCsv}";
        if (start.StartsWith("PAR1\u0015"u8)) return $"{path} is a Parquet file. {AsCsv}";
        if (start.StartsWith("Obj\u0001"u8)) return $"{path} is an Avro file. {AsCsv}";
        if (start.StartsWith("PGDMP\u0001"u8)) return $"{path} is a dump of PostgreSQL. {ThroughDatabase}";
        if (start.StartsWith("%PDF-"u8)) return $"{path} is a PDF document. Export its table from the program that made it. {AsCsv}";
        if (!start.StartsWith("SQLite format 3\0"u8)) return null;

        var query = "'select KEY_COLUMN as key, VALUE_COLUMN as value from TABLE_NAME'";
        return $"{path} is an SQLite database. Export a table as CSV, and import the result with --type and --bucket:\n"
            + $"sqlite3 -readonly -header -csv {LocalPath.Quote(path)} {query} > {LocalPath.Quote($"{path}.csv")}";
    }

    [GeneratedRegex(@"^n[0-9]+-p[0-9]+\.jsonl\.gz\z", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex BackupPart();

    [GeneratedRegex(@"^\[\s*[{\]]", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex JsonArray();

    [GeneratedRegex(@"^\{[ \t]*\r?\n\s*""", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex IndentedJson();

    [GeneratedRegex(@"^(?:CREATE TABLE|INSERT INTO|-- (?:PostgreSQL|MySQL|MariaDB) .*dump)", RegexOptions.Multiline, 1000)]
    private static partial Regex Sql();

    [GeneratedRegex(@"^<(?:\?xml|!doctype|html)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Markup();
}
