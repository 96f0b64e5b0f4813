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
internal sealed class PairwiseSync(
    Replica replica, ReplicaRole role, GroupCommit commit, IReplicaHost host, ReplicationOptions options, ulong incarnation)
{
    // A small delta brings its whole key into memory.
    private const int ThawedBytesMax = 1 << 20;

    // The last request to each peer, and this replica's clock in it.
    private readonly Dictionary<NodeName, (long Number, DotSet Clock)> _asked = [];

    /// <summary>How many requests this object has sent. The answer to a request that is sent next has a greater number.</summary>
    public long RequestsSoFar { get; private set; }

    /// <summary>Returns the number of a request that is sent now, by this object or as a part of another message.</summary>
    public long NextRequest() => ++RequestsSoFar;

    /// <summary>Requests from a peer what this replica lacks, when the rate permits it. Does nothing on a fallback.</summary>
    public void Start(NodeName peer)
    {
        if (role.MayFetch && host.MayRequest(peer, isTransfer: false)) StartNow(peer);
    }

    /// <summary>Like <see cref="Start"/>, but ignores the rate: a client waits, or the request has waited for its turn.</summary>
    public void StartNow(NodeName peer)
    {
        if (!role.MayFetch) return;

        // The peer must first know the new names. It would otherwise not recognize its own changes in this clock, and could only send
        // everything.
        if (role.Watermarks.OtherPrimaries.Contains(peer)
            && replica.Compactions.UnknownTo(role.Watermarks.KnownTo(peer)) is { Count: > 0 } compactions)
        {
            host.Send(peer, new PeerMessage.IdCompactions(compactions));
        }

        var number = NextRequest();
        _asked[peer] = (number, replica.Clock);
        host.Send(peer, new PeerMessage.SyncRequest(new RequestNumber(incarnation, number), commit.Stamp));
    }

    /// <summary>Asks a primary to sync with this replica now, and not at its next check.</summary>
    public void Offer(NodeName primary) => host.Send(primary, new PeerMessage.Offer(commit.Stamp));

    /// <summary>Starts a sync if the peer offers something new. Otherwise tells the peer that this replica has everything.</summary>
    public void Receive(NodeName from, PeerMessage.Offer offer)
    {
        SendNewNames(from, offer.Stamp.Clock);
        if (replica.HasAll(offer.Stamp.Clock)) host.Send(from, new PeerMessage.Know(commit.Stamp));
        else Start(from);
    }

    /// <summary>Sends a peer the compactions of the retired ids in its clock.</summary>
    /// <remarks>
    /// A fallback requests nothing, so it would not learn the new names in any other way. With the old names it could never find out that
    /// everything has arrived, and would answer every sync request with a full transfer.
    /// </remarks>
    public void SendNewNames(NodeName peer, DotSet clock)
    {
        var compactions = replica.Compactions.For(clock);
        if (compactions.Count > 0) host.Send(peer, new PeerMessage.IdCompactions(compactions));
    }

    /// <summary>Answers with the next part of what a peer lacks.</summary>
    public void Answer(NodeName from, PeerMessage.SyncRequest request)
    {
        var stamp = commit.Stamp;
        commit.Then(replica.Missing(request.Stamp.Clock, options.PartBytesMax, commit.StartSlices()), Send);

        void Send(SyncAnswer missing) => host.Send(from, missing.Need == SyncNeed.FullTransfer
            ? new PeerMessage.TransferNeeded(stamp)
            : new PeerMessage.SyncPart(request.Request, missing.Records, missing.IsComplete, stamp));
    }

    /// <summary>False for an answer to an earlier incarnation, which may use names that are not on this node's disk.</summary>
    public bool Accepts(PeerMessage.SyncPart part) => role.MayFetch && part.Request.Incarnation == incarnation;

    /// <summary>Stages a part. Once it is durable, requests the next one or ends the sync.</summary>
    public void Receive(NodeName from, PeerMessage.SyncPart part) =>
        commit.Then(commit.StageFromPeer(part.Records, thawedBytesMax: ThawedBytesMax), staged => Continue(from, part, staged));

    /// <summary>A peer has nothing new, but does not recognize its changes under their new names. A full disk never learns them.</summary>
    /// <remarks>Its answer names no request. So it counts only for this ring, and not for a client that waits for a sync.</remarks>
    public void EndWithoutTransfer(NodeName peer, Stamp stamp)
    {
        SendNewNames(peer, stamp.Clock);
        host.Report(new ReplicaEffect.Synced(peer, Request: 0));
        if (stamp.RingVersion == role.Watermarks.RingVersion) role.NoteSync(peer, RequestsSoFar, stamp);
    }

    private void Continue(NodeName from, PeerMessage.SyncPart part, (bool IsNew, bool IsAccepted) staged)
    {
        // A duplicated part must not trigger a second request: only new data keeps a conversation going.
        var hasRest = staged is { IsNew: true, IsAccepted: false };
        if (part.IsComplete && !hasRest) commit.WhenDurable(() => End(from, part.Request.Number, part.Stamp));
        else if (staged.IsNew) commit.WhenDurable(() => Start(from));
        else commit.WhenDurable(() => ContinueOvertaken(from, part));
    }

    /// <summary>The changes of a part have arrived in another way since its request. That is progress too, but only once.</summary>
    private void ContinueOvertaken(NodeName from, PeerMessage.SyncPart part)
    {
        if (!_asked.TryGetValue(from, out var asked) || asked.Number != part.Request.Number) return;
        _asked.Remove(from);
        if (replica.HasAll(part.Stamp.Clock)) End(from, part.Request.Number, part.Stamp);
        else if (!asked.Clock.Equals(replica.Clock)) Start(from);
    }

    private void End(NodeName peer, long request, Stamp stamp)
    {
        host.Send(peer, new PeerMessage.Know(commit.Stamp));

        // Some of the records may have been refused.
        if (!replica.HasAll(stamp.Clock)) return;
        host.Report(new ReplicaEffect.Synced(peer, request));
        role.NoteSync(peer, request, stamp);
    }
}
