using System.Numerics;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Something that this version can read or do and the previous release cannot.</summary>
/// <remarks>
/// The numbers are on disk and on the wire: never change or reuse one. Each is the place of its name in <see cref="Capabilities"/>.
/// A member goes when the previous release has it, together with the branches that ask for it.
/// </remarks>
public enum Capability : byte
{
    /// <summary>Reads an edit that asks for the first primary.</summary>
    FirstPrimary = 44,

    /// <summary>Reads the limit of an increment, an edit with its own receipt, and a unique index with defaults.</summary>
    TypedEdits = 45,

    /// <summary>Reads functions in conditions and indexes, and scans for a query that no index fits.</summary>
    FreeQueries = 46,

    /// <summary>Reads a bucket type whose values are on disk, and replaces a lost row of a peer.</summary>
    ValuesOnDisk = 47,

    /// <summary>Reads how long a node has been running, in the answers with which writes are settled.</summary>
    Uptimes = 48,

    /// <summary>Reads the notice that a write waits until the node has caught up.</summary>
    AwaitedSyncs = 49,
}

/// <summary>The capabilities that a node reports with its facts. Other nodes send it only what it can read.</summary>
/// <remarks>
/// A release may only append fields to the facts of a node, so that older nodes can still read them. The names of earlier capabilities stay
/// in the list, but no code asks for them.
/// </remarks>
/// <param name="Bits">Bit n is the capability with number n. The bits of newer versions are kept unchanged.</param>
public readonly record struct Capabilities(ulong Bits)
{
    // The capabilities of the previous release. Every node that can run beside this one has them.
    private const ulong OfPreviousRelease = (1UL << 44) - 1;

    private static readonly string[] Names =
    [
        "joined-deltas", "change-feed", "type-priorities", "retired-types", "retry-windows", "expiry", "limits", "direct-links",
        "joined-acks", "redis", "eviction", "reused-ids", "expiry-in-all-types", "sold-out", "joined-copies", "regions",
        "decisions", "exact-counts", "broadcasts", "origins", "timed-covers", "replacing", "summaries", "successions", "removals",
        "inventories", "probes", "shared-barriers", "atomic-buckets", "memory-reports", "large-keys", "past-primaries", "documents",
        "offline-copies", "time-spellings", "purging", "index-entries", "elements", "searches", "selections", "consumer-groups",
        "bitmaps", "key-events", "name-feeds", "first-primary", "typed-edits", "free-queries", "values-on-disk", "uptimes",
        "awaited-syncs",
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
