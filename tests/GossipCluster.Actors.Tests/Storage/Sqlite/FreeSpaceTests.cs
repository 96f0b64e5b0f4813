using System.Data.Common;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Sqlite;

namespace GossipCluster.Actors.Tests.Storage.Sqlite;

public sealed class FreeSpaceTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-test-").FullName;

    [Slow]
    [Fact]
    public void A_step_returns_few_pages_if_many_are_free_and_the_steps_return_all()
    {
        using var database = new SqliteDatabase(new StorageOptions { DataDirectory = _folder });
        using (var connection = database.Connect())
        {
            Run(connection, "CREATE TABLE filler AS SELECT zeroblob(40000000)");
            Run(connection, "DELETE FROM filler");
            var freePages = FreePagesOf(connection);

            Assert.True(database.TidyLog(freeBytesMax: 0));
            Assert.InRange(freePages - FreePagesOf(connection), 1, 1000);

            var steps = 1;
            while (database.TidyLog(freeBytesMax: 0)) steps++;
            Assert.InRange(steps, 2, 20);
            Assert.Equal(0, FreePagesOf(connection));
        }

        database.Flush();
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static long FreePagesOf(DbConnection connection) => (long)Run(connection, "PRAGMA freelist_count")!;

    private static object? Run(DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
