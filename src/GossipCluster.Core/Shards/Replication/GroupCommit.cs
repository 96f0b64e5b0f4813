using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Brings the changes of a replica to disk, one batch at a time, and holds answers back until then: rule 5 (durable before sent).</summary>
/// <remarks>
/// While one batch is written, the next one gathers. A record that changes the whole replica needs a batch of its own. It waits until nothing else is
/// pending, and later inputs are deferred until it is durable. If it changes every key, it is prepared in slices first.
/// </remarks>
internal sealed class GroupCommit(Replica replica, ReplicaRole role, ReplicationOptions options)
{
    // A preparation can take seconds, far longer than a write to disk.
    private const int DeferredFactorWhilePreparing = 16;

    private readonly List<Answer> _answers = [];
    private readonly Queue<Action<List<ReplicaEffect>>> _alone = new();
    private readonly Queue<Action<List<ReplicaEffect>>> _deferred = new();
    private Batch? _inFlight;

    // A record that is being prepared: its remaining slices, and what stages it after the last one.
    private IEnumerator<Pause>? _slices;
    private Action<List<ReplicaEffect>>? _stagePrepared;
    private bool _isStaging;
    private bool _isRunningDeferred;

    /// <summary>Whether a peer knows <see cref="PeerMessage.ReplicatedAll"/>.</summary>
    public Func<NodeName, bool> JoinsAcksFor { get; set; } = _ => true;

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

    /// <summary>True while a record that may change every key is prepared.</summary>
    public bool IsPreparing => _stagePrepared is not null;

    /// <summary>True if nothing may be staged now. Then call <see cref="TryDefer"/>.</summary>
    public bool MustDefer => !_isRunningDeferred && (_alone.Count > 0 || _deferred.Count > 0 || IsPreparing || _inFlight is { IsAlone: true });

    /// <summary>Runs an input later. Returns false if it is dropped, because too many are waiting.</summary>
    public bool TryDefer(Action<List<ReplicaEffect>> input) => TryEnqueue(_deferred, input);

    /// <summary>Returns false if the input may run now. Otherwise it runs later, or is dropped.</summary>
    public bool Defers(Action<List<ReplicaEffect>> input)
    {
        if (MustDefer) TryDefer(input);
        return MustDefer;
    }

    /// <summary>Stages a record that needs a batch of its own as soon as nothing else is pending. Returns false if too many are waiting.</summary>
    public bool TryStageAlone(Action<List<ReplicaEffect>> stage, List<ReplicaEffect> effects)
    {
        var hasRoom = TryEnqueue(_alone, stage);
        Persist(effects);
        return hasRoom;
    }

    /// <summary>Like <see cref="TryStageAlone"/>, but ignores the limit of the queue.</summary>
    public void StageAlone(Action<List<ReplicaEffect>> stage, List<ReplicaEffect> effects)
    {
        _alone.Enqueue(stage);
        Persist(effects);
    }

    /// <summary>Prepares a record that may change every key, then calls <paramref name="stage"/>. Call it only from a callback of <see cref="TryStageAlone"/>.</summary>
    public void Prepare(Record record, Action<List<ReplicaEffect>> stage, List<ReplicaEffect> effects)
    {
        (_slices, _stagePrepared) = (replica.Prepare(record).GetEnumerator(), stage);
        if (PrepareSlice()) effects.Add(new ReplicaEffect.Prepare());
    }

    /// <summary>Runs a slice of the preparation. Returns false if none is left.</summary>
    public bool PrepareSlice()
    {
        if (_slices?.MoveNext() == true) return true;
        _slices = null;
        return false;
    }

    /// <summary>Stages records of a peer, except compactions of ids. Returns true if they contained anything new.</summary>
    public bool StageFromPeer(IReadOnlyList<Record> records)
    {
        var before = replica.GatheredCount;
        foreach (var record in records)
        {
            if (record.Kind == RecordKind.IdCompaction) continue;
            if (!IsFromPeers(record.Kind) || !replica.Stage(record, out _)) RecordsRefused++;
        }

        return replica.GatheredCount > before;
    }

    /// <summary>Reports a local write once everything that is staged is durable.</summary>
    public void ReportWhenDurable(ulong op, Delta? delta, IReadOnlyList<RedisReply>? replies, List<ReplicaEffect> effects) =>
        Hold(new Answer { Op = op, Delta = delta, Replies = replies }, effects);

    /// <summary>Answers a peer's write once everything that is staged is durable. For <paramref name="counts"/>, see <see cref="PeerMessage.Replicated"/>.</summary>
    public void AcknowledgeWhenDurable(NodeName peer, ulong op, bool counts, List<ReplicaEffect> effects) => Hold(new Answer { Op = op, Peer = peer, Counts = counts }, effects);

    /// <summary>Continues once everything that is staged is durable.</summary>
    public void WhenDurable(Action<List<ReplicaEffect>> then, List<ReplicaEffect> effects) => Hold(new Answer { Then = then }, effects);

    /// <summary>Starts the next batch if none is being written. Otherwise changes gather for the next one.</summary>
    public void Persist(List<ReplicaEffect> effects)
    {
        if (_isStaging) return;
        _isStaging = true;
        while (_inFlight is null && _slices is null)
        {
            if (_stagePrepared is { } prepared)
            {
                _stagePrepared = null;
                prepared(effects);
            }
            else if (!replica.HasPending && _alone.TryDequeue(out var stage))
            {
                stage(effects);
                if (IsPreparing) continue;
            }
            else if (_alone.Count == 0 && _deferred.TryDequeue(out var input))
            {
                _isRunningDeferred = true;
                input(effects);
                _isRunningDeferred = false;
                continue;
            }

            var batch = replica.Seal();
            if (!batch.IsEmpty) effects.Add(new ReplicaEffect.Persist(_inFlight = batch));
            else if (_alone.Count == 0 && _deferred.Count == 0) break;
        }

        _isStaging = false;
    }

    /// <summary>The replica has committed the batch. Sends the answers that waited for it, and starts the next batch.</summary>
    public void Committed(Batch batch, List<ReplicaEffect> effects)
    {
        _inFlight = null;
        var released = 0;
        while (released < _answers.Count && _answers[released].Batch <= batch.Number) released += ReleaseFrom(released, effects);
        _answers.RemoveRange(0, released);
        Persist(effects);
    }

    /// <summary>Discards everything that is pending, with its answers.</summary>
    public void Abort()
    {
        replica.Abort();
        _answers.Clear();
        _alone.Clear();
        _deferred.Clear();
        (_inFlight, _slices, _stagePrepared) = (null, null, null);
    }

    // Other kinds are written only by a replica for itself. From a peer, they could make this replica forget data.
    private bool IsFromPeers(RecordKind kind) =>
        kind is RecordKind.Delta or RecordKind.KeyStates or RecordKind.TransferChunk || (kind == RecordKind.JoinedDelta && options.JoinsDeltas);

    private bool TryEnqueue(Queue<Action<List<ReplicaEffect>>> queue, Action<List<ReplicaEffect>> input)
    {
        var hasRoom = queue.Count < options.DeferredMax * (IsPreparing ? DeferredFactorWhilePreparing : 1L);
        if (hasRoom) queue.Enqueue(input);
        else Overflowed++;
        return hasRoom;
    }

    private void Hold(in Answer answer, List<ReplicaEffect> effects)
    {
        if (replica.LastPending is { } batch) _answers.Add(answer with { Batch = batch });
        else Release(answer, effects);
    }

    /// <summary>Releases an answer, together with the acknowledgements to the same peer that follow it. Returns how many.</summary>
    private int ReleaseFrom(int index, List<ReplicaEffect> effects)
    {
        var (first, count) = (_answers[index], 0);
        while (index + count < _answers.Count && _answers[index + count] is { Counts: true } next && next.Peer == first.Peer && next.Batch == first.Batch) count++;
        if (count < 2 || first.Peer is not { } peer || !JoinsAcksFor(peer))
        {
            Release(first, effects);
            return 1;
        }

        var ops = new ulong[count];
        for (var i = 0; i < count; i++) ops[i] = _answers[index + i].Op;
        effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.ReplicatedAll(ops, Stamp)));
        return count;
    }

    private void Release(in Answer answer, List<ReplicaEffect> effects)
    {
        if (answer.Then is { } then) then(effects);
        else if (answer.Peer is { } peer) effects.Add(new ReplicaEffect.Send(peer, new PeerMessage.Replicated(answer.Op, answer.Counts, Stamp)));
        else effects.Add(new ReplicaEffect.Committed(answer.Op, answer.Delta, answer.Replies));
    }

    /// <summary>What waits for a batch: a local write, the write of a <paramref name="Peer"/>, or <paramref name="Then"/>. Writes need no closure.</summary>
    private readonly record struct Answer(long Batch, ulong Op, Delta? Delta, IReadOnlyList<RedisReply>? Replies, NodeName? Peer, bool Counts, Action<List<ReplicaEffect>>? Then);
}
