namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Why a node refused a request. In all cases it has not carried out the request and will not do so.</summary>
public enum RefusalReason
{
    /// <summary>
    /// No process listens at the node's address, so the node counts as unreachable. All other reasons come from a running node.
    /// </summary>
    ConnectionRefused,

    /// <summary>A queue is full. Trying again later may help.</summary>
    Busy,

    /// <summary>The node has reached its limit for hints and cannot drop any.</summary>
    HintsFull,

    /// <summary>The operation needs a primary, and the node is none in the ring that it sees.</summary>
    NotAPrimary,

    /// <summary>The operation needs the current state, and the node has not completed its first sync.</summary>
    NotSynced,

    /// <summary>The node's disk accepts no writes.</summary>
    StorageUnavailable,

    /// <summary>
    /// The request arrived, or its turn came, after its latest start time, when the sender may have asked another node. The node can be
    /// asked again.
    /// </summary>
    Late,

    /// <summary>The operation adds data, and the memory of the node, or of too many primaries, is full.</summary>
    MemoryFull,
}
