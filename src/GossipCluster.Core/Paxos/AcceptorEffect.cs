using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What the owner of an <see cref="Acceptor"/> must do, in this order.</summary>
internal abstract record AcceptorEffect
{
    /// <summary>Join this with the stored ballot, and write the result to disk.</summary>
    public sealed record Store(Ballot Ballot) : AcceptorEffect;

    /// <summary>Join the chosen changes with the data, and then call <see cref="Acceptor.Joined"/>.</summary>
    public sealed record Join(VoteRequest Request, bool HasBasis) : AcceptorEffect;

    /// <summary>Send the vote at once.</summary>
    public sealed record Answer(Vote Vote) : AcceptorEffect;

    /// <summary>Send a vote when all earlier effects are on disk. If the clock is null, send the clock of that moment.</summary>
    public sealed record AnswerWhenDurable(ulong Call, Ballot Ballot, DotSet? Clock = null) : AcceptorEffect;

    /// <summary>Get the changes of the request's basis, and then pass the request to the acceptor again.</summary>
    public sealed record AwaitBasis(VoteRequest Request) : AcceptorEffect;
}
