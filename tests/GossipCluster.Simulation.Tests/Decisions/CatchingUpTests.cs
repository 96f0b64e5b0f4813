using GossipCluster.Core.Paxos;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>After a split, the first sync of a partition can wait behind the copies of others. Its decisions must not.</summary>
public sealed class CatchingUpTests
{
    [Theory]
    [InlineData("healthy")]
    [InlineData("dead")]
    [InlineData("full")]
    public void Voters_that_have_all_lost_each_other_decide_before_their_next_sync(string third)
    {
        var s = new Story();
        s.Run(s.A, "SET mine");
        s.Wait(5);
        if (third == "dead") s.C.Crash("is killed");
        if (third == "full") s.C.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
        s.CutOff(s.A);
        s.Cut(s.B, s.C);
        s.Wait(3);

        HoldSyncs(s);
        s.CutOff(null);

        Assert.Equal("mine", s.Run(s.A, "GET").Text);
    }

    [Fact]
    public void A_voter_that_was_cut_off_alone_leaves_the_decisions_to_the_next_one()
    {
        var s = new Story();
        s.CutOff(s.A);
        s.Run(s.B, "SET mine");
        var campaigns = s.Hold(s.A, VoteStep.Prepare);

        HoldSyncs(s);
        s.CutOff(null);

        Assert.Equal("mine", s.Run(s.A, "GET").Text);
        Assert.Equal(0, campaigns.Count);
    }

    private static void HoldSyncs(Story s)
    {
        foreach (var node in s.World.Nodes) node.HasFullSyncQueue = true;
    }
}
