using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Tests.Paxos.Model;

namespace GossipCluster.Core.Tests.Paxos;

/// <summary>Inputs that correct nodes never send.</summary>
public sealed class InvariantTests
{
    private static readonly NodeName A = ModelCluster.Names[0];
    private static readonly NodeName B = ModelCluster.Names[1];
    private static readonly Term Second = new(2, new ReplicaId(A, 1));
    private static readonly ModelNode Empty = new(A, VoterState.None);

    [Fact]
    public void An_acceptor_refuses_a_second_proposal_for_one_place()
    {
        var first = Proposal.Empty(Second, 1) with { Dots = History.DotOf(1) };
        var acceptor = new Acceptor(new DecisionRules(), Empty.Store(new Ballot("t", Second, first)));
        VoteRequest Accept(Proposal proposal) => new(1, 1, VoteStep.Accept, new Ballot("t", Second, proposal), DotSet.Empty);

        Assert.NotEmpty(acceptor.Receive(Accept(first), AcceptorRole.Voter));
        Assert.Throws<BrokenInvariantException>(() => acceptor.Receive(Accept(first with { Dots = History.DotOf(2) }), AcceptorRole.Voter));
    }

    [Fact]
    public void A_proposer_refuses_a_vote_below_its_term()
    {
        var proposer = new Proposer(A, "t", new DecisionRules(), Empty.Store(new Ballot("t", Second, null)), new ProposerState(0));
        var ask = Assert.IsType<ProposerEffect.Ask>(Assert.Single(proposer.Step(new ProposerInput.Campaign(Second.Proposer, 1))));
        var vote = new Vote(ask.Request.Call, new Ballot("t", Second, null), DotSet.Empty);

        Assert.Throws<BrokenInvariantException>(() => proposer.Step(new ProposerInput.Voted(B, vote)));
    }

    [Fact]
    public void A_proposer_begins_no_batch_before_its_term_is_open()
    {
        var proposer = new Proposer(A, "t", new DecisionRules(), Empty, new ProposerState(0));

        Assert.Throws<BrokenInvariantException>(() => proposer.Step(new ProposerInput.BeginBatch(Carrier: null)));
    }
}
