using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Whether a replica may vote on a subject.</summary>
internal enum VoterStanding
{
    Votes,

    /// <summary>It votes in an old configuration, but cannot lead: it is a former primary, or may lack plain writes.</summary>
    Follows,

    /// <summary>It will vote when it has caught up. Other voters may be ready now.</summary>
    CatchingUp,

    /// <summary>A new primary, while the old voters go on. It answers in rounds, but has no vote and does not lead.</summary>
    Learns,

    /// <summary>A successor of the configuration is being chosen.</summary>
    Changing,

    /// <summary>Waiting does not help: this node is neither a primary nor a voter, or too few voters can be reached.</summary>
    Out,
}

/// <summary>One replica as a voter: says whether it may vote, answers others, and drives its recovery and reconfigurations.</summary>
internal sealed class LocalVoter(VoterReplica replica, Founding founding, Census census)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(100);

    private readonly ShardContext _shard = replica.Shard;
    private readonly HostedReplica _hosted = replica.Hosted;
    private readonly VoterRecovery _recovery = new(replica);
    private readonly PlainWrites _plainWrites = new(replica);
    private readonly Comparisons _comparisons = new(replica);
    private readonly Dictionary<string, Reconfigurations> _schedules = new(StringComparer.Ordinal);
    private TimeSpan _ringSeenAt = replica.Shard.Now;
    private TimeSpan _compareAt;

    // The state and the view in which the last review found nothing to do. A message resets it.
    private (VoterState State, ShardView View)? _resting;

    public VoterReplica Replica => replica;

    public bool AwaitsFounders => founding.AwaitsFounders;

    /// <summary>True for a first voter of a new n_val until it has synced. No earlier voters hand anything over to it.</summary>
    public bool AwaitsFirstSync => !_hosted.Protocol.Role.HasSynced && _hosted.Protocol.IsPrimary && founding.HasFirstPlace;

    public bool IsBusy => _recovery.IsBusy || _comparisons.IsBusy || _schedules.Values.Any(schedule => schedule.IsBusy);

    /// <summary>True if only a message, a new configuration or a new view can give the voter something to do. Most voters rest.</summary>
    public bool IsResting => _resting is { } resting && IsFilled
        && ReferenceEquals(resting.State, replica.State) && ReferenceEquals(resting.View, _shard.View);

    private bool IsFilled => _hosted.Protocol.Role.HasSynced;

    private Handovers Handovers => field ??= new Handovers(replica, _plainWrites);

    private UrgentSyncs UrgentSyncs => field ??= new UrgentSyncs(replica, _recovery, _plainWrites);

    /// <summary>The role of the replica, and whether it has the data for it.</summary>
    public VoterStanding StandingIn(string subject)
    {
        var view = replica.ViewOf(subject);
        return RoleIn(view) switch
        {
            VoterRole.None => VoterStanding.Out,
            VoterRole.Learner => VoterStanding.Learns,
            VoterRole.Waiting => StandingBeforeChange(view),
            _ when !_recovery.IsDone => VoterStanding.CatchingUp,
            VoterRole.FormerPrimary => VoterStanding.Follows,
            _ => StandingOfVoter(view),
        };
    }

    /// <summary>A request wants the vote of this replica. Starts the syncs that the replica needs for it.</summary>
    public void HastenSyncs(string subject)
    {
        var view = replica.ViewOf(subject);
        UrgentSyncs.Start(view, RoleIn(view));
    }

    public void RingChanged()
    {
        _ringSeenAt = _shard.Now;
        _plainWrites.RingChanged();
        replica.ForgetReadiness();
        foreach (var schedule in _schedules.Values) schedule.RingChanged();
    }

    /// <inheritdoc cref="Comparisons.Forget"/>
    public void Forget(NodeName node) => _comparisons.Forget(node);

    public void EndAttempts()
    {
        foreach (var schedule in _schedules.Values) schedule.StartOver();
    }

    public void Continue()
    {
        _comparisons.Continue();
        if (_hosted.Protocol.Commit.MustDefer) return;
        _recovery.Continue();
        if (!_shard.DiskTakesWrites || !_hosted.MayDecide)
        {
            EndAttempts();
            return;
        }

        replica.NoteRing();
        replica.UpdateDisk();
        if (_shard.View.IsAlone) founding.BeginAlone();
        else founding.Adopt();
        if (AwaitsFirstSync) SyncAsFirstVoter();
        if (_hosted.Protocol.Role.HasSynced) _plainWrites.NoteData();
        foreach (var group in replica.State.Groups) ScheduleOf(group.Subject).Continue();
    }

    /// <summary>To be called after <see cref="Continue"/>.</summary>
    public void RestIfSettled()
    {
        var isSettled = _shard.DiskTakesWrites && IsFilled && _recovery.IsDone && !IsBusy && !founding.HasOpenNVals
            && replica.Views.All(view => view.IsSettled && !view.LacksPlace)
            && !replica.State.Groups.Any(group => ScheduleOf(group.Subject).IsDue);
        _resting = isSettled ? (replica.State, _shard.View) : null;
    }

    /// <summary>Compares states with the nodes of each subject that is not as this node expects. They may know of a successor.</summary>
    public void AskForSuccessors()
    {
        if (replica.State.Disk == 0) return;
        var open = replica.Views.Where(view => !view.IsSettled || view.LacksPlace);
        var nodes = open.SelectMany(view => view.Primaries.Concat(view.Configuration.Names));
        _comparisons.Review(nodes.ToHashSet());
    }

    /// <summary>Asks nodes for their states and their readiness, but not more often than a request is repeated.</summary>
    public void CompareWith(IEnumerable<NodeName> nodes)
    {
        if (_shard.Now < _compareAt) return;
        _compareAt = _shard.Now + CompareInterval;
        replica.CompareWith(nodes);
    }

    public void Answer(NodeName from, VotersRequest request)
    {
        Learn(from, request.State, request.Readiness);
        if (request.Call != 0) foreach (var schedule in _schedules.Values) schedule.NoteRequest(from);
        Continue();

        var hasHandover = request.Handover is { } handover && Handovers.TryTake(from, request.Call, handover);
        var owed = _recovery.Owed;

        // The durable state will have the past primaries up to this ring, but perhaps not up to a later one.
        var ring = replica.Ring;
        _hosted.Protocol.Commit.WhenDurable(() =>
        {
            var reply = new VotersReply(request.Call, _hosted.Replica.Durable.Voters, ring, RecordOf(request.Wanted, owed))
            {
                IsRecovered = owed is not null,
                HasHandover = hasHandover,
                Readiness = replica.OwnReadiness,
                NVals = _shard.View.NVals,
            };
            _shard.Send(from, _hosted.Address, reply);
        });
    }

    public void Receive(NodeName from, VotersReply reply)
    {
        Learn(from, reply.State, reply.Readiness);
        _recovery.Receive(from, reply);
        foreach (var schedule in _schedules.Values) schedule.Receive(from, reply);
        Continue();
    }

    /// <summary>A new n_val has no earlier voters that could hand over. A sync with the reachable members replaces that.</summary>
    /// <remarks>They have little data yet, so the sync ignores the repair budget.</remarks>
    private void SyncAsFirstVoter()
    {
        if (_plainWrites.IsCompleteInRing)
        {
            _hosted.Protocol.Role.NoteHandover();
            return;
        }

        _plainWrites.FetchInRing();
        _plainWrites.HastenCopy();
    }

    private VoterRole RoleIn(GroupView view)
    {
        if (!_hosted.MayDecide || _shard.IsProvisional) return VoterRole.None;

        // Rights to limits may not need a majority, because the home breaks a tie.
        var needsMajority = view.Subject != VoterGroup.Limits || view.IsSettled || ScheduleOf(view.Group.Subject).CanSucceed;
        return view.RoleOf(needsMajority);
    }

    /// <summary>A voter leads only with the plain writes of earlier rings.</summary>
    private VoterStanding StandingOfVoter(GroupView view)
    {
        if (view.IsSettled) return _plainWrites.HasCompleted() ? VoterStanding.Votes : VoterStanding.CatchingUp;
        return _plainWrites.IsCompleteInRing && !_plainWrites.AwaitsPast(view) ? VoterStanding.Votes : VoterStanding.Follows;
    }

    private VoterStanding StandingBeforeChange(GroupView view)
    {
        if (!view.IsPrimary) return VoterStanding.Changing;

        // At first, this node may not know the present configuration, or not reach its voters yet.
        var isEarly = _shard.Now < _ringSeenAt + VoterRecovery.Patience;
        return isEarly || ScheduleOf(view.Group.Subject).CanSucceed ? VoterStanding.Changing : VoterStanding.Out;
    }

    private VotingRecord? RecordOf(WantedRecord wanted, VotingRecord[]? owed) => wanted switch
    {
        WantedRecord.None => null,
        WantedRecord.Own => replica.OwnRecord,
        _ => VotingRecord.Join([replica.OwnRecord, .. owed ?? []]),
    };

    private void Learn(NodeName from, VoterState state, Readiness readiness)
    {
        _resting = null;
        replica.Learn(state.Groups);
        replica.NoteDisk(from, state.Disk);
        replica.NoteReadiness(from, readiness);
    }

    private Reconfigurations ScheduleOf(string subject)
    {
        if (!_schedules.TryGetValue(subject, out var schedule))
        {
            schedule = new Reconfigurations(replica, founding, census, _plainWrites, subject);
            _schedules.Add(subject, schedule);
        }

        return schedule;
    }
}
