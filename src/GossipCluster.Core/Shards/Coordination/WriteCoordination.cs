using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Coordinates one write until its quorum is met: which node coordinates, which nodes store it, when and how to answer.</summary>
/// <remarks>
/// <code>
///            this node is a primary, or replaces unreachable ones
///   Start ------------------------------------------------> Staging --Committed--> Replicating --quorum--> Answered
///     |                                                        | refused              (from any state: timeout)
///     +--- another node is to coordinate --> Forwarding &lt;------+
///                                             | refused, lost: the next one; relayed: Answered
/// </code>
/// <see cref="CoordinatorChoice"/> decides until the write is committed here, and <see cref="WriteCopies"/> from then on. Nothing happens after the
/// answer: later acknowledgements are ignored, and pairwise sync creates missing copies.
/// <para>Not thread-safe. Monotonic time is passed as <c>now</c>, with any origin.</para>
/// </remarks>
internal sealed class WriteCoordination
{
    private readonly Candidates _candidates;
    private readonly ReachableNodes _reachable;
    private readonly RemoteCopies _remote;

    // Structs, so that a write allocates less. Never copy them.
    private CoordinatorChoice _coordinator;
    private WriteCopies _copies;
    private Phase _phase;

    /// <summary>Creates a write that has not started.</summary>
    /// <exception cref="ArgumentException">The candidates and the quorum have different n: a programming error.</exception>
    public WriteCoordination(Candidates candidates, WriteQuorum quorum, WriteOptions options, RemoteCopies? remote = null)
    {
        if (candidates.N != quorum.N) throw new ArgumentException("Candidates and quorum must have the same n.", nameof(quorum));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.HedgeDelay, TimeSpan.Zero, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.RequestTimeout, TimeSpan.Zero, nameof(options));
        _candidates = candidates;
        _reachable = new ReachableNodes(candidates);
        _remote = remote ?? RemoteCopies.None;
        _coordinator = new CoordinatorChoice(candidates, _reachable, options);
        _copies = new WriteCopies(candidates, _reachable, quorum, options.HedgeDelay, options.Patience);
    }

    private enum Phase : byte
    {
        Choosing,
        Staging,
        Replicating,
        Answered,
    }

    /// <summary>True once the answer was given. The owner may then drop this object.</summary>
    public bool IsAnswered => _phase == Phase.Answered;

    /// <summary>When the next Tick is due; <see cref="TimeSpan.MaxValue"/> if none is.</summary>
    public TimeSpan NextDeadline => _phase switch
    {
        Phase.Answered => TimeSpan.MaxValue,
        Phase.Replicating when _copies.NextDeadline is var next && next < _coordinator.Deadline => next,
        _ => _coordinator.NextDeadline,
    };

    /// <summary>True if the write itself goes to nodes beyond its candidates.</summary>
    public bool HasRemoteCopies => _remote != RemoteCopies.None;

    /// <summary>The outcome if the reachable nodes cannot meet the strict parts of the quorum; otherwise null.</summary>
    public WriteOutcome.Unsatisfied? OutOfReach => _copies.CheckStrictQuorums() ?? _remote.Unmet;

    /// <summary>True while this node is to coordinate, and no other node can have applied the write.</summary>
    public bool IsOnlyHere { get; private set; }

    /// <inheritdoc cref="Candidates.BitOf"/>
    public ulong BitOf(NodeName node) => _candidates.BitOf(node);

    /// <summary>True if the node was to get a copy, so that its answer counts.</summary>
    public bool HasAsked(NodeName node) => _copies.HasAsked(_candidates.BitOf(node)) || _remote.HasAsked(node);

    /// <inheritdoc cref="CoordinatorChoice.Extend"/>
    public void Extend(TimeSpan by) => _coordinator.Extend(by);

    /// <summary>Processes one input and appends the effects, in order.</summary>
    /// <param name="input">The input. Duplicates, late inputs and inputs of nodes that were not asked have no effect.</param>
    /// <param name="now">Monotonic time, never less than before.</param>
    /// <param name="effects">The caller's list. Existing entries are neither read nor removed.</param>
    public void Handle(in WriteInput input, TimeSpan now, List<WriteEffect> effects)
    {
        if (_phase == Phase.Answered) return;

        var node = _candidates.BitOf(input.Node);
        switch (input.Kind)
        {
            case WriteInputKind.Committed when _phase == Phase.Staging:
                _phase = Phase.Replicating;
                _copies.Start(input.Contested, now);
                break;
            case WriteInputKind.Acked:
                _copies.Acknowledged(node, input.Yes, input.Contested);
                break;
            case WriteInputKind.Refused when _phase == Phase.Replicating:
                _copies.Refused(node, input.Reason);
                break;
            case WriteInputKind.ReachabilityChanged when node != 0 && node != _candidates.Self:
                _reachable.See(node, input.Yes);
                break;
        }

        _remote.Handle(input);
        if (_phase != Phase.Replicating) Follow(_coordinator.Handle(input, now), effects);
        if (_phase == Phase.Replicating && Replicate(now, effects) is { } outcome) Answer(outcome, effects);
        if (_phase != Phase.Answered && now >= _coordinator.Deadline) Answer(new WriteOutcome.TimedOut(_copies.Count), effects);
    }

    private WriteOutcome? Replicate(TimeSpan now, List<WriteEffect> effects)
    {
        var outcome = _copies.Advance(now, effects);
        _remote.Send(effects);
        return outcome is not WriteOutcome.Written || _remote.IsMet ? outcome : _remote.Unmet;
    }

    private void Follow(WriteEffect? choice, List<WriteEffect> effects)
    {
        switch (choice)
        {
            case { Kind: WriteEffectKind.ForwardTo } forward:
                _phase = Phase.Choosing;
                IsOnlyHere = false;
                effects.Add(forward);
                break;
            case { Kind: WriteEffectKind.StageLocally } when OutOfReach is { } unmet:
                Answer(unmet with { IsUnapplied = !_coordinator.MayBeApplied }, effects);
                break;
            case { Kind: WriteEffectKind.StageLocally } stage:
                _phase = Phase.Staging;
                IsOnlyHere = !_coordinator.MayBeApplied;
                _copies.StandInForTheFirstAbsent();
                effects.Add(stage);
                break;
            case { Outcome: { } outcome }:
                IsOnlyHere = false;
                Answer(outcome, effects);
                break;
        }
    }

    private void Answer(WriteOutcome outcome, List<WriteEffect> effects)
    {
        _phase = Phase.Answered;
        effects.Add(WriteEffect.Answer(outcome));
    }
}
