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

    public void SendDigests(int peerCount)
    {
        foreach (var peer in peers.NextForDigest(peerCount)) SendDigest(peer, wantsAnswer: false);
    }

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
    public void Answer(IActorRef sender, MetadataEnvelope contact, MetadataMessage answer) =>
        sender.Tell(new MetadataContact(peers.Write(table.Durable, answer, withOrigin: contact.Origin is not null)), context.Self);

    private void Contact(Address address, MetadataMessage message)
    {
        var contact = new MetadataContact(peers.Write(table.Durable, message));
        context.ActorSelection(new RootActorPath(address) / context.Self.Path.Elements).Tell(contact, context.Self);
    }
}
