using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A stored key, its expiry, and when a replica found that, in milliseconds since 1970 UTC.</summary>
internal readonly record struct FoundExpiry(Key Key, KeyEvent Event, long FoundAt);

/// <summary>Makes the events for the expiries and evictions of one replica. Each is null if nobody wants it.</summary>
public sealed class KeyEnds(DurableState durable)
{
    /// <summary>So many milliseconds after a replica has found an expiry, it has reported it or given up.</summary>
    internal const long ReportTime = 30_000;

    /// <summary>Null if this node reports no events of keys.</summary>
    public IKeyEventSink? Sink { get; } = durable.Options.Features.Find<IKeyEventSink>();

    /// <summary>Null unless the items are those of a value that has expired as a whole.</summary>
    internal KeyEvent? ExpiryOf(Key key, ItemTree tree, long now)
    {
        if (NotesIfWanted(key, tree, now) is not { } notes) return null;

        var end = 0L;
        foreach (ref readonly var item in tree)
        {
            if (!ItemPath.IsOfValue(item.Path) || ItemPath.IsNote(item.Path, item.Payload) || notes.IsRemoved(item)) continue;
            if (!notes.HasExpired(item)) return null;
            end = Math.Max(end, notes.EndOf(item));
        }

        return end > 0 ? new KeyEvent(Aliases.NameOf(key, tree), KeyEvent.Expired, end) : null;
    }

    /// <summary>The expiry of a key that is about to be written or deleted, if it may not have been reported yet.</summary>
    public KeyEvent? FreshExpiryOf(Key key, ItemTree tree, long now)
    {
        if (ExpiryOf(key, tree, now) is not { } expiry) return null;

        var isNotFoundYet = durable.Keys.EndOf(key) <= now;
        return isNotFoundYet || now - expiry.Moment < ReportTime ? expiry : null;
    }

    /// <summary>The event for a key that is about to be evicted. It may have expired already.</summary>
    internal KeyEvent? EvictionOf(Key key, ItemTree tree, long now)
    {
        if (NotesIfWanted(key, tree, now) is not { } notes) return null;
        if (!ValueReader.Exists(tree, notes)) return FreshExpiryOf(key, tree, now);

        return new KeyEvent(Aliases.NameOf(key, tree), KeyEvent.Evicted, notes.Life?.From ?? ValueReader.EndOf(tree, notes));
    }

    internal void Report(KeyEvent? end)
    {
        if (end is { } known) Sink!.Report([known]);
    }

    private KeyNotes? NotesIfWanted(Key key, ItemTree tree, long now) =>
        Sink?.WantsEnd(key) == true && !key.IsHidden ? KeyNotes.Of(tree, durable.Table, now) : null;
}
