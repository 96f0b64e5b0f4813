using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Shards.Coordination.CoordinationMessage;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Answers the coordinators of reads on other nodes with the digest of a key or its state, and repairs peers for them.</summary>
/// <remarks>
/// A counter can have very many unsettled increments, so a replica answers with their sum. The read fetches the single items, and repairs
/// the copies, only if a peer that differs does not catch up within 250 ms. Reads with <c>pr</c> or <c>read_repair=blocking</c> do not use
/// this shortcut.
/// </remarks>
internal sealed class ReadAnswers(ShardContext shard, HostedReplicas replicas, SlicedWork work) : ShardPart, IHasRequests
{
    // Writes that are on their way arrive within this time. For older ones, the reader must join whole states.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly List<(Question Question, TimeSpan EndsAt)> _waiting = [];

    public override bool IsBusy => _waiting.Count > 0;

    /// <summary>The number of answers that wait for changes.</summary>
    public int RequestCount => _waiting.Count;

    public override void AddRoutes(Routes routes)
    {
        routes.On<ReadDigest>((at, request) => Answer(new Question(at.From, at.Replica, request, request.Key, request.RingVersion)));
        routes.On<ReadState>((at, request) => Answer(new Question(at.From, at.Replica, request, request.Key, request.RingVersion)));
        routes.On<ReadValue>((at, request) => Answer(new Question(at.From, at.Replica, request, request.Key, request.RingVersion)));
        routes.On<RepairRequest>((at, request) =>
        {
            if (request.Lacking != shard.Self) replicas[at.Replica].Protocol.RepairPeer(request.Lacking, request.Key, request.Known);
        });
    }

    public override void Durable(HostedReplica hosted, Batch batch) => Continue();

    public override void Tick() => Continue();

    /// <summary>Answers those who have waited for changes that are durable now, or have waited too long.</summary>
    private void Continue()
    {
        if (_waiting.Count == 0) return;
        foreach (var waiting in _waiting.ToArray())
        {
            var question = waiting.Question;
            if (shard.Now < waiting.EndsAt && !replicas[question.At].Replica.HasAll(((ReadValue)question.Request).Including)) continue;
            _waiting.Remove(waiting);
            Answer(question with { HasWaited = true });
        }
    }

    private void Answer(in Question question)
    {
        var hosted = replicas[question.At];
        if (!hosted.Replica.Durable.IsReady(question.Key))
        {
            AnswerAfterLoad(question, hosted.Replica);
            return;
        }

        hosted.Replica.Durable.Cold.Counts.Requests++;
        var snapshot = hosted.Replica.SnapshotOf(question.Key);
        var isLarge = work.IsLarge(snapshot.ByteCount);
        var answer = new DigestRead(
            question.Request.Call, isLarge ? 0 : shard.Rules.DigestOf(snapshot), snapshot.Exists,
            shard.Rules.IsBehind(hosted.Protocol, question.RingVersion), snapshot.Clock, hosted.Replica.Compactions.All());
        if (!isLarge) Send(question, question.Request is ReadDigest ? answer : With(snapshot.State, answer));
        else if (work.IsFull) Send(question, new NotTaken(answer.Call, RefusalReason.Busy));
        else AnswerAfterScan(question, hosted.Replica, snapshot, answer);
    }

    private void AnswerAfterLoad(Question question, Replica replica) => replica.Durable.WhenReady(question.Key, isReady =>
    {
        if (isReady) Answer(question);
        else Send(question, new NotTaken(question.Request.Call, RefusalReason.StorageUnavailable));
    });

    private void AnswerAfterScan(Question question, Replica replica, in KeySnapshot key, DigestRead answer)
    {
        var scan = key.PrepareScan(withValue: false);
        var isBehind = question is { Request: ReadValue value, HasWaited: false } && !replica.HasAll(value.Including);
        work.AddRead(Run, key.ByteCount, TimeSpan.MaxValue);

        async Sliced Run(Slicer slicer)
        {
            var scanned = await scan(slicer);
            if (question.Request is not ReadDigest && !scanned.FitsMemory(KeySnapshot.CopiesOfState))
            {
                Send(question, new NotTaken(answer.Call, RefusalReason.Busy));
                return;
            }

            answer = answer with { Digest = shard.Rules.DigestOf(scanned) };
            var condensed = question.Request is ReadValue ? await scanned.TryCondense(slicer) : null;
            if (question.Request is ReadDigest) Send(question, answer);
            else if (condensed is null) Send(question, With(await scanned.Encode(slicer), answer));
            else if (isBehind) Wait(question);
            else Send(question, new CondensedRead(With(condensed.Value, answer)));
        }
    }

    private void Wait(in Question question)
    {
        _waiting.Add((question, shard.Now + Patience));

        // The changes may have arrived during the scan.
        Continue();
    }

    private void Send(in Question question, CoordinationMessage answer) => shard.Effects.Send(question.From, question.At, answer);

    private static StateRead With(Record state, DigestRead answer) =>
        new(answer.Call, answer.Digest, answer.HasDatum, answer.Behind, state, answer.Clock, answer.IdCompactions);

    private readonly record struct Question(NodeName From, ReplicaAddress At, CoordinationMessage Request, Key Key, long RingVersion)
    {
        public bool HasWaited { get; init; }
    }
}
