using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The requests of clients to a <see cref="LargeCluster"/>.</summary>
internal static class LargeClients
{
    public static Key KeyOf(int number) => Key.Of("counters", "b", $"k{number}");

    public static ReplicaAddress AddressOf(this LargeCluster cluster, Key key) => new(LargeCluster.N, cluster.Ring.PartitionOf(key.Hash));

    public static LargeNode[] PrimariesOf(this LargeCluster cluster, Key key) =>
        [.. cluster.Ring.PreferenceList(cluster.AddressOf(key).Partition).Members.Take(LargeCluster.N).Select(name => cluster[name])];

    public static void BeginIncrement(this LargeCluster cluster, LargeNode node, Key key, Deciding deciding, Action<WriteReply> then)
    {
        var command = new WriteCommand(key, DataType.Counter, new Operation.Increment(1), new WriteQuorum(LargeCluster.N, 2, 2, 0, 0))
        {
            TimeToLive = null,
            Deciding = deciding,
            ReturnValue = true,
        };
        var address = cluster.AddressOf(key);
        node.Do(address.Partition, shard => shard.Write(new Reply<WriteReply>(then), command, address, trace: null));
    }

    public static WriteReply Increment(this LargeCluster cluster, LargeNode node, Key key, Deciding deciding = Deciding.Never)
    {
        WriteReply? answer = null;
        cluster.BeginIncrement(node, key, deciding, reply => answer = reply);
        cluster.WaitUntil(() => answer is not null, "a write ends", LargeCluster.Delay.TotalSeconds);
        return answer!;
    }

    public static void BeginRead(this LargeCluster cluster, LargeNode node, Key key, Action<ReadReply> then)
    {
        var address = cluster.AddressOf(key);
        var command = new ReadCommand(key, new ReadQuorum(LargeCluster.N, 2, 0));
        node.Do(address.Partition, shard => shard.Read(new Reply<ReadReply>(then), command, address, trace: null));
    }

    /// <summary>Runs the invariant checks of all nodes.</summary>
    public static List<ReplicaInvariants> CheckInvariants(this LargeCluster cluster)
    {
        List<IReadOnlyList<ReplicaInvariants>?> ofShards = [];
        var reply = new Reply<IReadOnlyList<ReplicaInvariants>?>(ofShards.Add);
        foreach (var node in cluster.Nodes) node.DoAll(shard => shard.Parts.Invariants.Begin(reply, TimeSpan.FromMinutes(1)));
        cluster.WaitUntil(() => ofShards.Count == cluster.Nodes.Sum(node => node.ShardCount), "the invariant checks end");
        return [.. ofShards.SelectMany(results => results ?? [])];
    }

    public static ReadReply Read(this LargeCluster cluster, LargeNode node, Key key)
    {
        ReadReply? answer = null;
        cluster.BeginRead(node, key, reply => answer = reply);
        cluster.WaitUntil(() => answer is not null, "a read ends", LargeCluster.Delay.TotalSeconds);
        return answer!;
    }

    /// <summary>Lists all keys through a node, one shard after another.</summary>
    public static List<string> List(this LargeCluster cluster, LargeNode node)
    {
        var names = new List<string>();
        for (var index = 0; index < node.ShardCount; index++)
        {
            var request = new SimRequest();
            node.Do(index, shard => shard.Parts.Listing.Begin(request, LargeCluster.N, "counters", "b", partition: null));
            cluster.WaitUntil(() => request.IsAnswered, "a listing ends");
            names.AddRange(request.Parts.SelectMany(part => part ?? []));
        }

        return names;
    }

    /// <summary>Increments some keys at once, each through one of its primaries.</summary>
    public static void Fill(this LargeCluster cluster, int keys)
    {
        var written = 0;
        foreach (var key in Enumerable.Range(0, keys).Select(KeyOf))
        {
            var primary = cluster.PrimariesOf(key)[0];
            cluster.BeginIncrement(primary, key, Deciding.Never, reply => written += reply is WriteReply.Written ? 1 : 0);
        }

        cluster.WaitUntil(() => written == keys, "all keys are written");
        cluster.Wait(3);
    }

    private sealed class Reply<T>(Action<T> then) : IReply<T>
    {
        public void Send(T reply) => then(reply);
    }
}
