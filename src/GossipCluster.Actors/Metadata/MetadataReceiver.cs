using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Checks and answers the metadata messages of other nodes, and stages the entries that this node lacks.</summary>
internal sealed class MetadataReceiver(MetadataParts parts, LocalChanges changes, StartRunner start, OldNodes oldNodes)
{
    private readonly LocalNode _node = parts.Node;
    private readonly EntryAdmission _admission = new(parts.Cluster, parts.Table, parts.Log);
    private readonly OtherClusters _otherClusters = new(parts.Node, parts.Cluster, parts.Table, parts.Log);

    private bool IsRefused => parts.Start.IsRefused;

    public void ReceiveOverLink(LinkProtocol.Delivered delivered)
    {
        if (Read(delivered.Body) is { } envelope) Receive(envelope, answer => parts.Sender.Send(delivered.From, answer), contact: null);
    }

    public void ReceiveUpdate(DisseminationProtocol.Received update)
    {
        if (Read(update.Body) is not { } envelope || !_otherClusters.AdmitsUpdate(envelope)) return;
        Receive(envelope, answer => parts.Sender.Send(update.Origin, answer), contact: null);
    }

    public void ReceiveContact(MetadataContact contact, IActorRef sender)
    {
        var address = sender.Path.Address.HasGlobalScope ? sender.Path.Address : null;
        var envelope = Read(contact.Bytes);

        // A node also asks if it hears nothing. Its own reset can leave the unread connection open, so this node must close it.
        var isQuestion = envelope?.Message is MetadataMessage.Digest { WantsAnswer: true };
        if (address is not null && !IsRefused && !isQuestion) parts.Sender.NoteAnswer(address);
        if (envelope is null) return;

        AdoptPartitionsOf(envelope);
        oldNodes.NoteContact(envelope);
        if (_otherClusters.AdmitsContact(envelope)) Receive(envelope, Answer, address);
        else if (_otherClusters.TurnAway(envelope) is { } refusal) Answer(refusal);

        void Answer(MetadataMessage answer) => parts.Sender.Answer(sender, answer);
    }

    public void Learn(IEnumerable<MetadataEntry> entries)
    {
        if (IsRefused) return;
        foreach (var entry in entries.Where(_admission.Admits)) parts.Writer.Stage(entry);
    }

    private void AdoptPartitionsOf(MetadataEnvelope contact)
    {
        var hasCluster = parts.Table.Staged.Find(MetadataName.Cluster) is not null;
        if (hasCluster || !contact.KnowsCluster || !parts.Cluster.TryAdopt(contact.Cluster)) return;
        parts.Log.Info("The cluster has {Partitions} partitions, as {Node} reports", contact.Cluster.PartitionCount, contact.From);

        // The seeds have refused the earlier requests, which named another number.
        foreach (var seed in _node.OtherSeeds) parts.Sender.Ask(seed);
    }

    /// <summary>Null if this node takes no part in the cluster, or the bytes are no message that it knows.</summary>
    private MetadataEnvelope? Read(ReadOnlyMemory<byte> bytes)
    {
        if (IsRefused) return null;
        if (MetadataEnvelope.TryRead(bytes.Span, out var envelope, out var error)) return envelope;
        parts.Log.Warning(
            "Refused a metadata message that this node cannot read ({Error}). The sender may run another version: "
            + "GET /cluster/members lists the versions", error);
        return null;
    }

    /// <param name="envelope">The message.</param>
    /// <param name="answer">Sends to where the message came from.</param>
    /// <param name="contact">The sender's address, if the message came without a link.</param>
    private void Receive(MetadataEnvelope envelope, Action<MetadataMessage> answer, Address? contact)
    {
        if (parts.Cluster.Identity.Refuse(envelope.Cluster, $"Node '{envelope.From}'") is { } refusal)
        {
            ReceiveFromOtherCluster(refusal, envelope, contact);
            var forSender = envelope.Cluster.Refuse(parts.Cluster.Identity, $"Node '{_node.Name}'")!;
            if (envelope.Message is not MetadataMessage.Refused) answer(new MetadataMessage.Refused(forSender));
            return;
        }

        if (envelope.Message is MetadataMessage.Refused refused)
        {
            if (!parts.Cluster.IsOutdated(refused, envelope)) _otherClusters.Complain(refused.Sentence);
            return;
        }

        if (contact is not null) start.CheckName(envelope, contact);
        if (IsRefused) return;

        // A second process gets answers, from which it learns who has its name. But nothing that it has changed may spread.
        var holder = contact is null ? null : OtherHolderOf(envelope.From, contact);
        var isSecond = envelope.From == _node.Name || holder is not null;
        if (holder is not null && envelope.Message is MetadataMessage.Digest) answer(new MetadataMessage.NameInUse(holder.ToString()));
        if (!isSecond && parts.Peers.SetSide(envelope.From, envelope.ClusterSide)) parts.Subscribers.ShowPeer(envelope.From);

        var outcome = MetadataExchange.Receive(parts.Table.Durable, envelope.Message);
        foreach (var reply in outcome.Answers) answer(reply);
        if (envelope.Message is MetadataMessage.Has has) changes.Confirmed(envelope.From, has);
        if (!isSecond) Learn(outcome.Learned);
        if (!isSecond && envelope.Message is MetadataMessage.Digest digest && digest.Table == parts.Table.Durable.Digest)
        {
            parts.Directory.HasCaughtUp = true;
            parts.Directory.WasMember |= parts.Table.Durable.StandingOf(_node.Name) == RingStanding.Member;
        }

        if (contact is not null) start.SeedAnswered(contact, envelope);
    }

    /// <summary>The address of the process that the links reach under a name; null if that is this address, or none.</summary>
    private Address? OtherHolderOf(NodeName name, Address address)
    {
        var holder = parts.Directory.View.Peers.GetValueOrDefault(name)?.Remote;
        return parts.Peers.Reachable.Contains(name) && holder != address ? holder : null;
    }

    /// <summary>A starting node gives up if one of its seeds belongs to another cluster. Other nodes do not stop it.</summary>
    private void ReceiveFromOtherCluster(string refusal, MetadataEnvelope envelope, Address? contact)
    {
        // A new node may yet adopt the number of partitions. If it does not, it reports the error itself.
        var mayAgree = !envelope.KnowsCluster && envelope.Cluster.Name == _node.Cluster.Name;
        if (!mayAgree) parts.Log.Error("{Sentence}", refusal);
        var wasAsked = envelope.Message is MetadataMessage.Refused || (contact is not null && _node.OtherSeeds.Contains(contact));
        if (!parts.Directory.View.IsRingKnown && envelope.KnowsCluster && wasAsked) start.Refuse(refusal);
    }
}
