using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Coordinates reads: carries out the effects of <see cref="ReadCoordination"/>.</summary>
/// <remarks>
/// <code>
///   Read -> own state, digests of peers -> equal: Reply
///                                      `-> different: states of peers -> join -> Reply -> repair peers that lack something
/// </code>
/// A counter with very many ids travels <see cref="CondensedKey">condensed</see>, and cannot be joined. The peer therefore waits until it
/// has what the other answers had, and its state is the result. If that fails, the read begins again with whole states.
/// </remarks>
internal sealed class Reads(ShardContext shard, HostedReplicas replicas, ConvergenceWaits waits, RepairPacing pacing, SlicedWork work)
    : ShardPart, IHasRequests
{
    private static readonly ReadReply Overloaded = new ReadReply.Unavailable("This node is reading too many large keys. Try again later.", WriteReplies.RetryAfter);
    private static readonly ReadReply NoMemory = new ReadReply.Unavailable(WriteReplies.NoMemoryForValue, WriteReplies.RetryAfter);

    private readonly Dictionary<ulong, RunningRead> _running = [];
    private readonly List<ReadEffect> _steps = [];
    private readonly LatencyEstimate _latency = new();
    private readonly AwaitedStates _awaited = new(shard);

    public override bool IsBusy => _running.Count > 0;

    public int RequestCount => _running.Count;

    public override IEnumerable<HostedReplica> InUse => _running.Values.Select(read => read.Hosted);

    /// <summary>Peers' answers that could not be read, since the start.</summary>
    public long Malformed { get; private set; }

    /// <summary>Starts a read for a client of this node.</summary>
    public void Begin(IReply<ReadReply> client, ReadCommand command, ReplicaAddress address, IReadTrace? trace)
    {
        var hosted = replicas.ForRequest(address);
        var isLarge = hosted.Replica.IsLarge(command.Key);
        if (isLarge && work.IsFull)
        {
            trace?.End(new ReadOutcome.Unsatisfied(UnmetQuorum.R, 0, command.Quorum.R));
            client.Send(Overloaded);
            return;
        }

        Feed(Add(client, command, hosted, trace, isLarge), ReadInput.Start);
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.DigestRead>((at, answer) => Received(at.From, answer));
        routes.On<CoordinationMessage.StateRead>((at, answer) => Received(at.From, answer));
        routes.On<CoordinationMessage.CondensedRead>((at, answer) => Received(at.From, answer));
        routes.On<CoordinationMessage.NotTaken>((at, refusal) => NotTaken(at.From, refusal));
        routes.On<AnswerDropped>((_, dropped) => Refuse(dropped.Call));
        routes.On<OwnReadInput>((_, own) => Feed(own.Read, own.Input));
    }

    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        foreach (var read in _running.Values.ToArray()) Feed(read, ReadInput.ReachabilityChanged(node, isReachable));
    }

    public override void Durable(HostedReplica hosted, Batch batch) => ContinueAwaited();

    public override void Tick()
    {
        ContinueAwaited();
        foreach (var read in _running.Values.Where(read => read.Machine.NextDeadline <= shard.Now).ToArray()) Feed(read, ReadInput.Tick);
    }

    /// <summary>A peer sent its digest of a key.</summary>
    private void Received(NodeName from, CoordinationMessage.DigestRead answer)
    {
        if (!_running.TryGetValue(answer.Call, out var read)) return;
        read.Add(from, answer.Digest, answer.Clock, answer.IdCompactions);
        read.HasAnswerFromBehind |= answer.Behind;
        Feed(read, ReadInput.DigestRead(from, answer.Digest, answer.HasDatum, answer.Behind));
    }

    /// <summary>A peer sent its state of a key.</summary>
    private void Received(NodeName from, CoordinationMessage.StateRead answer)
    {
        if (!_running.TryGetValue(answer.Call, out var read)) return;
        read.Add(from, answer.Digest, answer.Clock, answer.IdCompactions);
        Feed(read, ReadInput.StateRead(from, answer.Digest, answer.HasDatum, answer.Behind, answer));
    }

    /// <summary>A peer sent a state that shows only the value.</summary>
    private void Received(NodeName from, CoordinationMessage.CondensedRead answer)
    {
        if (_running.TryGetValue(answer.Call, out var read)) read.HasCondensed = true;
        Received(from, answer.Answer);
    }

    private void NotTaken(NodeName from, CoordinationMessage.NotTaken refusal)
    {
        if (_running.TryGetValue(refusal.Call, out var read)) Feed(read, ReadInput.Refused(from, refusal.Reason));
    }

    private void Feed(RunningRead read, in ReadInput input)
    {
        if (read.IsRefused) return;

        if (input.Kind == ReadInputKind.Refused) read.Trace?.Refused(input.Node, input.Reason);
        read.Machine.Handle(input, shard.Now, _steps);
        foreach (var effect in _steps)
        {
            switch (effect.Kind)
            {
                case ReadEffectKind.AskState or ReadEffectKind.AskDigest when effect.Node == shard.Self:
                    AnswerOwn(read, shard.Self);
                    break;
                case ReadEffectKind.AskState:
                    if (_awaited.TryAdd(read, effect.Node)) ContinueAwaited();
                    else shard.Effects.Send(effect.Node, read.Hosted.Address, StateRequestFor(read));
                    break;
                case ReadEffectKind.AskDigest:
                    shard.Effects.Send(effect.Node, read.Hosted.Address, new CoordinationMessage.ReadDigest(read.Request, read.Key, read.RingVersion));
                    break;
                case ReadEffectKind.CheckCover:
                    CheckCover(read, read.Regions.WithEarlier(effect.States));
                    break;
                case ReadEffectKind.Answer:
                    if (read.Regions.Conclude(effect.Outcome!, read.Machine) is { } outcome) Conclude(read, outcome);
                    else AskNextRegion(read);
                    break;
                default:
                    throw new UnreachableException($"No handler for the effect {effect.Kind}.");
            }
        }

        _steps.Clear();
    }

    private void ContinueAwaited()
    {
        while (_awaited.TakeEnded() is var (read, peer, isIncluded))
        {
            if (read.Machine.IsAnswered) continue;

            read.HasAwaitedState |= isIncluded;
            if (isIncluded) AnswerOwn(read, peer);
            else shard.Effects.Send(peer, read.Hosted.Address, StateRequestFor(read));
        }
    }

    private void AskNextRegion(RunningRead read)
    {
        read.Machine = read.Regions.NextCoordination();
        FeedSoon(read, ReadInput.Start);
    }

    private RunningRead Add(IReply<ReadReply> client, ReadCommand command, HostedReplica hosted, IReadTrace? trace, bool isLarge)
    {
        // A large key is slow on every replica. If this node counted as late, a peer would have to send the whole key.
        var hedgeDelay = isLarge ? command.Timeout / 2 : _latency.HedgeDelay;

        var regions = new RegionRead(shard, hosted, command.Quorum, shard.Now + command.Timeout);
        var hasToken = command.AtLeast is not null || command.Quorum.Pr > 0 || regions.NeedsState;
        var options =
            shard.Rules.OptionsFor(new ReadOptions { HedgeDelay = hedgeDelay, RequestTimeout = command.Timeout, HasToken = hasToken });
        var machine = new ReadCoordination(hosted.Candidates, command.Quorum, options);
        var read = new RunningRead(shard.NextNumber(), client, hosted, machine, command)
        {
            StartedAt = shard.Now,
            RingVersion = shard.View.Ring.Version,
            Regions = regions,
            Trace = trace,
            NeedsStates = command.AwaitRepair || command.Quorum.Pr > 0,
        };
        _running.Add(read.Request, read);
        return read;
    }

    private CoordinationMessage StateRequestFor(RunningRead read) =>
        read.NeedsStates
            ? new CoordinationMessage.ReadState(read.Request, read.Key, read.RingVersion)
            : new CoordinationMessage.ReadValue(read.Request, read.Key, read.RingVersion, AwaitedBy(read));

    /// <summary>What a condensed state must include. It is nothing if the key has none, or if a state that is here includes all.</summary>
    private DotSet AwaitedBy(RunningRead read)
    {
        if (!read.HasCondensed && !read.Hosted.Replica.IsLarge(read.Key)) return DotSet.Empty;
        return StateWithAll(read, read.Machine.SoFar.States) is null ? read.Needed : DotSet.Empty;
    }

    /// <summary>A state that has all that is <see cref="RunningRead.Needed"/>; null if there is none.</summary>
    private object? StateWithAll(RunningRead read, ImmutableArray<object> states)
    {
        var needed = read.Needed;
        return states.FirstOrDefault(state => Covers(read, read.ClockOf([state]), needed));
    }

    private void FeedSoon(RunningRead read, in ReadInput input) => shard.Enqueue(read.Hosted.Address, new OwnReadInput(read, input));

    /// <summary>
    /// The states must cover the client's context. A strict read must also know whether what it returns was removed
    /// (docs/design.md#retries).
    /// </summary>
    private void CheckCover(RunningRead read, ImmutableArray<object> states)
    {
        if (read.Command.AtLeast is { } token && !Covers(read, read.ClockOf(states), token)) FeedSoon(read, ReadInput.Covers(false));
        else if (read.Command.Quorum.Pr == 0 || states is [LocalState { Snapshot.IsInDoubt: false }])
            FeedSoon(read, ReadInput.Covers(true));
        else Join(read, states, read.EndsAt, CheckJoined);
    }

    private void CheckJoined(RunningRead read, ImmutableArray<object> states, KeyReader reader) =>
        FeedSoon(read, ReadInput.Covers(reader.Error is not null || !reader.IsInDoubt));

    /// <summary>The token may use names that were compacted since. A node without a replica learns the new names only from the answers.</summary>
    private bool Covers(RunningRead read, DotSet clock, DotSet token) => shard.Rules.Covers(clock, read.Hosted.Replica.Resolve(token)) || ReaderOf(read).Covers(clock, token);

    private static KeyReader ReaderOf(RunningRead read)
    {
        var reader = new KeyReader { Now = read.Hosted.Replica.Now() };
        foreach (var compaction in read.IdCompactions.Concat(read.Hosted.Replica.Compactions.All())) reader.TryLearn(compaction, out _);
        return reader;
    }

    /// <summary>Gives the own state as the answer of this node, or of a peer whose state it includes.</summary>
    private void AnswerOwn(RunningRead read, NodeName node)
    {
        if (!read.Hosted.Replica.Durable.IsReady(read.Key))
        {
            AnswerOwnAfterLoad(read, node);
            return;
        }

        read.Hosted.Replica.Durable.Cold.Counts.Requests++;
        var (snapshot, isBehind) = (read.Hosted.Replica.SnapshotOf(read.Key), shard.Rules.IsBehind(read.Hosted.Protocol, read.RingVersion));
        if (work.IsLarge(snapshot.ByteCount)) AnswerOwnAfterScan(read, node, snapshot, isBehind);
        else AnswerOwn(read, node, snapshot, isBehind);
    }

    /// <summary>If the disk is late, the read asks a peer for its state, as it does for any late answer.</summary>
    private void AnswerOwnAfterLoad(RunningRead read, NodeName node) => read.Hosted.Replica.Durable.WhenReady(read.Key, isReady =>
    {
        if (read.Machine.IsAnswered) return;
        if (isReady) AnswerOwn(read, node);
        else FeedSoon(read, ReadInput.Refused(node, RefusalReason.StorageUnavailable));
    });

    private void AnswerOwnAfterScan(RunningRead read, NodeName node, in KeySnapshot snapshot, bool isBehind)
    {
        var state = snapshot;
        var scan = state.PrepareScan(withValue: true);
        read.Timer?.Enter(TimeUse.Queue);
        work.AddRead(Run, snapshot.ByteCount, read.EndsAt);

        async Sliced Run(Slicer slicer)
        {
            if (!state.FitsMemory(copies: 1))
            {
                if (!read.Machine.IsAnswered) Refuse(read);
                return;
            }

            read.Timer?.Enter(TimeUse.Run);
            var scanned = await scan(slicer);
            read.Timer?.Enter(TimeUse.Peers);
            if (!read.Machine.IsAnswered) AnswerOwn(read, node, scanned, isBehind);
        }
    }

    private void Refuse(ulong call)
    {
        if (_running.TryGetValue(call, out var read)) Refuse(read);
    }

    private void Refuse(RunningRead read)
    {
        if (read.IsRefused) return;

        read.IsRefused = true;
        if (_running.Remove(read.Request)) read.Trace?.End(new ReadOutcome.Unsatisfied(UnmetQuorum.R, 0, read.Command.Quorum.R));
        read.Client.Send(NoMemory);
    }

    private void AnswerOwn(RunningRead read, NodeName node, in KeySnapshot snapshot, bool isBehind)
    {
        var local = new LocalState(snapshot, shard.Rules.DigestOf(snapshot));
        read.Add(shard.Self, local.Digest, snapshot.Clock, []);
        FeedSoon(read, ReadInput.StateRead(node, local.Digest, snapshot.Exists, isBehind, local));
    }

    /// <summary>Answers with one state if some are condensed.</summary>
    private void Conclude(RunningRead read, ReadOutcome outcome)
    {
        if (!read.HasCondensed || outcome is not ReadOutcome.Found found) Answer(read, outcome);
        else if (StateWithAll(read, found.States) is { } state) Answer(read, found with { States = [state] });
        else if (shard.Now >= read.EndsAt) Answer(read, new ReadOutcome.TimedOut(found.Copies));
        else BeginAgainWithStates(read);
    }

    /// <summary>The second attempt has less time, and the ring may have changed. It must not return less than the first has seen.</summary>
    private void BeginAgainWithStates(RunningRead read)
    {
        _running.Remove(read.Request);
        var command = read.Command with { Timeout = read.EndsAt - shard.Now, AtLeast = read.Needed };
        var again = Add(read.Client, command, read.Hosted, read.Trace, isLarge: true);
        again.NeedsStates = true;
        again.IsSecondAttempt = true;
        FeedSoon(again, ReadInput.Start);
    }

    private void Answer(RunningRead read, ReadOutcome outcome)
    {
        var latency = shard.Now - read.StartedAt;
        if (read.Regions.Route.IsOwn)
        {
            _latency.Record(latency);
            pacing.NoteAnswer(latency);
        }

        _running.Remove(read.Request);
        read.Trace?.End(outcome);
        switch (outcome)
        {
            case ReadOutcome.Found found:
                AnswerFound(read, found.States);
                break;
            case ReadOutcome.NotFound:
                read.Client.Send(new ReadReply.NotFound(read.ClockOf(digest: 0)));
                break;
            case ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token } when read.IsSecondAttempt:
                read.Client.Send(new ReadReply.Unsatisfied("A replica that has newer changes stopped answering during the read; retry"));
                break;
            case ReadOutcome.Unsatisfied { Kind: UnmetQuorum.Token } when read.Command.AtLeast is null:
                var remedy = read.Command.Quorum.Pr > 0 ? "retry later, or read without pr" : "retry later";
                read.Client.Send(new ReadReply.Unsatisfied(
                    $"Only an unreachable node can tell whether a part of the value was removed; {remedy}"));
                break;
            case ReadOutcome.Unsatisfied unmet:
                var sentence = RefusalSentences.Of(unmet, read.Command.Quorum);
                read.Client.Send(new ReadReply.Unsatisfied(RegionQuorums.WithCut(sentence, unmet.Kind, read.Hosted, shard)));
                break;
            case ReadOutcome.TimedOut:
                read.Client.Send(new ReadReply.Unsatisfied(ReadOutcome.TimedOut.Sentence));
                break;
            default:
                throw new UnreachableException(outcome.GetType().Name);
        }
    }

    private void AnswerFound(RunningRead read, ImmutableArray<object> states)
    {
        if (states is [LocalState alone])
            read.Client.Send(ReplyOf(alone.Snapshot.Value, read.ClockOf(alone.Digest), alone.Snapshot.ExpiresAt));
        else if (work.IsFull && work.IsLarge(BytesOf(states))) read.Client.Send(Overloaded);
        else Join(read, states, TimeSpan.MaxValue, AnswerJoined);
    }

    private void AnswerJoined(RunningRead read, ImmutableArray<object> states, KeyReader reader)
    {
        if (reader.Error is { } error)
        {
            Malformed++;
            read.Client.Send(new ReadReply.Unsatisfied($"A replica's answer could not be read: {error}"));
            return;
        }

        var reply = ReplyOf(reader.Value, reader.Clock, reader.ExpiresAt);
        if (!read.Command.AwaitRepair) read.Client.Send(reply);
        read.Joined = reader.Clock;
        if (states.Length > 1 && !read.HasAwaitedState) Repair(read, reader.Digest);
        if (!read.Command.AwaitRepair) return;
        if (read.Lacking.IsEmpty) read.Client.Send(reply);
        else waits.AwaitRepair(read, reply);
    }

    private static long BytesOf(ImmutableArray<object> states) =>
        states.Sum(state => (long)((state as LocalState)?.Snapshot.ByteCount ?? ((CoordinationMessage.StateRead)state).State.Bytes.Length));

    /// <summary>Joins states: at once if they are small, otherwise in slices. Gives up at <paramref name="endsAt"/>.</summary>
    private void Join(RunningRead read, ImmutableArray<object> states, TimeSpan endsAt, Action<RunningRead, ImmutableArray<object>, KeyReader> then)
    {
        // The reader knows only the names in the answers so far, so the clocks of later answers must not be used.
        var (reader, clocks) = (ReaderOf(read), states.Select(state => read.ClockOf([state])).ToArray());
        var bytes = BytesOf(states);
        if (work.IsLarge(bytes)) work.AddRead(Run, bytes, endsAt);
        else Run(Slicer.Unlimited).GetResult();

        async Sliced Run(Slicer slicer)
        {
            // The states are joined one after the other.
            if (!LargeBytes.HasRoomFor(bytes / Math.Max(1, states.Length), KeySnapshot.CopiesOfState))
            {
                Refuse(read);
                return;
            }

            read.Timer?.Enter(TimeUse.Run);
            foreach (var (state, clock) in states.Zip(clocks))
            {
                await reader.Join(state is LocalState local ? await local.Snapshot.Encode(slicer) : ((CoordinationMessage.StateRead)state).State, clock, slicer);
                if (reader.Error is not null) break;
            }

            await reader.Scan(slicer);
            read.Timer?.Enter(TimeUse.Peers);
            then(read, states, reader);
        }
    }

    private static ReadReply ReplyOf(DataValue? value, DotSet clock, DateTimeOffset? expiresAt) =>
        value is null ? new ReadReply.NotFound(clock) : new ReadReply.Found(value, clock) { ExpiresAt = expiresAt };

    /// <summary>Asks every node that has more than a primary to send that primary the key's state.</summary>
    private void Repair(RunningRead read, UInt128 joined)
    {
        var steps = new List<ReadEffect>(1);
        read.Machine.Handle(ReadInput.Joined(joined), shard.Now, steps);
        if (steps is not [{ Nodes: var nodes }]) return;
        read.Lacking = nodes;
        foreach (var (lacking, _, known) in read.Answers.Where(answer => shard.Rules.MayRepair(nodes.Contains(answer.Node))))
        {
            foreach (var (node, _, _) in read.Answers.Where(answer => answer.Node != lacking && !known.Dominates(answer.Clock)))
            {
                if (node == shard.Self) read.Hosted.Protocol.RepairPeer(lacking, read.Key, known);
                else shard.Effects.Send(node, read.Hosted.Address, new CoordinationMessage.RepairRequest(read.Request, read.Key, lacking, known));
            }
        }
    }
}
