using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What the owner of a <see cref="Reconfiguration"/> must do, in this order.</summary>
internal abstract record ReconfigurationEffect
{
    /// <summary>Join the groups with the own <see cref="VoterState"/>, and write it to disk.</summary>
    public sealed record Store(ImmutableArray<VoterGroup> Groups) : ReconfigurationEffect;

    /// <summary>Send the own state to the nodes in a <see cref="VotersRequest"/>. Repeat it to those that have not agreed.</summary>
    public sealed record Ask(NodeName[] Nodes, ulong Call, WantedRecord Wanted, VotingRecord? Handover) : ReconfigurationEffect;

    /// <summary>Make a configuration of these voters, and answer with <see cref="ReconfigurationInput.Composed"/>.</summary>
    public sealed record Compose(long Number, ImmutableArray<Voter> Voters) : ReconfigurationEffect;

    /// <summary>The successor is chosen. Send the own state to the old and the new voters.</summary>
    public sealed record Announce(Successor Chosen) : ReconfigurationEffect;
}
