using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Transfer;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class PruneRunTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private BackupFolder Folder => new(_scratch.PathOf(string.Empty));

    [Fact]
    public async Task A_full_backup_that_is_damaged_or_torn_does_not_replace_a_sound_one()
    {
        for (var day = 1; day <= 4; day++) await Folder.AddAsync(day, isTorn: day == 3);
        _scratch.Save($"{IdOf(4)}/{BackupFile.NameOf(3, 1)}", "damage");

        Assert.Equal([2, 3, 4], await Folder.PruneAsync());
    }

    [Fact]
    public async Task Nothing_is_deleted_beside_a_running_backup()
    {
        await Folder.AddAsync(1);
        await Folder.AddAsync(2);
        await using var running = await Folder.Storage.LockAsync(TestContext.Current.CancellationToken);

        await Assert.ThrowsAsync<CommandException>(Folder.PruneAsync);

        Assert.Equal([1, 2], await Folder.SoundDaysAsync());
    }

    [Fact]
    public async Task A_backup_that_is_being_read_stays_with_its_parent()
    {
        await Folder.AddAsync(1);
        await Folder.AddAsync(2);
        await Folder.AddAsync(3, parent: 2);

        await using (await Folder.Storage.HoldAsync(IdOf(3), TestContext.Current.CancellationToken))
        {
            await Folder.AddAsync(4);
            Assert.Equal([2, 3, 4], await Folder.PruneAsync());
        }

        Assert.Equal([4], await Folder.PruneAsync());
    }

    [Fact]
    public async Task Files_of_others_stay()
    {
        await Folder.AddAsync(1);
        await Folder.AddAsync(2);
        _scratch.Save($"{IdOf(1)}/notes.txt", "mine");
        var other = Directory.CreateDirectory(_scratch.PathOf(".incomplete-download")).FullName;

        Assert.Equal([2], await Folder.PruneAsync());

        Assert.Equal(["notes.txt"], Directory.GetFiles(_scratch.PathOf($"{IdOf(1)}.other-files")).Select(Path.GetFileName));
        Assert.True(Directory.Exists(other));
    }

    public void Dispose() => _scratch.Dispose();
}
