using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Some items of a key, without their payloads.</summary>
internal sealed record NamedItems(Key Key, IReadOnlyList<(ReadOnlyMemory<byte> Path, Dot Dot)> Items)
{
    private static readonly Form<(ReadOnlyMemory<byte> Path, Dot Dot)> Item = Fields(
        Bytes(OperationLimits.PathBytesMax), new Form<ReplicaId>(ReplicaId.Read, (writer, id) => id.Write(writer)),
        Long.Where(counter => counter is >= 1 and <= DotSet.CounterMax, "the counter of a dot"),
        (path, id, counter) => (Path: path, Dot: new Dot(id, counter)), item => (item.Path, item.Dot.Replica, item.Dot.Counter));

    public static Form<NamedItems> Form { get; } =
        Fields(Key.Form, ListOf(Item), (key, items) => new NamedItems(key, items), named => (named.Key, named.Items));
}

/// <summary>Lets a replica drop what clients have removed, without taking the changes that it lacks (see <c>MissedRemoves</c>).</summary>
/// <remarks>
/// The replica lists its items, a peer finds those that are removed, and the replica supersedes them in deltas of its own. These dots are
/// dead already, so the deltas change nothing on a replica that has caught up.
/// </remarks>
internal sealed class RemovedItems(DurableState durable, LocalWrites writes, DeltaBuilder delta)
{
    private const int PageBytes = 32 << 10;
    private const int DotBytes = 24;

    // Small, because a page ends only after a whole slice.
    private const int SliceBytes = 8 << 10;

    /// <summary>How the items of a key here differ from those that another replica has seen.</summary>
    private enum News
    {
        None,
        OnlyNotes,
        Content,
    }

    private ReplicaTable Table => durable.Table;

    /// <summary>Lists the durable items that take memory, in pages. The replica may change between two pages.</summary>
    public IEnumerable<List<NamedItems>> Pages()
    {
        var page = new List<NamedItems>();
        var bytes = 0;
        for (var position = 0UL; position < KeyTable.WalkEnd;)
        {
            Key[] keys = [.. durable.Keys.Walk(position, out _, out position).Select(entry => entry.Key)];
            foreach (var key in keys)
            {
                foreach (var slice in durable.InMemory(key).Slices(SliceBytes))
                {
                    if (slice.IsEmpty) continue;

                    var named = NamesOf(key, slice);
                    page.Add(named);
                    bytes += key.Flat.Length + named.Items.Sum(item => item.Path.Length + DotBytes);
                    if (bytes < PageBytes) continue;

                    yield return page;
                    page = [];
                    bytes = 0;
                }
            }
        }

        if (page.Count > 0) yield return page;
    }

    /// <summary>The places of those items of a page that are removed here, counted over all its keys.</summary>
    /// <param name="page">The items of another replica.</param>
    /// <param name="clock">The clock of that replica.</param>
    public List<int> Find(IReadOnlyList<NamedItems> page, DotSet clock)
    {
        var seen = Table.Resolve(clock);
        var places = new List<int>();
        var place = 0;
        foreach (var (key, items) in page)
        {
            var entry = durable.EntryOf(key);
            if (!durable.Cold.IsReady(entry))
            {
                place += items.Count;
                continue;
            }

            var tree = entry.Value;
            var news = NewsOf(key, tree, seen);
            foreach (var (path, dot) in items)
            {
                var mayGo = news == News.None || (news == News.OnlyNotes && IsVacated(tree, path.Span));
                if (mayGo && IsDead(tree, path.Span, dot)) places.Add(place);
                place++;
            }
        }

        return places;
    }

    /// <summary>Supersedes the items of a page that a peer has found.</summary>
    public async Sliced<bool> Stage(IReadOnlyList<NamedItems> page, IReadOnlySet<int> places, Slicer slicer)
    {
        var place = 0;
        var wholeKeys = new Dictionary<Key, DotSet.Builder>();
        foreach (var (key, items) in page)
        {
            var tree = writes.Start(key);
            foreach (var (path, dot) in items)
            {
                if (!places.Contains(place++) || !TryResolve(dot, out var slot, out var counter)) continue;
                if (!Has(tree, path.Span, slot, counter)) continue;

                if (ItemLayout.Of(tree.Type).Shape.PartsNeedEachOther)
                {
                    if (!wholeKeys.ContainsKey(key)) wholeKeys[key] = new DotSet.Builder();
                    wholeKeys[key].Add(Table[slot], counter, counter);
                    continue;
                }

                delta.Supersede(slot, counter);
                delta.EndGroup(path.Span, isBelow: false);
            }

            await writes.End(key, tree, slicer);
        }

        foreach (var (key, removed) in wholeKeys)
        {
            var tree = writes.Start(key);
            if (WithOwners(tree, removed) is { IsEmpty: false } whole) delta.SupersedeBelow([], whole);
            await writes.End(key, tree, slicer);
        }

        return true;
    }

    /// <summary>The removed items of a key and their owners; null if a part of it may be live.</summary>
    /// <remarks>The delta may reach a node that lacks the removes. It must not leave an incomplete value there.</remarks>
    private DotSet? WithOwners(ItemTree tree, DotSet.Builder removed)
    {
        var owners = new DotSet.Builder();
        foreach (ref readonly var item in tree)
        {
            if (!ItemPath.IsOfValue(item.Path)) break;
            if (!removed.Contains(Table[item.Slot], item.Counter)) return null;
            TypeDefinition.Of(ItemPath.TypeOf(item.Path[0])).OwnRemoves?.AddOwners(item, owners);
        }

        var named = Table.Resolve(owners.ToSet());
        return durable.Clock.Dominates(named) ? named.Union(removed.ToSet()) : null;
    }

    /// <summary>True if an element, a field or a plain value is gone without a successor. Numbers need their notes, so they stay.</summary>
    private static bool IsVacated(ItemTree tree, ReadOnlySpan<byte> path)
    {
        if (path.Length < 2 || !ItemPath.IsOfValue(path) || tree.AnyAt(path) || !IsWellFormed(path)) return false;

        var node = path[ItemPath.LastNodeOf(path, out var type)];
        return node != ItemPath.Write && ItemLayout.Of(type) is TypeDefinition { Policy.IsSum: false };
    }

    /// <summary>The path comes from a peer. Each of its fields must be followed by a node.</summary>
    private static bool IsWellFormed(ReadOnlySpan<byte> path)
    {
        var reader = new WireReader(path[1..]);
        while (reader.ReadByte() == ItemPath.Field && !reader.Failed)
        {
            reader.ReadByte();
            reader.ReadPrefixed();
        }

        return !reader.Failed;
    }

    private static bool Has(ItemTree tree, ReadOnlySpan<byte> path, int slot, long counter)
    {
        foreach (ref readonly var item in tree.At(path))
        {
            if (item.Slot == slot && item.Counter == counter) return true;
        }

        return false;
    }

    private NamedItems NamesOf(Key key, ItemTree slice)
    {
        var items = new List<(ReadOnlyMemory<byte>, Dot)>();
        foreach (ref readonly var item in slice) items.Add((item.PathMemory, new Dot(Table[item.Slot], item.Counter)));
        return new NamedItems(key, items);
    }

    /// <summary>
    /// If a key has new content, a write may have replaced its items, and the other replica must not keep half of that write. That does
    /// not hold up a queue that is both filled and emptied: an atomic key is read only after its changes, and a large one has many writes.
    /// </summary>
    private News NewsOf(Key key, ItemTree tree, DotSet seen)
    {
        if (tree.ByteCount >= durable.Options.LargeKeyBytes)
            return ItemLayout.Of(tree.Type).Shape.PartsNeedEachOther ? News.Content : News.OnlyNotes;

        var news = News.None;
        foreach (ref readonly var item in tree)
        {
            if (seen.Contains(Table[item.Slot], item.Counter)) continue;
            if (!key.IsAtomic && Removals.IsContent(item.Path, item.Payload)) return News.Content;

            news = News.OnlyNotes;
        }

        return news;
    }

    /// <summary>Rule 2 (clock = effect): an item whose dot is in the clock is live or superseded.</summary>
    private bool IsDead(ItemTree tree, ReadOnlySpan<byte> path, Dot dot) =>
        TryResolve(dot, out var slot, out var counter) && durable.Clock.Contains(Table[slot], counter) && !Has(tree, path, slot, counter);

    private bool TryResolve(Dot dot, out int slot, out long counter)
    {
        slot = Table.Find(dot.Replica);
        counter = dot.Counter;
        if (slot < 0) return false;

        Table.Resolve(ref slot, ref counter);
        return true;
    }
}
