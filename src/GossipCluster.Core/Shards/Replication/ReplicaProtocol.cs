using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>One replica and its peers. Pure: (state, input) -> effects.</summary>
/// <remarks>
/// This class stages and replicates the changes of single keys, and passes every other input to one of its parts. The shard reports when
/// a batch is durable. It also chooses when to sync and with which peer: every conversation may start at any time, break off at any point
/// and start again.
/// </remarks>
internal sealed class ReplicaProtocol
{
    public const string ExpiredId = "The time in which the write may be repeated is over.";

    private const int TrimEntriesMin = 32;

    private readonly IReplicaHost _host;
    private readonly ReplicationOptions _options;
    private readonly ReplicaRules _rules;
    private readonly Func<ulong> _random;
    private readonly List<Record> _past = [];

    // The deferred messages of syncs and transfers: the newest of each kind from each peer.
    private readonly Dictionary<(NodeName From, Type Kind), PeerMessage> _newest = [];
    private int _trimAt = TrimEntriesMin;
    private int _recordsUnreported;

    /// <summary>Takes a recovered replica without pending changes. It has no role until <see cref="ChangeRing"/> is called.</summary>
    public ReplicaProtocol(
        NodeName self, Replica replica, IReplicaHost host, Func<ulong> random, ReplicationOptions options, ReplicaRules rules)
    {
        (Replica, _host, _options, _rules, _random) = (replica, host, options, rules, random);
        Role = new ReplicaRole(self, replica, rules);
        Commit = new GroupCommit(replica, Role, host, options);
        Ids = new ReplicaIds(replica, Role, Commit, host, rules);
        Settling = new Settling(replica, Role, Commit, host, rules, random);
        Sync = new PairwiseSync(replica, Role, Commit, host, options, incarnation: random());
        Transfers = new FullTransfers(replica, Role, Commit, Sync, host, options, rules, random);
        Fallback = new FallbackData(replica, Role, Commit, Sync, rules);
    }

    /// <summary>The replica's data. Only this object changes it.</summary>
    public Replica Replica { get; }

    /// <inheritdoc cref="ReplicaRole.Watermarks"/>
    public Watermarks Watermarks => Role.Watermarks;

    /// <inheritdoc cref="ReplicaRole.IsPrimary"/>
    public bool IsPrimary => Role.IsPrimary;

    // The parts. Each uses only those before it.
    public ReplicaRole Role { get; }

    public GroupCommit Commit { get; }

    public ReplicaIds Ids { get; }

    public Settling Settling { get; }

    public PairwiseSync Sync { get; }

    public FullTransfers Transfers { get; }

    public FallbackData Fallback { get; }

    /// <summary>This node sees a new ring.</summary>
    /// <param name="ringVersion">Its version.</param>
    /// <param name="primaries">The partition's primaries in that ring.</param>
    /// <param name="otherMembers">All members of that ring except this node.</param>
    /// <param name="region">The members in this node's region; null if the ring has no regions.</param>
    public void ChangeRing(
        long ringVersion, IReadOnlyList<NodeName> primaries, IReadOnlyList<NodeName> otherMembers, IReadOnlyList<NodeName>? region = null)
    {
        if (ringVersion == Watermarks.RingVersion) return;
        var startsAgain = Role.ChangeRing(ringVersion, primaries, otherMembers, region ?? otherMembers, Sync.RequestsSoFar);
        Settling.CancelRound();
        Transfers.EndToAllBut(startsAgain ? [] : Role.OtherMembers);
    }

    /// <summary>
    /// Stages a local write. Answered by <see cref="ReplicaEffect.Refused"/> or, once durable, by <see cref="ReplicaEffect.Committed"/>.
    /// </summary>
    /// <remarks>A write that has to wait is dropped without an answer if <paramref name="isWanted"/> returns false for it when its turn comes.</remarks>
    public void Write(ulong op, DataType type, Key key, Operation operation, in WriteContext context, Func<ulong, bool>? isWanted = null)
    {
        if (Commit.MustDefer) Defer(op, type, WriteLater(op, type, key, operation, context, isWanted));
        else if (context.Id is { } id && Settling.IsExpired(id))
            Refuse(op, type, OperationProblem.Expired, ExpiredId);
        else Commit.Then(Replica.Stage(type, key, operation, InRole(context), Commit.StartSlices(op)), (this, op), Report);
    }

    public static OperationError LacksQuorum(DataType type) =>
        new(OperationProblem.ContextNotSeen, "This replica lacks changes that a read quorum has.", type);

    /// <summary>Answers like <see cref="Write"/> once the changes of a clock are durable, or refuses if they have not arrived.</summary>
    public void AwaitDurable(ulong op, DataType type, DotSet clock)
    {
        if (Commit.MustDefer) Defer(op, type, AwaitLater(op, type, clock));
        else if (Replica.Pending.Clock.Dominates(Replica.Resolve(clock))) Commit.ReportWhenDurable(op, null, null);
        else _host.Report(new ReplicaEffect.Refused(op, LacksQuorum(type)));
    }

    /// <summary>Runs a procedure that changes nothing on the durable state.</summary>
    public Sliced<StageResult> Read(Key key, Procedure procedure, in WriteContext context, Slicer slicer) =>
        Replica.RunReads(key, procedure, InRole(context), slicer);

    /// <summary>Sends a durable write to a peer, with the earlier writes to its key that the peer may lack.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="op">The number of the write.</param>
    /// <param name="key">The key.</param>
    /// <param name="delta">Null if the write found the requested state. That state is sent then, so that it is on enough disks.</param>
    /// <param name="isNeeded">True if the peer's first answer was no acknowledgement. Then there is no limit to what is sent.</param>
    public void ReplicateTo(NodeName peer, ulong op, Key key, Delta? delta, bool isNeeded = false)
    {
        var isWhole = TryPast(peer, key, delta, isNeeded ? null : _options.PastMax, _past);
        if (delta is not null) _past.Add(delta.ToRecord());
        _host.Send(peer, new PeerMessage.Replicate(op, _past.ToArray(), isWhole));
        _past.Clear();
    }

    /// <summary>Adds the earlier writes to a key that a peer may lack. False if they may be incomplete: rule 8 (causal order).</summary>
    public bool TryPast(NodeName peer, Key key, Delta? delta, PastLimit? limit, List<Record> past) => delta is null
        ? _rules.TryPast(Replica, key, Watermarks.KnownTo(peer), past, limit)
        : _rules.TryPast(Replica, delta, Watermarks.KnownTo(peer), past, limit);

    /// <summary>The changes that are also on another disk: those that other nodes have reported, or else have written.</summary>
    /// <remarks>The result is valid only for changes whose deltas the log cannot send.</remarks>
    public DotSet OnOtherDisks()
    {
        var written = Replica.Clock.Except(_rules.MayBeEarlyCopies(Replica.Log));
        foreach (var id in Replica.Clock.Replicas)
        {
            // A report shows whether the writer has lost its changes.
            if (Watermarks.HasReportOf(id.Node) || _rules.MayBeOnlyHere(isOwn: id.Node == Role.Self)) written = written.Without(id);
        }

        return written.Union(Watermarks.KnownToAny());
    }

    /// <summary>Read repair: sends one key's state to a peer whose clock a reader has reported.</summary>
    public void RepairPeer(NodeName peer, Key key, DotSet peerClock)
    {
        // The whole state of a large key would hold up both shards. A sync usually needs only a few deltas. A fallback leaves it to its handoff.
        var isLarge = Replica.IsLarge(key) || !Replica.Durable.IsReady(key);
        if (isLarge && IsPrimary) Sync.Offer(peer);
        if (!isLarge && _rules.RepairOf(Replica, key, peerClock) is { } state) _host.Send(peer, new PeerMessage.Repair(state));
    }

    /// <summary>
    /// Applies a repair that an audit on this node or another one decided. Answered by <see cref="ReplicaEffect.Repaired"/>, unless the
    /// disk refuses the write.
    /// </summary>
    /// <param name="op">The caller's number for the repair.</param>
    /// <param name="repair">From <see cref="Data.Replicas.AuditRepairs.Of"/>.</param>
    /// <param name="expected">The key's state hash when it was compared.</param>
    public void Repair(ulong op, Record repair, UInt128 expected)
    {
        if (Commit.MustDefer)
        {
            if (!Commit.TryDefer(() => Repair(op, repair, expected))) _host.Report(new ReplicaEffect.Repaired(op, RepairResult.Changed));
            return;
        }

        Commit.Then(Replica.Repairs.Stage(repair, expected, Commit.StartSlices()), ReportRepair);

        void ReportRepair(RepairResult result)
        {
            if (result == RepairResult.Staged) Commit.WhenDurable(() => _host.Report(new ReplicaEffect.Repaired(op, result)));
            else _host.Report(new ReplicaEffect.Repaired(op, result));
        }
    }

    /// <summary>The batch is on disk.</summary>
    public void Durable(Batch batch)
    {
        Replica.Commit(batch);
        if (IsPrimary && Watermarks.OtherPrimaries.Count == 0) Replica.Trim(Replica.Clock);
        if (batch.IsAlone) Watermarks.Resolve(Replica.Resolve);
        Commit.Committed(batch);

        // Only a coordinator gets acknowledgements. Without this report, the other primaries would keep a busy log until their next sync.
        if (!IsPrimary || (_recordsUnreported += batch.RecordCount) < TrimEntriesMin) return;
        _recordsUnreported = 0;
        foreach (var peer in Watermarks.OtherPrimaries) _host.Send(peer, new PeerMessage.Know(Commit.Stamp));
    }

    /// <summary>Nothing that was pending is on disk, for certain. Peers that wait for it get no answer and will ask again.</summary>
    public void Lost()
    {
        var hasSentDots = Commit.HasSentEarly;
        var unanswered = _newest.Where(waiting => waiting.Value is PeerMessage.SyncRequest or PeerMessage.TransferRequest).ToList();
        Commit.Abort();
        _newest.Clear();

        // After a start on a full disk, the new id is never written. Peers can fetch this node's writes only between two attempts.
        foreach (var ((from, _), request) in unanswered) Receive(from, request);
        if (_rules.RetiresId(hasSentDots)) Ids.Assume(new ReplicaId(Role.Self, _random()));
        else Ids.StageIdentity();
    }

    /// <summary>Removes from the log what every other primary is known to have.</summary>
    /// <remarks>
    /// Every acknowledgement permits some of this, but comparing the clocks costs more than the acknowledgement. So it is done when the log has
    /// doubled, and at the shard's regular checks.
    /// </remarks>
    public void TrimLog()
    {
        if (!Replica.Log.Unconfirmed.IsEmpty) Replica.Log.Unconfirmed.Remove(Replica.Resolve(Watermarks.KnownToAny()));
        if (!IsPrimary) return;
        Replica.Trim(Watermarks.KnownToAll() ?? Replica.Clock);
        _trimAt = Math.Max(TrimEntriesMin, 2 * Replica.Log.EntryCount);
    }

    /// <summary>Handles a message of the replica of the same partition on another node.</summary>
    public void Receive(NodeName from, PeerMessage message)
    {
        switch (message)
        {
            case PeerMessage.Copies copies:
                if (!Ids.TryLearn(copies.Records) || Defers(from, message)) return;
                Commit.Then(Commit.StageFromPeer(copies.Records, copies.IsWhole), (Commit, from, copies), Acknowledge);
                break;
            case PeerMessage.Relay relay:
                if (!Role.AcceptsData || !Ids.TryLearn(relay.Records) || Defers(from, message)) return;
                if (relay.ToGateway) foreach (var peer in Role.LocalPrimaries) _host.Send(peer, relay with { ToGateway = false });
                Commit.Finish(Commit.StageFromPeer(relay.Records, hasPast: false));
                break;
            case PeerMessage.Replicated replicated:
                NoteStamp(from, replicated.Stamp);
                _host.Report(new ReplicaEffect.Acknowledged([replicated.Op], from, replicated.Counts, replicated.Stamp));
                break;
            case PeerMessage.ReplicatedAll all:
                NoteStamp(from, all.Stamp);
                _host.Report(new ReplicaEffect.Acknowledged(all.Ops, from, true, all.Stamp));
                break;
            case PeerMessage.Repair repair:
                // A fallback takes only a lost row, which its handoff needs. It would otherwise get data that nobody hands off for it.
                if ((!Role.AcceptsData && !Replica.LostRows.HasAny) || Defers(from, message)) return;
                if (Replica.LostRows.RepairFrom(repair.KeyState) is { } own) Commit.Finish(Replica.Stage(own, Commit.StartSlices()));
                else if (Role.AcceptsData) Commit.Finish(Commit.StageFromPeer([repair.KeyState]));
                break;
            case PeerMessage.RowRequest request:
                Replica.Durable.WhenReady(request.Key, isReady => ReplaceRow(from, request, isReady));
                break;
            case PeerMessage.Offer offer:
                NoteStamp(from, offer.Stamp);
                if (Role.AcceptsData) Sync.Receive(from, offer);
                break;
            case PeerMessage.Hurry hurry:
                NoteStamp(from, hurry.Stamp);
                if (IsPrimary && !Replica.HasAll(hurry.Stamp.Clock)) _host.Report(new ReplicaEffect.SyncAwaited(from));
                break;
            case PeerMessage.SyncRequest request:
                if (DefersNewest(from, message)) return;
                NoteStamp(from, request.Stamp);
                Sync.Answer(from, request);
                break;
            case PeerMessage.SyncPart part:
                NoteStamp(from, part.Stamp);
                if (!Sync.Accepts(part)) return;

                // The peer no longer needs a full transfer to bring this replica up to date.
                Transfers.EndFrom(from);
                if (!Ids.TryLearn(part.Records) || DefersNewest(from, message)) return;
                Sync.Receive(from, part);
                break;
            case PeerMessage.Know know:
                NoteStamp(from, know.Stamp);
                break;
            case PeerMessage.TransferNeeded needed:
                NoteStamp(from, needed.Stamp);
                Transfers.Receive(from, needed);
                break;
            case PeerMessage.TransferRequest request:
                if (!DefersNewest(from, message)) Transfers.Answer(from, request);
                break;
            case PeerMessage.TransferPart part:
                if (Transfers.AcceptsFrom(from) && !DefersNewest(from, message)) Transfers.Receive(from, part);
                break;
            case PeerMessage.IdCompactions compactions:
                Ids.TryLearn(compactions.Records);
                break;
            case PeerMessage.StampRequest request:
                if (Replica.Options.ColdRules.ReportsInOrder && Defers(from, message)) return;
                Settling.Answer(from, request);
                break;
            case PeerMessage.StampReply reply:
                NoteStamp(from, reply.Stamp);
                Ids.NoteReport(from, reply.Stamp);
                Settling.Receive(from, reply);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"No handler for {message.GetType().Name}.");
        }
    }

    private static void Report((ReplicaProtocol Protocol, ulong Op) write, StageResult result)
    {
        if (result.Error is { } error) write.Protocol._host.Report(new ReplicaEffect.Refused(write.Op, error));
        else write.Protocol.Commit.ReportWhenDurable(write.Op, result.Delta, result.Result, result.IsIdDropped);
    }

    private static void Acknowledge((GroupCommit Commit, NodeName From, PeerMessage.Copies Message) copy, (bool, bool IsAccepted) staged) =>
        copy.Commit.AcknowledgeWhenDurable(copy.From, copy.Message, counts: copy.Message.IsWhole && staged.IsAccepted);

    private void ReplaceRow(NodeName peer, PeerMessage.RowRequest request, bool isReady)
    {
        var canSend = isReady && !Replica.Options.Limits.IsHuge(Replica.Durable.InMemory(request.Key));
        if (canSend && Replica.ReplacementOf(request.Key, request.Clock) is { } state) _host.Send(peer, new PeerMessage.Repair(state));
    }

    private WriteContext InRole(in WriteContext context) =>
        context with { MayRemove = context.MayRemove && _rules.MayRemove(Role), BreakCover = _rules.BreakCover };

    private void Defer(ulong op, DataType type, Action later)
    {
        if (!Commit.TryDefer(later)) Refuse(op, type, OperationProblem.NeedsState, "The replica's queue is full. Try again later.");
    }

    private void Refuse(ulong op, DataType type, OperationProblem problem, string sentence) =>
        _host.Report(new ReplicaEffect.Refused(op, new OperationError(problem, sentence, type)));

    /// <summary>Uses the clock that a peer reported to trim the log or to empty a fallback.</summary>
    private void NoteStamp(NodeName from, Stamp stamp)
    {
        Transfers.NoteClock(from, stamp.Clock);
        Role.NoteStamp(from, stamp);

        // A former primary can sync with itself while it still votes. Its own disk is no second one: rule 8 (causal order).
        if (from != Role.Self) Watermarks.NoteHolder(from, stamp);
        if (!_rules.Learn(Watermarks, Replica, from, stamp)) return;
        if (!IsPrimary) Fallback.TryEmpty();
        else if (Replica.Log.EntryCount >= _trimAt) TrimLog();
    }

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
    private Action Later(NodeName from, PeerMessage message) => () =>
    {
        // The room for hints may have run out while the copy was waiting.
        if (message is not PeerMessage.Copies || !_host.RefusesHints()) Receive(from, message);
    };

    private Action LaterNewest((NodeName From, Type) kind) => () =>
    {
        if (_newest.Remove(kind, out var message)) Receive(kind.From, message);
    };

    private Action AwaitLater(ulong op, DataType type, DotSet clock) => () => AwaitDurable(op, type, clock);

    private Action WriteLater(
        ulong op, DataType type, Key key, Operation operation, WriteContext context, Func<ulong, bool>? isWanted) => () =>
    {
        if (isWanted?.Invoke(op) == false) return;
        if (_host.RefusesHints()) Refuse(op, type, OperationProblem.NeedsState, "There is no room for more hints.");
        else Write(op, type, key, operation, context);
    };
}
