using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Membership;

/// <summary>Keeps the node in Akka.Cluster. Ring, data and readiness do not depend on it.</summary>
/// <remarks>
/// Akka.Cluster does not recover from three states by itself:
/// (a) A member whose node now runs in another ActorSystem stays unreachable forever and blocks convergence. This actor downs that member, and only on proof: the node's
/// newer facts name another ActorSystem, and that one answers. Where a node came back on its old address while a third node is dead, Akka.Cluster lets it in only when
/// the third one is back; only PubSub misses it.
/// The member of an unreachable node that has left the ring is downed too.
/// (b) All nodes restart while the first seed is down. Among the nodes that reach each other, the one whose name comes first joins itself, and the others join it.
/// (c) The cluster is split. The nodes of one side restart their ActorSystem, one after the other, and join the other side. See <see cref="SplitHealing"/>.
/// </remarks>
public sealed class MembershipActor : ReceiveActor, IWithTimers
{
    // For so many join timeouts the node joins only the side of the split that it restarted for.
    private const int JoinFirstTries = 5;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LocalNode _node;
    private readonly MembershipOptions _options;
    private readonly IActorRef _metadata;
    private readonly IActorRef _links;
    private readonly TimeProvider _clock;
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly Dictionary<NodeName, MembershipProtocol.PeerState> _peers = [];
    private readonly Dictionary<UniqueAddress, Member> _members = [];
    private readonly Dictionary<UniqueAddress, long> _unreachableSince = [];
    private readonly Dictionary<NodeName, long> _reachableSince = [];
    private readonly MembershipHistory _history;
    private readonly SplitHealing _healing;
    private readonly long _startedAt;

    private ClusterView? _view;
    private ImmutableArray<Address> _joining = [];
    private ClusterSide _clusterSide;
    private bool _isJoined;
    private long _tryingSince;
    private SplitVerdict _reported = SplitVerdict.One;
    private bool _isRestarting;

    /// <summary>See <see cref="CreateProps"/>.</summary>
    public MembershipActor(
        LocalNode node, MembershipOptions options, IActorRef metadata, IActorRef links, MembershipHistory history, TimeProvider clock)
    {
        _links = links;
        (_node, _options, _metadata, _history, _clock) = (node, options, metadata, history, clock);
        _startedAt = clock.GetTimestamp();
        TimeSpan? restartedBefore = history.RestartedAt is { } at ? -clock.GetElapsedTime(at) : null;
        _healing = new SplitHealing(node.Name, options.SplitAfter, options.RestartIntervalMin, restartedBefore);

        Receive<ViewChanged>(changed => ViewChanged(changed.View));
        Receive<MembershipProtocol.PeerState>(SetPeer);
        Receive<ClusterEvent.CurrentClusterState>(Begin);
        Receive<ClusterEvent.MemberRemoved>(removed => RemoveMember(removed.Member));
        Receive<ClusterEvent.IMemberEvent>(changed => SetMember(changed.Member));
        Receive<ClusterEvent.UnreachableMember>(unreachable => SetMember(unreachable.Member, isUnreachable: true));
        Receive<ClusterEvent.ReachableMember>(reachable => SetMember(reachable.Member, isUnreachable: false));
        Receive<ThisActorSystemQuarantinedEvent>(shut => Quarantined(shut.RemoteAddress));
        Receive<CheckAgain>(_ => Check());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Create it after the metadata actor.</summary>
    /// <param name="node">This node.</param>
    /// <param name="options">Settings of the membership.</param>
    /// <param name="metadata">Answers <see cref="MembershipProtocol.Subscribe"/>.</param>
    /// <param name="links">Resets the connections to members that do not answer.</param>
    /// <param name="history">What the process remembers.</param>
    /// <param name="clock">For timeouts; the clock of <see cref="MembershipHistory.RestartedAt"/>.</param>
    public static Props CreateProps(
        LocalNode node, MembershipOptions options, IActorRef metadata, IActorRef links, MembershipHistory history, TimeProvider clock) =>
        Props.Create(() => new MembershipActor(node, options, metadata, links, history, clock));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _metadata.Tell(new MembershipProtocol.Subscribe(Self, Peers: true));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        _cluster.Subscribe(
            Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
    }

    /// <inheritdoc/>
    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private void ViewChanged(ClusterView view)
    {
        var isFirst = _view?.IsRingKnown != true && view.IsRingKnown;
        foreach (var (node, facts) in view.Peers)
        {
            if (_reachableSince.ContainsKey(node) && _view?.Peers.GetValueOrDefault(node)?.Uid != facts.Uid) _reachableSince[node] = _clock.GetTimestamp();
        }

        _view = view;
        if (!isFirst) return;
        _tryingSince = _clock.GetTimestamp();
        Timers.StartPeriodicTimer(CheckAgain.Instance, CheckAgain.Instance, _options.JoinTimeout);
        Join();
    }

    private void SetPeer(MembershipProtocol.PeerState state)
    {
        if (!state.IsReachable) _reachableSince.Remove(state.Node);
        else _reachableSince.TryAdd(state.Node, _clock.GetTimestamp());
        _peers[state.Node] = state;
    }

    private void Begin(ClusterEvent.CurrentClusterState state)
    {
        foreach (var member in state.Members) _members[member.UniqueAddress] = member;
        foreach (var member in state.Unreachable) _unreachableSince[member.UniqueAddress] = _clock.GetTimestamp();
        MembersChanged();
    }

    private void SetMember(Member member, bool? isUnreachable = null)
    {
        _members[member.UniqueAddress] = member;
        if (isUnreachable == true) _unreachableSince.TryAdd(member.UniqueAddress, _clock.GetTimestamp());
        else if (isUnreachable == false) _unreachableSince.Remove(member.UniqueAddress);
        MembersChanged();
    }

    private void RemoveMember(Member member)
    {
        _members.Remove(member.UniqueAddress);
        _unreachableSince.Remove(member.UniqueAddress);
        MembersChanged();
    }

    private void MembersChanged()
    {
        var names = _members.Values.Where(member => IsIn(member) && !_unreachableSince.ContainsKey(member.UniqueAddress)).Select(NameOf).OfType<NodeName>().ToHashSet();
        _isJoined = _members.TryGetValue(_cluster.SelfUniqueAddress, out var self) && IsIn(self);
        var clusterSide = _isJoined ? new ClusterSide(names.Count, names.Min()) : default;
        if (clusterSide == _clusterSide) return;
        _clusterSide = clusterSide;
        _log.Info("Akka.Cluster has {Members} reachable members, as this node sees it", clusterSide.MemberCount);
        _metadata.Tell(new MembershipProtocol.SideChanged(clusterSide));
    }

    private static bool IsIn(Member member) => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up or MemberStatus.Leaving;

    private static NodeName? NameOf(Member member) => MemberRoles.TryNodeOf(member, out var node) ? node : null;

    private void Check()
    {
        if (_cluster.IsTerminated)
        {
            Rejoin();
            return;
        }

        if (!_isJoined) Join();
        DownTheDead();
        _links.Tell(new MembershipProtocol.SilentMembers([.. _unreachableSince.Keys.Where(IsSilent).Select(member => member.Address)]));
        CheckForSplit();
    }

    // ---- Joining ----

    private void Join()
    {
        if (_view is not { IsRingKnown: true } view) return;
        var reachable = view.Ring.Members
            .Where(member => member.Name != _node.Name && _peers.TryGetValue(member.Name, out var peer) && peer.IsReachable)
            .Select(member => (member.Name, _peers[member.Name].ClusterSide.IsJoined))
            .ToList();
        var isLate = _clock.GetElapsedTime(_tryingSince) >= _options.JoinTimeout;
        var isAlone = view.Ring.Members.All(member => member.Name == _node.Name);
        if (EnterDecision.JoinsItself(_node.Name, _node.IsFirstSeed, isLate, isAlone, reachable))
        {
            _log.Info("No member to join: {Node} starts Akka.Cluster by joining itself", _node.Name);
            _cluster.Join(_cluster.SelfAddress);
            return;
        }

        // Without this node itself, so that only the rule above lets it join itself.
        var hosts = Hosts(view).Distinct().Where(address => address != _cluster.SelfAddress).ToImmutableArray();
        if (hosts.IsEmpty || hosts.SequenceEqual(_joining)) return;
        _joining = hosts;
        _cluster.JoinSeedNodes(hosts);
    }

    /// <summary>The nodes to join: those that this node restarted for, else the largest reachable side, else all that may be running.</summary>
    private IEnumerable<Address> Hosts(ClusterView view)
    {
        if (!_history.JoinFirst.IsEmpty && _clock.GetElapsedTime(_startedAt) < JoinFirstTries * _options.JoinTimeout) return AddressesOf(_history.JoinFirst);

        var joined = _peers.Values.Where(peer => peer is { IsReachable: true, ClusterSide.IsJoined: true } && view.Peers.ContainsKey(peer.Node)).ToList();
        var best = SplitDecision.Best(joined.Select(peer => peer.ClusterSide));
        return best.IsJoined
            ? AddressesOf(joined.Where(peer => peer.ClusterSide.Least == best.Least).Select(peer => peer.Node))
            : _node.OtherSeeds.Concat(AddressesOf(view.Peers.Keys));

        IEnumerable<Address> AddressesOf(IEnumerable<NodeName> nodes) => nodes.Order().Select(node => view.Peers.GetValueOrDefault(node)?.Remote).OfType<Address>();
    }

    // ---- Repairs that Akka.Cluster does not make itself ----

    private void DownTheDead()
    {
        if (_view is null) return;
        foreach (var (address, since) in _unreachableSince)
        {
            if (_clock.GetElapsedTime(since) < _options.DownAfter) continue;
            if (!_members.TryGetValue(address, out var member) || !IsIn(member)) continue;
            if (NameOf(member) is not { } node || WhyDown(member, node, since) is not { } reason) continue;

            _log.Info("{Node} {Reason}: downing its former member {Address}", node, reason, address.Address);
            _cluster.Down(address.Address);
        }
    }

    /// <summary>Nobody waits for a node that has left the ring. If it returns, it joins again with a new ActorSystem.</summary>
    private string? WhyDown(Member member, NodeName node, long unreachableSince)
    {
        if (IsDead(member, node)) return "runs in another ActorSystem now";
        var isGone = _view!.Departed.Contains(node) && !_reachableSince.ContainsKey(node);
        return isGone && _clock.GetElapsedTime(unreachableSince) >= _options.SplitAfter ? "has left the ring and is unreachable" : null;
    }

    /// <summary>
    /// Proof: the node's newest facts name another ActorSystem, and the node is reachable. The link must have been up for a while, because newer facts may still be on their
    /// way over a new link: old facts would name a former ActorSystem, and the unreachable member could be the present one. Where both have the same address, Akka
    /// quarantines only the uid of the former one, and the connections of the present one continue.
    /// </summary>
    private bool IsDead(Member member, NodeName node) =>
        _view!.Peers.TryGetValue(node, out var facts)
        && facts.Uid != 0 && facts.Uid != member.UniqueAddress.Uid
        && _reachableSince.TryGetValue(node, out var since) && _clock.GetElapsedTime(since) >= _options.DownAfter;

    /// <summary>True if this node itself monitors the member, and misses its heartbeats.</summary>
    private bool IsSilent(UniqueAddress address) =>
        _members.TryGetValue(address, out var member) && IsIn(member) && !_cluster.FailureDetector.IsAvailable(address.Address);

    private void CheckForSplit()
    {
        if (_view is not { IsRingKnown: true } view || _isRestarting) return;
        var joined = _members.Values.Where(IsIn).ToLookup(NameOf);
        var peers = view.Ring.Members.Where(member => member.Name != _node.Name).Select(member =>
        {
            var peer = _peers.GetValueOrDefault(member.Name) ?? new MembershipProtocol.PeerState(member.Name, false, default);
            return new SplitPeer(member.Name, peer.IsReachable, IsMember(member.Name, joined[member.Name]), peer.ClusterSide);
        }).ToList();
        var verdict = _healing.Decide(_clusterSide, peers, _clock.GetElapsedTime(_startedAt));
        Report(verdict);
        if (verdict.Standing != SplitState.Moves || !_options.HealSplits) return;
        _isRestarting = true;
        Context.System.EventStream.Publish(new RestartWanted("This node is rejoining its cluster and is back in some seconds.", verdict.Nodes));
    }

    /// <summary>True if the node's present ActorSystem is a member on this side; where its uid is unknown, any of its ActorSystems.</summary>
    private bool IsMember(NodeName node, IEnumerable<Member> ofNode)
    {
        var uid = _view!.Peers.GetValueOrDefault(node)?.Uid ?? 0;
        return ofNode.Any(member => uid == 0 || member.UniqueAddress.Uid == uid);
    }

    private void Report(SplitVerdict verdict)
    {
        if (verdict.Standing == SplitState.Unsettled) return;
        if (verdict.Standing == _reported.Standing && verdict.Other.Least == _reported.Other.Least && verdict.Nodes.SequenceEqual(_reported.Nodes)) return;
        var wasOne = _reported.Standing == SplitState.One;
        _reported = verdict;
        if (verdict.Standing == SplitState.One)
        {
            _log.Info("Akka.Cluster is no longer split, as far as this node sees");
            return;
        }

        var plan = verdict.Standing switch
        {
            SplitState.Stays => "The nodes of the other side will rejoin this side",
            SplitState.WaitsForTurn => $"This node will rejoin the other side after {string.Join(' ', verdict.Nodes)}",
            SplitState.WaitsForOthers => $"This node will rejoin the other side when all ring members are reachable and have joined Akka.Cluster. It waits for {string.Join(' ', verdict.Nodes)}",
            SplitState.WaitsForInterval => $"This node will rejoin the other side {_options.RestartIntervalMin} after it last did so",
            SplitState.Moves when _options.HealSplits => "This node restarts its ActorSystem now, to rejoin the other side",
            SplitState.Moves => "Restart this node to let it rejoin the other side: heal-splits is off",
            _ => throw new UnreachableException($"No text for {verdict.Standing}."),
        };
        const string sentence = "Akka.Cluster is split: {Own} members on this side, {Other} on the side of {Node}. Data and metadata still flow over links. {Plan}";
        if (wasOne) _log.Warning(sentence, _clusterSide.MemberCount, verdict.Other.MemberCount, verdict.Other.Least, plan);
        else _log.Info(sentence, _clusterSide.MemberCount, verdict.Other.MemberCount, verdict.Other.Least, plan);
        Context.System.EventStream.Publish(new SplitFound(_clusterSide, verdict));
    }

    /// <summary>
    /// A peer accepts nothing from this ActorSystem any more, not even data: somebody downed this node while it was running but unreachable. This event is the only notice of it.
    /// </summary>
    private void Quarantined(Address peer)
    {
        if (_view?.Peers.Values.Any(facts => facts.Remote == peer) == true) Rejoin();
    }

    /// <summary>Somebody downed this node. Only a new ActorSystem can join Akka.Cluster again.</summary>
    private void Rejoin()
    {
        var isTooSoon = _history.RestartedAt is { } at && _clock.GetElapsedTime(at) < _options.RestartIntervalMin;
        if (_isRestarting || isTooSoon || !_options.HealSplits) return;
        _isRestarting = true;
        _log.Warning("Another node downed this node in Akka.Cluster. It restarts its ActorSystem to join again. No action is needed; if this happens often, check the network between the nodes");
        Context.System.EventStream.Publish(new RestartWanted("This node is rejoining its cluster and is back in some seconds.", []));
    }

    private sealed record CheckAgain : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly CheckAgain Instance = new();
    }
}

/// <summary>On the event stream: Akka.Cluster is split, and the sides do not merge by themselves.</summary>
/// <param name="Own">This node's side.</param>
/// <param name="Verdict">What this node does about the split.</param>
public sealed record SplitFound(ClusterSide Own, SplitVerdict Verdict) : INoSerializationVerificationNeeded;
