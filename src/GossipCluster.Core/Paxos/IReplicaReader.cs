using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What the state machines may read of their replica. They change it only through effects.</summary>
/// <remarks>The replica takes the place of a log: it keeps all that was decided, and its clock says what that is.</remarks>
internal interface IReplicaReader
{
    /// <summary>The changes that are on disk.</summary>
    DotSet Clock { get; }

    /// <summary>The ballot of a bucket type, also if it is still being written; null if the replica has never voted.</summary>
    Ballot? BallotOf(string type);

    /// <summary>True if the changes are on disk.</summary>
    bool Has(DotSet changes);

    /// <summary>True if the changes are on disk, or are being written.</summary>
    bool HasStaged(DotSet changes);

    /// <summary>True if a clock has all changes of another one. The two may name a change differently, after a compaction of ids.</summary>
    bool Includes(DotSet clock, DotSet other);
}
