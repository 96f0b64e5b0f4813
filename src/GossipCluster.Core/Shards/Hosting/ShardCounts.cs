namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The counters and gauges of a shard, for metrics.</summary>
public sealed record ShardCounts
{
    /// <summary>Changes that another primary is not known to have, or that it has and this node lacks.</summary>
    public long EntropyDots { get; init; }

    /// <summary>How long, at least, a reachable primary has lacked something.</summary>
    public long EntropyAgeSeconds { get; init; }

    /// <summary>Replicas of which this node is a primary and has not yet received everything.</summary>
    public long Unsynced { get; init; }

    /// <summary>Replicas of which this node is a primary, but that cannot vote on decisions yet.</summary>
    public long NonVoters { get; init; }

    /// <summary>The approximate memory use of items and logs.</summary>
    public long HeldBytes { get; init; }

    /// <summary>Keys whose values are only on disk.</summary>
    public long ColdKeys { get; init; }

    /// <summary>The size of those values.</summary>
    public long ColdBytes { get; init; }

    /// <summary>The memory of the cache of such values.</summary>
    public long RowCacheBytes { get; init; }

    /// <summary>Requests for one key that the replicas have served, since the start.</summary>
    public long KeyRequests { get; init; }

    /// <summary>Those that have waited for a value on disk.</summary>
    public long RowWaits { get; init; }

    /// <summary>Values that were read from the disk, since the start.</summary>
    public long RowReads { get; init; }

    /// <summary>Those of them for which the whole shard has waited.</summary>
    public long RowReadsBlocking { get; init; }

    /// <summary>Those of them that were late, missing or damaged.</summary>
    public long RowReadsFailed { get; init; }

    /// <summary>Keys whose values are missing or damaged on this disk, and are not repaired yet.</summary>
    public long LostRows { get; init; }

    /// <summary>Entries in all indexes.</summary>
    public long IndexEntries { get; init; }

    /// <summary>The approximate memory use of indexes.</summary>
    public long IndexBytes { get; init; }

    /// <summary>Indexes of replicas that are not built yet.</summary>
    public long IndexesUnbuilt { get; init; }

    /// <summary>Keys in all replicas.</summary>
    public long Keys { get; init; }

    /// <summary>Keys that were deleted because memory was short, since the start.</summary>
    public long Evicted { get; init; }

    /// <summary>Writes that were applied without their ids because a counter or limit had no room, since the start.</summary>
    public long IdsDropped { get; init; }

    /// <summary>Entries of all delta logs.</summary>
    public long LogEntries { get; init; }

    /// <summary>Entries or deltas that were dropped because a log was full, since the start.</summary>
    public long LogShed { get; init; }

    /// <summary>Client requests in progress.</summary>
    public long Requests { get; init; }

    /// <summary>How often a change has made a waiting request decide again, since the start.</summary>
    public long Woken { get; init; }

    /// <summary>Records from peers that were malformed or refused, since the start.</summary>
    public long RecordsRefused { get; init; }

    /// <summary>Messages from peers that could not be read, since the start.</summary>
    public long Malformed { get; init; }

    /// <summary>Inputs that were dropped because a replica's queue was full, since the start.</summary>
    public long Overflowed { get; init; }

    /// <summary>Syncs that are running.</summary>
    public long Sessions { get; init; }

    /// <summary>The current rate limit of repairs.</summary>
    public long PaceBytesPerSecond { get; init; }

    /// <summary>Bytes that repairs received, since the start.</summary>
    public long RepairedBytes { get; init; }

    /// <summary>Syncs that ended with nothing left to send, since the start.</summary>
    public long SyncsCompleted { get; init; }

    /// <summary>Syncs that ended because the peer stopped answering, since the start.</summary>
    public long SyncsBroken { get; init; }

    /// <summary>How often repairs slowed down because clients had to wait, since the start.</summary>
    public long Slowdowns { get; init; }

    /// <summary>Keys with hints.</summary>
    public long HintKeys { get; init; }

    /// <summary>The approximate size of the hints.</summary>
    public long HintBytes { get; init; }

    /// <summary>The age of the oldest hint.</summary>
    public long HintAgeSeconds { get; init; }

    /// <summary>Keys whose hints were dropped because of a limit, since the start.</summary>
    public long HintsDropped { get; init; }

    /// <summary>Writes that were refused because there was no room for hints, since the start.</summary>
    public long HintsRefused { get; init; }

    /// <summary>How far each other region is behind.</summary>
    public IReadOnlyList<RegionLag> Regions { get; init; } = [];
}
