using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Sends and receives whole partitions, for a replica that lacks more than the log of its peer has.</summary>
/// <remarks>
/// <code>
///   primary                         peer
///      |&lt;-- TransferNeeded --------------|   the answer to a SyncRequest
///      |-- TransferRequest(next key) --->|
///      |&lt;-- TransferPart(chunk) ---------|   durable, then requested again; the last part puts all chunks into effect
/// </code>
/// A replica receives one transfer at a time. If sources took turns, each would start again, and none would end.
/// Only new data continues a transfer or a sync, because each duplicated part would double the exchange. So after a lost message, the
/// replica waits for the next regular sync.
/// </remarks>
internal sealed class FullTransfers(
    Replica replica, ReplicaRole role, GroupCommit commit, PairwiseSync sync, IReplicaHost host, ReplicationOptions options,
    ReplicaRules rules, Func<ulong> random)
{
    // One frozen state for each peer that receives a transfer. Replaced when the peer starts again.
    private readonly Dictionary<NodeName, FrozenReplica> _outgoing = [];

    // A peer is passed over only once until its changes are here or a transfer ends, because the better source may never answer.
    private readonly HashSet<NodeName> _passedOver = [];
    // The peers that have requested a chunk since the last call of EndIdle.
    private readonly HashSet<NodeName> _active = [];
    private NodeName? _source;

    // The peer that has last sent a part, and what the source has last reported.
    private NodeName? _lastSender;
    private DotSet _sourceClock = DotSet.Empty;

    /// <summary>The peer that is sending a transfer; null if there is none.</summary>
    public NodeName? Source => replica.Incoming is null ? null : _source;

    /// <summary>The states that peers are receiving.</summary>
    public IReadOnlyCollection<FrozenReplica> Outgoing => _outgoing.Values;

    /// <summary>Releases the frozen state for a peer that will not resume its transfer.</summary>
    public void EndTo(NodeName peer) => _outgoing.Remove(peer);

    /// <summary>Releases the frozen states for all peers but these.</summary>
    public void EndToAllBut(IReadOnlyList<NodeName> peers)
    {
        foreach (var gone in _outgoing.Keys.Except(peers).ToArray()) EndTo(gone);
    }

    /// <summary>Releases the frozen states for the peers that have requested nothing since the last call.</summary>
    public void EndIdle()
    {
        EndToAllBut([.. _active]);
        _active.Clear();
    }

    /// <summary>Frees the chunks that have arrived, unless the replica is busy. The next request begins a new transfer.</summary>
    public void DiscardIncoming()
    {
        if (!commit.MustDefer) commit.Finish(commit.StageFromPeer([IncomingTransfer.Discarding]));
    }

    /// <summary>Releases the frozen state for a peer that has all of it.</summary>
    public void NoteClock(NodeName peer, DotSet clock)
    {
        if (_passedOver.Contains(peer) && replica.HasAll(clock)) _passedOver.Remove(peer);
        if (_outgoing.TryGetValue(peer, out var frozen) && replica.Resolve(clock).Dominates(replica.Resolve(frozen.Clock))) EndTo(peer);
    }

    /// <summary>Answers with the requested chunk, or with the end.</summary>
    public void Answer(NodeName from, PeerMessage.TransferRequest request)
    {
        _active.Add(from);

        // Freeze a new state only if a transfer starts and the replica has changed since. Requests that cross each other must lead to one
        // transfer, not to several.
        if (!_outgoing.TryGetValue(from, out var frozen) || (request.Transfer == 0 && !frozen.Clock.Equals(replica.Clock)))
        {
            frozen = replica.Freeze(random());
            _outgoing[from] = frozen;
        }

        frozen = rules.StateToSend(replica, frozen);
        var next = frozen.Transfer == request.Transfer ? Math.Max(0, request.From) : 0;
        Sliced<(Record Chunk, int Next)?> record = next < frozen.PlaceCount
            ? frozen.TryChunk(next, options.PartBytesMax, commit.StartSlices())
            : ((Record, int)?)(frozen.End(), next);
        var lostBefore = replica.Durable.Cold.Counts.Lost;
        commit.Then(record, Send);

        // A lost row is repaired in the replica, and never in a frozen state.
        void Send((Record Chunk, int Next)? built)
        {
            if (built is var (chunk, _)) host.Send(from, new PeerMessage.TransferPart(chunk, commit.Stamp));
            else if (replica.Durable.Cold.Counts.Lost > lostBefore) EndTo(from);
        }
    }

    /// <summary>Starts or resumes a transfer from a peer, unless another peer is sending one, or this one has nothing new.</summary>
    public void Receive(NodeName peer, PeerMessage.TransferNeeded needed)
    {
        if (role.MayFetch && replica.HasAll(needed.Stamp.Clock))
        {
            EndFrom(peer);
            sync.EndWithoutTransfer(peer, needed.Stamp);
            return;
        }

        // The transfer that is ending may bring everything.
        var isEnding = commit.IsPaused && replica.Pending.IsRewriting;
        if (role.MayFetch && !isEnding) ChooseSource(peer, replica.Resolve(needed.Stamp.Clock));
        if (AcceptsFrom(peer) && !isEnding) RequestNext(peer);
        else host.Report(new ReplicaEffect.SyncPostponed(peer));
    }

    /// <summary>Requests the next chunk, whatever the rate.</summary>
    public void RequestNow(NodeName peer)
    {
        var (transfer, next) = replica.Incoming ?? (0, 0);
        host.Send(peer, new PeerMessage.TransferRequest(transfer, next));
    }

    /// <summary>Ends the transfer from this peer. Another peer may now send one.</summary>
    public void EndFrom(NodeName peer)
    {
        if (_source == peer) _source = null;
    }

    public bool AcceptsFrom(NodeName peer) => role.MayFetch && _source == peer;

    /// <summary>Stages a chunk or the end.</summary>
    public void Receive(NodeName from, PeerMessage.TransferPart part)
    {
        _lastSender = from;
        _sourceClock = part.Stamp.Clock;
        if (replica.HasAll(part.Stamp.Clock))
        {
            // Everything has arrived from other nodes meanwhile. The source no longer keeps the state that it was sending.
            EndFrom(from);
            sync.SendNewNames(from, part.Stamp.Clock);
            sync.Start(from);
        }
        else if (part.Record.Kind == RecordKind.TransferEnd)
        {
            EndFrom(from);
            _passedOver.Clear();
            commit.TryStageAlone(() => commit.Then(replica.Stage(part.Record, commit.StartSlices()), error => Ended(from, error)));
        }
        else if (part.Record.Kind != RecordKind.TransferChunk) commit.RecordsRefused++;
        else commit.Then(commit.StageFromPeer([part.Record]), staged => Continue(from, staged.IsNew));
    }

    /// <summary>A transfer costs the whole partition, however little it brings. So the best source that is known sends it.</summary>
    private void ChooseSource(NodeName peer, DotSet clock)
    {
        if (_source is { } source)
        {
            if (IsNearerAndAsFull(peer, clock, source) && _passedOver.Add(source)) _source = peer;
        }
        else if (!MayResume(peer) && FindFuller(peer, clock) is { } fuller && _passedOver.Add(peer)) sync.Start(fuller);
        else _source = peer;

        if (_source == peer) _sourceClock = clock;
    }

    private bool IsNearerAndAsFull(NodeName peer, DotSet clock, NodeName source) =>
        role.IsLocal(peer) && !role.IsLocal(source) && clock.Dominates(replica.Resolve(_sourceClock));

    /// <summary>True if the stored chunks may be this peer's. After a restart, their sender is not known.</summary>
    private bool MayResume(NodeName peer) => replica.Incoming is not null && (_lastSender is null || _lastSender == peer);

    /// <summary>Finds the nearest primary with more new changes than the peer, and among those the fullest.</summary>
    private NodeName? FindFuller(NodeName peer, DotSet clock)
    {
        var offered = CountNew(clock);
        var fuller =
            from node in role.IsLocal(peer) ? role.LocalPrimaries : role.Watermarks.OtherPrimaries
            where node != peer && host.Reaches(node)
            let count = CountNew(role.Watermarks.KnownTo(node))
            where count > offered
            orderby role.IsLocal(node) descending, count descending
            select (NodeName?)node;
        return fuller.FirstOrDefault();
    }

    private long CountNew(DotSet clock) => clock.Except(replica.Clock).Count;

    private void Continue(NodeName from, bool isNew)
    {
        if (isNew) commit.WhenDurable(() => RequestNext(from));
    }

    private void Ended(NodeName from, WireError? error)
    {
        // The source has changed since its state was frozen. A normal sync brings the rest.
        if (error is null) commit.WhenDurable(() => sync.Start(from));
        else if (error == KeyJoin.Unreadable) BeginAgain();
        else commit.RecordsRefused++;
    }

    /// <summary>One of the received rows may be lost. If it is an own row, a later state of the source can replace it.</summary>
    private void BeginAgain()
    {
        if (!commit.Defers(BeginAgain)) DiscardIncoming();
    }

    private void RequestNext(NodeName peer)
    {
        if (host.MayRequest(peer, isTransfer: true)) RequestNow(peer);
    }
}
