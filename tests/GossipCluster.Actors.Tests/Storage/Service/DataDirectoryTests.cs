using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Service;

/// <summary>A node does not start empty beside its data.</summary>
public sealed class DataDirectoryTests : IDisposable
{
    private readonly TestDatabase _database = TestDatabase.Create(StorageProvider.Sqlite);

    public DataDirectoryTests() => Directory.CreateDirectory(Sqlite.DataDirectory);

    private StorageOptions Sqlite => _database.Options with { Owner = "host-a" };

    private StorageOptions Postgres => Sqlite with { Provider = StorageProvider.PostgreSql };

    [Fact]
    public async Task Another_name_is_refused_with_the_stored_one()
    {
        await WriteAsync(Sqlite);

        Assert.Contains("the node 'host-a'", DataDirectory.Claim(Sqlite with { Owner = "host-b" }), StringComparison.Ordinal);
        Assert.Null(DataDirectory.Claim(Sqlite));
    }

    [Fact]
    public void Another_name_is_refused_with_PostgreSql_too()
    {
        Assert.Null(DataDirectory.Claim(Postgres));

        Assert.Contains("the node 'host-a'", DataDirectory.Claim(Postgres with { Owner = "host-b" }), StringComparison.Ordinal);
        Assert.Null(DataDirectory.Claim(Postgres));
    }

    [Fact]
    public async Task A_directory_with_the_logs_of_two_names_serves_both()
    {
        await WriteAsync(Sqlite);
        await WriteAsync(Sqlite with { Owner = "host-b" });

        Assert.Null(DataDirectory.Claim(Sqlite));
        Assert.Null(DataDirectory.Claim(Sqlite with { Owner = "host-b" }));
    }

    [Fact]
    public async Task A_node_that_an_older_version_has_moved_to_PostgreSql_starts_beside_its_outdated_log()
    {
        await WriteAsync(Sqlite);

        Assert.Null(DataDirectory.Claim(Postgres));
        Assert.Contains("Set storage-provider to postgresql", DataDirectory.Claim(Sqlite), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PostgreSql_is_refused_if_the_data_is_in_SQLite()
    {
        Assert.Null(DataDirectory.Claim(Sqlite));
        await WriteAsync(Sqlite);

        Assert.Contains("Set storage-provider to sqlite", DataDirectory.Claim(Postgres), StringComparison.Ordinal);
        Assert.Null(DataDirectory.Claim(Sqlite));
    }

    [Fact]
    public void SQLite_is_refused_if_the_data_is_in_PostgreSql()
    {
        Assert.Null(DataDirectory.Claim(Postgres));

        Assert.Contains("Set storage-provider to postgresql", DataDirectory.Claim(Sqlite), StringComparison.Ordinal);
        Assert.Null(DataDirectory.Claim(Postgres));
    }

    public void Dispose() => _database.Dispose();

    private static async Task WriteAsync(StorageOptions options)
    {
        var (storage, _) = await TestStorage.StartAndRecover(options);
        await using var running = storage;
        var shard = new TestShard(storage);
        await shard.Increment(new ReplicaAddress(3, 0), "key");
        await shard.Flush();
        await storage.Close();
    }
}
