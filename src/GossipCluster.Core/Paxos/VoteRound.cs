using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>One request of a proposer, and the first vote of each acceptor that has agreed.</summary>
internal sealed record VoteRound(VoteRequest Request, ImmutableArray<(NodeName From, Vote Vote)> Votes)
{
    public Vote? VoteOf(NodeName node)
    {
        foreach (var (from, vote) in Votes)
        {
            if (from == node) return vote;
        }

        return null;
    }

    public VoteRound With(NodeName from, Vote vote) => VoteOf(from) is null ? this with { Votes = Votes.Add((from, vote)) } : this;
}
