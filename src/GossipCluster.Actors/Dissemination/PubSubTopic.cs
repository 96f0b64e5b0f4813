using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Actors.Dissemination;

/// <summary>Publishes updates through Akka's DistributedPubSub, and says which members need them over a link instead.</summary>
/// <param name="isMainRoute">True for the route "pub-sub". Otherwise, only members that publish here count as subscribers.</param>
/// <param name="startMediator">Called at the first use, so that a single node or a large ring has no mediator that gossips.</param>
/// <param name="akkaMembers">Lists the reachable nodes in the Akka.Cluster of this node.</param>
internal sealed class PubSubTopic(bool isMainRoute, Func<IActorRef> startMediator, Func<IEnumerable<NodeName>> akkaMembers)
{
    // On the wire: nodes of every version subscribe to it.
    private const string Name = "gossip-news";

    // The members whose updates have arrived since this node last published. Akka.Cluster takes longer to notice a failure.
    private readonly HashSet<PeerId> _publishers = [];
    private IActorRef? _mediator;

    public void Start(IActorRef subscriber)
    {
        if (isMainRoute) _mediator ??= Join(subscriber);
    }

    /// <summary>Notes who has published an update. Returns false if the update must be ignored.</summary>
    public bool Accept(PeerId publisher, MemberList members)
    {
        if (isMainRoute) return true;

        // Nodes of another cluster can be in the same Akka.Cluster.
        if (!members.Peers.Contains(publisher)) return false;

        _publishers.Add(publisher);
        return true;
    }

    /// <summary>Returns the members that the update may not reach.</summary>
    /// <remarks>For example, Akka.Cluster admits no restarted node while another member is dead.</remarks>
    public List<PeerId> Publish(UpdateBroadcast update, MemberList members, IActorRef subscriber)
    {
        _mediator ??= Join(subscriber);
        _mediator.Tell(new Publish(Name, update), subscriber);

        var reachable = akkaMembers().ToHashSet();
        var missed = members.Peers.Where(peer => !reachable.Contains(peer.Node) || !IsSubscriber(peer)).ToList();
        _publishers.Clear();
        return missed;
    }

    private bool IsSubscriber(PeerId peer) => isMainRoute || _publishers.Contains(peer);

    private IActorRef Join(IActorRef subscriber)
    {
        var mediator = startMediator();
        mediator.Tell(new Subscribe(Name, subscriber), subscriber);
        return mediator;
    }
}
