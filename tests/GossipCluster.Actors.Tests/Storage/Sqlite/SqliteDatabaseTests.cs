using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Sqlite;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Tests.Storage.Sqlite;

public sealed class SqliteDatabaseTests
{
    [Fact]
    public void A_directory_has_one_owner_at_a_time()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        using var second = new SqliteDatabase(database.Options);
        using (var first = new SqliteDatabase(database.Options))
        {
            first.Connect().Dispose();

            Assert.Contains("is in use by another process", Assert.Throws<IOException>(second.Connect).Message, StringComparison.Ordinal);
        }

        second.Connect().Dispose();
    }

    [Fact]
    public void A_test_closes_its_files_before_it_deletes_them()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        using (var files = new SqliteDatabase(database.Options))
        {
            files.Connect().Dispose();
            using var pooled = new SqliteConnection(files.LogConnectionString);
            pooled.Open();
            using var create = new SqliteCommand("CREATE TABLE other (id INTEGER)", pooled);
            create.ExecuteNonQuery();
        }

        Assert.NotEmpty(Directory.GetFiles(database.Options.DataDirectory, "*-wal"));

        database.ClosePools();

        // The last connection removes the write-ahead log.
        Assert.Empty(Directory.GetFiles(database.Options.DataDirectory, "*-wal"));
    }

    [Fact]
    public void A_file_of_another_program_is_refused()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        using var files = new SqliteDatabase(database.Options);
        Directory.CreateDirectory(database.Options.DataDirectory);
        using (var foreign = new SqliteConnection(new SqliteConnectionStringBuilder(files.LogConnectionString) { Pooling = false }.ToString()))
        {
            foreign.Open();
            using var create = new SqliteCommand("CREATE TABLE other (id INTEGER)", foreign);
            create.ExecuteNonQuery();
        }

        Assert.Contains("was not made by this program", Assert.Throws<InvalidOperationException>(files.Connect).Message, StringComparison.Ordinal);
    }
}
