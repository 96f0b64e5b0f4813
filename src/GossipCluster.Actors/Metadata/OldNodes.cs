using Akka.Actor;
using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Tells the operators of both sides what to do if a node from before 0.4 is running (docs/design.md#0025).</summary>
/// <remarks>The origin of the cluster keeps such a node out: its frames lack it, and it cannot read metadata that has it.</remarks>
internal sealed class OldNodes(MetadataParts parts, StartRunner start)
{
    // A later version answers the first reply that it gets.
    private const int UnreadRepliesMax = 5;
    private const int AddressesMax = 1_000;
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Address, int> _unreadReplies = [];
    private readonly Dictionary<Address, TimeSpan> _refusedAt = [];

    /// <summary>The members of a table that have last run such a version.</summary>
    public static MetadataError.TooOld? Among(MetadataTable table, IEnumerable<NodeName> members)
    {
        var old = members.Where(member => PeerFactsValue.In(table, member) is { Capabilities.IsTooOld: true }).ToList();
        return old.Count == 0 ? null : new MetadataError.TooOld([.. old]);
    }

    /// <summary>A node that finds only old members has been upgraded too far. It ends, because it would be a split of its own.</summary>
    public void RefuseMember(NodeName member)
    {
        if (parts.Start.IsRefused || !parts.Directory.View.Peers.TryGetValue(member, out var facts)) return;
        if (parts.Peers.HasReachedAny) Refuse(member, facts.Remote);
        else start.Refuse(new MetadataError.TooOld([member]).Sentence);
    }

    /// <summary>An old node that looks for its cluster shows itself only by sending the same question again and again.</summary>
    public void NoteContact(Address address, MetadataEnvelope contact)
    {
        var table = parts.Table.Durable;
        var getsUnreadableReply = table.Lineage.Own is not null && contact.Cluster == parts.Cluster.Identity;
        var isQuestion = contact is { Origin: null, Message: MetadataMessage.Digest digest } && digest.Table != table.Digest;
        _unreadReplies.Remove(address, out var count);
        if (!getsUnreadableReply || !isQuestion) return;

        if (_unreadReplies.Count >= AddressesMax) _unreadReplies.Clear();
        _unreadReplies.Add(address, count + 1);
        if (count >= UnreadRepliesMax) Refuse(contact.From, address);
    }

    private void Refuse(NodeName node, Address address)
    {
        if (_refusedAt.TryGetValue(address, out var last) && parts.Now < last + RepeatAfter) return;
        if (_refusedAt.Count >= AddressesMax) _refusedAt.Clear();
        _refusedAt[address] = parts.Now;

        var sentence = $"Node '{parts.Node.Name}' refuses node '{node}', which has version 0.3 or older. {MetadataError.TooOld.Advice}";
        parts.Log.Error("{Sentence}", sentence);
        parts.Sender.TellOldNode(address, sentence);
    }
}
