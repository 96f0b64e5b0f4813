using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Which acceptors a leading <see cref="Proposer"/> asks first: those that were enough for its last round.</summary>
internal sealed class PreferredAcceptors(ShardContext shard, Electorate acceptors)
{
    private TimeSpan _askAllAt;

    /// <summary>The other acceptors in the majority of the last round; null if there was none.</summary>
    public NodeName[]? Fastest { private get; set; }

    /// <summary>The acceptor that can check a draft for a whole majority; null if there is none.</summary>
    public NodeName? Carrier =>
        acceptors is { Majority: 2, Quorum.IsJoint: false } && Fastest is [var fastest, ..] && shard.Reaches(fastest) ? fastest : null;

    /// <summary>Returns null if all acceptors are asked at once.</summary>
    public NodeName[]? For(ProposerEffect.Ask ask, bool isLeading) => ask.Request.Step switch
    {
        VoteStep.Barrier when ask.Early is { } early => [early.Carrier],
        VoteStep.Barrier => ForRound(isLeading),
        VoteStep.Accept => BeginAccept(ask.Request.Ballot.Slot, isLeading),
        _ => null,
    };

    private NodeName[]? ForRound(bool isLeading) => isLeading && shard.Now < _askAllAt ? Fastest : null;

    /// <summary>Each acceptor gets a proposal now and then, or it would begin a term of its own to clear its slot.</summary>
    private NodeName[]? BeginAccept(Proposal? proposal, bool isLeading)
    {
        var preferred = ForRound(isLeading);
        if (preferred is null && proposal is { Sequence: > 0 }) _askAllAt = shard.Now + (shard.Options.Repair.SyncInterval / 2);
        return preferred;
    }
}
