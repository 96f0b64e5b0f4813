using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Changes whose callers wait for an answer.</summary>
/// <remarks>
/// A change of the ring is answered when it is on this node's disk. A change of bucket types, bucket properties or tokens also waits until all reachable nodes have it on
/// theirs, because it is in force there only then; a node that does not confirm in time is not counted.
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="confirmationWait">How long to wait for other nodes.</param>
internal sealed class PendingChanges(NodeName self, TimeSpan confirmationWait)
{
    private readonly List<Change> _all = [];

    /// <summary>When to call <see cref="Expire"/>; null if nothing waits for other nodes.</summary>
    public TimeSpan? NextDeadline => _all.Min(change => change.Missing is null ? (TimeSpan?)null : change.Deadline);

    /// <summary>The caller waits for this entry. It fails unless all <paramref name="required"/> nodes confirm it.</summary>
    public void Add(MetadataEntry entry, IActorRef caller, bool hasLeft = false, IEnumerable<NodeName>? required = null) =>
        _all.Add(new Change(entry, caller) { Nodes = hasLeft ? 0 : 1, Required = [.. required ?? []] });

    /// <summary>An entry is on this node's disk.</summary>
    /// <param name="entry">What the durable table holds under that name.</param>
    /// <param name="reachable">The nodes that such a change waits for from now on.</param>
    /// <param name="now">On the clock of <see cref="NextDeadline"/>.</param>
    public IReadOnlyList<Answer> Saved(MetadataEntry entry, IEnumerable<NodeName> reachable, TimeSpan now)
    {
        foreach (var change in _all.Where(change => change.Missing is null && change.Entry.Name == entry.Name && !change.Entry.Beats(entry)))
            (change.Missing, change.Deadline) = (NeedsOtherNodes(entry) ? [.. reachable] : [], now + confirmationWait);
        return Settle(change => change.Entry.Name == entry.Name && IsOvertaken(change.Entry, entry)
            ? new ChangeReply.Refused(Schema.Overtaken(entry)) { WasOvertaken = true }
            : null);
    }

    /// <summary>An entry is in force on this node, but its disk takes no writes. The change is done only if a member stores it.</summary>
    public IReadOnlyList<Answer> UsedUnwritten(MetadataEntry entry, IEnumerable<NodeName> reachable, TimeSpan now)
    {
        foreach (var change in _all.Where(change => change.Missing is null && change.Entry.Name == entry.Name))
        {
            change.Missing = [.. reachable];
            change.Deadline = now + confirmationWait;
            change.Nodes = 0;
            change.IsUnwritten = true;
        }

        return Settle();
    }

    /// <summary>A node has these entries, or newer ones, on its disk.</summary>
    /// <remarks>A removed node is waited for, but does not count: it would hide that a member is missing.</remarks>
    public IReadOnlyList<Answer> Confirmed(NodeName node, IEnumerable<EntryVersion> versions, bool hasLeft = false)
    {
        foreach (var version in versions)
        {
            foreach (var change in _all)
            {
                if (version.Name != change.Entry.Name || version.Against(change.Entry.Version) < 0) continue;
                change.Required.Remove(node);
                var wasMissing = change.Missing?.Remove(node) == true;
                if (wasMissing && !hasLeft) change.Nodes++;
            }
        }

        return Settle();
    }

    /// <summary>A node is unreachable: it confirms nothing any more.</summary>
    public IReadOnlyList<Answer> Lost(NodeName node)
    {
        foreach (var change in _all) change.Missing?.Remove(node);
        return Settle();
    }

    /// <summary>Answers the changes that have waited for other nodes long enough.</summary>
    public IReadOnlyList<Answer> Expire(TimeSpan now)
    {
        foreach (var change in _all.Where(change => change.Deadline <= now)) change.Missing?.Clear();
        return Settle();
    }

    private static bool NeedsOtherNodes(MetadataEntry entry) => IsOfClients(entry)
        || entry.Name == MetadataName.History
        || entry.Name.StartsWith(MetadataName.SettingPrefix, StringComparison.Ordinal)
        || entry.Name.StartsWith(MetadataName.OriginPrefix, StringComparison.Ordinal);

    private static bool IsOfClients(MetadataEntry entry) =>
        new[] { MetadataName.TypePrefix, MetadataName.BucketPrefix, MetadataName.TokenPrefix }.Any(prefix => entry.Name.StartsWith(prefix, StringComparison.Ordinal));

    private static ChangeReply ReplyTo(Change change) => change is { IsUnwritten: true, Nodes: 0 }
        ? new ChangeReply.Undecided("This node cannot write to its disk, and no member has confirmed the change yet: try again.")
        : change.Required.Count > 0
            ? new ChangeReply.Undecided($"It needs every member, but has not reached {string.Join(", ", change.Required)}.")
        : new ChangeReply.Done(change.Nodes);

    /// <summary>True if another node changed the same type, bucket or token at the same time, and its change wins.</summary>
    private bool IsOvertaken(MetadataEntry own, MetadataEntry known) =>
        IsOfClients(known) && known.Author != self && known.Beats(own) && !known.Value.Span.SequenceEqual(own.Value.Span);

    private List<Answer> Settle(Func<Change, ChangeReply?>? refuse = null)
    {
        var answers = new List<Answer>();
        _all.RemoveAll(change =>
        {
            if (change.Missing is null) return false;
            var reply = refuse?.Invoke(change) ?? (change.Missing.Count == 0 ? ReplyTo(change) : null);
            if (reply is not null) answers.Add(new Answer(change.Caller, reply));
            return reply is not null;
        });
        return answers;
    }

    /// <summary>What to send to a caller.</summary>
    public readonly record struct Answer(IActorRef Caller, ChangeReply Reply);

    private sealed class Change(MetadataEntry entry, IActorRef caller)
    {
        public MetadataEntry Entry => entry;

        public IActorRef Caller => caller;

        /// <summary>Nodes that have not confirmed yet; null until the entry is on this node's disk.</summary>
        public HashSet<NodeName>? Missing { get; set; }

        /// <summary>Nodes that must still confirm, even if they are unreachable.</summary>
        public required HashSet<NodeName> Required { get; init; }

        public TimeSpan Deadline { get; set; }

        /// <summary>True if this node uses the entry without having it on disk.</summary>
        public bool IsUnwritten { get; set; }

        /// <summary>Nodes that have it on disk and were not removed, this one included.</summary>
        public int Nodes { get; set; }
    }
}
