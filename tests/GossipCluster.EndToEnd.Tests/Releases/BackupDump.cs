namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Keeps the files of backups as text: the name of each file, and its bytes in base64.</summary>
internal static class BackupDump
{
    public static void SaveBackups(this Recording recording, string folder) => recording.Save(
        "backups.txt",
        from file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        select $"{Path.GetRelativePath(folder, file).Replace('\\', '/')} {Convert.ToBase64String(File.ReadAllBytes(file))}");

    public static void RestoreBackups(this Recording recording, string folder)
    {
        foreach (var row in recording.Rows("backups.txt", 2))
        {
            var file = new FileInfo(Path.Combine(folder, row[0]));
            file.Directory!.Create();
            File.WriteAllBytes(file.FullName, Convert.FromBase64String(row[1]));
        }
    }
}
