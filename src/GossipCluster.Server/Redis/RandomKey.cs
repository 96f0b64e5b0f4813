using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>RANDOMKEY in a plain database. A few samples find a key, unless the database is nearly empty.</summary>
internal static class RandomKey
{
    private const int SamplesMax = 4;
    private const int CheckedAtOnce = 16;

    public static RedisCommand Command =>
        new("RANDOMKEY", 1) { Run = async (client, _) => await SampleAsync(client) ?? await SearchAsync(client) ?? Nil };

    private static async Task<RedisReply?> SampleAsync(RedisConnection client)
    {
        client.Require(Access.Read, client.Bucket);
        for (var i = 0; i < SamplesMax; i++)
        {
            // A random name leads to a random partition. If that cannot answer, another one may.
            var sample = new KeyCall(KeySample.Name, RedisText.WordOf(Random.Shared.NextInt64()));
            var reply = await client.RunAsync(new CommandPlan([sample], _ => sample.Reply as Bulk ?? Nil));
            if (reply is Bulk name && await FirstExistingAsync(client, [name.Bytes]) is { } found) return found;
        }

        return null;
    }

    /// <summary>Lists partitions in random order, up to the first that has a key.</summary>
    private static async Task<RedisReply?> SearchAsync(RedisConnection client)
    {
        var keyspace = client.Server.Keyspace;
        var walk = new PartitionWalk();
        foreach (var partition in Enumerable.Range(0, keyspace.PartitionCount).Shuffle())
        {
            var names = await keyspace.ListAsync(client.Bucket, partition, walk, client.Server.Stopping);
            foreach (var some in names.Shuffle().Chunk(CheckedAtOnce))
            {
                if (await FirstExistingAsync(client, some) is { } found) return found;
            }
        }

        return null;
    }

    private static async Task<RedisReply?> FirstExistingAsync(RedisConnection client, ReadOnlyMemory<byte>[] names)
    {
        var plan = CommandPlan.Of<Whole>(MultiKeyCommands.Each("EXISTS", names), counts => Many(counts));
        var exist = ((Aggregate)await client.RunAsync(plan)).Items;
        return names.Where((_, index) => exist[index] == Of(true)).Select(name => Of(name)).FirstOrDefault();
    }
}
