using System.Data.Common;
using Akka.Actor;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.AkkaPersistence;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using Microsoft.Data.Sqlite;
using DataType = GossipCluster.Core.Data.Items.DataType;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>After faults of disks and databases, no write is lost or applied twice, and the order is kept.</summary>
public sealed class StorageFaultSpec
{
    private static readonly ReplicaAddress Address = new(3, 7);

    [Slow]
    [Fact]
    public async Task A_database_that_hangs_only_delays_writes()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var options = Impatient(database);
        var (storage, _) = await TestStorage.StartAndRecover(options);
        var shard = new TestShard(storage);
        await shard.Increment(Address, "before");
        await shard.Flush();

        using (WriteLock(database))
        {
            for (var i = 0; i < 20; i++)
            {
                await shard.Increment(Address, $"key-{i}");
                shard.Send();
            }

            Assert.False((await storage.Disk.Next()).TakesWrites);

            // The lock stays until the write has timed out, so that the storage must connect again and repeat it.
            while ((await storage.Disk.Next()).Sentence.Contains("overdue", StringComparison.Ordinal))
            {
            }

            Assert.True(shard.HasUnanswered);
        }

        await shard.Flush();
        await UntilWritable(storage);
        await AssertReadBack(database, storage, shard);
    }

    [Slow]
    [Fact]
    public async Task The_disk_takes_writes_again_before_an_overdue_write_is_confirmed()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        await using var storage = TestStorage.Start(database.Options with { WriteOverdueAfter = TimeSpan.FromSeconds(1) });
        await storage.Recover();
        storage.FollowDisk();

        using (WriteLock(database))
        {
            storage.Actor.Tell(new StorageProtocol.PutFact("ring", "v1"u8.ToArray()), storage.Self);
            Assert.False((await storage.Expect<StorageProtocol.DiskState>()).TakesWrites);
        }

        Assert.Equal(new StorageProtocol.DiskState(TakesWrites: true, ""), await storage.Expect<object>());
        await storage.Expect<StorageProtocol.FactPut>();
    }

    [Fact]
    public async Task A_full_disk_only_delays_writes()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var disk = new SmallDisk();
        var (storage, _) = await TestStorage.StartAndRecover(Impatient(database), new LogConnectionSetup(disk.Limit));
        var shard = new TestShard(storage);
        await shard.Increment(Address, "before");
        await shard.Flush();

        var pages = database.CountOnLog("PRAGMA page_count");
        disk.Fill(pages + 2);
        for (var i = 0; i < 20; i++)
        {
            await shard.Open(Address);
            shard.Write(Address, DataType.Register, $"key-{i}", Operation.AssignText(new string('x', 2000)));
            shard.Send();
        }

        Assert.False((await storage.Disk.Next()).TakesWrites);

        // A shard that starts meanwhile receives the state, too.
        var restarted = storage.NewReceiver(out var received);
        storage.Actor.Tell(new StorageProtocol.ShardStarted(0, 1), restarted);
        Assert.False((await TestStorage.Next<StorageProtocol.DiskState>(received)).TakesWrites);

        disk.Clear();
        await shard.Flush();
        await UntilWritable(storage);
        await AssertReadBack(database, storage, shard);
    }

    [Theory]
    [InlineData(StorageProvider.Sqlite)]
    [InlineData(StorageProvider.PostgreSql)]
    public async Task An_event_with_an_unknown_outcome_is_written_again_and_applied_once(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        var storage = TestStorage.Start(database.Options, engine => engine with { Log = new ForgetfulLog(engine.Log) });
        await storage.Recover();
        var shard = new TestShard(storage);

        for (var i = 0; i < 30; i++)
        {
            await shard.Increment(Address, "key");
            if (i == 15)
            {
                await shard.Flush();
                shard.Replicas[Address].OwnRecords.StageEmptied();
                await shard.Flush();
            }

            shard.Send();
        }

        await shard.Flush();
        await AssertReadBack(database, storage, shard);
        Assert.True(database.CountOnLog("SELECT COUNT(*) FROM commit_log") > shard.Positions.Distinct().Count() + 1);
    }

    [Fact]
    public async Task A_refused_event_is_reported_once_with_everything_that_followed()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var refuses = new Queue<bool>([false, false, true, false, true]);
        var storage = TestStorage.Start(database.Options, engine => engine with { Log = new RefusingLog(engine.Log, refuses) });
        await storage.Recover();
        var (shard, other) = (new TestShard(storage), new TestShard(storage));
        await shard.Increment(Address, "kept");
        await shard.Flush();

        for (var i = 0; i < 30; i++)
        {
            await shard.Increment(Address, $"key-{i}");
            shard.Send();
            await other.Increment(new ReplicaAddress(2, 1), $"key-{i}");
            other.Send();
        }

        await shard.Flush();
        await other.Flush();
        await shard.Increment(Address, "after");
        await shard.Flush();
        await storage.Close();
        var (again, recovered) = await TestStorage.StartAndRecover(database.Options);
        await using var _ = again;

        TestShard.AssertSame(shard.Replicas[Address], recovered.Replicas[Address], withCounter: false);
        TestShard.AssertSame(other.Replicas[new ReplicaAddress(2, 1)], recovered.Replicas[new ReplicaAddress(2, 1)], withCounter: false);
        Assert.True(shard.NotDurableCount + other.NotDurableCount >= 2);
    }

    [Fact]
    public async Task Too_many_waiting_bytes_are_reported_and_not_lost()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options with { AppendBytesMax = 64 << 10 });
        var shard = new TestShard(storage);
        await shard.Open(Address);

        using (WriteLock(database))
        {
            for (var i = 0; i < 60; i++)
            {
                shard.Write(Address, DataType.Register, $"key-{i}", Operation.AssignText(new string('x', 2000)));
                shard.Send();
            }

            var disk = await storage.Disk.Next();
            Assert.False(disk.TakesWrites);
            Assert.Contains("wait", disk.Sentence, StringComparison.Ordinal);
        }

        await shard.Flush();
        await UntilWritable(storage);
        await AssertReadBack(database, storage, shard);
    }

    [Slow]
    [Theory]
    [InlineData("UPDATE commit_log SET message = zeroblob(length(message)) WHERE sequence_number = 5", "position 5")]
    [InlineData("UPDATE commit_log SET message = substr(message, 1, length(message) / 2) WHERE sequence_number = 5", "position 5")]
    [InlineData("DELETE FROM commit_log WHERE sequence_number = 5", "position 6 follows 5")]
    [InlineData("DELETE FROM commit_log WHERE sequence_number < 5", "position 5 follows 4")]
    [InlineData("UPDATE commit_log SET manifest = 'new' WHERE sequence_number = 5", "'new'")]
    public async Task A_damaged_log_is_reported_and_not_skipped(string damage, string sentence)
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options);
        var shard = new TestShard(storage);
        for (var i = 0; i < 10; i++)
        {
            await shard.Increment(Address, "key");
            await shard.Flush();
        }

        await storage.Close();
        Assert.True(database.OnLog(damage) > 0);

        await using var again = TestStorage.Start(database.Options);
        var damaged = await Assert.ThrowsAsync<InvalidOperationException>(again.Recover);
        Assert.Contains(sentence, damaged.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(StorageProvider.Sqlite)]
    [InlineData(StorageProvider.PostgreSql)]
    public async Task A_second_process_waits_until_the_first_has_stopped(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        var (first, _) = await TestStorage.StartAndRecover(database.Options);
        var shard = new TestShard(first);
        await shard.Increment(Address, "key");
        await shard.Flush();

        await using var second = TestStorage.Start(database.Options);
        var disk = await second.Disk.Next();
        Assert.False(disk.TakesWrites);
        Assert.Contains("in use", disk.Sentence, StringComparison.Ordinal);

        await first.Close();
        shard.AssertSame((await second.Recover()).Replicas);
    }

    private static StorageOptions Impatient(TestDatabase database) =>
        database.WithCallTimeout(TimeSpan.FromSeconds(1)) with { WriteOverdueAfter = TimeSpan.FromMilliseconds(200) };

    private static async Task UntilWritable(TestStorage storage)
    {
        while (!(await storage.Disk.Next()).TakesWrites)
        {
        }
    }

    private static async Task AssertReadBack(TestDatabase database, TestStorage storage, TestShard shard)
    {
        Assert.Equal(shard.Positions.Order(), shard.Positions);
        await storage.Close();
        var (again, recovered) = await TestStorage.StartAndRecover(database.Options);
        await using var _ = again;
        shard.AssertSame(recovered.Replicas);
    }

    private static SqliteConnection WriteLock(TestDatabase database)
    {
        var connection = new SqliteConnection($"Data Source={database.LogPath};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "BEGIN IMMEDIATE";
        command.ExecuteNonQuery();
        return connection;
    }

    /// <summary>Limits the size of the log's file. The limit belongs to a connection, and after a failure there is a new one.</summary>
    private sealed class SmallDisk
    {
        private const long Plenty = 1_000_000;

        private DbConnection? _connection;
        private long _pages = Plenty;

        /// <summary>Sets the limit of the current connection, while nothing is written.</summary>
        public void Fill(long pages)
        {
            Volatile.Write(ref _pages, pages);
            Limit(_connection!);
        }

        /// <summary>Removes the limit for the next connections.</summary>
        public void Clear() => Volatile.Write(ref _pages, Plenty);

        public void Limit(DbConnection connection)
        {
            _connection = connection;
            using var command = connection.CreateCommand();
            command.CommandText = $"PRAGMA max_page_count = {Volatile.Read(ref _pages)}";
            command.ExecuteNonQuery();
        }
    }

    /// <summary>Writes each event, but for every third one reports a failure.</summary>
    private sealed class ForgetfulLog(ICommitLog log) : DelegatingLog(log)
    {
        private int _count;

        public override void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage)
        {
            var isForgotten = ++_count % 3 == 0;
            base.Append(position, row, isForgotten ? ActorRefs.Nobody : storage);
            if (isForgotten) storage.Tell(new ICommitLog.Failed("The test lost the answer."));
        }
    }

    /// <summary>Refuses some events.</summary>
    private sealed class RefusingLog(ICommitLog log, Queue<bool> refuses) : DelegatingLog(log)
    {
        public override void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage)
        {
            if (refuses.TryDequeue(out var isRefused) && isRefused) storage.Tell(new ICommitLog.Refused("Refused by the test."));
            else base.Append(position, row, storage);
        }
    }
}
