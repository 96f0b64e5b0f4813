using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

public partial class ReplicaProtocol
{
    private const int TrimEntriesMin = 32;

    // One frozen state for each peer that receives a full transfer. Replaced when the peer starts again.
    private readonly Dictionary<NodeName, FrozenReplica> _outgoing = [];
    private NodeName? _transferSource;
    private int _trimAt = TrimEntriesMin;
    private int _dropFrom;

    /// <summary>The most log entries that one search for droppable hints checks, which takes a few milliseconds.</summary>
    public const int DropLooksMax = 5000;

    /// <summary>Releases the frozen state of a full transfer to this peer, because the peer will not resume it.</summary>
    public void ForgetTransferTo(NodeName peer) => _outgoing.Remove(peer);

    /// <summary>Ends a full transfer from this peer, because the peer is silent. Another peer may now send one.</summary>
    public void EndTransferFrom(NodeName peer)
    {
        if (_transferSource == peer) _transferSource = null;
    }

    /// <summary>True if this replica accepts what peers send. Only a primary in its own ring does: rule 7 (ring version).</summary>
    protected internal virtual bool TakesIn => IsPrimary;

    /// <summary>How many requests this object has sent. The answer to a request that is sent next has a greater number.</summary>
    public long AsksSoFar => _asks;

    /// <summary>
    /// Starts a pairwise sync: requests from a peer what this replica lacks. Does nothing if this replica is not a primary.
    /// </summary>
    public void SyncWith(NodeName peer, List<ReplicaEffect> effects)
    {
        if (!TakesIn) return;

        // The peer must first know the new names. It would otherwise not recognize its own changes in this clock, and could only send
        // everything.
        if (Watermarks.OtherPrimaries.Contains(peer) && Replica.CompactionsUnknownTo(Watermarks.KnownTo(peer)) is { Count: > 0 } compactions) effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.IdCompactions(compactions)));
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.SyncRequest(new RequestNumber(_incarnation, ++_asks), Stamp)));
    }

    /// <summary>Hinted handoff: a fallback that has data offers it to a primary.</summary>
    public void OfferTo(NodeName primary, List<ReplicaEffect> effects)
    {
        if (!IsPrimary && !Replica.Clock.IsEmpty) effects.Add(new ReplicaEffect.Send(primary, new PeerMessage.Offer(Stamp)));
    }

    /// <summary>
    /// Offers data before the node stops, even as a primary. The peer then fetches what it lacks now and not at its next check.
    /// </summary>
    public void OfferBeforeStop(NodeName primary, List<ReplicaEffect> effects) => effects.Add(new ReplicaEffect.Send(primary, new PeerMessage.Offer(Stamp)));

    /// <summary>Empties a fallback if every primary has everything in it.</summary>
    public void TryEmpty(List<ReplicaEffect> effects)
    {
        if (IsEmptiable()) StageAlone(_ => StageEmptied(), effects);
    }

    /// <summary>Makes room in a fallback: drops hints that a write quorum of primaries is known to have, oldest keys first.</summary>
    /// <param name="w">How many primaries must have a key's changes.</param>
    /// <param name="keysMax">The most keys to drop in one step.</param>
    /// <param name="effects">Receives the effects.</param>
    public void TryDropHints(int w, int keysMax, List<ReplicaEffect> effects) => StageAlone(
        _ =>
        {
            if (!IsPrimary && Replica.CannotAttribute && Watermarks.CountHaving(Replica.Clock) >= w && !Replica.Clock.IsEmpty)
            {
                // It is no longer known which key each change belongs to, so either all keys or none can be dropped.
                HintsDropped += Replica.KeyCount;
                IsUpToDate = false;
                Replica.StageEmptied();
                return true;
            }

            var keys = DroppableHints(w, keysMax);
            if (keys.Count == 0 || !Replica.TryStageHintsDropped(keys)) return false;
            HintsDropped += keys.Count;
            IsUpToDate = false;
            return true;
        },
        effects);

    /// <summary>Returns some of the keys whose hints may be dropped; none if a change cannot be attributed to a key.</summary>
    /// <remarks>Checks at most <see cref="DropLooksMax"/> entries of the log. The next call continues from there.</remarks>
    public IReadOnlyCollection<Key> DroppableHints(int w, int keysMax)
    {
        var keys = new HashSet<Key>(Key.Comparer.Instance);
        if (IsPrimary || Replica.CannotAttribute || Watermarks.NamedCount < w) return keys;
        var looked = new HashSet<Key>(Key.Comparer.Instance);
        var looks = 0;
        foreach (var key in Replica.KeysOldestFirst().Skip(_dropFrom))
        {
            if (keys.Count >= keysMax || looks == DropLooksMax)
            {
                _dropFrom = keys.Count > 0 ? 0 : _dropFrom + looks;
                return keys;
            }

            looks++;
            if (looked.Add(key) && Replica.DotsOfKey(key) is { IsEmpty: false } dots && Watermarks.CountHaving(dots) >= w) keys.Add(key);
        }

        _dropFrom = 0;
        return keys;
    }

    /// <summary>Read repair: sends one key's state to a peer whose clock a reader has reported.</summary>
    public void RepairPeer(NodeName peer, Key key, DotSet peerClock, List<ReplicaEffect> effects)
    {
        if (RepairOf(key, peerClock) is { } state) effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Repair(state)));
    }

    /// <summary>Handles a message of the replica of the same partition on another node.</summary>
    public void Receive(NodeName from, PeerMessage message, List<ReplicaEffect> effects)
    {
        switch (message)
        {
            case PeerMessage.Replicate replicate:
                if (!LearnCompactions(replicate.Records, effects) || Defers(from, message)) return;
                var refused = RecordsRefused;
                StageAll(replicate.Records);
                WhenDurable(new Waiting(WaitingKind.Replicated, replicate.Op, from, null, replicate.IsWhole && RecordsRefused == refused), effects);
                break;
            case PeerMessage.Replicated replicated:
                NoteStamp(from, replicated.Stamp, effects);
                effects.Add(new ReplicaEffect.Acknowledged(replicated.Op, from, replicated.Counts, replicated.Stamp));
                break;
            case PeerMessage.ReplicatedAll all:
                NoteStamp(from, all.Stamp, effects);
                foreach (var op in all.Ops) effects.Add(new ReplicaEffect.Acknowledged(op, from, true, all.Stamp));
                break;
            case PeerMessage.SyncRequest ask:
                if (Defers(from, message)) return;
                NoteStamp(from, ask.Stamp, effects);
                effects.Add(new ReplicaEffect.Send(from, AnswerTo(from, ask)));
                break;
            case PeerMessage.SyncPart part:
                NoteStamp(from, part.Stamp, effects);

                // An answer to an earlier incarnation may use names that are not on this node's disk.
                if (!TakesIn || part.Ask.Incarnation != _incarnation) return;

                // The peer no longer needs a full transfer to bring this replica up to date.
                EndTransferFrom(from);
                if (!LearnCompactions(part.Records, effects) || Defers(from, message)) return;

                // A duplicated part must not trigger a second request: only new data keeps a conversation going.
                if (StageAll(part.Records) || part.IsComplete)
                {
                    WhenDurable(new Waiting(WaitingKind.SyncPart, 0, from, null, part.IsComplete) { Stamp = part.Stamp, Ask = part.Ask }, effects);
                }

                break;
            case PeerMessage.TransferNeeded needed:
                NoteStamp(from, needed.Stamp, effects);
                if (TakesIn && AcceptsTransferFrom(from)) AskForTransfer(from, effects);
                break;
            case PeerMessage.TransferRequest ask:
                effects.Add(new ReplicaEffect.Send(from, TransferPartFor(from, ask)));
                break;
            case PeerMessage.TransferPart part:
                ReceiveTransferPart(from, part, effects);
                break;
            case PeerMessage.Offer offer:
                NoteStamp(from, offer.Stamp, effects);
                if (!TakesIn) return;

                // A fallback requests nothing, so it would not learn the new names in any other way. With the old names it could never
                // find out that everything has arrived.
                if (Replica.CompactionsFor(offer.Stamp.Clock) is { Count: > 0 } idCompactions) effects.Add(new ReplicaEffect.Send(from, new PeerMessage.IdCompactions(idCompactions)));
                if (Replica.Clock.Dominates(Replica.Resolve(offer.Stamp.Clock))) effects.Add(new ReplicaEffect.Send(from, new PeerMessage.Know(Stamp)));
                else SyncWith(from, effects);
                break;
            case PeerMessage.IdCompactions update:
                LearnCompactions(update.Records, effects);
                break;
            case PeerMessage.StampRequest ask:
                if (Defers(from, message)) return;
                WhenDurable(new Waiting(WaitingKind.Stamp, ask.Number, from, null, false) { RefusedUpTo = FinishedUpTo }, effects);
                break;
            case PeerMessage.StampReply told:
                NoteStamp(from, told.Stamp, effects);
                NoteForCompaction(from, told.Stamp);
                NoteForSettling(from, told);
                break;
            case PeerMessage.Know know:
                NoteStamp(from, know.Stamp, effects);
                break;
            case PeerMessage.Repair repair:
                // A repair is never applied to a fallback: it would receive data that nobody hands off for it.
                if (!TakesIn || Defers(from, message)) return;
                StageAll([repair.KeyState]);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"No handler for {message.GetType().Name}.");
        }

        Persist(effects);
    }

    /// <summary>Returns the state of a key with every change to it that a peer lacks: rule 4 (key state).</summary>
    protected internal virtual Record? RepairOf(Key key, DotSet peerClock) => Replica.RepairOf(key, peerClock);

    /// <summary>Returns the frozen state from which a full transfer is sent.</summary>
    protected internal virtual FrozenReplica FrozenFor(NodeName peer, TransferRequestKind kind)
    {
        if (kind == TransferRequestKind.New || !_outgoing.TryGetValue(peer, out var frozen)) _outgoing[peer] = frozen = Replica.Freeze(_random());
        return frozen;
    }

    /// <summary>Stages records of a peer. Returns true if they contained anything new.</summary>
    private bool StageAll(IReadOnlyList<Record> records)
    {
        var before = Replica.GatheredCount;
        foreach (var record in records)
        {
            if (record.Kind == RecordKind.IdCompaction) continue;
            if (!IsFromPeers(record.Kind) || !Replica.Stage(record, out _)) RecordsRefused++;
        }

        return Replica.GatheredCount > before;
    }

    /// <summary>Only one full transfer runs at a time: if sources took turns, each would begin anew, and none would end.</summary>
    private bool AcceptsTransferFrom(NodeName peer) => (_transferSource ??= peer) == peer;

    // Other kinds are written only by a replica for itself. From a peer, they could make this replica forget data.
    private bool IsFromPeers(RecordKind kind) =>
        kind is RecordKind.Delta or RecordKind.KeyStates or RecordKind.TransferChunk || (kind == RecordKind.JoinedDelta && _options.JoinsDeltas);

    /// <summary>Uses the clock that a peer reported to trim the log or to empty a fallback.</summary>
    private void NoteStamp(NodeName from, Stamp stamp, List<ReplicaEffect> effects)
    {
        if (_outgoing.TryGetValue(from, out var frozen) && Replica.Resolve(stamp.Clock).Dominates(Replica.Resolve(frozen.Clock))) _outgoing.Remove(from);
        if (IsPrimary && !IsRingConfirmed && stamp.IsUpToDate && stamp.RingVersion == Watermarks.RingVersion && _sawRing.Add(from)) IsRingConfirmed = _sawRing.Count >= SeatsNeeded;
        if (!Listen(from, stamp)) return;
        if (!IsPrimary) TryEmpty(effects);
        else if (Replica.LogEntryCount >= _trimAt) TrimLog();
    }

    /// <summary>Removes from the log what every other primary is known to have.</summary>
    /// <remarks>
    /// Every acknowledgement permits some of this, but comparing the clocks costs more than the acknowledgement. So it is done when the log has
    /// doubled, and at the shard's regular checks.
    /// </remarks>
    public void TrimLog()
    {
        if (!IsPrimary) return;
        Replica.Trim(Watermarks.KnownToAll() ?? Replica.Clock);
        _trimAt = Math.Max(TrimEntriesMin, 2 * Replica.LogEntryCount);
    }

    /// <summary>Records a reported clock. Returns false if it does not count: rule 7 (ring version).</summary>
    protected internal virtual bool Listen(NodeName from, Stamp stamp) => Watermarks.Learn(from, Replica.Resolve(stamp.Clock), stamp.RingVersion, stamp.IsPrimary);

    private PeerMessage AnswerTo(NodeName from, PeerMessage.SyncRequest ask)
    {
        var answer = Replica.Missing(ask.Stamp.Clock, _options.PartBytesMax, JoinsFor(from));
        return answer.Need == SyncNeed.FullTransfer ? new PeerMessage.TransferNeeded(Stamp) : new PeerMessage.SyncPart(ask.Ask, answer.Records, answer.IsComplete, Stamp);
    }

    private void SyncPartIsDurable(in Waiting part, List<ReplicaEffect> effects)
    {
        if (!part.Flag)
        {
            SyncWith(part.Peer, effects);
            return;
        }

        effects.Add(new ReplicaEffect.Send(part.Peer, new PeerMessage.Know(Stamp)));

        // An answer to an earlier incarnation proves nothing, and neither does one whose records were partly refused.
        if (part.Ask.Incarnation != _incarnation || !Replica.Clock.Dominates(Replica.Resolve(part.Stamp!.Clock))) return;
        effects.Add(new ReplicaEffect.Synced(part.Peer, part.Ask.Number));
        if (part.Ask.Number <= _completedFrom) return;
        _completed.Add(part.Peer);
        if (!IsPrimary) return;
        var isCurrent = part.Stamp.RingVersion == Watermarks.RingVersion;
        if (isCurrent) _completedInRing.Add(part.Peer);
        if (isCurrent && part.Stamp.IsUpToDate) _upToDate.Add(part.Peer);
        HasSynced |= _otherMembers.All(_completed.Contains) || (isCurrent && part.Stamp is { IsPrimary: true, HasSynced: true });

        // A member that does not see this ring yet still takes part in writes and reads by an older one.
        var hasAll = _otherMembers.All(_completedInRing.Contains);
        IsUpToDate |= hasAll || _upToDate.Count >= UpToDateNeeded;
        IsRingConfirmed |= hasAll;
    }

    /// <summary>A majority of the N primaries, so that readers with another ring cannot find a majority. 2 of 3, and 2 of 2.</summary>
    private int SeatsNeeded => ((Watermarks.OtherPrimaries.Count + 1) / 2) + 1;

    /// <summary>So many of the N primaries that every majority contains one of them. 2 of 3, and 1 of 2.</summary>
    protected internal virtual int UpToDateNeeded => (Watermarks.OtherPrimaries.Count + 2) / 2;

    /// <summary>Continues a full transfer from a peer, if one is running, after the shard has held back its request.</summary>
    public void ContinueTransfer(NodeName peer, List<ReplicaEffect> effects)
    {
        if (TakesIn && _transferSource == peer) AskForTransfer(peer, effects);
    }

    private void AskForTransfer(NodeName peer, List<ReplicaEffect> effects)
    {
        var (transfer, next) = Replica.Incoming ?? (0, 0);
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.TransferRequest(transfer, next)));
    }

    private PeerMessage.TransferPart TransferPartFor(NodeName peer, PeerMessage.TransferRequest ask)
    {
        // Freeze a new state only if a transfer starts and the replica has changed since. Requests that cross each other must lead to one
        // transfer, not to several.
        var frozen = FrozenFor(peer, TransferRequestKind.Resume);
        if (ask.Transfer == 0 && !frozen.Clock.Equals(Replica.Clock)) frozen = FrozenFor(peer, TransferRequestKind.New);
        var from = frozen.Transfer == ask.Transfer ? Math.Max(0, ask.From) : 0;
        var record = from < frozen.KeyCount ? frozen.Chunk(from, _options.PartBytesMax, out _) : frozen.End();
        return new PeerMessage.TransferPart(record, Stamp);
    }

    private void ReceiveTransferPart(NodeName from, PeerMessage.TransferPart part, List<ReplicaEffect> effects)
    {
        if (!TakesIn || _transferSource != from || Defers(from, part)) return;
        if (Replica.Clock.Dominates(Replica.Resolve(part.Stamp.Clock)))
        {
            // Everything has arrived from other nodes meanwhile. The source no longer keeps the state that it was sending.
            EndTransferFrom(from);
            SyncWith(from, effects);
            return;
        }

        if (part.Record.Kind == RecordKind.TransferEnd)
        {
            _transferSource = null;
            StageAlone(
                later =>
                {
                    if (!Replica.Stage(part.Record, out _))
                    {
                        RecordsRefused++;
                        return false;
                    }

                    // The source has changed since its state was frozen. A normal sync brings the rest.
                    WhenDurable(new Waiting(WaitingKind.SyncPart, 0, from, null, false) { Stamp = part.Stamp }, later);
                    return true;
                },
                effects);
            return;
        }

        if (part.Record.Kind != RecordKind.TransferChunk) RecordsRefused++;
        else if (StageAll([part.Record])) WhenDurable(new Waiting(WaitingKind.TransferPart, 0, from, null, false), effects);
    }

    private bool IsEmptiable() =>
        !IsPrimary && Watermarks.OtherPrimaries.Count > 0 && !Replica.Clock.IsEmpty
        && Watermarks.KnownToAll() is { } known && known.Dominates(Replica.Clock);

    private bool StageEmptied()
    {
        // Check again, because more data may have arrived before the replica became idle.
        if (!IsEmptiable()) return false;
        IsUpToDate = false;
        Replica.StageEmptied();
        return true;
    }

    /// <summary>Why a frozen state is needed.</summary>
    protected internal enum TransferRequestKind
    {
        /// <summary>To resume a transfer, if its state still exists.</summary>
        Resume,

        /// <summary>To start a new transfer.</summary>
        New,
    }
}
