using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Gives times to items that have none, or that a fast clock has dated after the end of their key.</summary>
/// <remarks>
/// <code>
/// payload of 08 := lifespan dots      the items with these dots count as written with this lifespan
/// </code>
/// An item belongs to the cover that names it and ends last. An item that no cover names keeps its own time, or does not expire.
/// <para>
/// In a bucket type without <c>ttl</c>, each write to a key with an expiry replaces its <i>cover</i>: one item with the time of the write
/// and the dots of all unexpired items. The usual rules of expiry then apply to these items (docs/design.md#time-and-expiry).
/// </para>
/// <para>
/// Times in all items would make every key larger. Writing the items again with times would undo concurrent removes. An expiry record that
/// simply hid the whole key would also hide new data from a node that has not received the record. The cost is one more item in each such
/// write, and that data can outlive its key.
/// </para>
/// </remarks>
public sealed class Covers
{
    private readonly List<(Lifespan Lifespan, long End, DotSet Dots)> _latestFirst = [];

    /// <param name="items">The covers of the key.</param>
    /// <param name="table">Knows the present names of their dots.</param>
    /// <param name="notes">Knows when the key exists.</param>
    internal Covers(ItemTree.Enumerator items, ReplicaTable table, KeyNotes notes)
    {
        var (running, ended) = (new DotSet.Builder(), new DotSet.Builder());
        foreach (ref readonly var cover in items)
        {
            var reader = new WireReader(cover.Payload);
            var (dots, end) = (table.Resolve(DotSet.Read(ref reader)), notes.EndOf(cover));
            _latestFirst.Add((cover.Lifespan, end, dots));
            (end > notes.Now ? running : ended).Add(dots);
            if (end > notes.Now) NextEnd = Math.Min(NextEnd, end);
        }

        _latestFirst.Sort(static (a, b) => (b.End, b.Lifespan.From).CompareTo((a.End, a.Lifespan.From)));
        Running = running.ToSet();
        Expired = ended.ToSet().Except(Running);
    }

    /// <summary>The dots of the covers that have not ended.</summary>
    internal DotSet Running { get; }

    /// <summary>The dots that only ended covers name.</summary>
    internal DotSet Expired { get; }

    /// <summary>When the first of the running covers ends.</summary>
    public long NextEnd { get; } = Lifespan.Never;

    /// <summary>The lifespan of an item; null if no cover names it.</summary>
    internal Lifespan? Of(Dot item)
    {
        foreach (var (lifespan, _, dots) in _latestFirst)
        {
            if (dots.Contains(item.Replica, item.Counter)) return lifespan;
        }

        return null;
    }
}
