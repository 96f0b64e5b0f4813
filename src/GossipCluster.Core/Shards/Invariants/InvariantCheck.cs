using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Invariants;

/// <summary>
/// One check of a running replica: do its items and its peers' reports keep the rules of the kernel? Changes nothing. Pure, one owner.
/// </summary>
/// <remarks>
/// Items and log are those of one moment (<see cref="AuditView"/>). The reports of peers are compared only with facts that were true
/// before the peers were asked and that remain true. So writes during the check cause no false violations.
/// <code>
///   TryBegin                  records what peers are known to have
///     -> StampRequest to each   Receive(peer, its answer)
///     Step, Step, ...           checks the newest writes of the log, then all items
///   End
/// </code>
/// <para>
/// Damaged memory, a rolled-back machine or a bug can break a rule, and a real cluster has no record of all writes to compare with, as the
/// simulation has. A check takes up to 40 bytes for each item. It cannot check rule 8 (causal order), because a replica does not show which
/// acknowledgements counted.
/// </para>
/// </remarks>
internal sealed class InvariantCheck
{
    /// <summary>The most writes of the log that are checked, starting with the newest. Collecting them takes a millisecond.</summary>
    public const int LoggedMax = 10_000;

    /// <summary>The most violations that are reported in detail. All are counted.</summary>
    public const int ViolationsMax = 16;

    private readonly ReplicaProtocol _protocol;
    private readonly long _ringVersion;
    private readonly Dictionary<NodeName, DotSet> _counted = [];
    private readonly List<LogEntry> _logged = [];
    private readonly DotBitmap _dead = new();
    private readonly DotBitmap _live = new();
    private readonly List<Violation> _violations = [];
    private readonly AuditView? _view;
    private DotSet _clock = DotSet.Empty;
    private int _nextLogged;

    private InvariantCheck(ReplicaProtocol protocol)
    {
        _protocol = protocol;
        _view = Replica.Views.Open(Check);
        if (_view is null) return;
        _ringVersion = protocol.Watermarks.RingVersion;
        foreach (var peer in Peers) _counted[peer] = protocol.Watermarks.KnownTo(peer);
        for (var entry = Replica.Log.Newest; entry is not null && _logged.Count < LoggedMax; entry = entry.Older) _logged.Add(entry);
        if (Replica.Log.Holes > 0) Note(new Violation(KernelRule.LogIsWhole, DotSet.Empty));
        if (Replica.Ballots.BrokenInvariant is { } broken)
            Note(new Violation(KernelRule.VotesAreSound, DotSet.Empty) { Invariant = broken });
    }

    /// <summary>The other primaries of the partition.</summary>
    public IReadOnlyList<NodeName> Peers => _protocol.Watermarks.OtherPrimaries;

    /// <summary>True if nothing is left to check: everything was checked, or the replica changes faster than it can be checked.</summary>
    public bool IsWalked => _view is null || _view.IsWalked || _view.IsBroken;

    /// <summary>The number of items that were checked.</summary>
    public long Items { get; private set; }

    /// <summary>The number of peers that have reported their clocks.</summary>
    public int PeersAnswered { get; private set; }

    /// <summary>The number of peers with an equal clock, so that items could be compared.</summary>
    public int PeersCompared { get; private set; }

    /// <summary>The number of violations.</summary>
    public long ViolationCount { get; private set; }

    /// <summary>The first violations, at most <see cref="ViolationsMax"/>.</summary>
    public IReadOnlyList<Violation> Violations => _violations;

    private Replica Replica => _protocol.Replica;

    /// <summary>
    /// Starts a check. Only after this call may the owner send a <see cref="PeerMessage.StampRequest"/> to all <see cref="Peers"/>. It
    /// must call <see cref="End"/>.
    /// </summary>
    /// <returns>Null if the replica has reached its limit of audits and checks.</returns>
    public static InvariantCheck? TryBegin(ReplicaProtocol protocol)
    {
        var invariantCheck = new InvariantCheck(protocol);
        return invariantCheck._view is null ? null : invariantCheck;
    }

    /// <summary>Ends the check, whether or not it is complete. Further calls have no effect.</summary>
    public void End() => Replica.Views.Release(_view!);

    /// <summary>Compares a peer's report with this replica.</summary>
    public void Receive(NodeName peer, PeerMessage.StampReply reply)
    {
        PeersAnswered++;
        var clock = Replica.Resolve(reply.Stamp.Clock);
        var own = Replica.Pending.Own;
        var (beyond, durable) = (clock.LastOf(Replica.Self), _protocol.Commit.HasSentEarly ? own.Next - 1 : own.LastDurable);
        if (_protocol.Ids.HasIdentity && beyond > durable)
            Note(new Violation(KernelRule.DurableBeforeSent, DotSet.Of(Replica.Self, durable + 1, beyond)) { Peer = peer });

        // A replica that has lost its disk has not synced, so its report does not count here.
        var isSame = reply.Stamp.RingVersion == _ringVersion && _protocol.Watermarks.RingVersion == _ringVersion && reply.Stamp is { IsPrimary: true, HasSynced: true };
        if (isSame && _counted.TryGetValue(peer, out var counted) && Lacking(clock, Replica.Resolve(counted)) is { IsEmpty: false } gone)
            Note(new Violation(KernelRule.CountedIsThere, gone) { Peer = peer });

        // The clock as it was sent: until a peer knows a compaction of retired ids, its items have the old names, and so has their hash.
        if (!reply.Stamp.Clock.Equals(Replica.Clock) || reply.Items == 0 || Replica.ComparableRoot == 0) return;
        PeersCompared++;
        if (reply.Items != Replica.HashTree.Root) Note(new Violation(KernelRule.EqualClocksEqualItems, DotSet.Empty) { Peer = peer });
    }

    /// <summary>Checks more of the replica.</summary>
    /// <param name="checksMax">The approximate number of items, keys and logged writes to check. One table of keys may exceed it.</param>
    /// <returns>The number that was checked.</returns>
    public int Step(int checksMax)
    {
        // Ids may have been compacted since the last step. Then the log uses the new names, and the view the old ones.
        _clock = Replica.Resolve(_view!.Clock);
        var checks = 0;
        for (; _nextLogged < _logged.Count && checks < checksMax; checks++) Check(_logged[_nextLogged++]);
        while (checks < checksMax && !IsWalked)
        {
            var items = Items;
            checks += 1 + _view.Walk(1) + (int)(Items - items);
            if (!_view.IsWalked || _view.IsBroken) continue;
            foreach (var _ in _view.Drifts()) Note(new Violation(KernelRule.ItemsAsWritten, DotSet.Empty));
        }

        return checks;
    }

    /// <summary>Checks one write of the log: its changes must be in the clock. Records what it superseded.</summary>
    private void Check(LogEntry entry)
    {
        foreach (var range in entry.Ranges)
        {
            var dots = DotSet.Of(Replica.Table[range.Slot], range.First, range.Last);
            if (!_clock.Dominates(Replica.Resolve(dots))) Note(new Violation(KernelRule.ClockHasAll, dots) { Key = entry.Key });
        }

        if (entry.Delta is { } delta) SupersededDots.AddTo(_dead, delta, Replica.Table);
    }

    private void Check(Key key, ItemTree tree)
    {
        foreach (ref readonly var item in tree)
        {
            Items++;
            var replica = Replica.Table[item.Slot];
            if (!_view!.Clock.Contains(replica, item.Counter)) Note(KernelRule.ClockHasAll, replica, item.Counter, key);
            if (_dead.Contains(item.Slot, item.Counter)) Note(KernelRule.SupersededIsGone, replica, item.Counter, key);
            if (!_live.Add(item.Slot, item.Counter)) Note(KernelRule.OneItemADot, replica, item.Counter, key);
        }
    }

    /// <summary>
    /// Returns what a peer's clock lacks. Ids that the clock does not contain are ignored, because the peer may have compacted them into
    /// names that are not known here yet.
    /// </summary>
    private static DotSet Lacking(DotSet clock, DotSet dots)
    {
        var lacking = dots.Except(clock);
        foreach (var replica in lacking.Replicas.ToArray())
        {
            if (clock.RangesOf(replica).IsEmpty) lacking = lacking.Without(replica);
        }

        return lacking;
    }

    private void Note(KernelRule rule, ReplicaId replica, long counter, Key key) => Note(new Violation(rule, DotSet.Of(replica, counter, counter)) { Key = key });

    private void Note(Violation violation)
    {
        ViolationCount++;
        if (_violations.Count < ViolationsMax) _violations.Add(violation);
    }
}
