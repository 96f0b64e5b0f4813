using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Keeps the configurations in step with the ring, for decisions and for rights to limits (docs/deciding.md).</summary>
/// <remarks>
/// If none of the healthy primaries was a voter before, decisions wait until the data has been copied. If the ring changes twice in quick
/// succession, they wait for the past primaries (docs/deciding.md#past-primaries). Sending each plain write to the voters too would avoid
/// that wait, but plain writes would then pause during each reconfiguration.
/// </remarks>
internal sealed class Voting(ShardContext shard, HostedReplicas replicas, Census census, PrimaryRoom room, VoterRules rules) : ShardPart
{
    private readonly Dictionary<HostedReplica, LocalVoter> _voters = [];
    private readonly HashSet<LocalVoter> _busy = [];
    private readonly Backlogs _backlogs = new(shard);

    public override bool IsBusy => _busy.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<VotersRequest>((at, request) => Receive(replicas[at.Replica], voter => voter.Answer(at.From, request)));
        routes.On<VotersReply>((at, _) => _backlogs.NoteAnswer(at.From));
        routes.On<VotersReply>((at, reply) => Receive(replicas[at.Replica], voter => voter.Receive(at.From, reply)));
        routes.On<VotersChanged>((at, _) => ConfigurationChanged(replicas[at.Replica]));
        routes.On<CensusFinished>((at, _) => Review(replicas[at.Replica]));
        routes.On<ReplicaEffect.Synced>((at, _) => Synced(replicas[at.Replica]));
    }

    public VoterStanding StandingOf(HostedReplica hosted, string subject) => VoterOf(hosted).StandingIn(subject);

    /// <inheritdoc cref="LocalVoter.HastenSyncs"/>
    public void HastenSyncs(HostedReplica hosted, string subject) => VoterOf(hosted).HastenSyncs(subject);

    /// <summary>True if a configuration that is not sealed names the replica with its present disk.</summary>
    public bool HasVote(HostedReplica hosted, string subject) =>
        VoterOf(hosted).Replica.ViewOf(subject) is { HasPlace: true } view && !rules.IsSealed(view.Group);

    /// <inheritdoc cref="GroupView.Quorum"/>
    public JointQuorum QuorumOf(HostedReplica hosted, string subject) => VoterOf(hosted).Replica.ViewOf(subject).Quorum;

    /// <inheritdoc cref="GroupView.QuorumId"/>
    public long QuorumIdOf(HostedReplica hosted, string subject) => VoterOf(hosted).Replica.ViewOf(subject).QuorumId;

    /// <summary>True if the homes that this node sees are those with which the voters for limits were chosen.</summary>
    public bool HasHomesOfVoters(HostedReplica hosted) =>
        hosted.Replica.Voters.GroupOf(VoterGroup.Limits).Configuration.Homes == VoterOf(hosted).Replica.HomesOf(VoterGroup.Limits);

    /// <summary>True if a primary votes on every subject on which it should, and no reconfiguration is due.</summary>
    public bool VotesOnAll(HostedReplica hosted)
    {
        if (!hosted.Protocol.IsPrimary || !hosted.MayDecide) return false;
        var voter = VoterOf(hosted);
        var views = voter.Replica.Views.Where(view => view.IsPrimary);
        return views.All(view =>
            view is { NeedsSuccessor: false, Group.Past: [] } && voter.StandingIn(view.Subject) == VoterStanding.Votes);
    }

    /// <inheritdoc cref="LocalVoter.CompareWith"/>
    public void CompareWith(HostedReplica hosted, params IEnumerable<NodeName> nodes) => VoterOf(hosted).CompareWith(nodes);

    /// <summary>False if a node is known to have a slow or full disk.</summary>
    public bool MayLead(HostedReplica hosted, NodeName node) => VoterOf(hosted).Replica.ReadinessOf(node)?.MayLead != false;

    public override void ViewChanged(ShardView before)
    {
        var hasNewRing = before.Ring.Version != shard.View.Ring.Version;
        foreach (var voter in _voters.Values)
        {
            voter.Replica.ForgetPrimaries();
            if (hasNewRing) voter.RingChanged();
        }

        // Bucket types change without the ring.
        if (!hasNewRing && shard.View.HasRing) Review();
    }

    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        if (isReachable) return;
        foreach (var (hosted, voter) in _voters)
        {
            voter.Forget(node);
            if (!voter.IsResting && replicas.Find(hosted.Address) == hosted) Continue(voter);
        }
    }

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        if (!_voters.TryGetValue(hosted, out var voter)) return;
        if (_busy.Contains(voter)) Continue(voter);

        // New primaries fetch their data at full speed while the only leader among the old voters gives way.
        if (hosted.HasSlowDisk) AskForSuccessors(voter);
    }

    internal override void Lost(HostedReplica hosted) => _voters.GetValueOrDefault(hosted)?.EndAttempts();

    internal override void Dropped(HostedReplica standIn)
    {
        if (_voters.Remove(standIn, out var voter)) _busy.Remove(voter);
    }

    public override void Tick()
    {
        foreach (var voter in _busy.ToArray()) Continue(voter);
    }

    internal override void Review()
    {
        foreach (var hosted in replicas.All) Review(hosted);
    }

    private static void Run(LocalVoter voter, Action<LocalVoter> step)
    {
        try
        {
            step(voter);
        }
        catch (BrokenInvariantException broken)
        {
            voter.Replica.Hosted.StopDeciding(broken);
            voter.EndAttempts();
        }
    }

    /// <summary>A configuration of the founders may hold the first ones of other n_vals.</summary>
    private void ConfigurationChanged(HostedReplica hosted)
    {
        Review(hosted);
        if (hosted.Address.N != Founding.FoundersN) return;
        foreach (var n in shard.View.NVals.Remove(Founding.FoundersN))
        {
            if (Find(hosted, n) is { } other) Review(other.Replica.Hosted);
        }
    }

    /// <summary>A new primary that has its data can become a voter. A voter may now have the writes of the past primaries.</summary>
    private void Synced(HostedReplica hosted)
    {
        if (!hosted.Protocol.IsPrimary || !_voters.TryGetValue(hosted, out var voter)) return;
        if (voter.AwaitsFirstSync || voter.Replica.Views.Any(view => view.LacksPlace || !view.Group.Past.IsEmpty)) Review(hosted);
    }

    private void Review(HostedReplica hosted)
    {
        var concernsVoters = hosted.Protocol.IsPrimary || !ReferenceEquals(hosted.Replica.Voters, VoterState.None);
        if (!concernsVoters || !shard.View.HasRing || _voters.GetValueOrDefault(hosted) is { IsResting: true }) return;
        if (!hosted.Protocol.Commit.Defers(() => Review(hosted))) ReviewNow(hosted);
    }

    private void ReviewNow(HostedReplica hosted)
    {
        var voter = VoterOf(hosted);
        Continue(voter);
        WakeFounder(voter);
        AskForSuccessors(voter);
        voter.RestIfSettled();
    }

    private void AskForSuccessors(LocalVoter voter)
    {
        voter.AskForSuccessors();
        if (voter.IsBusy) _busy.Add(voter);
    }

    private void Receive(HostedReplica hosted, Action<LocalVoter> handle)
    {
        // The sender is of a cluster whose ring has not arrived yet. Alone, this node could choose a successor for that cluster.
        if (!shard.View.HasRing || shard.View.IsAlone) return;
        if (!hosted.MayDecide || hosted.Protocol.Commit.Defers(() => Receive(hosted, handle))) return;
        var voter = VoterOf(hosted);
        Run(voter, handle);
        if (voter.IsBusy) _busy.Add(voter);
        WakeFounder(voter);
    }

    /// <summary>The founders wait until a new n_val knows enough disks of its primaries.</summary>
    private void WakeFounder(LocalVoter voter)
    {
        if (voter.AwaitsFounders && Find(voter.Replica.Hosted, Founding.FoundersN) is { } founder) Continue(founder);
    }

    private void Continue(LocalVoter voter)
    {
        if (shard.View.HasRing) Run(voter, static each => each.Continue());
        if (shard.View.HasRing && voter.IsBusy) _busy.Add(voter);
        else _busy.Remove(voter);
    }

    /// <summary>The voter of the same partition for an n_val.</summary>
    private LocalVoter? Find(HostedReplica hosted, int n) =>
        replicas.Find(hosted.Address with { N = n }) is { } other ? _voters.GetValueOrDefault(other) : null;

    private LocalVoter VoterOf(HostedReplica hosted)
    {
        if (!_voters.TryGetValue(hosted, out var voter))
        {
            var replica = new VoterReplica(shard, hosted, rules, _backlogs, room);
            voter = new LocalVoter(replica, new Founding(replica, n => Find(hosted, n)?.Replica), census);
            _voters.Add(hosted, voter);
        }

        return voter;
    }
}
