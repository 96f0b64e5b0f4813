using System.Text;
using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Paths;

/// <summary>Recognizes the files of Redis and Valkey. A temporary server reads them, and the import copies from that server.</summary>
internal static partial class RedisFiles
{
    private const string Port = "6399";
    private const string Import = $"Then, in a second terminal:\ngossip import redis redis://127.0.0.1:{Port}";

    /// <summary>A sentence as in <see cref="FileKinds"/>; null for other files.</summary>
    /// <param name="path">The file.</param>
    /// <param name="start">Its first bytes.</param>
    public static string? Of(string path, byte[] start)
    {
        var text = Encoding.Latin1.GetString(start);
        var isSnapshot = Snapshot().IsMatch(text);
        if (!isSnapshot && !Protocol().IsMatch(text) && !Manifest().IsMatch(text)) return null;

        var name = Path.GetFileName(path);
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (AofNameIn(folder) is { } aof && name.StartsWith($"{aof}.", StringComparison.Ordinal))
            return $"{path} is one part of an append-only file (AOF) of Redis. {FromParts(folder, aof)}";
        if (Part().IsMatch(name))
            return $"{path} is one part of an append-only file (AOF) of Redis. To import it, you need the whole folder with its manifest.";

        // An append-only file can begin with a snapshot. Loaded as a snapshot, it would lose its later writes.
        var server = ServerOf(isValkey: text.StartsWith("VALKEY", StringComparison.Ordinal));
        if (isSnapshot && !name.Contains(".aof", StringComparison.OrdinalIgnoreCase))
        {
            return $"{path} is a snapshot of Redis (RDB). To import it, start a Redis with it:\n"
                + $"{server} --dir {LocalPath.Quote(folder)} --dbfilename {LocalPath.Quote(name)}\n{Import}";
        }

        return $"{path} is an append-only file (AOF) of Redis. To import it, start a Redis with a copy:\n"
            + $"copy=$(mktemp -d) && cp {LocalPath.Quote(path)} \"$copy/appendonly.aof\" && {server} --dir \"$copy\" --appendonly yes\n"
            + Import;
    }

    /// <summary>For the folder of an append-only file, or the data directory of a Redis; otherwise null.</summary>
    public static string? OfFolder(string path)
    {
        foreach (var folder in (string[])[path, Path.Combine(path, "appendonlydir")])
        {
            if (AofNameIn(folder) is { } aof) return $"{folder} has an append-only file (AOF) of Redis. {FromParts(folder, aof)}";
        }

        var file = Array.Find([Path.Combine(path, "appendonly.aof"), Path.Combine(path, "dump.rdb")], File.Exists);
        return file is null ? null : FileKinds.OfForeign(file);
    }

    /// <summary>For a text with one command on each line; otherwise null.</summary>
    public static string? OfCommands(string path, string text) => !Command().IsMatch(text) ? null
        : $"{path} has commands for Redis. Send them to the Redis port of a node:\nredis-cli -h HOST -p PORT < {LocalPath.Quote(path)}";

    private static string ServerOf(bool isValkey) => $"{(isValkey ? "valkey" : "redis")}-server --bind 127.0.0.1 --port {Port} --save ''";

    /// <summary>Redis writes to the files that it has loaded, so it gets a copy.</summary>
    private static string FromParts(string folder, string aof) => "To import all parts, start a Redis with a copy:\n"
        + $"copy=$(mktemp -d) && cp -r {LocalPath.Quote(folder)} \"$copy/appendonlydir\" && {ServerOf(isValkey: false)} "
        + $"--dir \"$copy\" --appendonly yes --appendfilename {LocalPath.Quote(aof)}\n{Import}";

    /// <summary>The name of the append-only file whose manifest is in a folder; null if there is none.</summary>
    private static string? AofNameIn(string folder)
    {
        if (!Directory.Exists(folder)) return null;
        var manifests = Directory.EnumerateFiles(folder, "*.manifest", new EnumerationOptions { IgnoreInaccessible = true });
        return manifests.Select(Path.GetFileNameWithoutExtension)
            .FirstOrDefault(name => Directory.EnumerateFiles(folder, $"{name}.*.incr.aof").Any());
    }

    [GeneratedRegex(@"^(?:REDIS[0-9]{4}|VALKEY[0-9]{3})[^\r\n -~]", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Snapshot();

    [GeneratedRegex(@"^(?:#TS:[0-9]+\r\n)?\*[0-9]+\r\n\$[0-9]+\r\n", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Protocol();

    [GeneratedRegex(@"^file \S+ seq [0-9]+ type [bhi]\b", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Manifest();

    [GeneratedRegex(@"\.(?:[0-9]+\.(?:base\.(?:rdb|aof)|incr\.aof)|manifest)\z", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Part();

    [GeneratedRegex(
        @"^(?:SELECT [0-9]+\s|(?:SET|SETEX|MSET|HSET|HMSET|SADD|ZADD|RPUSH|LPUSH|XADD|INCRBY|DEL) \S)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Command();
}
