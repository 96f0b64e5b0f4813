using System.Numerics;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Something that this version can read or do and the previous release cannot.</summary>
/// <remarks>The numbers are on disk and on the wire: never change or reuse one.</remarks>
public enum Capability : byte
{
    /// <summary>Indexes all usual spellings of a time by their moment.</summary>
    TimeSpellings = 34,

    /// <summary>Rewrites its files on request, so that they hold no deleted data.</summary>
    Purging = 35,

    /// <summary>Reads a metadata entry for each index, so that concurrent changes of indexes merge.</summary>
    IndexEntries = 36,

    /// <summary>Reads edits of elements and whole objects, decimal increments, and guards that do not decide.</summary>
    Elements = 37,

    /// <summary>Has indexes on several members, searches with conditions, unique values and numbers.</summary>
    Searches = 38,

    /// <summary>Stores the identities of documents, and serves selections and version 2 of the protocol for devices.</summary>
    Selections = 39,

    /// <summary>Keeps the consumer groups and the counts of a stream.</summary>
    ConsumerGroups = 40,

    /// <summary>Has the commands on bits, and reads strings that are stored in chunks.</summary>
    Bitmaps = 41,

    /// <summary>Reports what commands do to their keys, and has sharded channels.</summary>
    KeyEvents = 42,

    /// <summary>Sends feeds of names without values, and tells which keys a request has read and changed.</summary>
    NameFeeds = 43,
}

/// <summary>The capabilities that a node reports with its facts. Other nodes send it only what it can read.</summary>
/// <param name="Bits">Bit n is the capability with number n. The bits of newer versions are kept unchanged.</param>
public readonly record struct Capabilities(ulong Bits)
{
    // The capabilities of the previous release. Every node that can run beside this one has them.
    private const ulong OfPreviousRelease = (1UL << (int)Capability.TimeSpellings) - 1;

    private static readonly string[] Names =
    [
        "joined-deltas", "change-feed", "type-priorities", "retired-types", "retry-windows", "expiry", "limits", "direct-links",
        "joined-acks", "redis", "eviction", "reused-ids", "expiry-in-all-types", "sold-out", "joined-copies", "regions",
        "decisions", "exact-counts", "broadcasts", "origins", "timed-covers", "replacing", "summaries", "successions", "removals",
        "inventories", "probes", "shared-barriers", "atomic-buckets", "memory-reports", "large-keys", "past-primaries", "documents",
        "offline-copies", "time-spellings", "purging", "index-entries", "elements", "searches", "selections", "consumer-groups",
        "bitmaps", "key-events", "name-feeds",
    ];

    /// <summary>All capabilities of this version.</summary>
    public static Capabilities All => new((1UL << Names.Length) - 1);

    /// <summary>True for a node from before the previous release, which cannot run beside this one.</summary>
    public bool IsTooOld => (Bits & OfPreviousRelease) != OfPreviousRelease;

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

    /// <summary>Finds the capability with the given name; returns false unless a node of this cluster can lack it.</summary>
    public static bool TryParse(string name, out Capability capability)
    {
        var number = Array.IndexOf(Names, name);
        capability = (Capability)Math.Max(0, number);
        return number >= 0 && Enum.IsDefined(capability);
    }
}
