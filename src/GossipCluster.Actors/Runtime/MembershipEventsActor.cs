using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;

namespace GossipCluster.Actors.Runtime;

/// <summary>Sends events of Akka.Cluster to one reader. It stops when the reader does, or is too slow.</summary>
internal sealed class MembershipEventsActor : ReceiveActor
{
    private readonly ChannelWriter<MembershipEvent> _events;
    private readonly TimeProvider _clock;
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);

    /// <summary>See <see cref="CreateProps"/>.</summary>
    public MembershipEventsActor(ChannelWriter<MembershipEvent> events, TimeProvider clock)
    {
        (_events, _clock) = (events, clock);
        Receive<ClusterEvent.IMemberEvent>(changed => Write($"member-{changed.Member.Status.ToString().ToLowerInvariant()}", changed.Member, isReachable: !IsUnreachable(changed.Member)));
        Receive<ClusterEvent.UnreachableMember>(unreachable => Write("member-unreachable", unreachable.Member, isReachable: false));
        Receive<ClusterEvent.ReachableMember>(reachable => Write("member-reachable", reachable.Member, isReachable: true));
        Receive<ClusterEvent.LeaderChanged>(changed => Write("leader-changed", changed.Leader is { } leader ? _cluster.State.Members.FirstOrDefault(member => member.Address == leader) : null, isReachable: true));
    }

    /// <summary>Creates the actor for one reader.</summary>
    /// <param name="events">A bounded channel.</param>
    /// <param name="clock">For the time of each event.</param>
    public static Props CreateProps(ChannelWriter<MembershipEvent> events, TimeProvider clock) => Props.Create(() => new MembershipEventsActor(events, clock));

    /// <inheritdoc/>
    protected override void PreStart() => _cluster.Subscribe(
        Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent), typeof(ClusterEvent.LeaderChanged));

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        _events.TryComplete();
    }

    private bool IsUnreachable(Member member) => _cluster.State.Unreachable.Contains(member);

    private void Write(string name, Member? member, bool isReachable)
    {
        if (!_events.TryWrite(new MembershipEvent(_clock.GetUtcNow(), name, member is null ? null : NodeRuntimeView.StateOf(member, isReachable)))) Context.Stop(Self);
    }
}
