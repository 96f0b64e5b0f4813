using System.Numerics;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>
/// Something that this version can read or do and an older version cannot. The numbers are on disk and on the wire: never change or reuse one.
/// </summary>
public enum Capability : byte
{
    /// <summary>Accepts several writes to one key as one joined delta: <see cref="Core.Data.Items.JoinedDelta"/>.</summary>
    JoinedDeltas = 0,

    /// <summary>Sends changes to other nodes, for the clients that watch there.</summary>
    ChangeFeed = 1,

    /// <summary>Reads bucket types that have a priority.</summary>
    TypePriorities = 2,

    /// <summary>Reads bucket types that are retired.</summary>
    RetiredTypes = 3,

    /// <summary>Reads bucket types that say how long writes may be repeated.</summary>
    RetryWindows = 4,

    /// <summary>Reads bucket types whose keys can expire, and their data.</summary>
    Expiry = 5,

    /// <summary>Knows the data type limit.</summary>
    Limits = 6,

    /// <summary>Accepts connections that carry frames without Akka.Remote.</summary>
    DirectLinks = 7,

    /// <summary>Reads one acknowledgement for several writes.</summary>
    JoinedAcks = 8,

    /// <summary>Knows lists and sorted sets, and runs Redis commands for other nodes.</summary>
    Redis = 9,

    /// <summary>Reads bucket types that say whether their keys may be evicted.</summary>
    Eviction = 10,

    /// <summary>Reads the refusal of a write whose id was used for another write.</summary>
    ReusedIds = 11,

    /// <summary>Reads keys that expire although their bucket type has no time to live.</summary>
    ExpiryInAllTypes = 12,

    /// <summary>Reads the refusal of a decrement whose limit is sold out.</summary>
    SoldOut = 13,

    /// <summary>Reads the copies of several writes in one message.</summary>
    JoinedCopies = 14,

    /// <summary>Reads members and bucket types with regions, and relays writes.</summary>
    Regions = 15,

    /// <summary>Votes on decisions, runs conditional writes and scripts, and reads the properties that concern them.</summary>
    Decisions = 16,

    /// <summary>Reads shares with chains, notes about resets, folds, contexts that list shares, and outcomes with a dropped id.</summary>
    ExactCounts = 17,

    /// <summary>Receives published messages and scripts of Redis clients over the links.</summary>
    Broadcasts = 18,

    /// <summary>Tells other nodes the origin of its cluster, so that they can keep a copy of data apart from its original.</summary>
    Origins = 19,

    /// <summary>Reads covers in bucket types with a time to live.</summary>
    TimedCovers = 20,

    /// <summary>Coordinates writes that replace the whole value of a key.</summary>
    Replacing = 21,

    /// <summary>Compares all replicas that it shares with another node in one message.</summary>
    Summaries = 22,

    /// <summary>Keeps lists of voters, and lets them choose their successors.</summary>
    Successions = 23,

    /// <summary>Votes on the removal of dead members, reads such removals, and joins again after its own.</summary>
    Removals = 24,

    /// <summary>Says in one message of which partitions it holds something.</summary>
    Inventories = 25,

    /// <summary>Opens links on demand, probes members for others, and chooses its route of dissemination by the size of the ring.</summary>
    Probes = 26,

    /// <summary>Answers the barriers of several replicas at once, and barriers that travel with a proposal or a write.</summary>
    SharedBarriers = 27,

    /// <summary>Reads atomic bucket types, places their keys, and runs requests on several of them.</summary>
    AtomicBuckets = 28,

    /// <summary>Reports its memory and the sizes of its replicas, and holds back a removal that does not fit.</summary>
    /// <remarks>It also reads that a primary is full, limits decisions for it, and tells it which of its items are removed.</remarks>
    MemoryReports = 29,

    /// <summary>Reads keys in pieces, aliases and packed proposals, and waits for commands that take long.</summary>
    LargeKeys = 30,
}

/// <summary>The capabilities that a node reports with its facts. Other nodes send it only what it can read.</summary>
/// <param name="Bits">Bit n is the capability with number n. The bits of newer versions are kept unchanged.</param>
public readonly record struct Capabilities(ulong Bits)
{
    private static readonly string[] Names =
    [
        "joined-deltas", "change-feed", "type-priorities", "retired-types", "retry-windows", "expiry", "limits", "direct-links",
        "joined-acks", "redis", "eviction", "reused-ids", "expiry-in-all-types", "sold-out", "joined-copies", "regions",
        "decisions", "exact-counts", "broadcasts", "origins", "timed-covers", "replacing", "summaries", "successions", "removals",
        "inventories", "probes", "shared-barriers", "atomic-buckets", "memory-reports", "large-keys",
    ];

    /// <summary>All capabilities of this version.</summary>
    public static Capabilities All => new((1UL << Names.Length) - 1);

    /// <summary>True if the set contains the capability.</summary>
    public bool Has(Capability capability) => (Bits >> (int)capability & 1) != 0;

    /// <summary>The same set without one capability.</summary>
    public Capabilities Without(Capability capability) => new(Bits & ~(1UL << (int)capability));

    /// <summary>The names of the capabilities, in kebab-case. A capability that this version does not know is named by its number, such as <c>#17</c>.</summary>
    public IEnumerable<string> ToNames()
    {
        for (var rest = Bits; rest != 0; rest &= rest - 1)
        {
            var number = BitOperations.TrailingZeroCount(rest);
            yield return number < Names.Length ? Names[number] : $"#{number}";
        }
    }

    /// <summary>The name that operators see.</summary>
    public static string NameOf(Capability capability) => Names[(int)capability];

    /// <summary>Finds the capability with the given name; returns false if this version has none.</summary>
    public static bool TryParse(string name, out Capability capability)
    {
        var number = Array.IndexOf(Names, name);
        capability = (Capability)Math.Max(0, number);
        return number >= 0;
    }
}
