using System.Diagnostics;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>What a <see cref="WatchEvent{T}"/> reports.</summary>
public enum WatchEventKind
{
    /// <summary>A key was created or changed. One event may stand for several changes, and an event may be repeated.</summary>
    Changed,

    /// <summary>A key was deleted or has expired.</summary>
    Deleted,

    /// <summary>A key has changed, but its value is not of the type that is watched. The watch continues.</summary>
    Unreadable,

    /// <inheritdoc cref="WatchEvent.Position"/>
    Position,

    /// <summary>This watcher was too slow and missed changes. The current values of those keys follow.</summary>
    Missed,

    /// <inheritdoc cref="WatchEvent.Reset"/>
    Reset,
}

/// <summary>An event of a watch, with its value as a <typeparamref name="T"/>. See docs/develop/change-feed.md.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Key">The key within the bucket; empty if the event is not about one key.</param>
/// <param name="Value">With <see cref="WatchEventKind.Changed"/>, the value now; otherwise the default of its type.</param>
public sealed record WatchEvent<T>(WatchEventKind Kind, string Key = "", T? Value = default)
{
    /// <summary>Says which changes of the key the event contains. Pass it to later removes, and to reads that must be as new.</summary>
    public string? Context { get; init; }

    /// <inheritdoc cref="WatchEvent.Deleted.HasExpired"/>
    public bool HasExpired { get; init; }

    /// <summary>With a position or a reset: the value for <see cref="WatchOptions.After"/>, if there is one.</summary>
    public string? Position { get; init; }

    /// <summary>With <see cref="WatchEventKind.Unreadable"/>: why.</summary>
    public JsonException? Error { get; init; }

    internal static WatchEvent<T> Of(WatchEvent received, Func<WatchEvent.Changed, T> read) => received switch
    {
        WatchEvent.Changed changed => Of(changed, read),
        WatchEvent.Deleted gone => new(WatchEventKind.Deleted, gone.Key) { Context = gone.Context, HasExpired = gone.HasExpired },
        WatchEvent.Position position => new(WatchEventKind.Position) { Position = position.Id },
        WatchEvent.Missed => new(WatchEventKind.Missed),
        WatchEvent.Reset reset => new(WatchEventKind.Reset) { Position = reset.Id },
        _ => throw new UnreachableException(received.GetType().Name),
    };

    // An exception would end the watch, and every later watch would meet the same value.
    private static WatchEvent<T> Of(WatchEvent.Changed changed, Func<WatchEvent.Changed, T> read)
    {
        try
        {
            return new(WatchEventKind.Changed, changed.Key, read(changed)) { Context = changed.Context };
        }
        catch (JsonException wrong)
        {
            return new(WatchEventKind.Unreadable, changed.Key) { Context = changed.Context, Error = wrong };
        }
    }
}
