using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Tests.Shards.Replication;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>The rules of cold keys whose cases random runs do not reach. Each story holds with its rule, and fails without it.</summary>
public sealed class ColdRulesTests
{
    private static readonly Key Name = Key.Of("archive", "b", "k");
    private static readonly Operation Add = Operation.AddToSet(new string('x', 300));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transfer_that_began_before_a_compaction_arrives_whole(bool isBroken)
    {
        var source = new ColdReplica(isBroken ? new UsesNewNames() : null);
        source.Replica.Write(DataType.Set, Name, Add);
        source.Cool(_ => true);
        var frozen = source.Replica.Freeze(transfer: 1);
        source.Replica.RestartAndCompact();
        var target = TestReplicas.New(1);

        TestReplicas.Feed(target, [frozen.Chunk(0, 10_000, out _)]);

        Assert.Equal(!isBroken, target.Stage(frozen.End(), out _));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_compaction_removes_a_cold_item_that_was_deleted_under_its_new_name(bool isBroken)
    {
        var (writer, cold) = (TestReplicas.New(1), new ColdReplica(isBroken ? new KeepsStubs() : null));
        writer.Write(DataType.Set, Name, Add);
        TestReplicas.Sync(cold.Replica, writer);
        var compaction = writer.RestartAndCompact();
        var delete = writer.Write(DataType.Set, Name, Operation.Delete.Instance)!;
        TestReplicas.Feed(cold.Replica, [new Record(RecordKind.Delta, delete.Bytes)]);
        cold.Cool(_ => true);

        TestReplicas.Feed(cold.Replica, [compaction]);

        Assert.Equal(isBroken, cold.Replica.Has(Name));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transfer_is_refused_if_its_clock_lacks_a_dot_of_a_row(bool isBroken)
    {
        var (source, cold) = (TestReplicas.New(1), new ColdReplica(isBroken ? new AdoptsUnread() : null));
        source.Write(DataType.Set, Name, Add);
        TestReplicas.Feed(cold.Replica, [source.Freeze(transfer: 1).Chunk(0, 10_000, out _)]);
        cold.Cool(_ => true);
        var withoutDots = new FrozenReplica(1, DotSet.Empty, source.Table, [], new KeyPieces(10_000, 10_000), []) { PlacesBefore = 1 };

        Assert.Equal(isBroken, cold.Replica.Stage(withoutDots.End(), out _));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_report_includes_a_copy_that_was_waiting_for_its_row(bool isBroken)
    {
        var (self, peer) = (NodeName.Of("a"), NodeName.Of("b"));
        var (writer, cold) = (TestReplicas.New(1), new ColdReplica(isBroken ? new ReportsAtOnce() : null));
        writer.Write(DataType.Set, Name, Add);
        TestReplicas.Sync(cold.Replica, writer);
        cold.Cool(_ => true);
        var disk = new LateDisk();
        cold.Replica.Durable.Cold.Loader = disk;
        var host = new TestHost(self, cold.Replica);
        host.Protocol.ChangeRing(1, [self, peer], [peer]);
        var copy = writer.Write(DataType.Set, Name, Operation.AddToSet("late"))!.ToRecord();

        host.Protocol.Receive(peer, new PeerMessage.ReplicateAll([1], [copy], true));
        host.Protocol.Receive(peer, new PeerMessage.StampRequest(1));
        var load = Assert.Single(disk.Loads);
        load.End(Array.ConvertAll(load.Numbers, cold.Read));
        host.Settle();

        var reported = Assert.Single(host.Sent.OfType<PeerMessage.StampReply>()).Stamp.Clock;
        Assert.Equal(!isBroken, reported.Dominates(writer.Clock));
    }

    private sealed class LateDisk : IRowLoader
    {
        public List<RowLoad> Loads { get; } = [];

        public void Begin(RowLoad load) => Loads.Add(load);
    }

    private sealed class ReportsAtOnce : ColdRules
    {
        public override bool ReportsInOrder => false;
    }

    private sealed class UsesNewNames : ColdRules
    {
        public override ReplicaTable Frozen(ReplicaTable table) => table;
    }

    private sealed class KeepsStubs : ColdRules
    {
        public override bool MayKeepStubs(bool onlyRenames) => true;
    }

    private sealed class AdoptsUnread : ColdRules
    {
        public override bool MayAdoptUnread(bool isOfOwnSnapshot) => true;
    }
}
