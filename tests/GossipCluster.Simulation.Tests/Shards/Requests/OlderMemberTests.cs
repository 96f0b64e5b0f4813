using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>An operation of the next release, beside a member of this one.</summary>
public sealed class OlderMemberTests
{
    private const Capability Next = (Capability)63;

    [Theory]
    [InlineData(false, true, false)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void It_is_refused_only_if_the_member_has_reported_that_it_lacks_the_capability(bool can, bool hasReported, bool isInside)
    {
        var world = new Scenario(nodes: 3);
        world[0].Do(shard => shard.See(new View(world[0].Name, world.Ring, can, hasReported)));
        Operation operation = isInside ? new Operation.Replace(new NewerIncrement()) : new NewerIncrement();
        var command = new WriteCommand(Key.Of("counters", "b", "k"), DataType.Counter, operation, new WriteQuorum(3, 1, 1, 0, 0))
        {
            TimeToLive = null,
        };

        var reply = world.Ask<WriteReply>(world[0], (shard, request) => shard.Write(request, command, new ReplicaAddress(3, 0), null));

        if (can || !hasReported) Assert.IsType<WriteReply.Written>(reply);
        else Assert.Equal(OperationProblem.OlderNodes, Assert.IsType<WriteReply.Refused>(reply).Error.Problem);
    }

    private sealed record NewerIncrement() : Operation(DataType.Counter)
    {
        private readonly Increment _one = new(1);

        public override Capability? Needs => Next;

        public override void Write(WireWriter writer) => _one.Write(writer);

        public override Sliced<OperationError?> Stage(OperationStager stager) => _one.Stage(stager);
    }

    private sealed record View(NodeName Self, Ring Ring, bool PeersCan, bool PeersHaveReported) : ShardView(Self, Ring)
    {
        public override bool Can(NodeName peer, Capability capability) => PeersCan;

        public override bool HasReported(NodeName peer) => PeersHaveReported;
    }
}
