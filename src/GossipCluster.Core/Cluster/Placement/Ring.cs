using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>
/// The members of a cluster with their weights and zones, the partition count Q and a version. Immutable. The preference lists are a pure function of the ring.
/// </summary>
/// <remarks>
/// <para>
/// The ring is metadata and does not depend on liveness. A node enters it at its first join and leaves it by a command of an operator, never because
/// it is unreachable. Two rings with the same members and Q give the same lists on every node, in whatever order the members were added.
/// </para>
/// <para>
/// The balance is statistical. With m equal members, the number of partitions for which a member is a primary varies by sqrt((m / n - 1) / Q) of the
/// mean: by 19 percent for 10 members, n = 3 and Q = 64, and by 3.4 percent for Q = 2,048. Choose Q for the greatest size that the cluster will reach.
/// </para>
/// <para>
/// A list is computed when it is first needed and then kept. It takes 8 bytes for each member and partition: 40 KB for 10 members and Q = 512. Thread-safe.
/// </para>
/// </remarks>
public sealed class Ring : IEquatable<Ring>
{
    /// <summary>The greatest number of members.</summary>
    public const int MembersMax = 1_024;

    // Up to this size, a whole list costs hardly more than ruling a node out.
    private const int SmallMembersMax = 16;

    private readonly PreferenceList?[] _lists;

    private Ring(ImmutableArray<RingMember> members, int partitionCount, long version)
    {
        Members = members;
        PartitionCount = partitionCount;
        Version = version;
        Regions = [.. members.Select(member => member.Region).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        _lists = new PreferenceList?[partitionCount];
    }

    /// <summary>The members, sorted by name. Empty before the first join; then every preference list is empty too.</summary>
    public ImmutableArray<RingMember> Members { get; }

    /// <summary>The names of the members' regions, sorted. A ring without regions has the one region "".</summary>
    public ImmutableArray<string> Regions { get; }

    /// <summary>The number of partitions, Q: <see cref="Partitions.CountMin"/> to <see cref="Partitions.CountMax"/>. It never changes in a cluster.</summary>
    public int PartitionCount { get; }

    /// <summary>
    /// The version of the ring, 0 or more; every change gives another one. What a peer is known to have counts only under the same version: rule 7 (ring version).
    /// </summary>
    public long Version { get; }

    /// <summary>Creates a ring from parts that are known to be valid.</summary>
    /// <exception cref="ArgumentException">The parts are not valid; the message is the sentence of the <see cref="RingError"/>.</exception>
    public static Ring Of(IEnumerable<RingMember> members, int partitionCount = Partitions.CountDefault, long version = 0) =>
        TryCreate(members, partitionCount, version, out var ring, out var error)
            ? ring
            : throw new ArgumentException(error.Sentence, nameof(members));

    /// <summary>Creates a ring from members in any order, a partition count and a version. On failure returns false and the first error found.</summary>
    public static bool TryCreate(
        IEnumerable<RingMember> members,
        int partitionCount,
        long version,
        [NotNullWhen(true)] out Ring? ring,
        [NotNullWhen(false)] out RingError? error)
    {
        // One member more than allowed is enough to see that there are too many. The source may be a message of a peer.
        var sorted = members.Take(MembersMax + 1).OrderBy(member => member.Name).ToImmutableArray();
        error = ErrorOf(sorted, partitionCount, version);
        ring = error is null ? new Ring(sorted, partitionCount, version) : null;
        return error is null;
    }

    /// <summary>The member with the given name, or null.</summary>
    public RingMember? Find(NodeName name)
    {
        var index = IndexOf(name);
        return index >= 0 ? Members[index] : null;
    }

    /// <summary>True if <paramref name="name"/> is a member.</summary>
    public bool Contains(NodeName name) => IndexOf(name) >= 0;

    /// <summary>The partition of a key hash, 0 to <see cref="PartitionCount"/> - 1.</summary>
    public int PartitionOf(ulong keyHash) => Partitions.Of(keyHash, PartitionCount);

    /// <summary>The preference list of a partition: the members that hold it, best first.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The ring has no such partition: a programming error.</exception>
    public PreferenceList PreferenceList(int partition)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(partition, PartitionCount);

        // Two threads may compute the same list at the same time. Both then use the one that was stored first.
        return Volatile.Read(ref _lists[partition])
            ?? Interlocked.CompareExchange(ref _lists[partition], Core.Cluster.Placement.PreferenceList.Of(Members, partition), null)
            ?? _lists[partition]!;
    }

    /// <summary>True if a node is a primary of a partition. In a large ring, most answers need no preference list.</summary>
    public bool IsPrimary(NodeName node, int partition, int n)
    {
        if (Members.Length > SmallMembersMax && Volatile.Read(ref _lists[partition]) is null)
        {
            var place = IndexOf(node);
            if (place < 0 || Core.Cluster.Placement.PreferenceList.IsOutbid(Members, place, partition, n)) return false;
        }

        return PreferenceList(partition).IsPrimary(node, n);
    }

    /// <summary>The other primaries of the partitions of which a node is a primary.</summary>
    internal HashSet<NodeName> FellowsOf(NodeName node, int n)
    {
        HashSet<NodeName> fellows = [];
        for (var partition = 0; partition < PartitionCount; partition++)
        {
            if (!IsPrimary(node, partition, n)) continue;
            foreach (var primary in PreferenceList(partition).Primaries(n)) fellows.Add(primary);
        }

        fellows.Remove(node);
        return fellows;
    }

    /// <summary>Makes the ring of the next version with this member, which is added or replaces the member of the same name.</summary>
    /// <remarks>If nothing changes, the ring stays the same: a new version would make all replicas query each other again.</remarks>
    public bool TryWith(RingMember member, [NotNullWhen(true)] out Ring? ring, [NotNullWhen(false)] out RingError? error)
    {
        ArgumentNullException.ThrowIfNull(member);

        var index = IndexOf(member.Name);
        return TryNext(index >= 0 ? Members.SetItem(index, member) : Members.Add(member), out ring, out error);
    }

    /// <summary>Makes the ring of the next version without this member.</summary>
    public bool TryWithout(NodeName name, [NotNullWhen(true)] out Ring? ring, [NotNullWhen(false)] out RingError? error)
    {
        var index = IndexOf(name);
        return index >= 0 ? TryNext(Members.RemoveAt(index), out ring, out error) : Unknown(name, out ring, out error);
    }

    /// <summary>Like <see cref="TryWith"/>, with another weight for a member.</summary>
    public bool TryWithWeight(NodeName name, int weight, [NotNullWhen(true)] out Ring? ring, [NotNullWhen(false)] out RingError? error) =>
        Find(name) is { } member ? TryWith(member with { Weight = weight }, out ring, out error) : Unknown(name, out ring, out error);

    /// <summary>True if members, partition count and version are the same.</summary>
    public bool Equals(Ring? other) =>
        other is not null
        && Version == other.Version
        && PartitionCount == other.PartitionCount
        && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Ring);

    /// <inheritdoc/>
    public override int GetHashCode() => (Version, PartitionCount, Members.Length).GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => $"ring version {Version}: {Members.Length} members, {PartitionCount} partitions";

    private static RingError? ErrorOf(ImmutableArray<RingMember> sorted, int partitionCount, long version)
    {
        if (partitionCount is < Partitions.CountMin or > Partitions.CountMax) return new RingError.PartitionCountOutOfRange(partitionCount);
        if (version < 0) return new RingError.VersionOutOfRange();
        if (sorted.Length > MembersMax) return new RingError.TooManyMembers();

        for (var index = 0; index < sorted.Length; index++)
        {
            if (sorted[index].Error() is { } error) return error;
            if (index > 0 && sorted[index].Name == sorted[index - 1].Name) return new RingError.DuplicateName(sorted[index].Name);
        }

        return null;
    }

    private static bool Unknown(NodeName name, out Ring? ring, [NotNullWhen(false)] out RingError? error)
    {
        (ring, error) = (null, new RingError.UnknownMember(name));
        return false;
    }

    private bool TryNext(ImmutableArray<RingMember> members, [NotNullWhen(true)] out Ring? ring, [NotNullWhen(false)] out RingError? error)
    {
        if (members.SequenceEqual(Members))
        {
            (ring, error) = (this, null);
            return true;
        }

        // After the greatest version, the sum wraps to a negative number, which TryCreate refuses.
        return TryCreate(members, PartitionCount, unchecked(Version + 1), out ring, out error);
    }

    private int IndexOf(NodeName name)
    {
        var (low, high) = (0, Members.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = Members[middle].Name.CompareTo(name);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }

        return -1;
    }
}
