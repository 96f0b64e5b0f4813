using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Metadata;

/// <summary>Tells other actors of this node when the ring or a peer has changed. The directory keeps their list, so that it survives a restart of the metadata actor.</summary>
internal sealed class ViewSubscribers(ClusterDirectory directory, PeerExchange peers, ILoggingAdapter log)
{
    /// <summary>Adds a subscriber and sends it the current state.</summary>
    public void Add(MembershipProtocol.Subscribe subscribe)
    {
        directory.Subscriptions[subscribe.Subscriber] = subscribe;
        subscribe.Subscriber.Tell(new ViewChanged(directory.View));
        if (!subscribe.Peers) return;
        foreach (var state in peers.States) subscribe.Subscriber.Tell(state);
    }

    public void Remove(IActorRef subscriber) => directory.Subscriptions.TryRemove(subscriber, out _);

    public void ShowView(ClusterView before)
    {
        var view = directory.View;
        if (before.Ring.Version != view.Ring.Version && view.HasRing)
            log.Info("The ring has {Members} members: {Names}", view.Ring.Members.Length, string.Join(' ', view.Ring.Members.Select(member => member.Name)));
        foreach (var subscriber in directory.Subscriptions.Keys) subscriber.Tell(new ViewChanged(view));
    }

    public void ShowPeer(NodeName peer)
    {
        foreach (var subscription in directory.Subscriptions.Values.Where(subscription => subscription.Peers)) subscription.Subscriber.Tell(peers.StateOf(peer));
    }
}
