using System.Security.Cryptography;
using GossipCluster.Offline.Storage;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Offline.Tests.Storage;

public sealed class EncryptionTests : FileTest
{
    [Fact]
    public async Task Documents_changes_indexes_and_backups_are_encrypted_beside_the_applications_own_SQLite()
    {
        Assert.Equal(1L, AskOtherSqlite(":memory:", "SELECT 1"));
        await StoreAsync("job", $$"""{"note":"{{Secret}}"}""");
        var shop = await StartSyncedAsync(options: Keyed("a"));
        await shop.PutAsync(Secret, new Order { Note = Secret }, Cancel);
        Assert.Equal(2, await CountSecretsAsync(shop));

        await CopyOf().BackupAsync(PathOf("backup #1 & 100%é"), Cancel);

        Assert.False(FolderHas(Secret));
        Assert.Null(AskOtherSqlite(":memory:", "PRAGMA cipher"));
        Assert.Throws<SqliteException>(() => AskOtherSqlite(PathOf("backup #1 & 100%é"), "SELECT * FROM device"));
        Assert.Equal(2, await CountSecretsAsync(await StartAsync("backup #1 & 100%é", Keyed("a"))));
    }

    [Fact]
    public async Task A_file_of_format_1_is_encrypted_with_all_its_changes()
    {
        WriteOldFile();
        Assert.True(FolderHas(Secret));

        await StartAsync(options: Keyed("a"));

        Assert.False(FolderHas(Secret) || FolderHas("totals"));
        var shop = await StartAsync(options: Keyed("a"));
        Assert.Equal((111, 3, 2), (CountIn(shop), shop.Status.WaitingCount, shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_change_of_the_key_can_be_repeated_and_survives_an_interrupted_one()
    {
        await CountAsync(await StartAsync(options: Keyed("a")));
        await CopyOf().DisposeAsync();
        await File.WriteAllTextAsync($"{PathOf()}-new", "half of a file", Cancel);

        await CountAsync(await StartAsync(options: Keyed("b", previous: "a")));
        await CountAsync(await StartAsync(options: Keyed("b", previous: "a")));

        await Assert.ThrowsAsync<CryptographicException>(() => StartAsync(options: Keyed("a")));
        Assert.Equal([PathOf()], Directory.GetFiles(Folder));
        await StartSyncedAsync(options: Keyed("b"));
        Assert.Equal("""{"count":3}""", await StoredAsync("totals"));
    }

    [Theory]
    [InlineData(null, "is encrypted. Set EncryptionKey")]
    [InlineData("b", "another key")]
    public async Task A_wrong_key_changes_nothing_even_after_a_crash_inside_a_transaction(string? key, string cause)
    {
        await (await StartAsync(options: Keyed("a"))).PutAsync("job", new Order { Note = Secret }, Cancel);
        await CopyOf().DisposeAsync();
        using (var crashing = new SqliteDatabase(PathOf(), FileKey.From(KeyOf("a"))))
        {
            crashing.Execute("PRAGMA cache_size = 2; BEGIN; DELETE FROM changes; UPDATE device SET name = zeroblob(500000)");
            File.Copy(PathOf(), PathOf("crashed"));
            File.Copy($"{PathOf()}-journal", $"{PathOf("crashed")}-journal");
        }

        var before = Contents();
        var failed = await Assert.ThrowsAsync<CryptographicException>(() => StartAsync("crashed", Keyed(key)));

        Assert.Contains(cause, failed.Message, StringComparison.Ordinal);
        Assert.Equal(before, Contents());
        Assert.False(FolderHas(Secret));
        Assert.Equal(1, await CountSecretsAsync(await StartAsync("crashed", Keyed("c", previous: "a"))));
    }

    [Theory]
    [InlineData(200)]
    [InlineData(9_000)]
    public async Task A_changed_byte_is_damage_and_no_wrong_key(int place)
    {
        await StartAsync(options: Keyed("a"));
        await CopyOf().DisposeAsync();
        var bytes = await File.ReadAllBytesAsync(PathOf(), Cancel);
        bytes[place] ^= 1;
        await File.WriteAllBytesAsync(PathOf(), bytes, Cancel);

        var failed = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync(options: Keyed("a")));

        Assert.Contains("damaged", failed.Message, StringComparison.Ordinal);
        Assert.Equal(bytes, await File.ReadAllBytesAsync(PathOf(), Cancel));
    }

    [Fact]
    public async Task A_key_that_is_null_short_or_blank_is_refused()
    {
        foreach (var key in (byte[]?[])[null, [1, 2, 3], new byte[32]])
            await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(options: new() { EncryptionKey = key }));
        await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(options: new() { PreviousEncryptionKey = KeyOf("a") }));

        Assert.Empty(Directory.GetFiles(Folder));
    }

    [Fact]
    public void An_error_does_not_show_the_key()
    {
        using var database = new SqliteDatabase(PathOf(), key: null);

        var failed = Assert.Throws<IOException>(() => database.CopyInto(PathOf("missing/backup"), FileKey.From(KeyOf("a"))));

        Assert.DoesNotContain(Convert.ToHexString(KeyOf("a")), failed.Message, StringComparison.Ordinal);
    }

    /// <summary>Devices have files with this header and cipher.</summary>
    [Fact]
    public void The_parameters_of_a_key_never_change() => Assert.Equal(
        $"cipher=chacha20&legacy=0&key=raw:{Convert.ToHexString(KeyOf("a"))}47434F46DB4FBBAB466C281321CD6B6A",
        FileKey.From(KeyOf("a"))!.UriParameters);

    private static Task<long> CountSecretsAsync(OfflineBucket shop) =>
        shop.Query<Order>().Where(order => order.Note == Secret).CountAsync(Cancel);

    private static object? AskOtherSqlite(string source, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={source};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        return command.ExecuteScalar();
    }
}
