using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The requests of one read to replicas: who was asked for what, and what is known from the answers.</summary>
/// <remarks>
/// The nearest replica is asked for its state, the others for digests. The nearest is this node if it is a primary, otherwise the first
/// reachable primary. A node is <i>resolved</i> when its state is known: it was received, or its digest equals that of a received state.
/// If no received state has a digest, that node's state is requested.
/// Sets of nodes are bits, as in <see cref="Candidates"/>.
/// </remarks>
internal sealed class ReadCalls(Candidates candidates, TimeSpan hedgeDelay, bool hasToken)
{
    // One for each node that was asked, in that order.
    private Call[] _calls = new Call[candidates.N];
    private int _callCount;
    private int _lateRounds;
    private ulong _asked;
    private ulong _stateAsked;
    private ulong _late;
    private ulong _stated;

    public ReachableNodes Reachable { get; } = new(candidates);

    /// <summary>Nodes that have sent a digest or a state.</summary>
    public ulong Replied { get; private set; }

    /// <summary>Nodes that have the key.</summary>
    public ulong WithDatum { get; private set; }

    /// <summary>Nodes that are not up-to-date primaries.</summary>
    public ulong Behind { get; private set; }

    /// <summary>Nodes that have refused.</summary>
    public ulong Blocked { get; private set; }

    /// <summary>Nodes whose state is known. Set by <see cref="Assess"/>.</summary>
    public ulong Resolved { get; private set; }

    /// <summary>Nodes whose state is expected. Set by <see cref="Assess"/>.</summary>
    public ulong Pending { get; private set; }

    /// <summary>No node that answered has the key.</summary>
    public bool AllAbsent => (Replied & WithDatum) == 0;

    /// <summary>The number of primaries that provide no evidence of absence. Each is replaced by a fallback.</summary>
    public int UpToDateLacking =>
        Candidates.Count(candidates.Primaries) - Candidates.Count(candidates.Primaries & Reachable.Nodes & ~(Behind | (Blocked & ~Replied)));

    /// <summary>
    /// Primaries whose answers count towards the quorum. A new primary may still lack what its predecessor has, so it does not count.
    /// </summary>
    public ulong UpToDate => Resolved & candidates.Primaries & ~Behind;

    /// <summary>
    /// The nodes that together know what a quorum of up-to-date replicas would know: the primaries and, for each primary that is behind,
    /// one fallback. The first fallbacks in the list are the predecessors of new primaries, if they are still members.
    /// </summary>
    public ulong QuorumSources
    {
        get
        {
            var standIns = 0UL;
            var fallbacks = candidates.Fallbacks;
            for (var behind = Candidates.Count(Replied & Behind & candidates.Primaries); behind > 0 && fallbacks != 0; behind--)
            {
                standIns |= Candidates.FirstOf(fallbacks);
                fallbacks &= fallbacks - 1;
            }

            return candidates.Primaries | standIns;
        }
    }

    /// <summary>When the next node counts as late; <see cref="TimeSpan.MaxValue"/> if no answer is expected.</summary>
    public TimeSpan NextDeadline
    {
        get
        {
            var next = TimeSpan.MaxValue;
            foreach (ref readonly var call in Calls)
            {
                if ((call.Node & Live) != 0 && call.LateAt < next) next = call.LateAt;
            }

            return next;
        }
    }

    private Span<Call> Calls => _calls.AsSpan(0, _callCount);

    /// <summary>Nodes that still owe an answer.</summary>
    private ulong Waiting => (_asked & ~Replied) | (_stateAsked & ~_stated);

    /// <summary>Nodes that still owe an answer and are expected to give it.</summary>
    private ulong Live => Waiting & Reachable.Nodes & ~(Blocked | _late);

    /// <summary>A node has sent its digest or its state. Does nothing if the answer was not requested or has arrived before.</summary>
    public void Received(ulong node, in ReadInput input)
    {
        if ((node & _asked & ~(input.Kind == ReadInputKind.StateRead ? _stated : Replied)) == 0) return;
        ref var call = ref CallOf(node);
        call.Digest = input.Digest;
        call.State = input.State;
        Replied |= node;
        _late &= ~node;
        Blocked &= ~node;
        if (input.State is not null) _stated |= node;
        WithDatum = input.HasDatum ? WithDatum | node : WithDatum & ~node;
        Behind = input.Behind ? Behind | node : Behind & ~node;
    }

    public void Refused(ulong node, RefusalReason reason)
    {
        if ((node & Waiting) == 0) return;
        if (reason == RefusalReason.ConnectionRefused) Reachable.Exclude(node);
        else Blocked |= node;
    }

    /// <summary>Stops waiting for nodes that are late. Their answers still count.</summary>
    public void MarkLateNodes(TimeSpan now)
    {
        var before = _late;
        foreach (ref readonly var call in Calls)
        {
            if (call.LateAt <= now) _late |= call.Node & Waiting;
        }

        if (_late != before) _lateRounds++;
    }

    /// <summary>Determines which nodes are resolved and which are pending.</summary>
    public void Assess()
    {
        // If no key exists, all answers are equal whatever their clocks. Without a token, no state is needed.
        Resolved = AllAbsent && !hasToken ? Replied : _stated;
        foreach (ref readonly var call in Calls)
        {
            if ((call.Node & Replied & ~Resolved) != 0 && HasStateWith(call.Digest)) Resolved |= call.Node;
        }

        var live = Live;
        Pending = live & ~Resolved;

        // A state that was requested and is still unknown may be equal to any digest. Wait for it before requesting others.
        var undecided = (live & _stateAsked & ~Replied) != 0;
        foreach (ref readonly var call in Calls)
        {
            if ((call.Node & Replied & ~(Resolved | Pending)) == 0) continue;
            if (undecided || IsOnItsWay(call.Digest)) Pending |= call.Node;
        }
    }

    /// <summary>Requests one state for each digest whose state is unknown.</summary>
    public void FetchDifferingStates(TimeSpan now, List<ReadEffect> effects)
    {
        foreach (ref var call in Calls)
        {
            var node = call.Node & Replied & Reachable.Nodes & ~(Resolved | Pending | _stateAsked | Blocked);
            if (node == 0 || IsOnItsWay(call.Digest)) continue;
            AskState(ref call, now, effects);
        }

        Assess();
    }

    /// <summary>Asks the first of these nodes that was not asked yet. Returns false if there is none.</summary>
    public bool AskNext(ulong among, TimeSpan now, List<ReadEffect> effects)
    {
        var nodes = among & Reachable.Nodes & ~_asked;
        if (nodes == 0) return false;

        var nearest = nodes & candidates.Self & candidates.Primaries;
        if (nearest == 0) nearest = nodes & candidates.FirstPeer;
        if (_callCount == _calls.Length) Array.Resize(ref _calls, _callCount * 2);
        ref var call = ref _calls[_callCount++];
        call.Node = nearest != 0 ? nearest : Candidates.FirstOf(nodes);

        var needsState = ((_stated | (Live & _stateAsked)) & ~call.Node) == 0;
        _asked |= call.Node;
        if (needsState) AskState(ref call, now, effects);
        else
        {
            call.LateAt = LateAt(now);
            effects.Add(new ReadEffect(ReadEffectKind.AskDigest, candidates.First(call.Node)));
        }

        Pending |= call.Node;
        return true;
    }

    /// <summary>The received states, one for each digest, in the order in which their nodes were asked.</summary>
    public ImmutableArray<object> States()
    {
        var states = new object[Candidates.Count(_stated)];
        var count = 0;
        for (var index = 0; index < _callCount; index++)
        {
            ref readonly var call = ref _calls[index];
            if ((call.Node & _stated) != 0 && IsTheFirstWithItsDigest(index)) states[count++] = call.State!;
        }

        if (count < states.Length) Array.Resize(ref states, count);
        return ImmutableCollectionsMarshal.AsImmutableArray(states);
    }

    /// <summary>The primaries that have answered and lack a part of the joined state, which has this digest.</summary>
    public ulong Lacking(UInt128 joined)
    {
        // If all states are equal, the join is the same state and no node lacks anything, whatever digest the join was given.
        var lacking = 0UL;
        var differ = false;
        UInt128? first = null;
        foreach (ref readonly var call in Calls)
        {
            if ((call.Node & Replied) == 0) continue;
            first ??= call.Digest;
            differ |= call.Digest != first;
            if (call.Digest != joined) lacking |= call.Node & candidates.Primaries;
        }

        return differ ? lacking : 0;
    }

    private bool HasStateWith(UInt128 digest)
    {
        foreach (ref readonly var call in Calls)
        {
            if ((call.Node & _stated) != 0 && call.Digest == digest) return true;
        }

        return false;
    }

    private bool IsOnItsWay(UInt128 digest)
    {
        foreach (ref readonly var call in Calls)
        {
            if ((call.Node & Live & _stateAsked & Replied) != 0 && call.Digest == digest) return true;
        }

        return false;
    }

    private bool IsTheFirstWithItsDigest(int index)
    {
        for (var earlier = 0; earlier < index; earlier++)
        {
            if ((_calls[earlier].Node & _stated) != 0 && _calls[earlier].Digest == _calls[index].Digest) return false;
        }

        return true;
    }

    private void AskState(ref Call call, TimeSpan now, List<ReadEffect> effects)
    {
        _stateAsked |= call.Node;
        call.LateAt = LateAt(now);
        effects.Add(new ReadEffect(ReadEffectKind.AskState, candidates.First(call.Node)));
    }

    private TimeSpan LateAt(TimeSpan now) => now + LatencyEstimate.Doubled(hedgeDelay, _lateRounds);

    private ref Call CallOf(ulong node)
    {
        var index = 0;
        while (_calls[index].Node != node) index++;
        return ref _calls[index];
    }

    /// <summary>What one node was asked, and its answer.</summary>
    private struct Call
    {
        public ulong Node;
        public TimeSpan LateAt;
        public UInt128 Digest;
        public object? State;
    }
}
