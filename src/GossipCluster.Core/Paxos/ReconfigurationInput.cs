using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What can happen to a <see cref="Reconfiguration"/>. To give up, its owner just drops it.</summary>
internal abstract record ReconfigurationInput
{
    /// <summary>The first input.</summary>
    public sealed record Begin : ReconfigurationInput;

    /// <summary>A node has answered, and the owner has joined its state with the own one. The reply may be late or repeated.</summary>
    public sealed record Replied(NodeName From, VotersReply Reply) : ReconfigurationInput;

    /// <summary>While <see cref="Reconfiguration.HasWonRound"/>: take the next step.</summary>
    public sealed record Advance : ReconfigurationInput;

    /// <summary>The answer to <see cref="ReconfigurationEffect.Compose"/>.</summary>
    public sealed record Composed(Configuration Configuration, ImmutableArray<string> Forks) : ReconfigurationInput;
}
