using System.Numerics;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Replicates a write that this node coordinates: which nodes get a copy, and when there are enough.</summary>
/// <remarks>
/// <para>
/// Each primary has a slot that a node must hold: the primary itself or the next fallback. A holder is replaced
/// immediately if it is unreachable, refuses, or stores the write without acknowledging it. If a holder is later than <see
/// cref="WriteOptions.HedgeDelay"/>, the next fallback gets a copy as well. Copies are counted by node, not by slot.
/// </para>
/// <para>
/// W of the copies should be on primaries, because reads ask primaries. Other copies are sufficient only if no more primaries can
/// acknowledge: the remaining ones are unreachable, refuse, or have been silent for <see cref="WriteOptions.Patience"/>.
/// </para>
/// </remarks>
internal struct WriteCopies(Candidates candidates, ReachableNodes reachable, WriteQuorum quorum, TimeSpan hedgeDelay, TimeSpan patience)
{
    private readonly Slot[] _slots = new Slot[Candidates.Count(candidates.Primaries)];
    private TimeSpan _patientUntil = TimeSpan.MinValue;

    // Sets of nodes, as in Candidates.
    private ulong _asked;
    private ulong _late;
    private ulong _blocked;
    private ulong _acked;

    // Primaries, except those that some nodes do not consider primaries yet.
    private ulong _undisputed = candidates.Primaries;

    // True if a node refused a copy because its disk accepts no writes.
    private bool _isDiskMissing;

    /// <summary>The number of nodes that have acknowledged, including this one.</summary>
    public int Count => Candidates.Count(_acked);

    /// <summary>When <see cref="Advance"/> is due; <see cref="TimeSpan.MaxValue"/> if it is not.</summary>
    public TimeSpan NextDeadline
    {
        get
        {
            var next = IsPatient && Candidates.Count(_acked & _undisputed) < quorum.W ? _patientUntil : TimeSpan.MaxValue;
            if (OnlyPrimariesAreMissing) return next;
            for (var slot = 0; slot < _slots.Length; slot++)
            {
                if (_slots[slot].HedgeAt < next && (HoldersOf(slot) & _acked) == 0) next = _slots[slot].HedgeAt;
            }

            return next;
        }
    }

    /// <summary>Reachable nodes that may still acknowledge.</summary>
    private ulong Open => reachable.Nodes & ~(_acked | _blocked);

    /// <summary>Nodes that were asked and are expected to answer.</summary>
    private ulong Live => _asked & reachable.Nodes & ~(_blocked | _late);

    /// <summary>True while copies on fallbacks may not yet replace those of primaries that are reachable but silent.</summary>
    private bool IsPatient => _patientUntil > TimeSpan.MinValue;

    private bool OnlyPrimariesAreMissing => Count >= Math.Max(Math.Max(quorum.W, quorum.Dw), quorum.NodeConfirms);

    public readonly bool HasAsked(ulong node) => (node & _asked) != 0;

    /// <summary>Checks the strict conditions before anything is applied, as far as possible. Returns null if they can be met.</summary>
    public WriteOutcome.Unsatisfied? CheckStrictQuorums()
    {
        var primaries = Candidates.Count(candidates.Primaries & reachable.Nodes);
        var nodes = Candidates.Count(reachable.Nodes);
        if (primaries < quorum.Pw) return new WriteOutcome.Unsatisfied(UnmetQuorum.Pw, primaries, quorum.Pw);
        return nodes < quorum.NodeConfirms ? new WriteOutcome.Unsatisfied(UnmetQuorum.NodeConfirms, nodes, quorum.NodeConfirms) : null;
    }

    /// <summary>A fallback that coordinates takes the slot of the first unreachable primary.</summary>
    public void StandInForTheFirstAbsent()
    {
        var absent = candidates.Primaries & ~reachable.Nodes;
        if ((candidates.Self & candidates.Primaries) != 0 || absent == 0) return;
        _slots[BitOperations.TrailingZeroCount(absent)].StandIns |= candidates.Self;
    }

    /// <summary>The write is durable on this node. For <paramref name="isContested"/>, see <see cref="WriteInput.Contested"/>.</summary>
    public void Start(bool isContested, TimeSpan now)
    {
        if (isContested) _undisputed &= ~candidates.Self;
        _patientUntil = now + patience;
        _asked = _acked = candidates.Self;
        foreach (ref var slot in _slots.AsSpan()) slot.HedgeAt = TimeSpan.MaxValue;
    }

    public void Acknowledged(ulong node, bool counts, bool isContested)
    {
        if ((node & _asked) == 0) return;
        if (isContested) _undisputed &= ~node;
        if (!counts)
        {
            _blocked |= node & ~_acked;
            return;
        }

        _blocked &= ~node;
        _acked |= node;
    }

    public void Refused(ulong node, RefusalReason reason)
    {
        // The reason Late refers to an earlier request to coordinate. The node may still accept its copy.
        if ((node & _asked & ~_acked) == 0 || reason == RefusalReason.Late) return;
        if (reason == RefusalReason.ConnectionRefused) reachable.Exclude(node);
        else _blocked |= node;
        _isDiskMissing |= reason == RefusalReason.StorageUnavailable;
    }

    /// <summary>Sends the copies that are missing. Returns the outcome, or null if it is still open.</summary>
    public WriteOutcome? Advance(TimeSpan now, List<WriteEffect> effects)
    {
        if (now >= _patientUntil) _patientUntil = TimeSpan.MinValue;
        if (!OnlyPrimariesAreMissing) MarkLateNodes(now);
        FillSlots(now, effects);
        return Decide();
    }

    private void MarkLateNodes(TimeSpan now)
    {
        for (var slot = 0; slot < _slots.Length; slot++)
        {
            if (_slots[slot].HedgeAt > now) continue;
            _late |= HoldersOf(slot) & _asked & ~_acked;
            _slots[slot].HedgeAt = TimeSpan.MaxValue;
            _slots[slot].Hedges++;
        }
    }

    /// <summary>Sends the write to every reachable primary once, and to the next fallback for each slot without a holder.</summary>
    private void FillSlots(TimeSpan now, List<WriteEffect> effects)
    {
        for (var fresh = candidates.Primaries & reachable.Nodes & ~_asked; fresh != 0; fresh &= fresh - 1)
            SendCopy(Candidates.FirstOf(fresh), BitOperations.TrailingZeroCount(fresh), now, effects);

        for (var slot = 0; slot < _slots.Length; slot++)
        {
            if ((HoldersOf(slot) & (Live | _acked)) != 0) continue;
            var fallback = Candidates.FirstOf(candidates.Fallbacks & reachable.Nodes & ~_asked);
            if (fallback == 0) return;
            _slots[slot].StandIns |= fallback;
            SendCopy(fallback, slot, now, effects);
        }
    }

    private void SendCopy(ulong node, int slot, TimeSpan now, List<WriteEffect> effects)
    {
        _asked |= node;
        _slots[slot].HedgeAt = now + LatencyEstimate.Doubled(hedgeDelay, _slots[slot].Hedges);
        effects.Add(new WriteEffect(WriteEffectKind.Replicate, candidates.First(node)));
    }

    /// <summary>
    /// Answers once the quorum is met or can no longer be met. W and DW are reduced to the number of reachable nodes. Reachable nodes that
    /// refuse still count for this, so they do not lower W and DW.
    /// </summary>
    private WriteOutcome? Decide()
    {
        var open = Open;
        var copies = Candidates.Count(_acked);
        var primaries = Candidates.Count(_acked & candidates.Primaries);
        var copiesMost = copies + Candidates.Count(open);
        var primariesMost = primaries + Candidates.Count(open & candidates.Primaries);
        var refused = Candidates.Count(_blocked & reachable.Nodes);
        var w = Math.Min(quorum.W, copiesMost + refused);
        var dw = Math.Min(quorum.Dw, copiesMost + refused);

        if (primariesMost < quorum.Pw) return new WriteOutcome.Unsatisfied(UnmetQuorum.Pw, primariesMost, quorum.Pw);
        if (copiesMost < quorum.NodeConfirms) return new WriteOutcome.Unsatisfied(UnmetQuorum.NodeConfirms, copiesMost, quorum.NodeConfirms);
        if (copiesMost < w) return new WriteOutcome.Unsatisfied(_isDiskMissing ? UnmetQuorum.Disk : UnmetQuorum.W, copiesMost, quorum.W);
        if (copiesMost < dw) return new WriteOutcome.Unsatisfied(_isDiskMissing ? UnmetQuorum.Disk : UnmetQuorum.Dw, copiesMost, quorum.Dw);
        if (copies < Math.Max(w, quorum.NodeConfirms) || copies < dw || primaries < quorum.Pw) return null;

        // Fallbacks can replace a primary that is unreachable, but not one that is slow, because reads ask primaries.
        if (IsPatient && Candidates.Count(_acked & _undisputed) < w && (open & _undisputed) != 0) return null;
        return new WriteOutcome.Written(copies, primaries, Durable: copies, Short: copies < quorum.W || copies < quorum.Dw);
    }

    private ulong HoldersOf(int slot) => (1UL << slot) | _slots[slot].StandIns;

    /// <summary>The state of one primary's slot.</summary>
    private struct Slot
    {
        public ulong StandIns;
        public TimeSpan HedgeAt;
        public int Hedges;
    }
}
