namespace GossipCluster.Core.Shards.Consensus;

/// <summary>What a <see cref="Proposer"/> is waiting for.</summary>
internal enum ProposerPhase
{
    /// <summary>For a command, or for the end of its pause after a lost term.</summary>
    Idle,

    /// <summary>For a majority to promise a new term: phase 1 of Paxos.</summary>
    Preparing,

    /// <summary>For a majority to confirm the term, and for the plain writes that it reports.</summary>
    Confirming,

    /// <summary>For the commands to run on the drafts.</summary>
    Drafting,

    /// <summary>For a majority to accept the proposal: phase 2 of Paxos.</summary>
    Accepting,

    /// <summary>For a majority to join the chosen changes.</summary>
    Committing,
}
