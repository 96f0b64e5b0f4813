using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Decides when this node attempts a reconfiguration of one group. The primaries take turns.</summary>
internal sealed class Reconfigurations(VoterReplica replica, Founding founding, Census census, PlainWrites plainWrites, string subject)
{
    // The head start of each node over the next one. It grows with each attempt, so that slow nodes stop ending each other's terms.
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);
    private const int TurnFactorMax = 8;

    // New past primaries can mean that a ring is on its way. Voters that are sealed when it arrives may have to wait for copies.
    private static readonly TimeSpan RingSpreadTime = TimeSpan.FromSeconds(1);

    private readonly ShardContext _shard = replica.Shard;
    private readonly GroupView _view = replica.ViewOf(subject);
    private RunningReconfiguration? _attempt;

    // Since when this node has seen no other attempt; null while it has nothing to propose.
    private TimeSpan? _quietSince;

    // The promise when the ring last changed. Its proposer has ended that attempt.
    private Term? _ended;

    public bool IsBusy => _quietSince is not null;

    /// <summary>True if enough old and new voters can be reached.</summary>
    public bool CanSucceed => _view.ReachesPrimaries && (_view.HasMajority || founding.IsExpected || census.CanFinish);

    /// <summary>True if the group needs a successor, perhaps only to forget its past primaries.</summary>
    public bool IsDue => IsUrgent || !_view.Group.Past.IsEmpty;

    private bool IsUrgent => _view.NeedsSuccessor || (subject == VoterGroup.Common && (replica.Forks.Any() || founding.IsDue));

    public void RingChanged()
    {
        _ended = _view.Group.Promise;
        StartOver();
    }

    /// <summary>The attempt has ended, or the disk has lost its promise.</summary>
    public void StartOver()
    {
        _attempt = null;
        _quietSince = null;
    }

    /// <summary>Another node has sent a request in a round.</summary>
    public void NoteRequest(NodeName from)
    {
        if (IsBusy && _view.Group.Promise?.Proposer.Node == from) _quietSince = _shard.Now;
    }

    public void Receive(NodeName from, VotersReply reply) => _attempt?.Receive(from, reply);

    public void Continue()
    {
        if (_attempt is { } attempt && !attempt.HasEnded && attempt.AsksVoters == _view.HasMajority && CanSucceed)
        {
            if (_view.AwaitsPastWrites) plainWrites.FetchPast(_view);
            attempt.Continue();
            if (attempt.HasEnded) StartOver();
            return;
        }

        if (_attempt is not null) StartOver();
        if (!MayPropose())
        {
            _quietSince = null;
            return;
        }

        _quietSince ??= _shard.Now;
        if (_shard.Now < _quietSince + Delay() + (IsUrgent ? TimeSpan.Zero : RingSpreadTime)) return;

        // Sealed voters decide nothing, so the syncs come first. If the voters are sealed already, the syncs run beside the prepare.
        if (_view.AwaitsPastWrites) plainWrites.FetchPast(_view);
        if (_view.AwaitsPastWrites && !_view.Group.IsSealed) return;

        _attempt = new RunningReconfiguration(replica, founding, subject, _view.HasMajority ? null : AllNodes());
    }

    /// <summary>Without a majority of old voters, only the census can find their data. Handoff may have moved it anywhere.</summary>
    private bool MayPropose() => _view.IsPrimary && IsDue && CanSucceed && CanFetchPast()
        && (_view.HasMajority ? MayFetch() && !_view.AwaitsCopies() : CanAskAll());

    private bool CanFetchPast() => !_view.AwaitsPastWrites || _view.UnsyncedPast.Any(_shard.Reaches);

    private bool MayFetch() => _view.Configuration.Names.Any(node => RegionQuorums.MayPull(replica.Hosted, _shard.View, node));

    private bool CanAskAll() => !founding.AwaitsFounders && census.RingOf(replica.Hosted) is not null;

    /// <summary>A removed node that is unreachable counts as a lost disk.</summary>
    private NodeName[] AllNodes()
    {
        var departed = _shard.View.Departed.Where(_shard.Reaches);
        return [.. _shard.View.Ring.Members.Select(member => member.Name).Union(departed)];
    }

    /// <summary>Old voters go first, because they have the data. A node that is slow or too full to fetch it goes last.</summary>
    private TimeSpan Delay()
    {
        var able = _view.Primaries.Where(node => _shard.Reaches(node) && replica.ReadinessOf(node) is not { MayLead: false });
        var inOrder = able.OrderBy(replica.IsSpared).ThenByDescending(_view.MayVote).ToList();
        var place = replica.Hosted.HasSlowDisk ? _view.Primaries.Length : inOrder.IndexOf(_shard.Self);
        if (_view.Group.Promise is not { } promise || promise == _ended || !_shard.Reaches(promise.Proposer.Node)) return Turn * place;

        var attempts = promise.Number - (_ended?.Number ?? 0);
        return Turn * (place + 1) * Math.Clamp(attempts, 1, TurnFactorMax);
    }
}
