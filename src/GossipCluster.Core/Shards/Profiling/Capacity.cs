using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Something that ordinary growth uses up. The names appear in the HTTP API, so they never change.</summary>
public enum Capacity
{
    /// <summary>The stored size of a key.</summary>
    KeyBytes,

    /// <summary>One value, string or array in a key.</summary>
    ValueBytes,

    /// <summary>The members of a document that is written as a whole.</summary>
    DocumentMembers,

    /// <summary>The documents whose indexed array is too long for the index.</summary>
    LongArrays,

    /// <summary>The documents of a bucket with devices.</summary>
    SyncedDocuments,

    /// <summary>The text of a document that devices download.</summary>
    SyncedTextBytes,

    /// <summary>The stored size of a document that devices change.</summary>
    SyncedKeyBytes,

    /// <summary>The devices of a bucket.</summary>
    Devices,

    /// <summary>The devices of one user in a bucket.</summary>
    UserDevices,

    /// <summary>The connections of clients to a node.</summary>
    Connections,

    /// <summary>The connections from one address to a node.</summary>
    AddressConnections,

    /// <summary>The open requests or change feeds of one client on a node.</summary>
    ClientRequests,

    /// <summary>The change feeds of a node.</summary>
    Watchers,

    /// <summary>The devices that wait for changes on a node.</summary>
    WaitingDevices,

    /// <summary>The keys for which blocking pops wait on a node.</summary>
    AwaitedKeys,

    /// <summary>The patterns of subscriptions on a node.</summary>
    Patterns,

    /// <summary>The entries of the metadata.</summary>
    MetadataEntries,

    /// <summary>The stored size of the metadata.</summary>
    MetadataBytes,

    /// <summary>The valid access tokens.</summary>
    Tokens,

    /// <summary>The members of the ring.</summary>
    Members,
}

/// <summary>How much of a capacity is in use.</summary>
/// <param name="Kind">The capacity.</param>
/// <param name="Used">The present count or size.</param>
/// <param name="Max">Its limit.</param>
/// <param name="Place">A key, or a bucket as a key with an empty name. Null for a capacity of a node or of the cluster.</param>
/// <param name="Part">The member, index, user or client that uses it; null if the place says all.</param>
public sealed record CapacityUse(Capacity Kind, long Used, long Max, Key? Place = null, string? Part = null)
{
    /// <summary>A smaller limit is a rule that is meant to be reached, such as one device for each user.</summary>
    public const int WatchedLimitMin = 10;

    private const int NearPercent = 80;
    private const int UsesOfKindMax = 64;

    /// <summary>True if operators should be warned.</summary>
    public bool IsNearLimit => IsNear(Used, Max);

    /// <summary>The uses that a survey reports, of all that it has found of one kind.</summary>
    public static IEnumerable<CapacityUse> Fullest(IEnumerable<CapacityUse> uses) =>
        uses.OrderByDescending(use => (double)use.Used / use.Max).Take(UsesOfKindMax);

    /// <summary>True if operators should be warned of such a use.</summary>
    public static bool IsNear(long used, long max) => max >= WatchedLimitMin && 100 * used >= NearPercent * max;
}
