using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>The read of one document in the bucket of <see cref="UserCall"/>.</summary>
internal sealed class KeyRead(Simulation world, string name) : IReply<WriteReply>
{
    public WriteReply? Reply { get; private set; }

    /// <summary>The names of its members; null unless the read has succeeded.</summary>
    public HashSet<string>? Members { get; private set; }

    private WriteCommand Command
    {
        get
        {
            var key = UserCall.Bucket.AtomicSibling(Encoding.UTF8.GetBytes(name));
            var majority = (world.Plan.N / 2) + 1;
            var quorum = new WriteQuorum(world.Plan.N, majority, majority, 0, 0);
            return new WriteCommand(key, DataType.Document, new Operation.Conditional(Inner: null), quorum)
            {
                Timeout = TimeSpan.FromSeconds(2), Deciding = Deciding.Always, ReturnValue = true, TimeToLive = null,
            };
        }
    }

    /// <summary>The reads arrive in one turn of the node.</summary>
    public static List<KeyRead> Together(Simulation world, SimNode node, params string[] names)
    {
        List<KeyRead> reads = [.. names.Select(name => new KeyRead(world, name))];
        if (node.KnowsTypes) node.Do(shard => reads.ForEach(read => shard.Write(read, read.Command, new(world.Plan.N, 0), trace: null)));
        return reads;
    }

    public void Send(WriteReply reply)
    {
        Assert.Null(Reply);
        Reply = reply;
        if (reply is WriteReply.Written read) Members = [.. (DocumentSteps.NodeOf(read.Value)?.AsObject() ?? []).Select(one => one.Key)];
    }
}
