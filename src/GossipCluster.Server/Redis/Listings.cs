using GossipCluster.Actors.Profiling;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Node.Redis;

/// <summary>A command on all keys consists of many quick steps. It is recorded as one request, and its steps make no key hot.</summary>
internal static class Listings
{
    public static bool Include(RedisCommand command) =>
        command.Name is "KEYS" or "SCAN" or "RANDOMKEY" or "DBSIZE" or "FLUSHDB" or "FLUSHALL";

    /// <summary>All its time counts as the wait for the nodes that have the keys.</summary>
    public static void Record(RedisConnection client, RedisCommand command, TimeSpan took)
    {
        var log = client.Server.SlowLog;
        if (took < log.Threshold) return;

        var database = Key.OfAtomicBucket(client.TypeName, client.Bucket);
        log.Add(new SlowRequest(database, command.Name, new RequestTimes(Peers: took.TotalMilliseconds))
        {
            IsListing = true,
            ClientAddress = client.ClientAddress,
            ClientName = client.ClientName,
        });
    }
}
