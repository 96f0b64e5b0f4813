using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>
/// Why members, a partition count and a version are not a valid ring. A closed set of records, each with a sentence for the operator.
/// </summary>
public abstract record RingError
{
    private RingError()
    {
    }

    /// <summary>What is wrong and how to correct it.</summary>
    public abstract string Sentence { get; }

    /// <inheritdoc/>
    public sealed override string ToString() => Sentence;

    /// <summary>Two members have the same name.</summary>
    public sealed record DuplicateName(NodeName Name) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence => $"'{Name}' is in the ring twice. Each member needs its own name.";
    }

    /// <summary>A member has no name.</summary>
    public sealed record NamelessMember : RingError
    {
        /// <inheritdoc/>
        public override string Sentence => $"A member has no name: {NodeName.Rule}";
    }

    /// <summary>No member has the name.</summary>
    public sealed record UnknownMember(NodeName Name) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence => $"'{Name}' is not in the ring.";
    }

    /// <summary>A weight is not in the range <see cref="RingMember.WeightMin"/> to <see cref="RingMember.WeightMax"/>.</summary>
    public sealed record WeightOutOfRange(NodeName Name, int Weight) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence =>
            $"The weight {Weight} of '{Name}' is out of range. A weight is {RingMember.WeightMin} to {RingMember.WeightMax}.";
    }

    /// <summary>The name of a zone is too long or contains a character that is not allowed.</summary>
    public sealed record MalformedZone(NodeName Name) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence =>
            $"The zone of '{Name}' is not valid. A zone has 0 to {RingMember.ZoneLengthMax} characters from A-Z a-z 0-9 . _ - / and :.";
    }

    /// <summary>The name of a region is too long or contains a character that is not allowed.</summary>
    public sealed record MalformedRegion(NodeName Name) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence =>
            $"The region of '{Name}' is not valid. "
            + $"A region has up to {RingMember.ZoneLengthMax} characters from A-Z a-z 0-9 . _ - and :.";
    }

    /// <summary>There are more members than <see cref="Ring.MembersMax"/>.</summary>
    public sealed record TooManyMembers : RingError
    {
        /// <inheritdoc/>
        public override string Sentence => $"The ring has too many members. The maximum is {Ring.MembersMax}.";
    }

    /// <summary>Q is not in the range <see cref="Partitions.CountMin"/> to <see cref="Partitions.CountMax"/>.</summary>
    public sealed record PartitionCountOutOfRange(int Count) : RingError
    {
        /// <inheritdoc/>
        public override string Sentence =>
            $"The partition count {Count} is out of range. A cluster has {Partitions.CountMin} to {Partitions.CountMax} partitions.";
    }

    /// <summary>The version is negative, or the ring already has the greatest version.</summary>
    public sealed record VersionOutOfRange : RingError
    {
        /// <inheritdoc/>
        public override string Sentence => $"The version of the ring is out of range. A version is 0 to {long.MaxValue}.";
    }
}
