namespace GossipCluster.Commands.Top;

/// <summary>The answer of <c>/cluster/top</c>, for one node or for all.</summary>
internal sealed record TopReport
{
    public const int LimitDefault = 10;
    public const int LimitMax = 1000;

    /// <summary>The nodes whose figures it has.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>The nodes that did not answer, or that are too old to have these figures.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>The nodes whose sizes are missing, because they are starting or still measuring.</summary>
    public IReadOnlyList<string> Measuring { get; init; } = [];

    /// <summary>True if the token may not read all buckets, so that names can be missing.</summary>
    public bool Filtered { get; init; }

    /// <summary>From this time on a request is slow; null if no node keeps slow requests.</summary>
    public double? SlowMs { get; init; }

    public IReadOnlyList<SlowEntry> SlowRequests { get; init; } = [];

    /// <summary>The slowest comes first. A quorum hides a slow disk from all requests but those of its own node.</summary>
    public IReadOnlyList<DiskTime> Disks { get; init; } = [];

    /// <summary>The nodes that have values on disk.</summary>
    public IReadOnlyList<ColdValues> Cold { get; init; } = [];

    /// <summary>Values that a disk has lost, and that no other node has replaced yet.</summary>
    public IReadOnlyList<DamagedValue> Damaged { get; init; } = [];

    public IReadOnlyList<HotKey> HotKeys { get; init; } = [];

    public IReadOnlyList<BigKey> BigKeys { get; init; } = [];

    public IReadOnlyList<BigBucket> Buckets { get; init; } = [];

    /// <summary>The queries without a fitting index that have read very many documents in the last hour.</summary>
    public IReadOnlyList<CostlyScan> Scans { get; init; } = [];

    /// <summary>What has reached 80 % of a limit, the fullest first.</summary>
    public IReadOnlyList<NearLimit> NearLimits { get; init; } = [];

    /// <summary>The requests for all keys in the last minute; null unless the token may observe.</summary>
    public long? Requests { get; init; }

    /// <summary>The age of the oldest size.</summary>
    public double SizesAgeSeconds { get; init; }

    /// <summary>True if there are so many buckets that their figures can be too low.</summary>
    public bool BucketsEstimated { get; init; }
}

/// <summary>The mean time of the latest writes to the disk of a node.</summary>
internal sealed record DiskTime(string Node, double WriteMs);

/// <summary>The values that a node has on disk instead of in memory, and its last ten seconds.</summary>
/// <param name="Node">The node.</param>
/// <param name="Bytes">The size of the values.</param>
/// <param name="DiskFreeBytes">The free space of its disk.</param>
/// <param name="FromDiskPercent">The share of the requests for one key that have waited for the disk; null without requests.</param>
/// <param name="ReadsFailed">The reads from the disk that were late or have failed.</param>
internal sealed record ColdValues(string Node, long Bytes, long DiskFreeBytes, double? FromDiskPercent = null, long ReadsFailed = 0);

/// <summary>A key that a node cannot read. The names are null if the token may not read them.</summary>
internal sealed record DamagedValue(string Node, string? Type = null, string? Bucket = null, string? Key = null);

/// <summary>A key and its requests in the last minute.</summary>
internal sealed record HotKey(string Type, string Bucket, string Key, int Partition, long Reads, long Writes, double PerSecond);

/// <summary>A key and the memory of its largest copy.</summary>
internal sealed record BigKey(string Type, string Bucket, string Key, int Partition, long Bytes);

/// <summary>A bucket, its keys, and the memory of all their copies.</summary>
internal sealed record BigBucket(string Type, string Bucket, long Keys, long Bytes)
{
    /// <summary>The part of <see cref="Bytes"/> that indexes and the tags for devices take.</summary>
    public long IndexBytes { get; init; }

    /// <summary>The size of the values that are on disk, and so not part of <see cref="Bytes"/>.</summary>
    public long ColdBytes { get; init; }
}

/// <summary>Something that is near its limit on these nodes. The names are null if it has none, or the token may not read them.</summary>
internal sealed record NearLimit(string Limit, long Used, long Max, IReadOnlyList<string> Nodes)
{
    public string? Type { get; init; }

    public string? Bucket { get; init; }

    public string? Key { get; init; }

    /// <summary>A member of a document, an index, a user or a client.</summary>
    public string? Part { get; init; }
}

/// <summary>A kind of query that has read a quarter of its budget, or keeps a node busy.</summary>
/// <param name="Type">The bucket type.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Query">What it tests and sorts by, without its values.</param>
/// <param name="Index">The index to declare; null if none would help.</param>
/// <param name="Documents">How many documents it has read for one answer.</param>
/// <param name="Budget">How many it may read.</param>
internal sealed record CostlyScan(string Type, string Bucket, string Query, string? Index, long Documents, long Budget)
{
    /// <summary>True if it was refused because of its budget.</summary>
    public bool Refused { get; init; }

    /// <summary>How many documents such queries read in a minute now.</summary>
    public long PerMinute { get; init; }
}
