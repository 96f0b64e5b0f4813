namespace GossipCluster.Core.Shards.Purging;

/// <summary>The steps that take deleted data out of all files. All nodes end a step before the next.</summary>
/// <remarks>
/// Deleted data can be in notes, expired items, kept replies, the delta log, hints, Paxos slots, old snapshots, the commit log, and the
/// unused bytes of SQLite's pages. A purge waits for the usual cleanup, because deleting notes or replies early would let a retry take
/// effect twice. The delta that deletes a note names its key again, so no node may rewrite its files before all have ended their cleanup.
/// SQLite's <c>secure_delete</c> would not clean the files of earlier releases.
/// <para>So a purge usually takes a <c>retry_window</c>, needs all members, and writes all data of each node several times.</para>
/// </remarks>
public enum PurgeStep
{
    /// <summary>Each primary gets all earlier deletes, and removes what its keys still have of the deleted data.</summary>
    Keys,

    /// <summary>Each replica drops what it keeps for other nodes: logged deltas, hints and proposals.</summary>
    Copies,

    /// <summary>The storage writes new files from what is left.</summary>
    Files,
}

/// <summary>The cause for which a step of a purge waits. Of several causes, an operator sees the greatest.</summary>
public enum PurgeWait
{
    /// <summary>The step is done.</summary>
    Nothing,

    /// <summary>Work on this node.</summary>
    Work,

    /// <summary>Changes or answers of other nodes.</summary>
    Peers,

    /// <summary>Documents keep the first text of changed or removed elements until they are rewritten.</summary>
    Rewrites,

    /// <summary>Notes name deleted keys and elements until their writes cannot be repeated any more.</summary>
    RetryWindow,

    /// <summary>An atomic bucket keeps a reply with data, in case its request is repeated.</summary>
    KeptReplies,
}
