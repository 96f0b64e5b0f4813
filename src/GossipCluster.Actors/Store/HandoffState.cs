namespace GossipCluster.Actors.Store;

/// <summary>The progress of a node's handoff after a change of the ring.</summary>
/// <param name="HasLeft">Whether the node is no longer a member of its own ring.</param>
/// <param name="RingVersion">The version of the ring that the node sees.</param>
/// <param name="Replicas">Replicas that hold data although the node is not one of their primaries.</param>
/// <param name="Keys">Keys in those replicas.</param>
/// <param name="Unsynced">Replicas that the node is a primary of and has not fully received yet.</param>
public sealed record HandoffState(bool HasLeft, long RingVersion, int Replicas, long Keys, int Unsynced)
{
    /// <inheritdoc cref="Core.Shards.AntiEntropy.HandoffProgress.Moving"/>
    public int Moving { get; init; }

    /// <summary>True if nothing is left to hand off or to receive.</summary>
    public bool IsDone => Replicas == 0 && Unsynced == 0;
}
