namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Decides when a read has enough answers, and what its outcome is. R and PR count resolved nodes.</summary>
/// <remarks>
/// <para>
/// R of the nodes should be up-to-date primaries. Then a read returns what W primaries have acknowledged, even while the ring changes.
/// Other answers are joined too, but they are sufficient only if no more up-to-date primaries can answer, because the remaining ones are
/// unreachable, refuse, or have been silent for <see cref="ReadOptions.Patience"/>.
/// </para>
/// <para>
/// "Not found" needs evidence. If the first answers do not contain the key, every reachable primary is asked and, for each primary that is
/// unreachable or behind, a fallback that may hold hints. One node that has the key ends the search. Other nodes cannot outvote it: all
/// states are joined, and if one of the clocks includes a delete, the delete takes effect.
/// </para>
/// </remarks>
internal struct ReadDecision(Candidates candidates, ReadCalls calls, ReadQuorum quorum, bool hasToken)
{
    // The comparison of the joined states with the client's token, and the nodes whose states it included.
    private bool _isChecking;
    private bool _isCovered = !hasToken;
    private ulong _checked;

    public readonly ReadQuorum Quorum => quorum;

    /// <summary>How many nodes should be resolved or pending: R, and more while the result does not cover the client's token.</summary>
    public int Wanted { get; private set; } = quorum.R;

    /// <summary>What the nodes have answered so far, whether it is enough or not.</summary>
    public ReadOutcome.Found SoFar => new(calls.States(), Copies, Primaries, Candidates.Count(calls.UpToDate), Copies < quorum.R);

    /// <summary>Nodes that may still become resolved.</summary>
    private ulong Open => calls.Reachable.Nodes & ~(calls.Resolved | calls.Blocked);

    private int Copies => Candidates.Count(calls.Resolved);

    private int Primaries => Candidates.Count(calls.Resolved & candidates.Primaries);

    /// <summary>The result of <see cref="ReadEffectKind.CheckCover"/>. It does not count if another state has arrived since.</summary>
    public void Checked(bool isCovered)
    {
        if (_isChecking) (_isChecking, _isCovered) = (false, isCovered && _checked == calls.Resolved);
    }

    /// <summary>
    /// Returns the outcome once the quorum is met or can no longer be met; otherwise null. R is reduced to the number of reachable nodes. Reachable
    /// nodes that refuse still count for this, so they do not lower R.
    /// </summary>
    /// <param name="isPatient">True while fallbacks may not yet replace a primary that is reachable but silent.</param>
    /// <param name="isOverdue">True if the time of the request is over.</param>
    /// <param name="effects">Receives the request to compare the states with the client's token.</param>
    public ReadOutcome? Decide(bool isPatient, bool isOverdue, List<ReadEffect> effects)
    {
        var copiesMost = Copies + Candidates.Count(Open);
        var primariesMost = Primaries + Candidates.Count(Open & candidates.Primaries);
        var refused = Candidates.Count(calls.Blocked & calls.Reachable.Nodes & ~calls.Resolved);
        var r = Math.Max(1, Math.Min(quorum.R, copiesMost + refused));

        if (primariesMost < quorum.Pr) return new ReadOutcome.Unsatisfied(UnmetQuorum.Pr, primariesMost, quorum.Pr);
        if (copiesMost < r) return new ReadOutcome.Unsatisfied(UnmetQuorum.R, copiesMost, quorum.R);
        if (Copies < r || Primaries < quorum.Pr) return null;
        return calls.AllAbsent ? DecideAbsent(isOverdue, effects) : DecidePresent(isPatient, isOverdue, effects);
    }

    private ReadOutcome? DecidePresent(bool isPatient, bool isOverdue, List<ReadEffect> effects)
    {
        // A node reported that it has the key but may have failed before it sent the state. Then there is no state to return, but the key is not
        // absent either.
        if ((calls.Resolved & calls.WithDatum) == 0) return Open == 0 ? new ReadOutcome.Unsatisfied(UnmetQuorum.R, 0, quorum.R) : null;

        // Other nodes can replace an up-to-date replica that is unreachable, but not one that is slow.
        var upToDate = Candidates.Count(calls.UpToDate);
        if (isPatient && !isOverdue && upToDate < quorum.R && (Open & calls.QuorumSources) != 0) return null;
        return _isCovered ? SoFar : CoverToken(isOverdue, effects);
    }

    private ReadOutcome? DecideAbsent(bool isOverdue, List<ReadEffect> effects)
    {
        var silent = candidates.Primaries & calls.Reachable.Nodes & ~calls.Replied;
        if ((silent & ~calls.Blocked) != 0) return null;

        var fallbacks = Candidates.Count(calls.Replied & candidates.Fallbacks);
        var fallbacksMost = fallbacks + Candidates.Count(Open & candidates.Fallbacks);
        if (!isOverdue && fallbacks < Math.Min(calls.UpToDateLacking, fallbacksMost)) return null;
        if (silent != 0)
        {
            // A primary that is reachable but does not answer may have the key.
            var wanted = Candidates.Count(candidates.Primaries & calls.Reachable.Nodes);
            return new ReadOutcome.Unsatisfied(UnmetQuorum.R, wanted - Candidates.Count(silent), wanted);
        }

        var upToDate = Candidates.Count(calls.Replied & candidates.Primaries & ~calls.Behind);
        return _isCovered ? new ReadOutcome.NotFound(calls.States(), Copies, upToDate, Copies < quorum.R) : CoverToken(isOverdue, effects);
    }

    /// <summary>Requests a comparison of the joined states with what the client has seen, or more replicas. Fails if there are no more.</summary>
    private ReadOutcome.Unsatisfied? CoverToken(bool isOverdue, List<ReadEffect> effects)
    {
        if (_isChecking || isOverdue) return null;
        if (_checked != calls.Resolved)
        {
            (_isChecking, _checked) = (true, calls.Resolved);
            effects.Add(new ReadEffect(ReadEffectKind.CheckCover, States: calls.States()));
        }
        else if (Open == 0) return new ReadOutcome.Unsatisfied(UnmetQuorum.Token, Copies, quorum.N);
        else if (calls.Pending == 0) Wanted = Copies + quorum.N;
        return null;
    }
}
