using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Computes the ring from metadata, and the metadata entries that change it.</summary>
/// <remarks>
/// The version of the ring is a hash, because a counter could be equal for two different rings on the two sides of a network partition.
/// </remarks>
public static class RingMetadata
{
    /// <summary>Computes the ring from the ring entries of a table.</summary>
    /// <remarks>
    /// The version is a hash of Q and of all ring entries, including their epochs and the nodes that have left. Two nodes have the same version if
    /// they know the same changes. A ring that changes from A to B and back to A gets a new version, because the epochs have increased. Versions can
    /// only be compared for equality. Every node ignores the same entries: those that are not valid members and, beyond
    /// <see cref="Ring.MembersMax"/>, those with the greatest names.
    /// </remarks>
    public static Ring Ring(this MetadataTable table, int partitionCount)
    {
        ArgumentNullException.ThrowIfNull(table);
        var members = new List<RingMember>();
        var hash = new XxHash3();
        var writer = new WireWriter();
        writer.WriteCount(partitionCount);
        foreach (var entry in table.Under(MetadataName.RingPrefix))
        {
            entry.Write(writer);
            if (MemberOf(table, entry) is { } member) members.Add(member);

            // All releases since 0.3 hash this byte. Without it, they would see another version of the same ring.
            if (RingEntry.FromValue(entry.Value.Span) is { Standing: RingStanding.Member, Region.Length: > 0 }) writer.WriteByte(1);
        }

        hash.Append(writer.Written);
        var version = (long)(hash.GetCurrentHashAsUInt64() & long.MaxValue);
        return Core.Cluster.Placement.Ring.Of(members.OrderBy(member => member.Name).Take(Core.Cluster.Placement.Ring.MembersMax), partitionCount, version);
    }

    /// <summary>Returns whether a node is in the ring, has left it, or was never in it.</summary>
    public static RingStanding StandingOf(this MetadataTable table, NodeName node) =>
        table.RingEntryOf(node)?.Standing ?? RingStanding.Unknown;

    /// <summary>The ring entry of a node; null if it was never in the ring.</summary>
    public static RingEntry? RingEntryOf(this MetadataTable table, NodeName node)
    {
        ArgumentNullException.ThrowIfNull(table);
        return table.Find(MetadataName.Ring(node)) is { } entry ? RingEntry.FromValue(entry.Value.Span) : null;
    }

    /// <summary>Returns the nodes that were removed from the ring.</summary>
    public static IEnumerable<NodeName> Departed(this MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        foreach (var entry in table.Under(MetadataName.RingPrefix))
        {
            if (MetadataName.TryNodeOf(entry.Name, MetadataName.RingPrefix, out var node) && table.StandingOf(node) == RingStanding.Left) yield return node;
        }
    }

    /// <summary>Creates the entry that adds a node to the ring, or changes its weight and zone.</summary>
    /// <param name="table">The known metadata.</param>
    /// <param name="member">The node, with its weight and zone.</param>
    /// <param name="mayReturn">Whether a node that an operator removed may come back. Only an operator can decide that.</param>
    /// <param name="author">The node that makes the change.</param>
    /// <param name="entry">The new entry; null if nothing would change.</param>
    /// <param name="error">Why the change is refused.</param>
    public static bool TryAdd(
        this MetadataTable table, RingMember member, bool mayReturn, NodeName author, out MetadataEntry? entry, [NotNullWhen(false)] out MetadataError? error)
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(member);
        (entry, error) = (null, null);
        if (!Core.Cluster.Placement.Ring.TryCreate([member], Partitions.CountDefault, 0, out _, out var ringError)) error = new MetadataError.Ring(ringError);
        else if (table.StandingOf(member.Name) == RingStanding.Left && !mayReturn) error = new MetadataError.HasLeft(member.Name);
        else if (table.StandingOf(member.Name) != RingStanding.Member && MembersOf(table).Count() >= Core.Cluster.Placement.Ring.MembersMax) error = new MetadataError.Ring(new RingError.TooManyMembers());
        if (error is not null) return false;

        return TryReplace(table, member.Name, table.EntryOf(member, RingStanding.Member), author, out entry, out error);
    }

    /// <summary>Creates the entry that changes the weight of a member; null if the member already has that weight.</summary>
    public static bool TrySetWeight(
        this MetadataTable table, NodeName node, int weight, NodeName author, out MetadataEntry? entry, [NotNullWhen(false)] out MetadataError? error)
    {
        ArgumentNullException.ThrowIfNull(table);
        (entry, error) = (null, new MetadataError.Ring(new RingError.UnknownMember(node)));
        return MembersOf(table).FirstOrDefault(member => member.Name == node) is { } known
            && table.TryAdd(known with { Weight = weight }, mayReturn: false, author, out entry, out error);
    }

    /// <summary>Creates the entry that adds a removed node again, with its former weight and zone; null if the node is a member.</summary>
    public static bool TryReturn(this MetadataTable table, NodeName node, NodeName author, out MetadataEntry? entry, [NotNullWhen(false)] out MetadataError? error)
    {
        ArgumentNullException.ThrowIfNull(table);
        (entry, error) = (null, new MetadataError.Ring(new RingError.UnknownMember(node)));
        return table.Find(MetadataName.Ring(node)) is { } known && RingEntry.FromValue(known.Value.Span) is { } ring
            && table.TryAdd(table.MemberOf(node, ring), mayReturn: true, author, out entry, out error);
    }

    /// <summary>Creates the entry that removes a member permanently, so that its data moves to other members; null if it has already left.</summary>
    /// <remarks>A node that the cluster removed as dead gets a new entry, so that it does not join again by itself.</remarks>
    public static bool TryRemove(this MetadataTable table, NodeName node, NodeName author, out MetadataEntry? entry, [NotNullWhen(false)] out MetadataError? error)
    {
        ArgumentNullException.ThrowIfNull(table);
        (entry, error) = (null, null);
        if (table.RingEntryOf(node) is { Standing: RingStanding.Left } left)
            return !left.WasDead || TryReplace(table, node, left with { WasDead = false }, author, out entry, out error);

        var members = MembersOf(table).ToImmutableArray();
        if (members.FirstOrDefault(member => member.Name == node) is not { } known)
        {
            error = new MetadataError.Ring(new RingError.UnknownMember(node));
            return false;
        }

        if (members.Length == 1)
        {
            error = new MetadataError.LastMember(node);
            return false;
        }

        return TryReplace(table, node, table.EntryOf(known, RingStanding.Left), author, out entry, out error);
    }

    private static bool TryReplace(
        MetadataTable table, NodeName node, RingEntry value, NodeName author, out MetadataEntry? entry, [NotNullWhen(false)] out MetadataError? error)
    {
        (entry, error) = (null, null);
        var name = MetadataName.Ring(node);
        var known = table.Find(name);
        if (known is null && table.Count >= MetadataTable.EntriesMax) error = new MetadataError.TooManyEntries();
        else if (known?.Epoch == MetadataEntry.EpochMax) error = new MetadataError.NoEpochLeft(name);
        else if (known is null || RingEntry.FromValue(known.Value.Span) != value) entry = table.Next(name, author, value.ToValue());
        return error is null;
    }

    private static IEnumerable<RingMember> MembersOf(MetadataTable table) =>
        table.Under(MetadataName.RingPrefix).Select(entry => MemberOf(table, entry)).OfType<RingMember>();

    private static RingMember? MemberOf(MetadataTable table, MetadataEntry entry)
    {
        if (!MetadataName.TryNodeOf(entry.Name, MetadataName.RingPrefix, out var node)) return null;
        if (RingEntry.FromValue(entry.Value.Span) is not { Standing: RingStanding.Member } ring) return null;
        var member = table.MemberOf(node, ring);
        return member.Error() is null ? member : null;
    }
}
