using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Storage;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Offline.Tests.Storage;

/// <summary>A device shares its process with other builds of SQLite.</summary>
public sealed class OtherSqliteTests : FileTest
{
    [Theory]
    [InlineData(null)]
    [InlineData("a")]
    public async Task The_applications_SQLite_cannot_roll_back_a_running_write(string? key)
    {
        await CountAsync(await StartAsync(options: Keyed(key)));
        await CopyOf().DisposeAsync();
        using (var writing = new SqliteDatabase(PathOf(), key is null ? null : FileKey.From(KeyOf(key))))
        {
            writing.Execute("PRAGMA cache_size = 2; BEGIN; CREATE TABLE large AS SELECT zeroblob(500000)");
            var before = Contents();

            using var other = Connect(PathOf());
            var refused = Assert.Throws<SqliteException>(() => Run(other, "SELECT count(*) FROM sqlite_schema"));

            Assert.Equal(SqliteApi.Busy, refused.SqliteErrorCode);
            Assert.Equal(before, Contents());
            writing.Execute("COMMIT");
        }

        Assert.Equal(1, CountIn(await StartAsync(options: Keyed(key))));
    }

    [Fact]
    public async Task A_file_in_which_the_applications_SQLite_writes_counts_as_open()
    {
        await StartAsync();
        await CopyOf().DisposeAsync();
        using var other = Connect(PathOf());
        Run(other, "BEGIN IMMEDIATE; UPDATE device SET removed_start = 1");

        var refused = Assert.Throws<IOException>(() => new SqliteDatabase(PathOf(), key: null).Execute("BEGIN EXCLUSIVE"));

        Assert.Contains("already open", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PRAGMA journal_mode = WAL; CREATE TABLE notes (text)")]
    [InlineData("CREATE TABLE notes (text); PRAGMA journal_mode = WAL; INSERT INTO notes VALUES (1)")]
    [InlineData("CREATE TABLE notes (text); PRAGMA cache_size = 2; BEGIN; INSERT INTO notes VALUES (zeroblob(500000))")]
    public async Task A_database_of_the_application_keeps_its_log_and_its_journal(string sql)
    {
        using var own = Connect(PathOf());
        Run(own, sql);
        var before = Sizes();

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync());

        Assert.Contains("not an offline copy", refused.Message, StringComparison.Ordinal);
        Assert.True(before.Count > 1);
        Assert.Equal(before, Sizes());

        List<string> Sizes() => [.. Directory.GetFiles(Folder).Order().Select(path => $"{path} {new FileInfo(path).Length}")];
    }

    [Fact]
    public async Task A_file_whose_creation_was_interrupted_opens()
    {
        using (var begun = new SqliteDatabase(PathOf(), key: null)) begun.Execute("PRAGMA auto_vacuum = FULL");

        await CountAsync(await StartAsync());

        Assert.Equal(1, CountIn(await StartAsync()));
    }

    [Slow]
    [Fact]
    public async Task A_device_works_in_a_process_that_has_loaded_the_systems_SQLite_globally()
    {
        var system = Platform.RequireSystemSqlite();

        await RunAsync("env", $"LD_PRELOAD={system}", "dotnet", typeof(Totals).Assembly.Location, "once", Folder, Url);

        Assert.Equal(1, CountIn(await StartAsync(options: Keyed("a"))));
    }

    private static SqliteConnection Connect(string path)
    {
        var connection = new SqliteConnection($"Data Source={path};Pooling=False;Default Timeout=1");
        connection.Open();
        return connection;
    }

    private static void Run(SqliteConnection connection, string sql)
    {
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }
}
