namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The outcome of a write.</summary>
public abstract record WriteOutcome
{
    private WriteOutcome()
    {
    }

    /// <summary>The write was acknowledged.</summary>
    /// <param name="Copies">How many nodes are known to hold it, 1 or more: the header <c>GossipCluster-Copies</c>.</param>
    /// <param name="Primaries">How many of them are primaries.</param>
    /// <param name="Durable">How many of them have it on disk.</param>
    /// <param name="Short">There are fewer copies than the quorum asked for, because no more nodes were reachable.</param>
    public sealed record Written(int Copies, int Primaries, int Durable, bool Short) : WriteOutcome
    {
        /// <summary>The key had no room for the id of the write.</summary>
        public bool IsIdDropped { get; init; }
    }

    /// <summary>The quorum cannot be met. The nodes that answered may have applied the write; a later read shows it.</summary>
    /// <param name="Kind">The part of the quorum that is not met.</param>
    /// <param name="Got">The greatest number that was still possible, below <paramref name="Wanted"/>.</param>
    /// <param name="Wanted">The required number.</param>
    public sealed record Unsatisfied(UnmetQuorum Kind, int Got, int Wanted) : WriteOutcome
    {
        /// <summary>True if this was known before the write began, so that no node has applied it. It is not on the wire.</summary>
        public bool IsUnapplied { get; init; }

        /// <summary>The error text for the client, without the final newline.</summary>
        public string Sentence => UnmetQuorumSentences.Of(Kind, Got, Wanted);
    }

    /// <summary>The request timed out. The write may have been applied, or may still be.</summary>
    /// <param name="Copies">How many nodes are known to hold it; 0 if not even the coordinator has confirmed it.</param>
    public sealed record TimedOut(int Copies) : WriteOutcome
    {
        /// <summary>True if the write still waited to begin, so that no node has applied it. It is not on the wire.</summary>
        public bool IsUnapplied { get; init; }

        /// <summary>True if the coordinator was lost before the time was up, so another attempt can succeed. It is not on the wire.</summary>
        public bool IsCoordinatorLost { get; init; }

        /// <summary>The error text for the client, without the final newline.</summary>
        public static string Sentence => UnmetQuorumSentences.TimedOut;
    }

    /// <summary>No node coordinated the write, so it was not applied.</summary>
    /// <param name="Reason">The reason.</param>
    /// <param name="LastRefusal">The last refusal of a reachable node; null if there was none.</param>
    public sealed record NoCoordinator(NoCoordinatorReason Reason, RefusalReason? LastRefusal) : WriteOutcome
    {
        /// <summary>The error text for the client, without the final newline.</summary>
        public string Sentence => Reason switch
        {
            NoCoordinatorReason.NoPrimaryReachable =>
                "No primary of the key is reachable, and the operation needs one; retry when one is back",
            NoCoordinatorReason.NoNodeReachable => "No node that can accept the operation is reachable; retry at another node",
            _ => $"Every node that could coordinate the operation refused it ({Cause}); retry later",
        };

        private string Cause => LastRefusal switch
        {
            RefusalReason.Busy => "overloaded, or short of memory",
            RefusalReason.HintsFull => "no room for more writes for nodes that are away",
            RefusalReason.NotAPrimary => "the ring is changing",
            RefusalReason.NotSynced => "still receiving the key",
            RefusalReason.StorageUnavailable => "its disk accepts no writes",
            RefusalReason.Late => "the request arrived too late",
            RefusalReason.MemoryFull => "its memory is full",
            _ => $"{LastRefusal}",
        };
    }
}

/// <summary>Why no node coordinated a write.</summary>
public enum NoCoordinatorReason
{
    /// <summary>The operation needs a primary, and none is reachable.</summary>
    NoPrimaryReachable,

    /// <summary>No node is reachable. Occurs only at a node outside the ring, because members can use themselves.</summary>
    NoNodeReachable,

    /// <summary>All nodes that were asked refused.</summary>
    Refused,
}
