using Akka.Event;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>
/// Keeps out metadata of another cluster with the same name, if one may be a copy of the other (see <c>ClusterOrigin</c>).
/// </summary>
/// <remarks>Messages that arrive over a link need no check here: the links admit only nodes that the lineage admits.</remarks>
internal sealed class OtherClusters(LocalNode node, OwnCluster cluster, StagedTable table, ILoggingAdapter log)
{
    private const int ComplaintsMax = 100;
    private const string Reason = "A restore or an import has filled one of them. If they merged, data that both have would count twice. "
        + "Find out which cluster has the data that you need, and stop the nodes of the other one. Keep their disks. "
        + "They can join on empty data directories.";

    private readonly HashSet<string> _complaints = [];

    /// <summary>DistributedPubSub may bring updates of another cluster. If one of a member is ignored, the digests bring it.</summary>
    public bool AdmitsUpdate(MetadataEnvelope update) =>
        table.Staged.Lineage.Admits(update.Origin) && !(update.Origin is { } origin && table.Staged.Lineage.MayBeRefusedBy(origin));

    /// <summary>For a message that came without a link. A cluster with another name is refused elsewhere.</summary>
    public bool AdmitsContact(MetadataEnvelope contact) =>
        contact.Cluster != cluster.Identity || !contact.KnowsCluster || table.Staged.Lineage.Admits(contact.Origin);

    /// <summary>The answer to a contact that is not admitted; null if it gets none.</summary>
    public MetadataMessage? TurnAway(MetadataEnvelope contact)
    {
        // The answer of a loaded cluster has its origin, and the answer to that has the origin of the other node.
        if (contact.Origin is null) return new MetadataMessage.Digest(table.Durable.Digest, WantsAnswer: true);

        Complain($"Node '{contact.From}' belongs to another cluster with the same name, and is kept out. {Reason}");
        if (contact.Message is MetadataMessage.Refused) return null;
        return new MetadataMessage.Refused(
            $"Node '{node.Name}' belongs to another cluster with the same name, and refuses this node. {Reason}");
    }

    /// <summary>Nodes ask their seeds every few seconds, so a sentence is not repeated.</summary>
    public void Complain(string sentence)
    {
        if (_complaints.Count < ComplaintsMax && _complaints.Add(sentence)) log.Error("{Sentence}", sentence);
    }
}
