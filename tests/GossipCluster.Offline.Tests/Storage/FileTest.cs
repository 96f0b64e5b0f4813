using System.Security.Cryptography;
using System.Text;
using GossipCluster.Offline.Storage;

namespace GossipCluster.Offline.Tests.Storage;

/// <summary>For tests that look at the bytes in a device's folder.</summary>
public abstract class FileTest : DeviceTest
{
    protected const string Secret = "door-code-4711";

    protected static byte[] KeyOf(string name) => SHA256.HashData(Encoding.UTF8.GetBytes(name));

    protected static OfflineOptions Keyed(string? key, string? previous = null) => key is null
        ? new() { SyncsInBackground = false }
        : new() { SyncsInBackground = false, EncryptionKey = KeyOf(key), PreviousEncryptionKey = KeyOf(previous ?? key) };

    /// <summary>The names and bytes of all files.</summary>
    protected string Contents() => string.Concat(Directory.GetFiles(Folder).Order().Select(path => path + TextOf(path)));

    protected bool FolderHas(string text) => Contents().Contains(text, StringComparison.Ordinal);

    protected long FileBytes() => new FileInfo(PathOf()).Length;

    /// <summary>Writes a file of 0.5 that has the secret in free pages and in its journal.</summary>
    protected void WriteOldFile()
    {
        using var old = new SqliteDatabase(PathOf(), key: null);
        old.Execute("PRAGMA secure_delete = OFF; PRAGMA journal_mode = PERSIST; PRAGMA journal_size_limit = -1; PRAGMA synchronous = OFF");
        old.Execute(File.ReadAllText($"{Repository}/tests/GossipCluster.Offline.Tests/Storage/Format1.sql"));
        old.Execute("INSERT INTO documents VALUES ('gone', 'job', 0, ?1, 0)", string.Concat(Enumerable.Repeat(Secret, 50_000)));
        old.Execute("DELETE FROM documents WHERE bucket = 'gone'");
    }

    private static string TextOf(string path)
    {
        if (new FileInfo(path).Length == 0) return string.Empty;

        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return reader.ReadToEnd();
    }
}
