using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Why a change of the metadata is refused. A closed set of records, each with a sentence for the operator.</summary>
public abstract record MetadataError
{
    private MetadataError()
    {
    }

    /// <summary>What is wrong and how to correct it.</summary>
    public abstract string Sentence { get; }

    /// <inheritdoc/>
    public sealed override string ToString() => Sentence;

    /// <summary>The ring does not allow the change.</summary>
    public sealed record Ring(RingError Error) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => Error.Sentence;
    }

    /// <summary>An operator removed the node from the ring.</summary>
    public sealed record HasLeft(NodeName Node) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => $"'{Node}' was removed from the ring. Only an operator can add it again.";
    }

    /// <summary>The last member cannot leave the ring.</summary>
    public sealed record LastMember(NodeName Node) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => $"'{Node}' is the last member of the ring: no other node could take over its data.";
    }

    /// <summary>The node has not joined or formed a cluster yet.</summary>
    public sealed record NoRing : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => "This node has not joined a ring yet. Try again when it has joined.";
    }

    /// <summary>The table is full.</summary>
    public sealed record TooManyEntries : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => $"There are already {MetadataTable.EntriesMax} metadata entries, which is the maximum.";
    }

    /// <summary>The entry has the greatest epoch. Counting never reaches it.</summary>
    public sealed record NoEpochLeft(string Name) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => $"'{Name}' can no longer be changed: it has reached the greatest epoch.";
    }

    /// <summary>Some members have last run a version that cannot run beside this one.</summary>
    public sealed record TooOld(ImmutableArray<NodeName> Nodes) : MetadataError
    {
        /// <summary>What an operator must do.</summary>
        public const string Advice = "This version runs only beside 0.6 or later. "
            + "Either upgrade all nodes to 0.6 first, one at a time, or stop all nodes and then start them with this version.";

        /// <inheritdoc/>
        public override string Sentence => $"These members have version 0.5 or older: {string.Join(", ", Nodes)}. {Advice}";
    }

    /// <summary>The region of a node does not fit the ring.</summary>
    public sealed record Region(string Reason) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => Reason;
    }

    /// <summary>An access token cannot be created or changed like this.</summary>
    public sealed record Token(string Reason) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => Reason;
    }

    /// <summary>The change would alter a property of a bucket type that is fixed, or a value is out of range.</summary>
    public sealed record Schema(string Reason) : MetadataError
    {
        /// <inheritdoc/>
        public override string Sentence => Reason;
    }
}
