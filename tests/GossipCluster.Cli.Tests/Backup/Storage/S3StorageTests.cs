using System.Net;
using GossipCluster.Cli.Backup;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup.Storage;

public sealed class S3StorageTests(S3Server server) : S3Test(server)
{
    [Fact]
    public async Task A_backup_and_its_retention_can_stop_at_any_write_and_each_listed_backup_is_whole()
    {
        var hasFailed = true;
        for (var writes = 0; hasFailed; writes++)
        {
            Address = await Server.NewAddressAsync();
            var folder = Folder();
            await folder.AddAsync(1);
            await folder.AddAsync(2, parent: 1);

            hasFailed = await FailsAsync(StoppingAfter(writes));

            Assert.Matches(hasFailed ? "^(12|123|13|3)$" : "^3$", string.Concat(await folder.SoundDaysAsync()));
            await folder.AddAsync(4);
            Assert.Equal([4], await folder.PruneAsync());
            Assert.Equal(3, (await Objects().ListAsync(string.Empty, Cancel)).Count);
        }

        static async Task<bool> FailsAsync(BackupFolder folder) => await Record.ExceptionAsync(async () =>
        {
            await folder.AddAsync(3);
            await folder.PruneAsync();
        }) is IOException;
    }

    [Fact]
    public async Task Objects_of_others_and_a_backup_that_lost_its_manifest_are_not_deleted()
    {
        string[] foreign = ["2020.txt", ".lock-mine", $"{IdOf(2)}/notes", $"{IdOf(2)}/copy/backup.json", $"{IdOf(9)}/photo"];
        var objects = Objects();
        foreach (var name in foreign) await objects.PutAsync(name, [1], Cancel);
        for (var day = 1; day <= 3; day++) await Folder().AddAsync(day);
        await objects.DeleteAsync($"{IdOf(1)}/backup.json", Cancel);

        Assert.Equal([1, 3], await Folder().PruneAsync());

        Assert.Empty(foreign.Except((await objects.ListAsync(string.Empty, Cancel)).Keys));
        Assert.EndsWith("it has no backup.json.", Assert.Single((await Folder().ReadAsync(Cancel)).Unusable), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_cannot_be_read_stops_the_retention()
    {
        await Folder().AddAsync(1);
        await Folder().AddAsync(2);
        var folder = Folder((request, forward) => request.RequestUri!.AbsolutePath.EndsWith(".gz", StringComparison.Ordinal)
            ? RefuseAsync(HttpStatusCode.Forbidden, "AccessDenied")
            : forward());

        await Assert.ThrowsAsync<IOException>(folder.PruneAsync);

        Assert.Equal([1, 2], await Folder().SoundDaysAsync());
    }

    [Fact]
    public async Task An_archived_backup_blocks_no_other_one_and_is_not_deleted()
    {
        await Folder().AddAsync(1);
        var folder = Folder((request, forward) => request.RequestUri!.AbsolutePath.Contains(IdOf(1), StringComparison.Ordinal)
            ? RefuseAsync(HttpStatusCode.Forbidden, "InvalidObjectState")
            : forward());
        var next = new BackupBase(folder, await folder.ReadAsync(Cancel), _ => { });
        Assert.Throws<CommandException>(() => next.RequireKey(isFull: false));
        await folder.AddAsync(2);

        var catalog = await folder.ReadAsync(Cancel);

        Assert.Empty(await folder.VerifyAsync(catalog.ChainOf(null), Cancel));
        Assert.Contains("InvalidObjectState", Assert.Single(catalog.Unusable), StringComparison.Ordinal);
        Assert.Equal([1, 2], await folder.PruneAsync());
    }

    private BackupFolder StoppingAfter(int writes) => Folder((request, forward) =>
    {
        var counts = request.Method != HttpMethod.Get && !request.RequestUri!.AbsolutePath.Contains(".lock", StringComparison.Ordinal);
        return counts && Interlocked.Decrement(ref writes) < 0 ? RefuseAsync(HttpStatusCode.Forbidden, "AccessDenied") : forward();
    });
}
