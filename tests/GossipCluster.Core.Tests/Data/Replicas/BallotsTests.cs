using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class BallotsTests
{
    private static readonly ReplicaId Holder = new(NodeName.Of("h"), 1);

    [Fact]
    public void The_binary_form_does_not_change()
    {
        var slot = new Proposal(new Term(2, Holder), 7, [new Record(RecordKind.Delta, new byte[] { 0xAB })], DotSet.Empty, 9);

        var record = new Ballot("t", new Term(3, Holder), slot).ToRecord();

        Assert.Equal(12, (int)record.Kind);
        Assert.Equal(
            "01" + "0174" + "0301680100000000000000" + "01" + "0201680100000000000000" + "07" + "010101AB" + "00" + "09",
            Convert.ToHexString(record.Bytes.Span));
    }

    [Fact]
    public void The_highest_promise_and_slot_outlast_an_emptied_replica_and_its_snapshot()
    {
        var (replica, copy) = (TestReplicas.New(0), TestReplicas.New(0));
        replica.Ballots.Stage(BallotOf(promise: 5, sequence: 1));
        replica.Ballots.Stage(BallotOf(promise: 4, sequence: 2));
        replica.Commit(replica.Seal());

        replica.OwnRecords.StageEmptied();
        replica.Commit(replica.Seal());
        foreach (var record in replica.Snapshot(300))
        {
            Assert.True(copy.Stage(record, out _));
            copy.Commit(copy.Seal());
        }

        var ballot = Assert.Single(copy.Ballots.All);
        Assert.Equal((5, 2), (ballot.Promise.Number, ballot.Slot!.Sequence));
    }

    [Fact]
    public void A_vote_that_the_disk_refuses_is_forgotten()
    {
        var replica = TestReplicas.New(0);
        replica.Ballots.Stage(BallotOf(promise: 5, sequence: 1));
        replica.Seal();
        Assert.NotNull(replica.Ballots.Of("t"));

        replica.Abort();

        Assert.Null(replica.Ballots.Of("t"));
    }

    private static Ballot BallotOf(long promise, long sequence) => new("t", new(promise, Holder), Proposal.Empty(new(1, Holder), sequence));
}
