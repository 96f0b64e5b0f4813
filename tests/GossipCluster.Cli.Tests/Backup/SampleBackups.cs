using System.IO.Compression;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Writing;
using GossipCluster.Commands.Security;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Backups without a cluster, named by the number of their day.</summary>
internal static class SampleBackups
{
    private static readonly JsonElement None = JsonElement.Parse("[]");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static DateTimeOffset TimeOf(int day) => new DateTimeOffset(2020, 1, 1, 3, 0, 0, TimeSpan.Zero).AddDays(day);

    public static string IdOf(int day) => BackupNames.IdOf(TimeOf(day));

    public static int DayOf(string id) => (BackupNames.TimeOf(id) - TimeOf(0)).Days;

    public static EncryptionKey NewKey() => EncryptionKey.ParseAll(ClusterSecret.Create(), "The key")[0];

    public static BackupManifest ManifestOf(int day, int? parent, string cluster = "c") =>
        new(BackupManifest.CurrentFormat, IdOf(day), parent is { } earlier ? IdOf(earlier) : null, cluster, None, None, []);

    /// <summary>Writes a backup with files for the partitions 0 and 1.</summary>
    public static async Task<BackupManifest> AddAsync(this BackupFolder folder, int day, int? parent = null, bool isTorn = false)
    {
        await using var alone = await folder.Storage.LockAsync(Cancel);
        var draft = await folder.BeginAsync(IdOf(day), Cancel);
        var head = JsonSerializer.Serialize(new BackupHead(string.Empty, [], 0) { Torn = isTorn }, KeyContent.Json);
        var files = new List<BackupFile>();
        for (var partition = 0; partition < 2; partition++)
        {
            await using (var file = new GZipStream(draft.Create(BackupFile.NameOf(3, partition)), CompressionLevel.Fastest))
            {
                await file.WriteAsync(Encoding.UTF8.GetBytes(head + "\n{\"end\":true}\n"), Cancel);
            }

            files.Add(await draft.KeepAsync(3, partition, keyCount: 0, Cancel));
        }

        return await draft.CompleteAsync(ManifestOf(day, parent) with { Files = files }, Cancel);
    }

    /// <summary>Keeps one full backup, and returns the days of all backups that are left.</summary>
    public static async Task<IEnumerable<int>> PruneAsync(this BackupFolder folder)
    {
        await using var alone = await folder.Storage.LockAsync(Cancel);
        await new PruneRun(folder, new Retention(Days: 0, FullCount: 1), _ => { }).RunAsync(TimeOf(100), Cancel);
        return (await folder.Storage.ListAsync(Cancel)).Select(backup => DayOf(backup.Id));
    }

    /// <summary>Checks that each finished backup can be restored, and returns their days.</summary>
    public static async Task<IEnumerable<int>> SoundDaysAsync(this BackupFolder folder)
    {
        var catalog = await folder.ReadAsync(Cancel);
        foreach (var backup in catalog.Finished) Assert.Empty(await folder.VerifyAsync(catalog.ChainOf(backup.Id), Cancel));
        return catalog.Finished.Select(backup => DayOf(backup.Id));
    }
}
