using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class RegisterTieTests
{
    private static readonly Key Datum = Key.Of("registers", "b", "k");

    [Theory]
    [InlineData(1UL, 2UL)]
    [InlineData(2UL, 1UL)]
    public void The_ids_of_one_node_do_not_decide_between_equal_timestamps_because_compaction_changes_them(ulong first, ulong second)
    {
        var (one, other) = (Assigned(first, "a"), Assigned(second, "b"));

        TestReplicas.Sync(one, other);

        Assert.Equal("b"u8.ToArray(), Assert.IsType<DataValue.Register>(one.Read(Datum)).Value.ToArray());
    }

    [Fact]
    public void The_tag_of_a_register_does_not_depend_on_ids() =>
        Assert.Equal(ValueTag.Of(Assigned(1, "a").Read(Datum)!), ValueTag.Of(Assigned(2, "a").Read(Datum)!));

    private static Replica Assigned(ulong incarnation, string value)
    {
        var replica = new Replica(new ReplicaId(NodeName.Of("n1"), incarnation));
        Assert.Null(replica.Stage(DataType.Register, Datum, Operation.AssignText(value), TestReplicas.Now).Error);
        replica.CommitAll();
        return replica;
    }
}
