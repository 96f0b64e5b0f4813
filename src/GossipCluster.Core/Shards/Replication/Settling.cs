using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>
/// Finds out which writes with ids are settled: no node accepts them any more, and this replica has everything that they did
/// (docs/design.md#retries).
/// </summary>
/// <remarks>
/// Each primary regularly asks all members and removed nodes which ids they refuse, and for their clocks. So nothing settles while a member
/// is unreachable. A primary waits only 10 minutes for a removed node that is unreachable, because notes and ids would otherwise grow
/// forever.
/// <para>
/// A round finds each attempt, because the node that has applied it still has it. But a node that has restarted may have lost its disk,
/// after it has sent the attempt to a node that had already answered. No node can tell that its own disk is old. So a round settles nothing
/// unless all nodes had been running for the lifetime of a message when it began. The cost is that notes stay that much longer after each
/// restart. Expired keys do not wait for that: a renewal that they miss was lost with its disk.
/// </para>
/// </remarks>
internal sealed class Settling(
    Replica replica, ReplicaRole role, GroupCommit commit, IReplicaHost host, ReplicaRules rules, Func<ulong> random)
{
    // How many keys with notes one step checks. The keys are spread over the steps between two rounds.
    private const int NotesPerStepMin = 20;
    private const int NotesPerStepMax = 200;
    private const int StepsPerRound = 30;

    // Rounds can be 2 s apart, and a retry window can be hours long.
    private const int CommonClocksMax = 32;

    // After this time, a message of the round was probably lost.
    private const int HastenedRoundMillisecondsMax = 30_000;

    // The current round, its number, and what the others refuse and have.
    private Round? _round;
    private ulong _number;
    private long _upTo;
    private long _startedAt;
    private TimeSpan _uptimeAtStart;
    private bool _followsRestart;
    private DotSet _clockAtStart = DotSet.Empty;
    private DotSet _commonClock = DotSet.Empty;

    // For each earlier round: when it ended, and the dots that every member had. They are agreed once the writes of that time are settled.
    private readonly Queue<(long Time, DotSet Dots)> _common = new();

    private int _notesToCheck;

    /// <summary>True if this replica deletes what is settled. The others see that it is gone. If two do it, nothing is lost.</summary>
    public bool Deletes { get; private set; }

    /// <summary>True while some node has not answered in the current round. A new round would discard its answer.</summary>
    public bool IsWaiting => _round is { IsWon: false };

    /// <summary>A node starts no more attempts of writes with ids up to then.</summary>
    public static long FinishedUpTo(long refusedUpTo, long oldestRunningId) => Math.Min(refusedUpTo, Math.Max(0, oldestRunningId - 1));

    /// <summary>True if the write may no longer be applied.</summary>
    public bool IsExpired(WriteId id) => rules.IsExpired(id, host.RefusedUpTo);

    /// <summary>
    /// Asks every other node that may have data which writes it refuses, and what it has. To be called periodically. Does nothing if no write has an id.
    /// </summary>
    public void StartRound()
    {
        if (!role.IsPrimary || !role.HasSynced) return;
        Settle();
        DeleteNotes();
        var cleanup = replica.Cleanup;
        if (cleanup.HasUnsettled || cleanup.HasNotes || cleanup.HasEnded || replica.Settled.AwaitsAgreement) Ask();
    }

    /// <summary>Ends the current round if it can, and begins the next one at once, even if no write waits for it.</summary>
    public void Hasten()
    {
        if (!role.IsPrimary || !role.HasSynced) return;
        Settle();
        if (_round is null || replica.Now() - _startedAt > HastenedRoundMillisecondsMax) Ask();
    }

    private void Ask()
    {
        _startedAt = replica.Now();
        _uptimeAtStart = host.Uptime;
        _followsRestart = HasRestarted(host.Uptime);
        _number = random();
        _upTo = FinishedUpTo(host.RefusedUpTo, host.OldestRunningId);
        _clockAtStart = replica.Clock;
        _commonClock = _clockAtStart;

        var question = new PeerMessage.StampRequest(_number);
        var nodes = role.OtherMembers.Union(host.FindDeparted());
        _round = new Round(host, nodes, new RoundTerms { WaitsForUnreachable = true }, node => host.Send(node, question));
        _round.Continue();
        Settle();
    }

    /// <summary>To be called periodically. In a large round, answers do not show that only long absent members are left.</summary>
    public void Review()
    {
        if (_round is { IsNearEnd: false }) Settle();
        DeleteNotes();
    }

    /// <summary>Ignores the answers of the current round, because the ring has changed.</summary>
    public void CancelRound() => _round = null;

    /// <summary>Reports this replica's state once everything that has reached it is durable.</summary>
    public void Answer(NodeName from, PeerMessage.StampRequest request)
    {
        var finishedUpTo = FinishedUpTo(host.RefusedUpTo, host.OldestRunningId);
        commit.WhenDurable(() =>
        {
            var reply = new PeerMessage.StampReply(request.Number, commit.Stamp, replica.ComparableRoot, finishedUpTo);
            host.Send(from, reply with { Uptime = host.UptimeFor(from) });
        });
    }

    public void Receive(NodeName from, PeerMessage.StampReply reply)
    {
        if (reply.Number != _number || reply.Stamp.RingVersion != role.Watermarks.RingVersion) return;
        if (_round?.Receive(from, reply.Stamp.Clock) != true) return;

        _upTo = Math.Min(_upTo, reply.RefusedUpTo);
        if (reply.Uptime is { } uptime) _followsRestart |= HasRestarted(uptime);
        if (reply.Stamp.IsPrimary || !reply.Stamp.Clock.IsEmpty) _commonClock = _commonClock.Intersect(reply.Stamp.Clock);
        if (_round.IsNearEnd) Settle();
    }

    /// <summary>
    /// Deletes some of the notes about settled writes. To be called periodically, more often than <see cref="StartRound"/>.
    /// </summary>
    public void DeleteNotes()
    {
        if (_notesToCheck <= 0 || commit.Defers(DeleteNotes)) return;
        var step = Math.Clamp(replica.Cleanup.NoteCount / StepsPerRound, NotesPerStepMin, NotesPerStepMax);
        _notesToCheck -= step;
        commit.Finish(replica.Cleanup.StageSettled(step, Deletes, commit.StartSlices()));
    }

    /// <summary>True if a node with this uptime has started during the current round, or shortly before it.</summary>
    private bool HasRestarted(TimeSpan uptime)
    {
        var roundAge = host.Uptime - _uptimeAtStart;
        return !rules.SpeaksForEarlierProcesses(uptime - roundAge, host.MessageLifetimeMax);
    }

    private void Settle()
    {
        // SettledUpTo must not change while work on a key is paused. That work could otherwise keep a removed item and delete the note that hides it.
        if (commit.IsPaused && commit.Defers(Settle)) return;
        if (_round is not { } round || !round.Open.All(host.IsLongAway) || !rules.MaySettle(replica.HasAll(round.Clock))) return;
        Deletes = role.Primaries.FirstOrDefault(primary => !round.Open.Contains(primary)) == role.Self;
        replica.Settled.ExpiredUpTo = Math.Max(replica.Settled.ExpiredUpTo, _upTo);
        _notesToCheck = replica.Cleanup.NoteCount;
        if (!round.IsWon) return;
        _round = null;
        var passed = Math.Min(_startedAt, _upTo + (long)host.RetryWindow.TotalMilliseconds);
        replica.Settled.PassedUpTo = Math.Max(replica.Settled.PassedUpTo, rules.PassedUpTo(passed));

        // Nodes that are not in the ring yet may have other attempts of the same writes, and what a remove has not seen.
        if (role.WasAlone) return;

        // So may the messages of a process that has ended. The common clock is still true, and counts only after a later round.
        if (!_followsRestart)
        {
            replica.Settled.UpTo = Math.Max(replica.Settled.UpTo, _upTo);
            replica.Settled.CompleteSince = _clockAtStart;
        }

        Agree();
    }

    /// <summary>Waits a retry window, so that older proposals are written, and contexts that are in use have all these dots.</summary>
    private void Agree()
    {
        var now = replica.Now();
        var spacing = (long)host.RetryWindow.TotalMilliseconds / CommonClocksMax;
        if (_common.Count == 0 || (_common.Count < 2 * CommonClocksMax && now - _common.Last().Time >= spacing))
            _common.Enqueue((now, _commonClock));

        while (_common.TryPeek(out var oldest) && oldest.Time <= replica.Settled.UpTo)
        {
            replica.Settled.Agreed = _common.Dequeue().Dots;
            replica.Settled.AwaitsAgreement = false;
        }
    }
}
