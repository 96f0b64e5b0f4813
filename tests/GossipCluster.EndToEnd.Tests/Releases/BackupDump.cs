namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Keeps the files of backups as text: the name of each file, and its bytes in base64.</summary>
internal static class BackupDump
{
    public const string Plain = "backups.txt";
    public const string Encrypted = "encrypted-backups.txt";
    public const string KeyFile = "backup-key.txt";

    public static string[] EncryptionArguments(this Recording recording) => ["--key-file", recording.PathOf(KeyFile)];

    public static void SaveBackups(this Recording recording, string folder, string name = Plain) => recording.Save(
        name,
        from file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        select $"{Path.GetRelativePath(folder, file).Replace('\\', '/')} {Convert.ToBase64String(File.ReadAllBytes(file))}");

    public static void RestoreBackups(this Recording recording, string folder, string name = Plain)
    {
        foreach (var row in recording.Rows(name, 2))
        {
            var file = new FileInfo(Path.Combine(folder, row[0]));
            file.Directory!.Create();
            File.WriteAllBytes(file.FullName, Convert.FromBase64String(row[1]));
        }
    }
}
