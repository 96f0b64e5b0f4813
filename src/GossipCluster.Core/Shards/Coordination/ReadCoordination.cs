namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Coordinates one read until its quorum is met: which nodes to ask, and when to answer.</summary>
/// <remarks>
/// Nodes are asked in order, primaries first, as many as R and PR require. A primary begins with itself and its
/// <see cref="Candidates.FirstPeer"/>. A node that is unreachable or refuses is replaced immediately.
/// If a node is late, the next one is asked as well; a late answer still counts.
/// <see cref="ReadCalls"/> keeps the answers, and <see cref="ReadDecision"/> says whether they are enough.
/// <para>Not thread-safe. Monotonic time is passed as <c>now</c>, with any origin.</para>
/// </remarks>
internal sealed class ReadCoordination
{
    private readonly Candidates _candidates;
    private readonly TimeSpan _timeout;
    private readonly TimeSpan _patience;
    private readonly ReadCalls _calls;

    // A struct, so that a read allocates less. Never copy it.
    private ReadDecision _decision;
    private Phase _phase;
    private TimeSpan _deadline = TimeSpan.MaxValue;
    private TimeSpan _patientUntil = TimeSpan.MaxValue;

    /// <summary>Creates a read that has not started.</summary>
    /// <exception cref="ArgumentException">The candidates and the quorum have different n: a programming error.</exception>
    public ReadCoordination(Candidates candidates, ReadQuorum quorum, ReadOptions options)
    {
        if (candidates.N != quorum.N) throw new ArgumentException("Candidates and quorum must have the same n.", nameof(quorum));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.HedgeDelay, TimeSpan.Zero, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.RequestTimeout, TimeSpan.Zero, nameof(options));
        (_candidates, _timeout, _patience) = (candidates, options.RequestTimeout, options.Patience);
        _calls = new ReadCalls(candidates, options.HedgeDelay, options.HasToken);
        _decision = new ReadDecision(candidates, _calls, quorum, options.HasToken);
    }

    private enum Phase : byte
    {
        New,
        Reading,
        Answered,
        AnsweredWithDatum,
    }

    /// <summary>True once the answer was given. After that only Joined has an effect, and the owner may drop this object.</summary>
    public bool IsAnswered => _phase is Phase.Answered or Phase.AnsweredWithDatum;

    /// <summary>When the next Tick is due; <see cref="TimeSpan.MaxValue"/> if none is.</summary>
    public TimeSpan NextDeadline
    {
        get
        {
            if (IsAnswered) return TimeSpan.MaxValue;
            var (own, late) = (IsPatient && _patientUntil < _deadline ? _patientUntil : _deadline, _calls.NextDeadline);
            return late < own ? late : own;
        }
    }

    /// <inheritdoc cref="ReadDecision.SoFar"/>
    public ReadOutcome.Found SoFar => _decision.SoFar;

    /// <summary>True while fallbacks may not yet replace a primary that is reachable but silent.</summary>
    private bool IsPatient => _patientUntil > TimeSpan.MinValue;

    /// <summary>Processes one input and appends the effects, in order.</summary>
    /// <param name="input">The input. Duplicates, late inputs and inputs of nodes that were not asked have no effect.</param>
    /// <param name="now">Monotonic time, never less than before.</param>
    /// <param name="effects">The caller's list. Existing entries are neither read nor removed.</param>
    public void Handle(in ReadInput input, TimeSpan now, List<ReadEffect> effects)
    {
        if (IsAnswered)
        {
            if (input.Kind == ReadInputKind.Joined) Repair(input.Digest, effects);
            return;
        }

        var node = _candidates.BitOf(input.Node);
        switch (input.Kind)
        {
            case ReadInputKind.Start when _phase == Phase.New:
                _phase = Phase.Reading;
                _deadline = now + _timeout;
                _patientUntil = now + _patience;
                break;
            case ReadInputKind.StateRead or ReadInputKind.DigestRead:
                _calls.Received(node, input);
                break;
            case ReadInputKind.Refused:
                _calls.Refused(node, input.Reason);
                break;
            case ReadInputKind.ReachabilityChanged when node != 0 && node != _candidates.Self:
                _calls.Reachable.See(node, input.Yes);
                break;
            case ReadInputKind.Covers:
                _decision.Checked(input.Yes);
                break;
        }

        if (_phase == Phase.Reading) Advance(now, effects);
    }

    private void Advance(TimeSpan now, List<ReadEffect> effects)
    {
        if (now >= _patientUntil) _patientUntil = TimeSpan.MinValue;
        _calls.MarkLateNodes(now);
        _calls.Assess();
        var isOverdue = now >= _deadline;
        if (_decision.Decide(IsPatient, isOverdue, effects) is { } outcome) Answer(outcome, effects);
        else if (isOverdue) Answer(new ReadOutcome.TimedOut(Candidates.Count(_calls.Replied)), effects);
        else AskMore(now, effects);
    }

    private void AskMore(TimeSpan now, List<ReadEffect> effects)
    {
        _calls.FetchDifferingStates(now, effects);
        while (Candidates.Count(_calls.UpToDate | (_calls.Pending & _calls.QuorumSources & ~(_calls.Replied & _calls.Behind))) < _decision.Quorum.R && _calls.AskNext(_calls.QuorumSources, now, effects)) continue;
        while (Candidates.Count(_calls.Resolved | _calls.Pending) < _decision.Wanted && _calls.AskNext(_candidates.All, now, effects)) continue;

        var primaries = _candidates.Primaries;
        while (Candidates.Count((_calls.Resolved | _calls.Pending) & primaries) < _decision.Quorum.Pr && _calls.AskNext(primaries, now, effects)) continue;

        if (_calls.Replied == 0) return;
        if (_calls.AllAbsent)
        {
            while (_calls.AskNext(primaries, now, effects)) continue;

            var fallbacks = _candidates.Fallbacks;
            while (Candidates.Count((_calls.Replied | _calls.Pending) & fallbacks) < _calls.UpToDateLacking && _calls.AskNext(fallbacks, now, effects)) continue;
        }
        else if ((_calls.Resolved & _calls.WithDatum) == 0 && _calls.Pending == 0)
        {
            // The node that reported the key is late or gone. Another one may have it, too.
            _calls.AskNext(_candidates.All, now, effects);
        }
    }

    private void Repair(UInt128 joined, List<ReadEffect> effects)
    {
        if (_phase != Phase.AnsweredWithDatum) return;
        _phase = Phase.Answered;
        if (_calls.Lacking(joined) is var lacking and not 0)
            effects.Add(new ReadEffect(ReadEffectKind.Repair, Nodes: _candidates.NodesOf(lacking)));
    }

    private void Answer(ReadOutcome outcome, List<ReadEffect> effects)
    {
        _phase = outcome is ReadOutcome.Found ? Phase.AnsweredWithDatum : Phase.Answered;
        effects.Add(new ReadEffect(ReadEffectKind.Answer, Outcome: outcome));
    }
}
