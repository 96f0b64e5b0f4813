using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Tests.Transfer;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class BackupBaseTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly EncryptionKey _old = NewKey();
    private readonly EncryptionKey _new = NewKey();
    private readonly List<string> _said = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_key_begins_with_a_full_backup_and_old_backups_are_deleted_only_with_their_key()
    {
        await FolderWith(_old).AddAsync(1);

        Assert.Single(await (await BaseWithAsync(_old)).ChainAsync(IdOf(10), "c", fullAfter: null, Cancel));
        Assert.Empty(await (await BaseWithAsync(_new, _old)).ChainAsync(IdOf(10), "c", fullAfter: null, Cancel));

        await FolderWith(_new, _old).AddAsync(2);
        Assert.Equal([1, 2], await FolderWith(_new).PruneAsync());
        Assert.Equal([1, 2], await FolderWith(_new, _old).SoundDaysAsync());
        Assert.Equal([2], await FolderWith(_new, _old).PruneAsync());
        Assert.Equal([2], await FolderWith(_new).SoundDaysAsync());
    }

    [Fact]
    public async Task A_forgotten_or_wrong_key_makes_no_backup()
    {
        await FolderWith(_old).AddAsync(1);
        var forgotten = await BaseWithAsync();
        var wrong = await BaseWithAsync(_new);

        Assert.Matches($"{_old.Id}.*--key-file", Assert.Throws<CommandException>(() => forgotten.RequireKey(isFull: true)).Message);
        Assert.Matches($"^Wrong key.*{_old.Id}.*{_new.Id}", Assert.Throws<CommandException>(() => wrong.RequireKey(isFull: false)).Message);
        wrong.RequireKey(isFull: true);
    }

    [Theory]
    [InlineData(1, "n3-p0.jsonl.gz.enc", "n3-p0.jsonl.gz.enc")]
    [InlineData(2, "n3-p1.jsonl.gz.enc", "n3-p0.jsonl.gz.enc")]
    [InlineData(1, "backup.json", "backup.json")]
    public async Task An_encrypted_file_from_another_place_is_damage(int day, string source, string target)
    {
        await FolderWith(_old).AddAsync(1);
        await FolderWith(_old).AddAsync(2);
        File.Copy(_scratch.PathOf($"{IdOf(day)}/{source}"), _scratch.PathOf($"{IdOf(2)}/{target}"), overwrite: true);

        Assert.Empty(await (await BaseWithAsync(_old)).ChainAsync(IdOf(10), "c", fullAfter: null, Cancel));

        Assert.Contains($"{target} is damaged", Assert.Single(_said), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(120, 2)]
    public async Task A_full_backup_is_due_by_the_age_of_the_last_full_one(int minutesEarly, int chainLength)
    {
        await FolderWith().AddAsync(1);
        await FolderWith().AddAsync(9, parent: 1);
        var fullAfter = TimeOf(10).AddMinutes(minutesEarly) - TimeOf(1);

        Assert.Equal(chainLength, (await (await BaseWithAsync()).ChainAsync(IdOf(10), "c", fullAfter, Cancel)).Count);
    }

    public void Dispose() => _scratch.Dispose();

    private BackupFolder FolderWith(params EncryptionKey[] keys) => new(new BackupFolder(_scratch.PathOf(string.Empty)).Storage, keys);

    private async Task<BackupBase> BaseWithAsync(params EncryptionKey[] keys) =>
        new(FolderWith(keys), await FolderWith(keys).ReadAsync(Cancel), _said.Add);
}
