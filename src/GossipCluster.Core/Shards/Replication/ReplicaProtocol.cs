using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>One replica and its peers. Pure: (state, input) -> effects.</summary>
/// <remarks>
/// This class stages and replicates the changes of single keys, and passes every other input to one of its parts. The shard carries out the effects in
/// order and reports when a batch is durable. It also chooses when to sync and with which peer: every conversation may start at any time, break off at
/// any point and start again.
/// </remarks>
public sealed class ReplicaProtocol
{
    private const int TrimEntriesMin = 32;

    private readonly ReplicationOptions _options;
    private readonly ReplicaRules _rules;
    private readonly List<Record> _past = [];

    // The deferred messages of syncs and transfers: the newest of each kind from each peer.
    private readonly Dictionary<(NodeName From, Type Kind), PeerMessage> _newest = [];
    private int _trimAt = TrimEntriesMin;

    /// <summary>Creates the protocol of a replica. It has no role until <see cref="ChangeRing"/> is called.</summary>
    /// <param name="self">This node.</param>
    /// <param name="replica">The recovered replica, without pending changes.</param>
    /// <param name="random">Returns random numbers that identify transfers.</param>
    /// <param name="options">Limits.</param>
    public ReplicaProtocol(NodeName self, Replica replica, Func<ulong> random, ReplicationOptions? options = null)
        : this(self, replica, random, options ?? ReplicationOptions.Default, ReplicaRules.Default)
    {
    }

    internal ReplicaProtocol(NodeName self, Replica replica, Func<ulong> random, ReplicationOptions options, ReplicaRules rules)
    {
        (Replica, _options, _rules) = (replica, options, rules);
        Role = new ReplicaRole(self, rules);
        Commit = new GroupCommit(replica, Role, options);
        Ids = new ReplicaIds(replica, Role, Commit, rules);
        Settling = new Settling(replica, Role, Commit, rules, random);
        Sync = new PairwiseSync(replica, Role, Commit, options, incarnation: random());
        Transfers = new FullTransfers(replica, Role, Commit, Sync, options, rules, random);
        Fallback = new FallbackData(replica, Role, Commit, Sync);
    }

    /// <summary>The replica's data. Only this object changes it.</summary>
    public Replica Replica { get; }

    /// <inheritdoc cref="ReplicaRole.Watermarks"/>
    public Watermarks Watermarks => Role.Watermarks;

    /// <inheritdoc cref="ReplicaRole.IsPrimary"/>
    public bool IsPrimary => Role.IsPrimary;

    /// <summary>
    /// Peers that do not know <see cref="JoinedDelta"/> and get separate deltas. If the set is wrong for a moment, the peer refuses the
    /// record and requests it again.
    /// </summary>
    public IReadOnlySet<NodeName> PeersWithoutJoins { get; set; } = new HashSet<NodeName>();

    // The parts. Each uses only those before it.
    internal ReplicaRole Role { get; }

    internal GroupCommit Commit { get; }

    internal ReplicaIds Ids { get; }

    internal Settling Settling { get; }

    internal PairwiseSync Sync { get; }

    internal FullTransfers Transfers { get; }

    internal FallbackData Fallback { get; }

    /// <summary>This node sees a new ring.</summary>
    /// <param name="ringVersion">Its version.</param>
    /// <param name="primaries">The partition's primaries in that ring.</param>
    /// <param name="members">All members of that ring.</param>
    public void ChangeRing(long ringVersion, IReadOnlyList<NodeName> primaries, IReadOnlyList<NodeName> members)
    {
        if (ringVersion == Watermarks.RingVersion) return;
        var startsAgain = Role.ChangeRing(ringVersion, primaries, members, Sync.RequestsSoFar);
        Settling.CancelRound();
        Transfers.EndToAllBut(startsAgain ? [] : Role.OtherMembers);
    }

    /// <summary>
    /// Stages a local write. Answered by <see cref="ReplicaEffect.Refused"/> or, once durable, by <see cref="ReplicaEffect.Committed"/>.
    /// </summary>
    /// <remarks>A write that has to wait is dropped without an answer if <paramref name="isWanted"/> returns false for it when its turn comes.</remarks>
    public void Write(ulong op, DataType type, Key key, Operation operation, WriteContext context, List<ReplicaEffect> effects, Func<ulong, bool>? isWanted = null)
    {
        if (Commit.MustDefer)
        {
            if (!Commit.TryDefer(Later(op, type, key, operation, context, isWanted))) Refuse(op, type, OperationProblem.NeedsState, "The replica's queue is full. Try again later.", effects);
            return;
        }

        if (context.Id is { } id && Settling.IsExpired(id))
        {
            Refuse(op, type, OperationProblem.Expired, "The time in which the write may be repeated is over.", effects);
            return;
        }

        var staging = Replica.Stage(type, key, operation, context with { MayRemove = context.MayRemove && _rules.MayRemove(Role) }, Commit.StartSlices());
        Commit.Then(staging, (Commit, op), Report, effects);
        Commit.Persist(effects);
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
        var whole = _rules.TryPast(Replica, delta, Watermarks.KnownTo(peer), _past, JoinsFor(peer), LimitFor(isNeeded));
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

    /// <summary>Read repair: sends one key's state to a peer whose clock a reader has reported.</summary>
    public void RepairPeer(NodeName peer, Key key, DotSet peerClock, List<ReplicaEffect> effects)
    {
        // The whole state of a large key would hold up both shards. A sync usually needs only a few deltas. A fallback leaves it to its handoff.
        var isLarge = Replica.IsLarge(key);
        if (isLarge && IsPrimary) Sync.Offer(peer, effects);
        if (!isLarge && _rules.RepairOf(Replica, key, peerClock) is { } state) effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Repair(state)));
    }

    /// <summary>
    /// Applies a repair that an audit on this node or another one decided. Answered by <see cref="ReplicaEffect.Repaired"/>, unless the
    /// disk refuses the write.
    /// </summary>
    /// <param name="op">The caller's number for the repair.</param>
    /// <param name="repair">From <see cref="Data.Replicas.Replica.RepairOf(Key, IReadOnlyList{Record}, Slicing.Slicer)"/>.</param>
    /// <param name="expected">The key's state hash when it was compared.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Repair(ulong op, Record repair, UInt128 expected, List<ReplicaEffect> effects)
    {
        if (Commit.MustDefer)
        {
            if (!Commit.TryDefer(later => Repair(op, repair, expected, later))) effects.Add(new ReplicaEffect.Repaired(op, RepairResult.Changed));
            return;
        }

        Commit.Then(Replica.StageRepair(repair, expected, Commit.StartSlices()), ReportRepair, effects);
        Commit.Persist(effects);

        void ReportRepair(RepairResult result, List<ReplicaEffect> staged)
        {
            if (result == RepairResult.Staged) Commit.WhenDurable(later => later.Add(new ReplicaEffect.Repaired(op, result)), staged);
            else staged.Add(new ReplicaEffect.Repaired(op, result));
        }
    }

    /// <summary>For tests: writes a key to disk as it is in memory, including damage.</summary>
    public void WriteAsIs(Key key, List<ReplicaEffect> effects)
    {
        if (Commit.Defers(later => WriteAsIs(key, later))) return;
        DamageInjector.StageAsIs(Replica, key);
        Commit.Persist(effects);
    }

    /// <summary>The batch is on disk.</summary>
    public void Durable(Batch batch, List<ReplicaEffect> effects)
    {
        Replica.Commit(batch);
        if (IsPrimary && Watermarks.OtherPrimaries.Count == 0) Replica.Trim(Replica.Clock);
        if (batch.IsAlone) Watermarks.Resolve(Replica.Resolve);
        Commit.Committed(batch, effects);
    }

    /// <summary>Nothing that was pending is on disk, for certain. Peers that wait for it get no answer and will ask again.</summary>
    public void Lost(List<ReplicaEffect> effects)
    {
        Commit.Abort();
        _newest.Clear();
        Ids.StageIdentity(effects);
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

    /// <summary>Handles a message of the replica of the same partition on another node.</summary>
    public void Receive(NodeName from, PeerMessage message, List<ReplicaEffect> effects)
    {
        switch (message)
        {
            case PeerMessage.Replicate replicate:
                if (!Ids.TryLearn(replicate.Records, effects) || Defers(from, message)) return;
                Commit.Then(Commit.StageFromPeer(replicate.Records, replicate.IsWhole), (Commit, from, replicate), Acknowledge, effects);
                break;
            case PeerMessage.Replicated replicated:
                NoteStamp(from, replicated.Stamp, effects);
                effects.Add(new ReplicaEffect.Acknowledged(replicated.Op, from, replicated.Counts, replicated.Stamp));
                break;
            case PeerMessage.ReplicatedAll all:
                NoteStamp(from, all.Stamp, effects);
                foreach (var op in all.Ops) effects.Add(new ReplicaEffect.Acknowledged(op, from, true, all.Stamp));
                break;
            case PeerMessage.Repair repair:
                // A repair is never applied to a fallback: it would receive data that nobody hands off for it.
                if (!Role.AcceptsData || Defers(from, message)) return;
                Commit.Finish(Commit.StageFromPeer([repair.KeyState]), effects);
                break;
            case PeerMessage.Offer offer:
                NoteStamp(from, offer.Stamp, effects);
                if (Role.AcceptsData) Sync.Receive(from, offer, effects);
                break;
            case PeerMessage.SyncRequest request:
                if (DefersNewest(from, message)) return;
                NoteStamp(from, request.Stamp, effects);
                Sync.Answer(from, request, JoinsFor(from), effects);
                break;
            case PeerMessage.SyncPart part:
                NoteStamp(from, part.Stamp, effects);
                if (!Sync.Accepts(part)) return;

                // The peer no longer needs a full transfer to bring this replica up to date.
                Transfers.EndFrom(from);
                if (!Ids.TryLearn(part.Records, effects) || DefersNewest(from, message)) return;
                Sync.Receive(from, part, effects);
                break;
            case PeerMessage.Know know:
                NoteStamp(from, know.Stamp, effects);
                break;
            case PeerMessage.TransferNeeded needed:
                NoteStamp(from, needed.Stamp, effects);
                Transfers.StartFrom(from, effects);
                break;
            case PeerMessage.TransferRequest request:
                if (!DefersNewest(from, message)) Transfers.Answer(from, request, effects);
                break;
            case PeerMessage.TransferPart part:
                if (Transfers.AcceptsFrom(from) && !DefersNewest(from, message)) Transfers.Receive(from, part, effects);
                break;
            case PeerMessage.IdCompactions compactions:
                Ids.TryLearn(compactions.Records, effects);
                break;
            case PeerMessage.StampRequest request:
                if (Defers(from, message)) return;
                Settling.Answer(from, request, effects);
                break;
            case PeerMessage.StampReply reply:
                NoteStamp(from, reply.Stamp, effects);
                Ids.NoteReport(from, reply.Stamp);
                Settling.Receive(from, reply);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"No handler for {message.GetType().Name}.");
        }

        Commit.Persist(effects);
    }

    private static void Report((GroupCommit Commit, ulong Op) write, StageResult result, List<ReplicaEffect> effects)
    {
        if (result.Error is { } error) effects.Add(new ReplicaEffect.Refused(write.Op, error, result.Missing));
        else write.Commit.ReportWhenDurable(write.Op, result.Delta, result.Replies, effects);
    }

    private static void Acknowledge((GroupCommit Commit, NodeName From, PeerMessage.Replicate Message) copy, (bool IsNew, bool IsAccepted) staged, List<ReplicaEffect> effects) =>
        copy.Commit.AcknowledgeWhenDurable(copy.From, copy.Message.Op, counts: copy.Message.IsWhole && staged.IsAccepted, effects);

    private static void Refuse(ulong op, DataType type, OperationProblem problem, string sentence, List<ReplicaEffect> effects) =>
        effects.Add(new ReplicaEffect.Refused(op, new OperationError(problem, sentence, type), null));

    /// <summary>Uses the clock that a peer reported to trim the log or to empty a fallback.</summary>
    private void NoteStamp(NodeName from, Stamp stamp, List<ReplicaEffect> effects)
    {
        Transfers.NoteClock(from, stamp.Clock);
        Role.NoteStamp(from, stamp);
        if (!_rules.Learn(Watermarks, Replica, from, stamp)) return;
        if (!IsPrimary) Fallback.TryEmpty(effects);
        else if (Replica.LogEntryCount >= _trimAt) TrimLog();
    }

    private bool JoinsFor(NodeName peer) => _rules.JoinsFor(peer, _options.JoinsDeltas && !PeersWithoutJoins.Contains(peer));

    private PastLimit? LimitFor(bool isNeeded) => isNeeded ? null : _options.PastMax;

    private void SendPast(NodeName peer, ulong op, bool isWhole, List<ReplicaEffect> effects) =>
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Replicate(op, _past.ToArray(), isWhole)));

    private bool Defers(NodeName from, PeerMessage message) => Commit.MustDefer && Commit.Defers(Later(from, message));

    /// <summary>
    /// Defers a message in place of an earlier one of its kind. Requests are repeated while this replica is busy. If it handled each repetition of a large
    /// key, it would fall further and further behind.
    /// </summary>
    private bool DefersNewest(NodeName from, PeerMessage message)
    {
        if (!Commit.MustDefer) return false;
        var kind = (from, message.GetType());
        if (_newest.ContainsKey(kind) || Commit.TryDefer(LaterNewest(kind))) _newest[kind] = message;
        return true;
    }

    // In methods of their own, so that inputs that need not wait allocate no closure.
    private Action<List<ReplicaEffect>> Later(NodeName from, PeerMessage message) => effects =>
    {
        // The room for hints may have run out while the copy was waiting.
        if (message is not PeerMessage.Replicate || !Fallback.IsFull()) Receive(from, message, effects);
    };

    private Action<List<ReplicaEffect>> LaterNewest((NodeName From, Type) kind) => effects =>
    {
        if (_newest.Remove(kind, out var message)) Receive(kind.From, message, effects);
    };

    private Action<List<ReplicaEffect>> Later(ulong op, DataType type, Key key, Operation operation, WriteContext context, Func<ulong, bool>? isWanted) => effects =>
    {
        if (isWanted?.Invoke(op) == false) return;
        if (Fallback.IsFull()) Refuse(op, type, OperationProblem.NeedsState, "There is no room for more hints.", effects);
        else Write(op, type, key, operation, context, effects);
    };
}
