using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Postgres;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Actors.Tests.Storage.Postgres;

/// <summary>Lost locks and connections, and a second process: there is never more than one writer.</summary>
public sealed class PostgresDatabaseSpec
{
    private static readonly ReplicaAddress Address = new(3, 7);

    [Fact]
    public async Task An_idle_node_notices_a_lost_lock_and_takes_it_again()
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options with { LockCheckInterval = TimeSpan.FromMilliseconds(100) });
        var shard = new TestShard(storage);
        await shard.Increment(Address, "before");
        await shard.Flush();

        var lost = Session(database);
        database.EndLockSession();
        Assert.False((await storage.Disk.Next()).TakesWrites);
        Assert.True((await storage.Disk.Next()).TakesWrites);
        Assert.NotEqual(lost, Session(database));

        await shard.Increment(Address, "after");
        await shard.Flush();
        await AssertReadBack(database, storage, shard);
    }

    [Theory]
    [InlineData("off", "on")]
    [InlineData("remote_apply", "remote_apply")]
    public void The_log_waits_for_the_disk_whatever_the_server_would_do(string configured, string used)
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        var settings = $"{database.Options.ConnectionString};Options=-c synchronous_commit={configured}";
        using var postgres = new PostgresDatabase(database.Options with { ConnectionString = settings });

        using var connection = postgres.Connect();

        using var show = connection.CreateCommand();
        show.CommandText = "SHOW synchronous_commit";
        Assert.Equal(used, show.ExecuteScalar());
    }

    [Fact]
    public async Task A_lock_that_is_lost_under_load_only_delays_writes()
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options);
        var shard = new TestShard(storage);
        for (var i = 0; i < 60; i++)
        {
            await shard.Increment(Address, $"key-{i % 7}");
            shard.Send();
            if (i % 20 == 10) database.EndLockSession();
            if (i % 5 == 0) await shard.Flush();
        }

        await shard.Flush();
        Assert.Equal(0, shard.NotDurableCount);
        await AssertReadBack(database, storage, shard);
    }

    [Fact]
    public async Task A_process_that_lost_its_lock_to_another_one_writes_nothing_more_and_stops()
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        var patient = database.Options with { BackoffMin = TimeSpan.FromSeconds(1), BackoffMax = TimeSpan.FromSeconds(1), LockCheckInterval = TimeSpan.FromMilliseconds(100) };
        var (first, _) = await TestStorage.StartAndRecover(patient);
        await using var _1 = first;
        var ended = first.Watch();
        var shard = new TestShard(first);
        await shard.Increment(Address, "of the first");
        await shard.Flush();

        // The second process tries often, the first one only once a second.
        var second = TestStorage.Start(database.Options);
        var refused = await second.Disk.Next();
        Assert.Contains("in use", refused.Sentence, StringComparison.Ordinal);
        database.EndLockSession();
        var recovered = await second.Recover();
        shard.AssertSame(recovered.Replicas);
        var other = new TestShard(second, recovered);

        await shard.Increment(Address, "of the first, too late");
        shard.Send();
        for (var i = 0; i < 20; i++)
        {
            await other.Increment(Address, $"of the second {i}");
            await other.Flush();
        }

        string sentence;
        do
        {
            sentence = (await first.Disk.Next()).Sentence;
        }
        while (!sentence.Contains("in use", StringComparison.Ordinal));
        Assert.False(ended.IsCompleted);

        // The first process closes its connection between two attempts.
        await OnceAsync(() => database.CountOnLog("SELECT COUNT(DISTINCT application_name) FROM pg_stat_activity WHERE application_name LIKE 'gossip-cluster-%' AND datname = current_database()") == 1);

        // The memory of the first process is outdated. Its storage stops, and its node would start it again.
        await second.Close();
        await ended.WaitAsync(TestStorage.Patience, TestContext.Current.CancellationToken);
        var (again, all) = await TestStorage.StartAndRecover(database.Options);
        await using var _2 = again;
        other.AssertSame(all.Replicas);
    }

    [Fact]
    public async Task A_server_that_hangs_only_delays_writes()
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options with { WriteOverdueAfter = TimeSpan.FromMilliseconds(200), CallTimeout = TimeSpan.FromSeconds(1) });
        var shard = new TestShard(storage);
        await shard.Increment(Address, "before");
        await shard.Flush();

        var process = Session(database);
        Assert.SkipUnless(IsHere(process), "The server is on another machine: its processes cannot be stopped from here.");
        Platform.Pause(process);
        try
        {
            await shard.Increment(Address, "meanwhile");
            shard.Send();
            Assert.Contains("slow", (await storage.Disk.Next()).Sentence, StringComparison.Ordinal);

            // After the timeout the node gives the connection up, but the server still holds its lock.
            string sentence;
            do
            {
                sentence = (await storage.Disk.Next()).Sentence;
            }
            while (!sentence.Contains("earlier connection", StringComparison.Ordinal));
            Assert.True(shard.HasUnanswered);
        }
        finally
        {
            Platform.Resume(process);
        }

        await shard.Flush();
        while (!(await storage.Disk.Next()).TakesWrites)
        {
        }

        await AssertReadBack(database, storage, shard);
    }

    private static async Task AssertReadBack(TestDatabase database, TestStorage storage, TestShard shard)
    {
        Assert.Equal(shard.Positions.Order(), shard.Positions);
        await storage.Close();
        var (again, recovered) = await TestStorage.StartAndRecover(database.Options);
        await using var _ = again;
        shard.AssertSame(recovered.Replicas);
    }

    // The connection that writes the log holds the lock.
    private static int Session(TestDatabase database) => (int)database.CountOnLog(
        "SELECT l.pid FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE l.locktype = 'advisory' AND l.granted AND d.datname = current_database()");

    private static bool IsHere(int process) => Platform.CommandLineOf(process).Contains("postgres", StringComparison.Ordinal);

    private static async Task OnceAsync(Func<bool> isTrue)
    {
        var end = DateTimeOffset.UtcNow + TestStorage.Patience;
        while (!isTrue())
        {
            Assert.True(DateTimeOffset.UtcNow < end, "The condition was not met in time.");
            await Task.Delay(TimeSpan.FromMilliseconds(20), TestContext.Current.CancellationToken);
        }
    }
}
