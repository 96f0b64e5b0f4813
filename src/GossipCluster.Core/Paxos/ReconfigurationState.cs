using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What a <see cref="Reconfiguration"/> is waiting for.</summary>
internal enum ReconfigurationPhase
{
    /// <summary>For a majority of the old voters to promise the term, to stop voting, and to report what they have voted for.</summary>
    Preparing,

    /// <summary>For a majority of the primaries to adopt what those have reported.</summary>
    HandingOver,

    /// <summary>For a majority of the old voters to accept the successor.</summary>
    Accepting,
}

/// <summary>All that a <see cref="Reconfiguration"/> remembers. Nothing of it is on disk.</summary>
/// <param name="Old">The configuration that gets a successor.</param>
/// <param name="Term">The term of this attempt.</param>
/// <param name="Members">Null if a majority of the old voters decides. Otherwise all nodes that may have voted; each must agree.</param>
/// <param name="Call">The number of the last request. The first one is random.</param>
internal sealed record ReconfigurationState(Configuration Old, Term Term, NodeName[]? Members, ulong Call)
{
    public ReconfigurationPhase Phase { get; init; }

    /// <summary>The first reply of each node that has agreed to the last request.</summary>
    public ImmutableArray<(NodeName From, VotersReply Reply)> Replies { get; init; } = [];

    /// <summary>The nodes that choose the successor.</summary>
    public IEnumerable<NodeName> Acceptors => Members ?? Old.Names;

    /// <summary>The state of an attempt with a term above the own promise. The id must be new.</summary>
    public static ReconfigurationState For(VoterGroup group, ReplicaId id, NodeName[]? members, ulong call) =>
        new(group.Configuration, new Term((group.Promise?.Number ?? 0) + 1, id), members, call);
}
