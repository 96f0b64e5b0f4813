using Akka.Actor;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Sends metadata to other nodes: over a link, through dissemination, or to the metadata actor at an address.</summary>
/// <remarks>A node without a ring sends to its seeds by address, because links need the addresses that it is about to learn.</remarks>
internal sealed class MetadataSender(
    IActorContext context, StagedTable table, PeerExchange peers, ClusterDirectory directory, IActorRef links, IActorRef disseminator)
{
    /// <summary>Asks for the messages that arrive over links and through dissemination.</summary>
    public void Listen()
    {
        links.Tell(new LinkProtocol.Subscribe(MessageKind.Metadata, context.Self));
        disseminator.Tell(new DisseminationProtocol.Listen(UpdateKind.Metadata, context.Self));
    }

    public void Send(NodeName peer, MetadataMessage message) =>
        links.Tell(new LinkProtocol.Send(peer, MessageKind.Metadata, Lane.Foreground, peers.Write(table.Durable, message)));

    public void SendDigest(NodeName peer, bool wantsAnswer) => Send(peer, new MetadataMessage.Digest(table.Durable.Digest, wantsAnswer));

    /// <summary>In a large ring, each digest opens a link. One is enough there, because dissemination repairs its own losses.</summary>
    public void SendDigests(int peerCount)
    {
        foreach (var peer in peers.NextForDigest(directory.View.IsLarge ? 1 : peerCount)) SendDigest(peer, wantsAnswer: false);
    }

    /// <summary>A peer has become reachable. Returns true if its digest follows with the next exchange.</summary>
    /// <remarks>
    /// A different digest is answered with the versions of all entries, which a node of a large ring cannot send to every member.
    /// There, a node that has started brings each member its own entries.
    /// </remarks>
    public bool Greet(NodeName self, NodeName peer)
    {
        if (!directory.View.IsLarge || !directory.View.IsRingKnown || !directory.View.HasReported(peer))
        {
            SendDigest(peer, wantsAnswer: true);
            return false;
        }

        MetadataEntry?[] own = [table.Durable.Find(MetadataName.Node(self)), table.Durable.Find(MetadataName.Ring(self))];
        if (peers.Meet(peer)) Send(peer, new MetadataMessage.Entries([.. own.OfType<MetadataEntry>()]));
        peers.Prefer(peer);
        return true;
    }

    /// <summary>Peers to which no message is due still learn this node's side in Akka.Cluster.</summary>
    public void PostSide() =>
        links.Tell(new LinkProtocol.Post(MessageKind.Metadata, peers.Write(table.Durable, new MetadataMessage.Has([]))));

    /// <summary>Dissemination reaches ring members only, and takes no large updates. The rest goes over links.</summary>
    public void Disseminate(MetadataMessage.Entries update)
    {
        var bytes = peers.Write(table.Durable, update);
        var isSmall = bytes.Length <= DisseminationProtocol.BodyBytesMax;
        if (isSmall) disseminator.Tell(new DisseminationProtocol.Publish(UpdateKind.Metadata, bytes));
        foreach (var peer in peers.Reachable.Where(peer => !isSmall || !directory.View.Peers.ContainsKey(peer))) Send(peer, update);
    }

    /// <summary>Sends a digest to an address. The links reset its connections unless it answers.</summary>
    public void Ask(Address address)
    {
        Contact(address, new MetadataMessage.Digest(table.Durable.Digest, WantsAnswer: true));
        links.Tell(new LinkProtocol.Asked(address));
    }

    public void NoteAnswer(Address address) => links.Tell(new LinkProtocol.Answered(address));

    public void TellNameInUse(LinkProtocol.SecondProcess second)
    {
        if (Address.TryParse(second.Address, out var address)) Contact(address, new MetadataMessage.NameInUse(second.Holder));
    }

    /// <summary>Answers a message that came without a link.</summary>
    public void Answer(IActorRef sender, MetadataMessage answer) =>
        sender.Tell(new MetadataContact(peers.Write(table.Durable, answer)), context.Self);

    /// <summary>Sends a message to an address, without a link.</summary>
    public void Contact(Address address, MetadataMessage message)
    {
        var contact = new MetadataContact(peers.Write(table.Durable, message));
        context.ActorSelection(new RootActorPath(address) / context.Self.Path.Elements).Tell(contact, context.Self);
    }
}
