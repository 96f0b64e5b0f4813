using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>An event of a watch. See docs/develop/change-feed.md.</summary>
public abstract record WatchEvent
{
    /// <summary>The id of no position. Nodes of all versions take it for that of another cluster, and send a reset and all keys.</summary>
    internal const string AnewId = "anew";

    private WatchEvent()
    {
    }

    /// <summary>A key was created or changed, and this is its value now. One event may stand for several changes, and an event may be repeated.</summary>
    /// <param name="Key">The key within the bucket.</param>
    /// <param name="Type">The data type: <c>counter</c>, <c>set</c> and so on.</param>
    /// <param name="Value">The value in the JSON form of a read.</param>
    /// <param name="Context">Says which changes this value contains. Pass it to later removes, and to reads that must be at least as new.</param>
    public sealed record Changed(string Key, string Type, JsonElement Value, string Context) : WatchEvent
    {
        /// <summary>The bucket of the key, in a watch of a whole bucket type. Otherwise null.</summary>
        public string? Bucket { get; init; }
    }

    /// <summary>A key does not exist any more.</summary>
    /// <param name="Key">The key within the bucket.</param>
    /// <param name="Context">Says which changes the node knew of.</param>
    public sealed record Deleted(string Key, string Context) : WatchEvent
    {
        /// <inheritdoc cref="Changed.Bucket"/>
        public string? Bucket { get; init; }

        /// <summary>True if the key has expired, and no client deleted it.</summary>
        public bool HasExpired { get; init; }
    }

    /// <summary>All earlier changes have been reported. A later watch can continue from here on any node. The first position also marks the end of the snapshot.</summary>
    /// <param name="Id">The value for <see cref="WatchOptions.After"/>; null if the cluster has too many partitions for a position.</param>
    public sealed record Position(string? Id) : WatchEvent;

    /// <summary>This watcher was too slow and missed changes of this many keys. Their current values follow.</summary>
    public sealed record Missed(int Keys) : WatchEvent;

    /// <summary>The node cannot tell what has changed. Discard all known keys: all existing keys follow, up to the next <see cref="Position"/>.</summary>
    public sealed record Reset : WatchEvent
    {
        /// <summary>If you save positions, save this in place of the last one: that one would not bring the discarded keys back.</summary>
        public string Id { get; } = AnewId;
    }
}

/// <summary>Options of a watch.</summary>
public sealed record WatchOptions
{
    /// <summary>Report only keys that start with this text.</summary>
    public string? Prefix { get; init; }

    /// <summary>Report all existing keys first.</summary>
    public bool Snapshot { get; init; }

    /// <summary>The id of a <see cref="WatchEvent.Position"/> or <see cref="WatchEvent.Reset"/> from which to continue.</summary>
    public string? After { get; init; }

    /// <summary>How long a node may be silent before the client tries the next one. Nodes send a sign of life even if nothing changes.</summary>
    /// <value>Default: 40 s, a little more than twice the default interval of a node.</value>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(40);

    /// <summary>How long to wait before trying all nodes again if none accepts the watch.</summary>
    /// <value>Default: 1 s.</value>
    public TimeSpan RetryAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Called each time that no node has accepted the watch, before the client waits and tries again.</summary>
    public Action? OnUnavailable { get; init; }

    /// <summary>True if the watch goes on while the application stops, until its token is cancelled.</summary>
    internal bool OutlastsStop { get; init; }

    internal string Query(bool snapshot) => QueryText.Of(("snapshot", snapshot ? "true" : null), ("prefix", string.IsNullOrEmpty(Prefix) ? null : Prefix));
}
