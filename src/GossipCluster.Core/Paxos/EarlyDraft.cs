using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>A batch that was drafted before its barrier, so that its proposal can travel with it (docs/deciding.md#early-drafts).</summary>
/// <param name="Carrier">The one acceptor that gets the proposal. Together with the proposer, it is a majority.</param>
/// <param name="Request">What that acceptor gets: the barrier, and the proposal if the batch has changes.</param>
/// <param name="Acceptance">The carrier's vote on the proposal, if it has arrived before the barrier was won.</param>
internal sealed record EarlyDraft(NodeName Carrier, VoteRequest Request, Vote? Acceptance = null);
