using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>After a start, adopts the records of the other voters, because the own disk may be an old copy.</summary>
internal sealed class VoterRecovery(VoterReplica replica)
{
    /// <summary>After a start, the links need this long to reach the nodes that are there. A slower node counts as away.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PatienceOfLaterRound = TimeSpan.FromMilliseconds(500);

    // A shard that has not ticked for longer is slow itself, and the answers may be in its mailbox. The rest is no time of waiting.
    private static readonly TimeSpan StepMax = TimeSpan.FromMilliseconds(250);

    // Each pull brings a part from each peer, also if the last ones are still in the mailbox. So the pause doubles. It stays below
    // the time for which a pull ignores the repair budget.
    private static readonly TimeSpan FirstPullPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PullPauseMax = 0.8 * HostedReplica.PullTimeout;

    private static readonly RoundTerms Terms = new()
    {
        ResendAfter = TimeSpan.FromMilliseconds(100),
        BacksOff = true,
        WaitsForUnreachable = true,

        // Changes that do not arrive in this time may have been lost with a disk.
        Patience = TimeSpan.FromSeconds(10),
    };

    private readonly ShardContext _shard = replica.Shard;
    private readonly Dictionary<NodeName, VotingRecord> _records = [];
    private readonly List<Voter> _reporters = [];
    private Round? _round;
    private ulong _call;
    private TimeSpan _patientUntil = replica.Shard.Now + Patience;
    private TimeSpan _continuedAt = replica.Shard.Now;
    private TimeSpan _pullAt;
    private TimeSpan _pullPause = FirstPullPause;
    private bool _isComplete;

    // The round holds only for these configurations, because others have other voters.
    private int _changeCount = -1;
    private bool _hasAdopted;

    public bool IsDone => _isComplete || replica.State.Disk == replica.NewDisk || (IsCurrent && _hasAdopted);

    public bool IsBusy => !IsDone && _round is not null;

    /// <summary>The records that this node must report beside its own, because it has not adopted them. Null if unknown.</summary>
    /// <remarks>A former primary runs no syncs, so it may never adopt them.</remarks>
    public VotingRecord[]? Owed => IsDone ? [] : IsCurrent && _round is { IsWon: true } ? [.. _records.Values] : null;

    private bool IsCurrent => _changeCount == replica.ChangeCount;

    /// <summary>A vote is wanted. Fetches the peers' changes if no sync has brought them.</summary>
    public void FetchChanges()
    {
        if (_shard.Now < _pullAt || _round is not { IsWon: true } round) return;

        // While all other voters are there, they decide without this one.
        var awaitsSync = replica.Hosted.Protocol.IsPrimary && _shard.Now < _patientUntil && round.Answered.All(_shard.Reaches);
        if (awaitsSync) return;

        _pullAt = _shard.Now + _pullPause;
        _pullPause = 2 * _pullPause < PullPauseMax ? 2 * _pullPause : PullPauseMax;
        foreach (var peer in round.Answered)
        {
            replica.Hosted.Pull(peer);
            if (!replica.Hosted.HasAll(_records[peer].Clock) && replica.Backlogs.MayRepeat(peer)) Ask(peer);
        }
    }

    public void Continue()
    {
        if (IsDone) return;
        DiscountOwnDelay();
        if (!IsCurrent || _round is null || _round.IsOverdue || _reporters.Exists(HasOtherDisk)) Begin();
        if (_round is not { } round) return;
        Invariant.Require(_records.Count == round.Answered.Count(), "a recovery keeps the record of each voter that has answered");

        // While a successor is being chosen, this node may have voted in it already, and forgotten that.
        _hasAdopted = round.IsWon && replica.TryAdopt(VotingRecord.Join([.. _records.Values]));
        if (_hasAdopted) _isComplete = !replica.State.Groups.Any(group => group.IsSealed);
        else _isComplete = replica.Rules.TrustsDisk(IsPeerAway(round));

        if (IsDone) _records.Clear();
        else round.Continue();
    }

    public void Receive(NodeName from, VotersReply reply)
    {
        if (IsDone || reply.Call != _call || reply.Record is not { } record) return;
        if (_records.TryGetValue(from, out var earlier))
        {
            // The voter has restarted on an old copy of its disk, so the changes of its earlier record may never arrive.
            if (!record.Clock.Dominates(earlier.Clock)) _records[from] = record;
            return;
        }

        if (_round?.Receive(from, record.Clock) != true) return;

        _records.Add(from, record);
        if (reply.State.Disk != 0) _reporters.Add(new Voter(from, reply.State.Disk));
    }

    private void DiscountOwnDelay()
    {
        var delay = _shard.Now - _continuedAt - StepMax;
        if (_round is not null && _continuedAt < _patientUntil && delay > TimeSpan.Zero) _patientUntil += delay;
        _continuedAt = _shard.Now;
    }

    /// <summary>Changes that the voter has reported from its former disk may never arrive.</summary>
    private bool HasOtherDisk(Voter reporter) => replica.DiskOf(reporter.Name) is { } disk and not 0 && disk != reporter.Disk;

    private bool IsPeerAway(Round round) =>
        _shard.Now >= _patientUntil && (!round.IsWon || !round.Answered.All(_shard.Reaches));

    /// <summary>There is no round while no configuration names this disk.</summary>
    private void Begin()
    {
        _changeCount = replica.ChangeCount;
        _hasAdopted = false;
        _round = null;
        _pullPause = FirstPullPause;
        _records.Clear();
        _reporters.Clear();
        var views = replica.Views.Where(view => view.HasPlace).ToList();
        if (views.Count == 0) return;

        if (_patientUntil < _shard.Now + PatienceOfLaterRound) _patientUntil = _shard.Now + PatienceOfLaterRound;
        _call = _shard.NextNumber();
        var peers = views.SelectMany(view => view.Configuration.Names).Distinct().Where(node => node != _shard.Self);
        var terms = Terms with { MayRepeat = replica.Backlogs.MayRepeat };
        _round = new Round(_shard, peers, terms, Ask);
    }

    private void Ask(NodeName node) => replica.Send(node, new VotersRequest(_call, replica.State, WantedRecord.Own));
}
