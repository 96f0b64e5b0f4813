using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Brings the changes of a replica to disk, one batch at a time, and holds answers back until then: rule 5 (durable before sent).</summary>
/// <remarks>
/// A batch is sealed at the end of a turn. While it is written, the next one gathers. A record that changes the whole replica needs a batch
/// of its own. It waits until nothing else is pending, and later inputs are deferred until it is durable.
/// <para>Long work on the replica runs in slices, and defers later inputs too (docs/design.md#inside-a-node).</para>
/// </remarks>
internal sealed class GroupCommit(Replica replica, ReplicaRole role, IReplicaHost host, ReplicationOptions options) : ITurnEnd
{
    // Work in slices can take seconds, far longer than a write to disk.
    private const int DeferredFactorAfterPause = 16;

    private static readonly WireError NotFromPeers = new("a kind of record that peers send", 0);

    private readonly List<Answer> _answers = [];
    private readonly Queue<Action> _alone = new();
    private readonly Queue<Action> _deferred = new();
    private Batch? _inFlight;

    // Receives the result of work that has paused.
    private Action? _afterPause;

    // Raises the limit of the queue, from a pause until the deferred inputs have run.
    private bool _hasBacklog;
    private bool _waitsForEndOfTurn;
    private bool _isRunningDeferred;

    /// <summary>Inputs that were refused or dropped because <see cref="ReplicationOptions.DeferredMax"/> others were waiting, since the start.</summary>
    public long Overflowed { get; private set; }

    /// <summary>Records from peers that were malformed or refused, since the start.</summary>
    public long RecordsRefused { get; set; }

    /// <summary>What this replica reports about itself.</summary>
    /// <remarks>
    /// While a fallback's decision to delete its data is being written, a new ring may make it a primary. Until the deletion is durable it
    /// must not act as a primary, because it will not keep what it has now.
    /// </remarks>
    public Stamp Stamp => new(replica.Clock, role.Watermarks.RingVersion, role.IsPrimary && _inFlight is not { IsAlone: true }, role.HasSynced, role.IsUpToDate, role.IsRingConfirmed);

    /// <summary>True from the first pause of some work until its result has been passed on.</summary>
    public bool IsPaused => _afterPause is not null;

    /// <summary>Identifies the work that has more slices; null if there is none, also while its result waits for the disk.</summary>
    public object? PausedWork => replica.Staging.IsPaused ? _afterPause : null;

    /// <summary>The request of this node to which the latest work belongs; 0 for other work. For telemetry only.</summary>
    public ulong WorksFor { get; set; }

    /// <summary>True while a batch is being written.</summary>
    public bool IsWriting => _inFlight is not null;

    /// <summary>True if peers may have dots of the batch that is being written.</summary>
    public bool HasSentEarly { get; set; }

    /// <summary>True if nothing may be staged now. Then call <see cref="TryDefer"/>.</summary>
    public bool MustDefer => IsPaused || (!_isRunningDeferred && (_alone.Count > 0 || _deferred.Count > 0 || _inFlight is { IsAlone: true }));

    /// <summary>Runs an input later. Returns false if it is dropped, because too many are waiting.</summary>
    public bool TryDefer(Action input) => TryEnqueue(_deferred, input);

    /// <summary>Returns false if the input may run now. Otherwise it runs later, or is dropped.</summary>
    public bool Defers(Action input)
    {
        if (MustDefer) TryDefer(input);
        return MustDefer;
    }

    /// <summary>Stages a record that needs a batch of its own as soon as nothing else is pending. Returns false if too many are waiting.</summary>
    public bool TryStageAlone(Action stage) => TryEnqueue(_alone, stage);

    /// <summary>Like <see cref="TryStageAlone"/>, but ignores the limit of the queue.</summary>
    public void StageAlone(Action stage)
    {
        _alone.Enqueue(stage);
        PersistSoon();
    }

    /// <summary>Returns the slicer for the work of one input. The work must then be passed to <c>Then</c>. Ordinary writes and parts of a sync fit into its first slice.</summary>
    /// <remarks>Deferred inputs share one first slice, so a long queue is also worked off in slices.</remarks>
    public Slicer StartSlices(ulong request = 0)
    {
        if (IsPaused) throw new InvalidOperationException("Other work on the replica is paused.");

        WorksFor = request;
        return _isRunningDeferred ? replica.Staging : replica.Staging.Reset(replica.Options.LargeKeyBytes);
    }

    /// <summary>Passes on the result of some work: at once if it has not paused, otherwise after its last slice. <paramref name="state"/> saves a closure.</summary>
    public void Then<TState, T>(Sliced<T> work, TState state, Action<TState, T> then)
    {
        PersistSoon();
        if (work.IsCompleted) then(state, work.GetResult());
        else Pause(Bind(work, state, then));
    }

    /// <inheritdoc cref="Then{TState, T}"/>
    public void Then<T>(Sliced<T> work, Action<T> then) => Then(work, then, static (then, result) => then(result));

    /// <summary>Like <c>Then</c>, for work whose result nobody needs.</summary>
    public void Finish<T>(Sliced<T> work) => Then(work, static _ => { });

    /// <summary>Stages records of a peer, except compactions of ids. The result says whether they contained anything new, and whether all were accepted.</summary>
    /// <param name="records">The records.</param>
    /// <param name="hasPast">
    /// False if earlier changes of the key may be missing. A primary then leaves out what may skip a share: the answer does not count, and
    /// a second attempt or a sync brings everything. A fallback cannot, because it lacks even what all primaries have.
    /// </param>
    /// <param name="thawedBytesMax">It takes no more records once cold keys of this size have come into memory.</param>
    public Sliced<(bool IsNew, bool IsAccepted)> StageFromPeer(
        IReadOnlyList<Record> records, bool hasPast = true, long thawedBytesMax = long.MaxValue) =>
        Stage(records, hasPast, thawedBytesMax, StartSlices());

    /// <summary>Like <see cref="StageFromPeer"/>, for the deltas of one decision. A failing disk prevents all of them, or none.</summary>
    public async Sliced<(bool IsNew, bool IsAccepted)> StageTogether(IReadOnlyList<Record> records, bool hasPast)
    {
        if (records.Count < 2 || replica.Options.RowFile is null) return await StageFromPeer(records, hasPast);

        var slicer = StartSlices();
        var held = replica.Pending.Hold();
        var isAtHand = true;
        for (var i = 0; i < records.Count && isAtHand && replica.Durable.Keys.ColdCount > 0; i++)
        {
            if (!Delta.TryRead(records[i].Bytes, replica.Table, replica.Durable.Keys, out var delta, out _)) continue;
            if (!replica.Pending.EntryOf(delta.Key).IsCold) continue;

            if (await replica.Pending.Load(delta.Key, slicer) is { } items) held[delta.Key] = items;
            else isAtHand = false;
        }

        var staged = isAtHand ? await Stage(records, hasPast, long.MaxValue, slicer) : default;
        replica.Pending.Release();
        return staged;
    }

    /// <summary>Reports a local write once everything that is staged is durable.</summary>
    public void ReportWhenDurable(ulong op, Delta? delta, OperationResult? result, bool isIdDropped = false) =>
        Hold(new Answer { Op = op, Delta = delta, Result = result, IsIdDropped = isIdDropped });

    /// <summary>Answers a peer's writes once everything that is staged is durable.</summary>
    public void AcknowledgeWhenDurable(NodeName peer, PeerMessage.Copies copies, bool counts) => Hold(copies is PeerMessage.Replicate one
        ? new Answer { Op = one.Op, Peer = peer, Counts = counts }
        : new Answer { Ops = copies.Ops, Peer = peer, Counts = counts });

    /// <summary>Continues once everything that is staged is durable.</summary>
    public void WhenDurable(Action then) => Hold(new Answer { Then = then });

    /// <summary>Runs the next slice of the work that has paused. Returns true if it has more.</summary>
    public bool RunSlice()
    {
        if (replica.Staging.RunSlice()) return true;
        PersistSoon();
        return false;
    }

    /// <summary>Runs the inputs that have waited, and starts the next batch if none is being written.</summary>
    public void EndTurn()
    {
        // Starts the slice that the deferred inputs share.
        if (_deferred.Count > 0 && !IsPaused) StartSlices();
        while (_inFlight is null && !replica.Staging.IsPaused)
        {
            if (_afterPause is { } then)
            {
                _afterPause = null;
                then();
            }
            else if (!replica.HasPending && _alone.TryDequeue(out var stage))
            {
                stage();
                if (IsPaused) continue;
            }
            else if (_alone.Count == 0 && _deferred.TryDequeue(out var input))
            {
                _isRunningDeferred = true;
                input();
                _isRunningDeferred = false;
                continue;
            }

            var batch = replica.Seal();
            if (!batch.IsEmpty) Persist(batch);
            else if (_alone.Count == 0 && _deferred.Count == 0) break;
        }

        (_waitsForEndOfTurn, _hasBacklog) = (false, _hasBacklog && (IsPaused || _deferred.Count > 0));
    }

    /// <summary>The replica has committed the batch. Sends the answers that waited for it.</summary>
    public void Committed(Batch batch)
    {
        (_inFlight, HasSentEarly) = (null, false);
        var released = 0;
        while (released < _answers.Count && _answers[released].Batch <= batch.Number) Release(_answers[released++]);
        _answers.RemoveRange(0, released);
        if (replica.HasPending || _hasBacklog || MustDefer) PersistSoon();
    }

    /// <summary>Discards everything that is pending, with its answers.</summary>
    public void Abort()
    {
        replica.Abort();
        _answers.Clear();
        _alone.Clear();
        _deferred.Clear();
        (_inFlight, _afterPause, HasSentEarly) = (null, null, false);
    }

    /// <summary>Asks for <see cref="EndTurn"/>.</summary>
    public void PersistSoon()
    {
        if (_waitsForEndOfTurn || _inFlight is not null) return;
        _waitsForEndOfTurn = true;
        host.AtEndOfTurn(this);
    }

    private void Persist(Batch batch)
    {
        host.Persist(_inFlight = batch);
        if (!host.SendsEarly) return;
        List<StagedWrite>? writes = null;
        foreach (var answer in _answers)
        {
            if (answer.Delta is not { } delta) continue;
            writes ??= new List<StagedWrite>(_answers.Count);
            writes.Add(new StagedWrite(answer.Op, delta, answer.Result, answer.IsIdDropped));
        }

        if (writes is not null) host.Report(new ReplicaEffect.Sealed(batch, writes));
    }

    // A method of its own, so that work which does not pause allocates no closure.
    private static Action Bind<TState, T>(Sliced<T> work, TState state, Action<TState, T> then) =>
        () => then(state, work.GetResult());

    private void Pause(Action then)
    {
        (_afterPause, _hasBacklog) = (then, true);
        host.Report(new ReplicaEffect.RunSlices());
    }

    private async Sliced<(bool IsNew, bool IsAccepted)> Stage(
        IReadOnlyList<Record> records, bool hasPast, long thawedBytesMax, Slicer slicer)
    {
        var (before, refused) = (replica.GatheredCount, 0);
        var loadedBefore = replica.Pending.LoadedBytes;
        var isCut = false;
        for (var i = 0; i < records.Count && !isCut; i++)
        {
            if (records[i].Kind == RecordKind.IdCompaction || (!hasPast && role.IsPrimary && replica.MaySkipShare(records[i]))) continue;

            var error = IsFromPeers(records[i].Kind) ? await replica.Stage(records[i], slicer) : NotFromPeers;

            // Later records may need the one that could not be staged: rule 8 (causal order).
            var isOverLimit = i + 1 < records.Count && replica.Pending.LoadedBytes - loadedBefore > thawedBytesMax;
            isCut = error == KeyJoin.Unreadable || isOverLimit;
            if (error is not null && error != KeyJoin.Unreadable) refused++;
        }

        RecordsRefused += refused;
        return (replica.GatheredCount > before, refused == 0 && !isCut);
    }

    // Other kinds are written only by a replica for itself. From a peer, they could make this replica forget data.
    private static bool IsFromPeers(RecordKind kind) =>
        kind is RecordKind.Delta or RecordKind.KeyStates or RecordKind.TransferChunk or RecordKind.JoinedDelta;

    private bool TryEnqueue(Queue<Action> queue, Action input)
    {
        var hasRoom = queue.Count < options.DeferredMax * (_hasBacklog ? DeferredFactorAfterPause : 1L);
        if (hasRoom) queue.Enqueue(input);
        else Overflowed++;
        PersistSoon();
        return hasRoom;
    }

    private void Hold(in Answer answer)
    {
        if (replica.Pending.LastNumber is { } batch) _answers.Add(answer with { Batch = batch });
        else Release(answer);
    }

    private void Release(in Answer answer)
    {
        if (answer.Then is { } then) then();
        else if (answer.Peer is not { } peer)
            host.Report(new ReplicaEffect.Committed(answer.Op, answer.Delta, answer.Result, answer.IsIdDropped));
        else if (answer.Ops is null) host.Send(peer, new PeerMessage.Replicated(answer.Op, answer.Counts, Stamp));
        else if (answer.Counts) host.Send(peer, new PeerMessage.ReplicatedAll(answer.Ops, Stamp));
        else foreach (var op in answer.Ops) host.Send(peer, new PeerMessage.Replicated(op, Counts: false, Stamp));
    }

    /// <summary>What waits for a batch: a local write, writes of a peer, or <paramref name="Then"/>. Writes need no closure.</summary>
    private readonly record struct Answer(
        long Batch, ulong Op, Delta? Delta, OperationResult? Result, NodeName? Peer, IReadOnlyList<ulong>? Ops, bool Counts,
        bool IsIdDropped, Action? Then);
}
