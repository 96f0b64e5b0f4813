namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// How many earlier deltas of its key are sent with a write, if they cannot be joined into a short one. There are too many if both numbers are
/// exceeded.
/// </summary>
/// <remarks>
/// A restarted node lacks hundreds of deltas of each busy key, and sending them with every write would overload it. So a peer that is far
/// behind gets only the new delta. Its answer counts towards the quorum only if its clock shows that it has the earlier ones. If the quorum
/// needs that peer, the coordinator sends the whole past, which costs a round trip.
/// <para>
/// If only the coordinator has the past, and its log has dropped it for lack of room, no other copy counts until a sync has brought that
/// past. The write can then be refused.
/// </para>
/// </remarks>
/// <param name="Count">Their number.</param>
/// <param name="Bytes">Their size together.</param>
public readonly record struct PastLimit(int Count, int Bytes);
