using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>The members of one collection in order, so that length, rank and ranges take O(log n).</summary>
/// <remarks>
/// Only a cache. It follows the key by comparing trees, so replication need not know about it. An index is for one view and does not
/// change once it is made, so commands that are paused or cancelled cannot disturb each other.
/// <para>
/// Lists and sorted sets are ordinary items, so that they need no merge function. The cost is this index, which is built from the whole
/// key.
/// </para>
/// </remarks>
internal sealed class MemberIndex(DataType type, KeyView view)
{
    private const int GoneBytesMin = 1 << 20;

    private long _lastWrittenAt;

    // When the first member expires that does not end together with the key.
    private long _validUntil = Lifespan.Never;

    public DataType Type => type;

    public KeyView View => view;

    public ImmutableSortedSet<ScoredMember> Members { get; private set; } = [];

    /// <summary>Makes the index of a view, if possible from that of another version of the key.</summary>
    public static async Sliced<MemberIndex> Of(DataType type, KeyView view, MemberIndex? other, Slicer slicer)
    {
        var index = new MemberIndex(type, view);
        if (other?.Type != type || !await index.TryFollow(other, slicer)) await index.Build(slicer);
        return index;
    }

    /// <summary>True if a large key has lost most of its bytes. This index keeps them in memory, and a new one is cheaper.</summary>
    public bool IsMostlyGoneIn(ItemTree tree) => view.Tree.ByteCount > (2L * tree.ByteCount) + GoneBytesMin;

    /// <summary>Returns false if items that have not changed may have expired, or may count again.</summary>
    private async Sliced<bool> TryFollow(MemberIndex other, Slicer slicer)
    {
        (var before, Members, _lastWrittenAt, _validUntil) = (other.View, other.Members, other._lastWrittenAt, other._validUntil);
        var (was, life) = (before.Notes?.Life, view.Notes?.Life);
        if (view.Now < before.Now || view.Now >= _validUntil || was?.From != life?.From || (was != life && _lastWrittenAt >= life?.Until)) return false;
        if (before.Tree.IsSameAs(view.Tree)) return true;
        if (other.IsMostlyGoneIn(view.Tree)) return false;
        foreach (var item in TreeDifference.Of(before.Tree, view.Tree))
        {
            await slicer.Visit(4 * Slicer.LookupBytes);
            if (ItemPath.IsAlias(item.Path)) continue;
            var isReset = ResetNote.Is(item.Path, item.Payload);
            var isSameLife = item.Path[1] == ItemPath.Life && item.Lifespan.From == life?.From;
            if (!ItemPath.IsOfValue(item.Path) && !isSameLife && !isReset) return false;
            var changed = isReset ? KeyView.MemberAt(type, ResetNote.SharesOf(item.Path)) : KeyView.MemberOf(type, item);
            if (changed is not { } name) continue;
            if (before.Find(type, name) is { } old) Members = Members.Remove(old);

            // A copy, because the name would keep this version of its leaf in memory.
            if (view.Find(type, name.ToArray()) is { } member) Members = Members.Add(member);
            if (!isReset && view.Counts(item)) NoteTimes(item, view.Notes!, life);
        }

        return true;
    }

    private async Sliced Build(Slicer slicer)
    {
        (_lastWrittenAt, _validUntil) = (0, Lifespan.Never);
        var (path, life, scores, names) = (KeyView.PathOf(type), view.Notes?.Life, new SortedSetBuilder(), new List<ScoredMember>());
        foreach (var slice in view.Tree.Slices(slicer.SliceBytes, path))
        {
            foreach (ref readonly var item in slice.Below(path))
            {
                if (!view.Counts(item) || KeyView.MemberOf(type, item) is not { } name) continue;
                NoteTimes(item, view.Notes!, life);
                if (type == DataType.SortedSet) scores.Take(item.Path[path.Length..], item, view.Table, view.Notes);
                else names.Add(new ScoredMember(name, 0));
            }

            await slicer.Visit(slice.ByteCount);
        }

        var members = ImmutableSortedSet.CreateBuilder(ScoredMember.Order);
        foreach (var member in type == DataType.SortedSet ? ((DataValue.Scores)await scores.ToValue(slicer)).Members : names)
        {
            members.Add(member);

            // ToImmutable visits each node that is new since its last call.
            if (members.Count % 1024 == 0) Members = members.ToImmutable();
            await slicer.Visit(Slicer.LookupBytes);
        }

        Members = members.ToImmutable();
    }

    private void NoteTimes(in ItemView item, KeyNotes notes, Lifespan? life)
    {
        var from = notes.LifespanOf(item).GetValueOrDefault().From;
        var end = notes.EndOf(item);
        _lastWrittenAt = Math.Max(_lastWrittenAt, from);
        if (end != life?.Until || from < life?.From) _validUntil = Math.Min(_validUntil, end);
    }
}

/// <summary>The indexes that a replica keeps for its larger collections.</summary>
/// <remarks>The durable and the staged state of a key each have one. A single index would undo and redo all pending writes.</remarks>
internal sealed class MemberIndexes
{
    // About 50 members. A smaller index is built in microseconds.
    private const int KeyBytesMin = 2048;
    private const int CountMax = 256;
    private const long IdleMillisecondsMax = 600_000;

    // A node of the tree and a ScoredMember.
    private const int MemberHeapBytes = 88;

    private readonly Dictionary<(Key Key, bool IsStaged), MemberIndex> _kept = [];

    /// <summary>The approximate memory for each key. Its two indexes share most of theirs.</summary>
    public IEnumerable<(Key Key, long Bytes)> Sizes =>
        _kept.DistinctBy(entry => entry.Key.Key).Select(entry => (entry.Key.Key, (long)entry.Value.Members.Count * MemberHeapBytes));

    public MemberIndex? Find(Key key, bool isStaged) =>
        _kept.GetValueOrDefault((key, isStaged)) ?? _kept.GetValueOrDefault((key, !isStaged));

    public void Keep(Key key, bool isStaged, MemberIndex index)
    {
        if (!_kept.Remove((key, isStaged)) && index.View.Tree.ByteCount < KeyBytesMin) return;
        if (_kept.Count >= CountMax) _kept.Remove(_kept.MinBy(entry => entry.Value.View.Now).Key);
        _kept[(key, isStaged)] = index;
    }

    public void Drop(Key key)
    {
        _kept.Remove((key, true));
        _kept.Remove((key, false));
    }

    /// <summary>Frees the indexes that were not used for a long time, and those of keys that have shrunk.</summary>
    public void DropIdle(long now, Func<Key, ItemTree> treeOf)
    {
        foreach (var (state, index) in _kept)
        {
            if (now - index.View.Now > IdleMillisecondsMax || index.IsMostlyGoneIn(treeOf(state.Key))) _kept.Remove(state);
        }
    }
}
