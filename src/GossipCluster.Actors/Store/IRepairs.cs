using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Store;

/// <summary>Shows divergence and controls repairs. Every method is about this node alone, except <see cref="ConvergenceAsync"/>.</summary>
public interface IRepairs
{
    /// <summary>The divergence of this node's replicas; null while the node starts.</summary>
    ValueTask<NodeEntropy?> EntropyAsync(CancellationToken cancel);

    /// <summary>A key as this node has it, with the clock of its replica. Asks no other node and repairs nothing. Null while the node starts.</summary>
    ValueTask<(DataValue? Value, DotSet Clock)?> CopyAsync(Key key, int n, CancellationToken cancel);

    /// <summary>
    /// Whether all primaries of a token's replica group have what the token covers. Answers as soon as they do, or after the wait. Null if
    /// the node cannot accept the request now.
    /// </summary>
    /// <param name="place">The replica group.</param>
    /// <param name="clock">The changes that the primaries must have.</param>
    /// <param name="wait">How long to wait; 0 or more.</param>
    ValueTask<ConvergenceReply?> ConvergenceAsync(TokenPlace place, DotSet clock, TimeSpan wait);

    /// <summary>
    /// Waits until the hints that this node holds now have been delivered. Returns the number of replicas that still hold some of them, or
    /// null if the node cannot tell.
    /// </summary>
    ValueTask<int?> HintsLeftAsync(TimeSpan wait, CancellationToken cancel);

    /// <summary>Starts to compare every replica with all its reachable peers, within the limits for repairs.</summary>
    void SyncNow();

    /// <summary>Pauses or resumes hinted handoff from this node. A restart resumes it.</summary>
    void PauseHandoff(bool isPaused);

    /// <summary>Drops the hints that a write quorum of primaries already has.</summary>
    void DropHints();
}
