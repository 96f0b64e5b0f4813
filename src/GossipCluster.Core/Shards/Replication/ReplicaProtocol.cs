using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Limits of a replica's protocol.</summary>
public sealed record ReplicationOptions
{
    /// <summary>The defaults.</summary>
    public static readonly ReplicationOptions Default = new();

    /// <summary>
    /// The size at which a part of a sync or a chunk of a transfer ends. A single record may be larger; the link splits it.
    /// </summary>
    /// <value>Bytes. Default: 64 KiB, half of Akka.Remote's default frame.</value>
    public int PartBytesMax { get; init; } = 64 << 10;

    /// <summary>The most inputs that wait while a record that needs a batch of its own is written. More are refused or dropped.</summary>
    /// <value>Number of inputs. Default: 1,000, about what arrives during one slow fsync.</value>
    public int DeferredMax { get; init; } = 1000;

    /// <summary>
    /// How many earlier writes to its key a write takes along to a peer that may lack them. A peer that lacks more is sent the write alone:
    /// pairwise sync brings it the rest. Without a limit, a node that comes back to busy keys would be sent their past with each write.
    /// </summary>
    /// <value>Default: 16 writes, or more if they have at most 4 KiB together.</value>
    public PastLimit PastMax { get; init; } = new(16, 4 << 10);

    /// <summary>
    /// Whether several writes to one key are sent as one. If false, the replica behaves like a version without this feature.
    /// </summary>
    public bool JoinsDeltas { get; init; } = true;
}

/// <summary>
/// One replica's protocol with its peers: group commit, replication, pairwise sync, full transfer and handoff. Pure: (state, input) ->
/// effects.
/// </summary>
/// <remarks>
/// The shard carries out the effects in order and reports when a batch is durable. It also chooses when to sync and with which peer: every
/// conversation may start at any time, break off at any point and start again.
/// <code>
///   primary                         peer (primary or fallback)
///      |-- SyncRequest(my clock) ------->|
///      |&lt;-- SyncPart(records) -----------|   staged, durable, requested again until complete
///      |-- Know(my clock) -------------->|   the peer's watermark: trims its log, lets a fallback empty itself
/// </code>
/// </remarks>
public partial class ReplicaProtocol
{
    private readonly ReplicationOptions _options;
    private readonly Func<ulong> _random;
    private readonly List<Waiting> _waiting = [];
    private readonly Queue<Func<List<ReplicaEffect>, bool>> _alone = new();
    private readonly Queue<Action<List<ReplicaEffect>>> _deferred = new();
    private readonly HashSet<NodeName> _completed = [];
    private readonly HashSet<NodeName> _completedInRing = [];
    private readonly HashSet<NodeName> _upToDate = [];
    private readonly HashSet<NodeName> _sawRing = [];
    private readonly List<Record> _past = [];
    private IReadOnlyList<NodeName> _otherMembers = [];
    private ReplicaId? _identity;
    private Batch? _inFlight;
    private readonly ulong _incarnation;
    private long _asks;
    private long _completedFrom;
    private bool _staging;
    private bool _draining;

    /// <summary>Creates the protocol of a replica. It has no role until <see cref="ChangeRing"/> is called.</summary>
    /// <param name="self">This node.</param>
    /// <param name="replica">The recovered replica, without pending changes.</param>
    /// <param name="random">Returns random numbers that identify transfers.</param>
    /// <param name="options">Limits.</param>
    public ReplicaProtocol(NodeName self, Replica replica, Func<ulong> random, ReplicationOptions? options = null)
    {
        Self = self;
        Replica = replica;
        _random = random;
        _incarnation = random();
        _options = options ?? ReplicationOptions.Default;
    }

    /// <summary>This node.</summary>
    public NodeName Self { get; }

    /// <summary>The replica's data. Only this object changes it.</summary>
    public Replica Replica { get; }

    /// <summary>What the other primaries are known to have.</summary>
    public Watermarks Watermarks { get; } = new();

    /// <summary>
    /// Peers that do not know <see cref="JoinedDelta"/> and get separate deltas. If the set is wrong for a moment, the peer refuses the
    /// record and requests it again.
    /// </summary>
    public IReadOnlySet<NodeName> PeersWithoutJoins { get; set; } = new HashSet<NodeName>();

    /// <summary>Whether a peer knows <see cref="PeerMessage.ReplicatedAll"/>.</summary>
    public Func<NodeName, bool> JoinsAcksFor { get; set; } = _ => true;

    /// <summary>True if this node is a primary of the partition in the ring that it sees.</summary>
    public bool IsPrimary => Watermarks.IsPrimary;

    /// <summary>
    /// True if changes are named with the id that was assumed last. False until a start has chosen the id and it is durable.
    /// </summary>
    public bool HasIdentity => _identity == Replica.Self;

    /// <summary>
    /// True for a primary that has received everything that the partition held when it became a primary. Until then it coordinates no
    /// removes, and its "not found" is no evidence.
    /// </summary>
    public bool HasSynced { get; private set; }

    /// <summary>
    /// True for an up-to-date replica: a primary that has everything that was acknowledged before it became one. Only such replicas count
    /// towards a read's quorum.
    /// </summary>
    /// <remarks>
    /// The replica must have synced with so many up-to-date replicas that every majority contains one of them. A sync with only one is not
    /// enough: that one may itself lack what the others have acknowledged, so the two would count as one. A fallback that was an
    /// up-to-date primary in the previous ring, and has dropped nothing since, still counts for nodes that do not see the new ring yet.
    /// </remarks>
    public bool IsUpToDate { get; private set; }

    /// <summary>
    /// True for a ring-confirmed primary, whose copy of a write counts as a primary's. So many other up-to-date replicas are known to see
    /// this ring that readers cannot find a majority that does not. Otherwise a reader that still uses the old ring would miss this copy.
    /// </summary>
    public bool IsRingConfirmed { get; private set; }

    /// <summary>
    /// Inputs that were refused or dropped because <see cref="ReplicationOptions.DeferredMax"/> others were waiting, since the start.
    /// </summary>
    public long Overflowed { get; private set; }

    /// <summary>Records from peers that were malformed or refused, since the start.</summary>
    public long RecordsRefused { get; private set; }

    /// <summary>
    /// Keys whose hints were dropped because there was no room, since the start. A write quorum of primaries had each of them.
    /// </summary>
    public long HintsDropped { get; private set; }

    /// <summary>The peer that is sending a full transfer; null if there is none.</summary>
    public NodeName? TransferSource => Replica.Incoming is null ? null : _transferSource;

    /// <summary>What this replica reports about itself.</summary>
    /// <remarks>
    /// While a fallback's decision to delete its data is being written, a new ring may make it a primary. Until the deletion is durable it
    /// must not act as a primary, because it will not keep what it has now.
    /// </remarks>
    public Stamp Stamp => new(Replica.Clock, Watermarks.RingVersion, IsPrimary && _inFlight is not { IsAlone: true }, HasSynced, IsUpToDate, IsRingConfirmed);

    /// <summary>This node sees a new ring.</summary>
    /// <param name="ringVersion">Its version.</param>
    /// <param name="primaries">The partition's primaries in that ring.</param>
    /// <param name="members">All members of that ring.</param>
    public void ChangeRing(long ringVersion, IReadOnlyList<NodeName> primaries, IReadOnlyList<NodeName> members)
    {
        if (ringVersion == Watermarks.RingVersion) return;
        var wasPrimary = IsPrimary;
        Watermarks.ChangeRing(ringVersion, Self, primaries);
        _otherMembers = [.. members.Where(member => member != Self)];
        _primaries = primaries;
        _settlingNumber = 0;
        _sawRing.Clear();
        _completedInRing.Clear();
        foreach (var gone in _outgoing.Keys.Where(peer => !_otherMembers.Contains(peer)).ToArray()) _outgoing.Remove(gone);
        if (IsPrimary && wasPrimary) return;
        _outgoing.Clear();
        _completed.Clear();
        _upToDate.Clear();
        _completedFrom = _asks;
        HasSynced = IsPrimary && _otherMembers.Count == 0;
        IsUpToDate = HasSynced || (IsUpToDate && wasPrimary);
        IsRingConfirmed = HasSynced;
    }

    /// <summary>After a restart: this replica had synced in this ring. It may have missed changes since, but it is not empty.</summary>
    /// <param name="ringVersion">The ring.</param>
    /// <param name="isUpToDate">Whether it was an up-to-date replica.</param>
    /// <param name="isRingConfirmed">Whether it was ring-confirmed.</param>
    public void ResumeSynced(long ringVersion, bool isUpToDate, bool isRingConfirmed)
    {
        if (!IsPrimary || ringVersion != Watermarks.RingVersion) return;
        HasSynced = true;
        IsUpToDate |= isUpToDate;
        IsRingConfirmed |= isRingConfirmed;
    }

    /// <summary>
    /// Stages a local write. Answered by <see cref="ReplicaEffect.Refused"/> or, once durable, by <see cref="ReplicaEffect.Committed"/>.
    /// </summary>
    public void Write(ulong op, DataType type, Key key, Operation operation, WriteContext context, List<ReplicaEffect> effects)
    {
        if (MustDefer)
        {
            if (!TryDefer(Later(op, type, key, operation, context))) effects.Add(new ReplicaEffect.Refused(op, Overloaded(type), null));
            return;
        }

        if (context.Id is { } id && IsExpired(id))
        {
            effects.Add(new ReplicaEffect.Refused(op, Expired(type), null));
            return;
        }

        var result = Replica.Stage(type, key, operation, context with { MayRemove = context.MayRemove && MayRemove });
        if (result.Error is { } error) effects.Add(new ReplicaEffect.Refused(op, error, result.Missing));
        else WhenDurable(new Waiting(WaitingKind.Committed, op, default, result.Delta, false) { Replies = result.Replies }, effects);
        Persist(effects);
    }

    /// <summary>Sends a durable write to a peer, with the earlier writes to its key that the peer may lack.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="op">The number of the write.</param>
    /// <param name="delta">What the write changed.</param>
    /// <param name="isNeeded">
    /// True if the write still lacks acknowledgements, and the peer's first answer was none. Then there is no limit to what is sent.
    /// </param>
    /// <param name="effects">Receives the effects.</param>
    public void ReplicateTo(NodeName peer, ulong op, Delta delta, bool isNeeded, List<ReplicaEffect> effects)
    {
        _past.Clear();
        var whole = TryPast(delta, Watermarks.KnownTo(peer), _past, JoinsFor(peer), LimitFor(isNeeded));
        _past.Add(delta.ToRecord());
        SendPast(peer, op, whole, effects);
    }

    /// <summary>
    /// Does the same for a write without a delta, which found the requested state: sends that state. Otherwise only this node's disk would
    /// guarantee an acknowledged write.
    /// </summary>
    public void ReplicateTo(NodeName peer, ulong op, Key key, bool isNeeded, List<ReplicaEffect> effects)
    {
        _past.Clear();
        SendPast(peer, op, Replica.TryPast(key, Watermarks.KnownTo(peer), _past, JoinsFor(peer), LimitFor(isNeeded)), effects);
    }

    /// <summary>The batch is on disk.</summary>
    public void Durable(Batch batch, List<ReplicaEffect> effects)
    {
        Replica.Commit(batch);
        if (IsPrimary && Watermarks.OtherPrimaries.Count == 0) Replica.Trim(Replica.Clock);
        if (batch.IsAlone) Watermarks.Resolve(Replica.Resolve);
        _inFlight = null;
        var released = 0;
        while (released < _waiting.Count && _waiting[released].Batch <= batch.Number) released += ReleaseFrom(released, effects);
        _waiting.RemoveRange(0, released);
        Persist(effects);
    }

    /// <summary>Nothing that was pending is on disk, for certain. Peers that wait for it get no answer and will ask again.</summary>
    public void Lost(List<ReplicaEffect> effects)
    {
        Replica.Abort();
        _waiting.Clear();
        _alone.Clear();
        _deferred.Clear();
        _inFlight = null;
        if (_identity is not null) _alone.Enqueue(_ => StageIdentity());
        Persist(effects);
    }

    /// <summary>From now on changes are named with this id.</summary>
    public void AssumeIdentity(ReplicaId id, List<ReplicaEffect> effects)
    {
        _identity = id;
        _alone.Enqueue(_ => StageIdentity());
        Persist(effects);
    }

    /// <summary>True if this replica may coordinate removes, because it has received everything that existed.</summary>
    protected internal virtual bool MayRemove => IsPrimary && HasSynced;

    /// <summary>Collects the earlier writes that must travel with a delta: rule 8 (past travels along).</summary>
    protected internal virtual bool TryPast(Delta delta, DotSet known, List<Record> past, bool joins, PastLimit? limit) =>
        Replica.TryPast(delta, known, past, joins, limit);

    /// <summary>True if a peer accepts several writes to one key as one record.</summary>
    protected internal virtual bool JoinsFor(NodeName peer) => _options.JoinsDeltas && !PeersWithoutJoins.Contains(peer);

    private PastLimit? LimitFor(bool isNeeded) => isNeeded ? null : _options.PastMax;

    private void SendPast(NodeName peer, ulong op, bool isWhole, List<ReplicaEffect> effects) =>
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Replicate(op, _past.ToArray(), isWhole)));

    private bool StageIdentity()
    {
        if (_identity is not { } id || id == Replica.Self) return false;
        Replica.StageIdentity(id);
        return true;
    }

    /// <summary>Stages a record that needs a batch of its own as soon as nothing else is pending. Other inputs wait meanwhile.</summary>
    /// <returns>False if too many inputs are waiting already.</returns>
    private bool StageAlone(Func<List<ReplicaEffect>, bool> stage, List<ReplicaEffect> effects)
    {
        var hasRoom = _alone.Count < _options.DeferredMax;
        if (hasRoom) _alone.Enqueue(stage);
        else Overflowed++;
        Persist(effects);
        return hasRoom;
    }

    private bool MustDefer => !_draining && (_alone.Count > 0 || _deferred.Count > 0 || _inFlight is { IsAlone: true });

    // In methods of their own, so that inputs that need not wait allocate no closure.
    private Action<List<ReplicaEffect>> Later(NodeName from, PeerMessage message) => effects => Receive(from, message, effects);

    private Action<List<ReplicaEffect>> Later(ulong op, DataType type, Key key, Operation operation, WriteContext context) => effects => Write(op, type, key, operation, context, effects);

    private bool Defers(NodeName from, PeerMessage message) => MustDefer && Defers(Later(from, message));

    private bool Defers(Action<List<ReplicaEffect>> input)
    {
        if (MustDefer) TryDefer(input);
        return MustDefer;
    }

    /// <summary>False if the input is dropped, because too many are waiting.</summary>
    private bool TryDefer(Action<List<ReplicaEffect>> input)
    {
        var hasRoom = _deferred.Count < _options.DeferredMax;
        if (hasRoom) _deferred.Enqueue(input);
        else Overflowed++;
        return hasRoom;
    }

    /// <summary>Starts the next batch if none is being written. Otherwise writes gather for the next one.</summary>
    private void Persist(List<ReplicaEffect> effects)
    {
        if (_staging) return;
        _staging = true;
        while (_inFlight is null)
        {
            if (!Replica.HasPending && _alone.TryDequeue(out var stage))
            {
                stage(effects);
            }
            else if (_alone.Count == 0 && _deferred.TryDequeue(out var input))
            {
                _draining = true;
                input(effects);
                _draining = false;
                continue;
            }

            var batch = Replica.Seal();
            if (!batch.IsEmpty) effects.Add(new ReplicaEffect.Persist(_inFlight = batch));
            else if (_alone.Count == 0 && _deferred.Count == 0) break;
        }

        _staging = false;
    }

    private void WhenDurable(Waiting waiting, List<ReplicaEffect> effects)
    {
        var batch = Replica.LastPending;
        if (batch is null) Release(waiting, effects);
        else _waiting.Add(waiting with { Batch = batch.Value });
    }

    /// <summary>Releases an answer, together with the acknowledgements to the same peer that follow it. Returns how many.</summary>
    private int ReleaseFrom(int index, List<ReplicaEffect> effects)
    {
        var (first, count) = (_waiting[index], 0);
        while (index + count < _waiting.Count && _waiting[index + count] is { Kind: WaitingKind.Replicated, Flag: true } next && next.Peer == first.Peer && next.Batch == first.Batch) count++;
        if (count < 2 || !JoinsAcksFor(first.Peer))
        {
            Release(first, effects);
            return 1;
        }

        var ops = new ulong[count];
        for (var i = 0; i < count; i++) ops[i] = _waiting[index + i].Op;
        effects.Add(new ReplicaEffect.Send(first.Peer, new PeerMessage.ReplicatedAll(ops, Stamp)));
        return count;
    }

    private void Release(in Waiting waiting, List<ReplicaEffect> effects)
    {
        switch (waiting.Kind)
        {
            case WaitingKind.Committed:
                effects.Add(new ReplicaEffect.Committed(waiting.Op, waiting.Delta, waiting.Replies));
                break;
            case WaitingKind.Replicated:
                effects.Add(new ReplicaEffect.Send(waiting.Peer, new PeerMessage.Replicated(waiting.Op, waiting.Flag, Stamp)));
                break;
            case WaitingKind.SyncPart:
                SyncPartIsDurable(waiting, effects);
                break;
            case WaitingKind.Stamp:
                effects.Add(new ReplicaEffect.Send(waiting.Peer, new PeerMessage.StampReply(waiting.Op, Stamp, Replica.HashTree.Root, waiting.RefusedUpTo)));
                break;
            case WaitingKind.TransferPart:
                AskForTransfer(waiting.Peer, effects);
                break;
            case WaitingKind.Repaired:
                effects.Add(new ReplicaEffect.Repaired(waiting.Op, RepairResult.Staged));
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"No handler for {waiting.Kind}.");
        }
    }

    private static OperationError Overloaded(DataType type) => new(
        OperationProblem.NeedsState, "The replica's queue is full. Try again later.", type);

    private static OperationError Expired(DataType type) => new(
        OperationProblem.Expired, "The time in which the write may be repeated is over.", type);

    private enum WaitingKind
    {
        Committed,
        Replicated,
        SyncPart,
        TransferPart,
        Stamp,
        Repaired,
    }

    /// <summary>An answer that is sent once a batch is durable.</summary>
    private readonly record struct Waiting(WaitingKind Kind, ulong Op, NodeName Peer, Delta? Delta, bool Flag)
    {
        public long Batch { get; init; }

        public IReadOnlyList<RedisReply>? Replies { get; init; }

        /// <summary>For a part of a sync: the sender's state.</summary>
        public Stamp? Stamp { get; init; }

        /// <summary>For a part of a sync: the request that it answers.</summary>
        public RequestNumber Ask { get; init; }

        /// <summary>For a stamp: <see cref="FinishedUpTo"/> when it was requested.</summary>
        public long RefusedUpTo { get; init; }
    }
}
