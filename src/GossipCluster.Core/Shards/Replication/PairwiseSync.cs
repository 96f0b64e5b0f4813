using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Fetches from a peer what this replica lacks, and answers such requests of peers.</summary>
/// <remarks>
/// <code>
///   primary                         peer (primary or fallback)
///      |-- SyncRequest(my clock) ------->|
///      |&lt;-- SyncPart(records) -----------|   staged, durable, requested again until complete
///      |-- Know(my clock) -------------->|   the peer's watermark: trims its log, lets a fallback empty itself
/// </code>
/// </remarks>
internal sealed class PairwiseSync(Replica replica, ReplicaRole role, GroupCommit commit, ReplicationOptions options, ulong incarnation)
{
    /// <summary>How many requests this object has sent. The answer to a request that is sent next has a greater number.</summary>
    public long RequestsSoFar { get; private set; }

    /// <summary>Requests from a peer what this replica lacks. Does nothing if this replica is not a primary.</summary>
    public void Start(NodeName peer, List<ReplicaEffect> effects)
    {
        if (!role.AcceptsData) return;

        // The peer must first know the new names. It would otherwise not recognize its own changes in this clock, and could only send
        // everything.
        if (role.Watermarks.OtherPrimaries.Contains(peer) && replica.CompactionsUnknownTo(role.Watermarks.KnownTo(peer)) is { Count: > 0 } compactions)
        {
            effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.IdCompactions(compactions)));
        }

        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.SyncRequest(new RequestNumber(incarnation, ++RequestsSoFar), commit.Stamp)));
    }

    /// <summary>Asks a primary to sync with this replica now, and not at its next check.</summary>
    public void Offer(NodeName primary, List<ReplicaEffect> effects) => effects.Add(new ReplicaEffect.Send(primary, new PeerMessage.Offer(commit.Stamp)));

    /// <summary>Starts a sync if the peer offers something new. Otherwise tells the peer that this replica has everything.</summary>
    public void Receive(NodeName from, PeerMessage.Offer offer, List<ReplicaEffect> effects)
    {
        SendNewNames(from, offer.Stamp.Clock, effects);
        if (replica.HasAll(offer.Stamp.Clock)) effects.Add(new ReplicaEffect.Send(from, new PeerMessage.Know(commit.Stamp)));
        else Start(from, effects);
    }

    /// <summary>Sends a peer the compactions of the retired ids in its clock.</summary>
    /// <remarks>
    /// A fallback requests nothing, so it would not learn the new names in any other way. With the old names it could never find out that
    /// everything has arrived, and would answer every sync request with a full transfer.
    /// </remarks>
    public void SendNewNames(NodeName peer, DotSet clock, List<ReplicaEffect> effects)
    {
        var compactions = replica.CompactionsFor(clock);
        if (compactions.Count > 0) effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.IdCompactions(compactions)));
    }

    /// <summary>Answers with the next part of what a peer lacks. <paramref name="joins"/> says whether it can read joined deltas.</summary>
    public void Answer(NodeName from, PeerMessage.SyncRequest request, bool joins, List<ReplicaEffect> effects)
    {
        var stamp = commit.Stamp;
        commit.Then(replica.Missing(request.Stamp.Clock, options.PartBytesMax, joins, commit.StartSlices()), Send, effects);

        void Send(SyncAnswer missing, List<ReplicaEffect> later) => later.Add(new ReplicaEffect.Send(from, missing.Need == SyncNeed.FullTransfer
            ? new PeerMessage.TransferNeeded(stamp)
            : new PeerMessage.SyncPart(request.Request, missing.Records, missing.IsComplete, stamp)));
    }

    /// <summary>False for an answer to an earlier incarnation, which may use names that are not on this node's disk.</summary>
    public bool Accepts(PeerMessage.SyncPart part) => role.AcceptsData && part.Request.Incarnation == incarnation;

    /// <summary>Stages a part. Once it is durable, requests the next one or ends the sync.</summary>
    public void Receive(NodeName from, PeerMessage.SyncPart part, List<ReplicaEffect> effects) =>
        commit.Then(commit.StageFromPeer(part.Records), (staged, later) => Continue(from, part, staged.IsNew, later), effects);

    private void Continue(NodeName from, PeerMessage.SyncPart part, bool isNew, List<ReplicaEffect> effects)
    {
        // A duplicated part must not trigger a second request: only new data keeps a conversation going.
        if (part.IsComplete) commit.WhenDurable(later => End(from, part.Request.Number, part.Stamp, later), effects);
        else if (isNew) commit.WhenDurable(later => Start(from, later), effects);
    }

    private void End(NodeName peer, long request, Stamp stamp, List<ReplicaEffect> effects)
    {
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Know(commit.Stamp)));

        // Some of the records may have been refused.
        if (!replica.HasAll(stamp.Clock)) return;
        effects.Add(new ReplicaEffect.Synced(peer, request));
        role.NoteSync(peer, request, stamp);
    }
}
