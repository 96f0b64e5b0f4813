using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos;

public sealed class VoterStateTests
{
    private static readonly ReplicaId Proposer = new(NodeName.Of("p"), 1);
    private static readonly Configuration First = new(Number: 1, Id: 7, [new Voter(NodeName.Of("a"), Disk: 5)]);
    private static readonly Configuration Second =
        new(Number: 2, Id: 3, [], Homes: 9) { Founded = [new FirstConfiguration(N: 5, Id: 6, [])] };

    /// <summary>A state in which every field of release 0.4 has a value.</summary>
    internal static VoterState Example =>
        new(Disk: 5, [new VoterGroup(VoterGroup.Common, First, TermOf(4), new Successor(TermOf(2), Second, ["t"]))]);

    [Fact]
    public void The_binary_form_does_not_change()
    {
        var record = Example.ToRecord();

        Assert.Equal(13, (int)record.Kind);
        Assert.Equal(
            "02" + "0500000000000000" + "01" + "00" + "0107" + "01" + "01610500000000000000" + "00" + "00"
            + "01" + "0401700100000000000000" + "01" + "0201700100000000000000" + "02030009" + "01050600" + "010174",
            Convert.ToHexString(record.Bytes.Span));
    }

    [Fact]
    public void A_state_that_takes_something_back_breaks_an_invariant()
    {
        var group = Example.Groups[0];
        VoterState[] broken =
        [
            Example with { Disk = 6 },
            Example with { Groups = [] },
            Example with { Groups = [group with { Configuration = Configuration.None }] },
            Example with { Groups = [group with { Promise = null }] },
            Example with { Groups = [group with { Accepted = null }] },
        ];

        Example.RequireFollows(VoterState.None);
        Assert.All(broken, state => Assert.Throws<BrokenInvariantException>(() => state.RequireFollows(Example)));
    }

    [Fact]
    public void Only_a_state_with_primaries_has_the_version_3()
    {
        var past = new PastPrimaries([NodeName.Of("b")], LastNumber: 1);
        var group = new VoterGroup(VoterGroup.Common, First) { Past = [past], SeenPrimaries = [NodeName.Of("c")] };
        var state = new VoterState(Disk: 5, [group]);
        var withoutPrimaries = new VoterState(Disk: 5, [new VoterGroup(VoterGroup.Common, First)]);
        const string Older = "0500000000000000" + "01" + "00" + "0107" + "01" + "01610500000000000000" + "00" + "00" + "00" + "00";

        Assert.True(VoterState.Form.TryRead(state.ToRecord().Bytes.Span, out var read, out _));

        Assert.Equal("03" + Older + "01" + "010162" + "01" + "010163", Convert.ToHexString(read.ToRecord().Bytes.Span));
        Assert.Equal("02" + Older, Convert.ToHexString(withoutPrimaries.ToRecord().Bytes.Span));
    }

    [Fact]
    public void A_join_keeps_the_highest_promise_and_successor_until_a_newer_list_ends_them()
    {
        var later = new Successor(TermOf(3), Second with { Id = 4 }, []);

        var joined = Example.Join([new VoterGroup(VoterGroup.Common, First, TermOf(3), later)]);
        var succeeded = joined.Join([new VoterGroup(VoterGroup.Common, Second)]);

        Assert.Equal(new VoterGroup(VoterGroup.Common, First, TermOf(4), later), joined.GroupOf("any"));
        Assert.Equal(new VoterGroup(VoterGroup.Common, Second), succeeded.GroupOf("any"));
        Assert.Same(succeeded, succeeded.Join(joined.Groups));
    }

    [Fact]
    public void The_state_outlasts_an_emptied_replica_and_its_snapshot()
    {
        var replica = TestReplicas.New(0);
        var copy = TestReplicas.New(0);
        replica.Pending.StageVoters(Example);
        replica.Commit(replica.Seal());

        replica.OwnRecords.StageEmptied();
        replica.Commit(replica.Seal());
        foreach (var record in replica.Snapshot(300))
        {
            Assert.True(copy.Stage(record, out _));
            copy.Commit(copy.Seal());
        }

        Assert.Equal(Example.ToRecord().Bytes.ToArray(), copy.Voters.ToRecord().Bytes.ToArray());
    }

    [Fact]
    public void A_promise_that_the_disk_refuses_is_forgotten()
    {
        var replica = TestReplicas.New(0);
        replica.Pending.StageVoters(Example);
        replica.Seal();
        Assert.True(replica.Voters.GroupOf("any").IsSealed);

        replica.Abort();

        Assert.Same(VoterState.None, replica.Voters);
    }

    private static Term TermOf(long number) => new(number, Proposer);
}
