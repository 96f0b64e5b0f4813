using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Tells the operator what to do if a node from before 0.6 is running (docs/design.md#membership).</summary>
/// <remarks>
/// The links ignore the frames of such a node. After such a node starts, its link works until its facts have arrived, because it could have
/// been upgraded. A node from before 0.4 is ignored from its first frame, which has neither the origin of its cluster nor the time of day.
/// </remarks>
internal sealed class OldNodes(MetadataParts parts, StartRunner start)
{
    private const int NodesMax = 1_000;

    // A later version answers the first reply that it gets. After a slow handshake, several of its questions can arrive at once.
    private const int UnreadRepliesMax = 4;
    private static readonly TimeSpan ReadingTimeMax = TimeSpan.FromSeconds(10);

    // An old member can be heard before the link to a new one has opened.
    private static readonly TimeSpan PatienceForOthers = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Dictionary<NodeName, (int Count, TimeSpan Since)> _unreadReplies = [];
    private readonly Dictionary<NodeName, TimeSpan> _refusedAt = [];
    private TimeSpan? _patientUntil;

    /// <summary>The members of a table that have last run such a version.</summary>
    public static MetadataError.TooOld? Among(MetadataTable table, IEnumerable<NodeName> members)
    {
        var old = members.Where(member => PeerFactsValue.In(table, member) is { Capabilities.IsTooOld: true }).ToList();
        return old.Count == 0 ? null : new MetadataError.TooOld([.. old]);
    }

    /// <summary>A node that finds only old members has been upgraded too far. It ends, because it would be a split of its own.</summary>
    public void RefuseMember(NodeName member)
    {
        if (parts.Start.IsRefused) return;
        _patientUntil ??= parts.Now + PatienceForOthers;

        // A link to an old process works until its version is known.
        var hasReachedNewer = parts.Peers.EverReached.Any(peer => !parts.Directory.View.OldProcesses.ContainsKey(peer));
        if (hasReachedNewer) Complain(member);
        else if (parts.Now >= _patientUntil) start.Refuse(new MetadataError.TooOld([member]).Sentence);
    }

    /// <summary>A node from before 0.4 cannot read replies, which have the origin. It shows itself by repeating its question.</summary>
    public void NoteContact(MetadataEnvelope contact)
    {
        var table = parts.Table.Durable;
        var getsUnreadableReply = table.Lineage.Own is not null && contact.Cluster == parts.Cluster.Identity;
        var isQuestion = contact is { Origin: null, Message: MetadataMessage.Digest digest } && digest.Table != table.Digest;
        if (!_unreadReplies.Remove(contact.From, out var unread)) unread = (0, parts.Now);
        if (!getsUnreadableReply || !isQuestion) return;

        if (_unreadReplies.Count >= NodesMax) _unreadReplies.Clear();
        _unreadReplies.Add(contact.From, (unread.Count + 1, unread.Since));
        if (unread.Count >= UnreadRepliesMax && parts.Now >= unread.Since + ReadingTimeMax) Complain(contact.From);
    }

    private void Complain(NodeName node)
    {
        if (_refusedAt.TryGetValue(node, out var last) && parts.Now < last + RepeatAfter) return;
        if (_refusedAt.Count >= NodesMax) _refusedAt.Clear();
        _refusedAt[node] = parts.Now;
        parts.Log.Error("Refused the node {Node}, which has version 0.5 or older. {Advice}", node, MetadataError.TooOld.Advice);
    }
}
