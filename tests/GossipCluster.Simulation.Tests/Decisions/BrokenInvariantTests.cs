using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;

namespace GossipCluster.Simulation.Tests.Decisions;

public sealed class BrokenInvariantTests
{
    [Fact]
    public void A_replica_that_finds_a_broken_invariant_reports_it_and_stops_voting_until_it_restarts()
    {
        var s = new Story();
        s.Run(s.A, "INCR");
        s.A.Journal.MayStopVoting = true;

        SendProposalOfAnotherTerm(s.B, s.A);
        s.Wait(1);

        Assert.Equal(KernelRule.VotesAreSound, Assert.Single(s.A.Journal.Violations).Rule);
        Assert.Equal("2", s.Run(s.A, "INCR").Text);

        s.C.Crash("is killed");
        s.Wait(.1);
        Assert.False(s.Run(s.B, "GET").IsAnswered);

        s.Restart(s.A);
        Assert.Equal("2", s.Run(s.B, "GET").Text);
    }

    private static void SendProposalOfAnotherTerm(SimNode from, SimNode to)
    {
        var term = new Term(9, new ReplicaId(from.Name, 1));
        var ballot = new Ballot("redis", term, Proposal.Empty(term with { Number = 8 }, sequence: 0));
        var request = new VoteRequest(1, to.ReplicaOf(0).Voters.Groups[0].Configuration.Id, VoteStep.Accept, ballot, DotSet.Empty);
        to.Do(shard => shard.Receive(from.Name, new ReplicaAddress(3, 0), request, TimeSpan.Zero, trace: null));
    }
}
