using System.Globalization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using GossipCluster.Redis.Notifications;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Commands on all keys. They go through the partitions in order. The number of the next one is the cursor, which works on every node.</summary>
internal static class DatabaseCommands
{
    private const string OneByOne =
        "Outside a transaction, it deletes the keys in steps, not atomically. Even with `ASYNC`, it replies only when it has finished.";

    public static RedisCommand[] All =>
    [
        new(
            "SCAN", -2,
            "In the databases 0 to 15, each call goes through at least one whole partition, so it can return far more keys than "
            + "`COUNT`. By default, a partition has 1/64 of the keys.")
        { Run = ScanAsync },
        RandomKey.Command,
        new("KEYS", 2) { Run = async (client, args) => (await ListAsync(client, new ScanOptions(0, new Glob(args.Next()), long.MaxValue))).Keys },
        new(
            "DBSIZE", 1,
            "Goes through all keys to count them, so it is as slow as `KEYS`.")
        { Run = async (client, _) => Of(await CountAsync(client, client.Bucket, "EXISTS")) },
        new("FLUSHDB", -1, OneByOne) { Run = (client, args) => FlushAsync(client, args, isAll: false) },
        new("FLUSHALL", -1, OneByOne) { Run = (client, args) => FlushAsync(client, args, isAll: true) },
    ];

    private static async ValueTask<RedisReply?> ScanAsync(RedisConnection client, Arguments args)
    {
        var (keys, cursor) = await ListAsync(client, ScanOptions.Read(args));
        return Many([Of(cursor.ToString(CultureInfo.InvariantCulture)), keys]);
    }

    private static async Task<(RedisReply Keys, long Cursor)> ListAsync(RedisConnection client, ScanOptions scan)
    {
        client.Require(Access.Read, client.Bucket);
        var (keyspace, found, partition) = (client.Server.Keyspace, new List<RedisReply>(), scan.Cursor);
        var walk = new PartitionWalk();
        for (long seen = 0, bytes = 0; seen < scan.Count && partition < keyspace.PartitionCount; partition++)
        {
            var keys = await keyspace.ListAsync(client.Bucket, (int)partition, walk, client.Server.Stopping);
            seen += keys.Count;
            keys.RemoveAll(key => scan.Match?.Matches(key.Span) == false);
            var existing = (Aggregate)await client.RunAsync(CommandPlan.Of<Status>(MultiKeyCommands.Each("TYPE", keys), types =>
                Many(keys.Zip(types, (name, type) => (Name: name, Type: type.Text)).Where(key => key.Type != "none" && key.Type == (scan.Type ?? key.Type)).Select(key => Of(key.Name)))));
            RedisLimits.Check(bytes += existing.Size, RedisLimits.ReplyBytesMax, "bytes in a reply");
            found.AddRange(existing.Items);
        }

        return (Many(found), partition < keyspace.PartitionCount ? partition : 0);
    }

    private static async ValueTask<RedisReply?> FlushAsync(RedisConnection client, Arguments args, bool isAll)
    {
        _ = args.Take("ASYNC") || args.Take("SYNC");
        args.End();
        client.Require(Access.Write, isAll ? string.Empty : client.Bucket);
        try
        {
            if (isAll) await FlushAllAsync(client);
            else if (client.IsAtomic) await AtomicCommands.FlushAsync(client, client.Bucket);
            else await FlushPlainAsync(client, client.Bucket);
            return Ok;
        }
        catch (RedisCommandException error)
        {
            return new Failure($"ERR Only some of the keys may have been deleted: {error.Message}");
        }
    }

    /// <summary>A client of the second port sees only the atomic databases.</summary>
    private static async Task FlushAllAsync(RedisConnection client)
    {
        var keyspace = client.Server.Keyspace;
        var plain = client.FirstDatabase == 0 ? await keyspace.DatabasesAsync(isAtomic: false, client.Server.Stopping) : [];
        foreach (var bucket in plain) await FlushPlainAsync(client, bucket);
        foreach (var bucket in await keyspace.DatabasesAsync(isAtomic: true, client.Server.Stopping))
            await AtomicCommands.FlushAsync(client, bucket);
    }

    private static Task<long> FlushPlainAsync(RedisConnection client, string bucket) =>
        CountAsync(client, bucket, client.Server.Events.UsesEventSteps ? EventSteps.Flush : "DEL");

    /// <summary>Runs a command on every key, and adds up the replies.</summary>
    private static async Task<long> CountAsync(RedisConnection client, string bucket, string command)
    {
        client.Require(Access.Read, bucket);
        var count = 0L;
        var walk = new PartitionWalk();
        for (var partition = 0; partition < client.Server.Keyspace.PartitionCount; partition++)
        {
            var keys = await client.Server.Keyspace.ListAsync(bucket, partition, walk, client.Server.Stopping);
            count += ((Whole)await client.RunAsync(CommandPlan.Of(KeyPlan.Count(command, keys)), bucket)).Value;
        }

        return count;
    }
}
