namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Chooses who coordinates a write: this node if it is a primary, otherwise the first reachable primary, otherwise a fallback.</summary>
/// <remarks>
/// Each input returns what to do next: stage, forward or answer, or null to wait. Sets of nodes are bits, as in <see cref="Candidates"/>.
/// <para>
/// A forwarded write has a deadline for its start, and the next node is asked only after that deadline, unless the connection was refused.
/// Otherwise a coordinator that hung could repeat an add after a client has removed the element. A coordinator that only detected its own
/// pauses would miss a message that TCP delivers late. The deadline needs no synchronized time, because the links know the greatest
/// possible age of each message (Cristian, 1989).
/// </para>
/// <para>
/// A coordinator refuses a write that arrives too late, and the next attempt gets twice the time. So if all coordinators are slow, a write
/// needs several attempts. If a coordinator starts in time and then hangs, the id of the write makes both attempts count once.
/// </para>
/// </remarks>
internal struct CoordinatorChoice(Candidates candidates, ReachableNodes reachable, WriteOptions options)
{
    // Nodes that were asked to coordinate and have not reported the outcome, and all that were ever asked.
    private ulong _forwarded;
    private ulong _tried;
    private int _forwards;
    private bool _isStaging;

    // Until _beginBy, the node that was asked last may start; until _lostBeginBy, so may one that is now unreachable.
    private TimeSpan _beginBy = TimeSpan.MinValue;
    private TimeSpan _lostBeginBy = TimeSpan.MinValue;
    private bool _primaryIsBusy;
    private RefusalReason? _lastRefusal;

    // The answer if no node is left and one that may have applied the operation was given up.
    private WriteOutcome? _uncertain;
    private TimeSpan _hedgeAt = TimeSpan.MaxValue;

    /// <summary>When the request times out; <see cref="TimeSpan.MaxValue"/> before its start.</summary>
    public TimeSpan Deadline { get; private set; } = TimeSpan.MaxValue;

    /// <summary>When the next Tick is due.</summary>
    public readonly TimeSpan NextDeadline => _hedgeAt < Deadline ? _hedgeAt : Deadline;

    /// <summary>True if a node that was given up may have applied the operation.</summary>
    public readonly bool MayBeApplied => _uncertain is not null;

    private ulong NextPrimary => Candidates.FirstOf(candidates.Primaries & reachable.Nodes & ~_tried);

    /// <summary>The caller has passed a change of reachability to its <see cref="ReachableNodes"/> before.</summary>
    public WriteEffect? Handle(in WriteInput input, TimeSpan now)
    {
        var node = candidates.BitOf(input.Node);
        var next = input.Kind switch
        {
            WriteInputKind.Start when Deadline == TimeSpan.MaxValue => Start(now),
            WriteInputKind.Refused => Refused(node, input.Reason, now),
            WriteInputKind.Relayed when WaitsFor(node) => Relayed(node, input.Outcome!, now),
            WriteInputKind.ReachabilityChanged when !input.Yes => Lost(node, now),
            _ => null,
        };
        return next ?? (now >= _hedgeAt && now < Deadline ? Hedge(now) : null);
    }

    /// <summary>Moves the <see cref="Deadline"/> of a request that has started.</summary>
    public void Extend(TimeSpan by) => Deadline += by;

    /// <summary>True if the write was forwarded to this node, which has not answered yet.</summary>
    private bool WaitsFor(ulong node) => (node & _forwarded) != 0;

    private WriteEffect? Start(TimeSpan now)
    {
        Deadline = now + options.RequestTimeout;
        return Choose(now);
    }

    /// <summary>
    /// If the coordinator of a repeatable operation is late, the next primary is asked too; one success is enough. The late node must then
    /// not start any more. Otherwise an add could be applied twice: if the first one was seen and removed, the second would bring the
    /// element back.
    /// </summary>
    private WriteEffect? Hedge(TimeSpan now)
    {
        if (_forwarded == 0) return Choose(now);
        if (NextPrimary != 0) return Forward(NextPrimary, now);
        _hedgeAt = TimeSpan.MaxValue;
        return null;
    }

    /// <summary>A node, or this one, refuses to coordinate.</summary>
    private WriteEffect? Refused(ulong node, RefusalReason reason, TimeSpan now)
    {
        if ((node & (_isStaging ? candidates.Self : _forwarded)) == 0) return null;
        _forwarded &= ~node;
        if (reason == RefusalReason.ConnectionRefused) reachable.Exclude(node);
        else _lastRefusal = reason;

        // The node is reachable and has not started. It may do so if it is given more time.
        if (reason == RefusalReason.Late && !_isStaging) _tried &= ~node;
        if (reason is RefusalReason.Busy or RefusalReason.MemoryFull && (node & candidates.Primaries) != 0) _primaryIsBusy = true;

        // A busy primary still runs the writes that it has taken, so the next one must not run others beside them.
        if (reason == RefusalReason.Busy && options.PrefersFirstPrimary) return GiveUp(NoCoordinatorReason.Refused);
        return _forwarded == 0 ? Choose(now) : null;
    }

    /// <summary>
    /// The coordinator became unreachable and may have applied the operation. A repeatable operation goes to the next node as soon as the
    /// lost one can no longer start it. For any other operation the client gets the answer now, not after its timeout.
    /// </summary>
    private WriteEffect? Lost(ulong node, TimeSpan now)
    {
        if (!WaitsFor(node)) return null;
        _forwarded &= ~node;
        _uncertain ??= new WriteOutcome.TimedOut(0) { IsCoordinatorLost = true };
        _lostBeginBy = _beginBy;
        if (_forwarded != 0) return null;
        return options.Repeatable ? Choose(now) : WriteEffect.Answer(_uncertain);
    }

    /// <summary>A node to which the write was forwarded reports the outcome.</summary>
    private WriteEffect? Relayed(ulong node, WriteOutcome outcome, TimeSpan now)
    {
        // The node answered, so it is reachable, even if it found no reachable coordinator itself.
        if (outcome is WriteOutcome.NoCoordinator none) return Refused(node, none.LastRefusal ?? RefusalReason.NotAPrimary, now);
        _forwarded &= ~node;
        if (outcome is WriteOutcome.Unsatisfied { IsUnapplied: true })
            return _forwarded == 0 ? WriteEffect.Answer(_uncertain ?? outcome) : null;
        _uncertain = outcome;
        return outcome is WriteOutcome.Written || _forwarded == 0 ? WriteEffect.Answer(outcome) : null;
    }

    private WriteEffect? Choose(TimeSpan now)
    {
        if (now < _lostBeginBy)
        {
            // The unreachable node may still start until then.
            _hedgeAt = _lostBeginBy;
            return null;
        }

        var self = candidates.Self & ~_tried;
        var mayCoordinate = !options.PrefersFirstPrimary || options.Forwarded || self == Candidates.FirstOf(NextPrimary | self);
        if ((self & candidates.Primaries) != 0 && mayCoordinate) return Stage();
        if (options.Forwarded) return StageForAnother(self);
        if (NextPrimary != 0) return Forward(NextPrimary, now);
        if (options.NeedsState || _primaryIsBusy) return GiveUp(NoCoordinatorReason.NoPrimaryReachable);
        if (self != 0) return Stage();
        var fallback = Candidates.FirstOf(candidates.Fallbacks & reachable.Nodes & ~_tried);
        return fallback != 0 ? Forward(fallback, now) : GiveUp(NoCoordinatorReason.NoNodeReachable);
    }

    /// <summary>
    /// The sender's ring makes this node a coordinator, but its own ring does not. Then it may lack state, so it refuses operations that
    /// need it.
    /// </summary>
    private WriteEffect StageForAnother(ulong self)
    {
        if (self != 0 && !options.NeedsState) return Stage();
        _lastRefusal ??= RefusalReason.NotAPrimary;
        return GiveUp(NoCoordinatorReason.Refused);
    }

    private WriteEffect Stage()
    {
        (_isStaging, _hedgeAt) = (true, TimeSpan.MaxValue);
        _tried |= candidates.Self;
        return new WriteEffect(WriteEffectKind.StageLocally);
    }

    private WriteEffect Forward(ulong node, TimeSpan now)
    {
        _isStaging = false;
        _tried |= node;
        _forwarded |= node;
        _hedgeAt = options.Repeatable ? now + LatencyEstimate.Doubled(options.HedgeDelay, _forwards++) : TimeSpan.MaxValue;
        _beginBy = _hedgeAt < Deadline ? _hedgeAt : Deadline;
        return new WriteEffect(WriteEffectKind.ForwardTo, candidates.First(node), _beginBy);
    }

    /// <summary>Answers that the write was not applied, unless a node that was given up may have applied it.</summary>
    private WriteEffect GiveUp(NoCoordinatorReason reason) =>
        WriteEffect.Answer(_uncertain ?? new WriteOutcome.NoCoordinator(_lastRefusal is null ? reason : NoCoordinatorReason.Refused, _lastRefusal));
}
