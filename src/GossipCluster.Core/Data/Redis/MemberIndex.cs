using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Redis;

/// <summary>The members of one collection in order, so that length, rank and ranges take O(log n).</summary>
/// <remarks>Only a cache. It follows the key by comparing trees, so replication need not know about it.</remarks>
internal sealed class MemberIndex
{
    private ImmutableSortedSet<ScoredMember> _members = [];
    private DataType _type;
    private KeyView? _view;
    private long _lastWrittenAt;

    // When the first member expires that does not end together with the key.
    private long _validUntil;

    /// <summary>When it was last used, in milliseconds since 1970 UTC.</summary>
    public long UsedAt => _view?.Now ?? 0;

    public async Sliced<ImmutableSortedSet<ScoredMember>> Of(DataType type, KeyView view, Slicer slicer)
    {
        // If the work is cancelled during a pause, the next use must build the index again.
        (var before, _view) = (_view, null);
        if (before is null || type != _type || !await TryFollow(before, view, slicer)) await Build(type, view, slicer);
        _view = view;
        return _members;
    }

    /// <summary>Returns false if items that have not changed may have expired, or may count again.</summary>
    private async Sliced<bool> TryFollow(KeyView before, KeyView view, Slicer slicer)
    {
        var (was, life) = (before.Notes?.Life, view.Notes?.Life);
        if (view.Now < before.Now || view.Now >= _validUntil || was?.From != life?.From || (was != life && _lastWrittenAt >= life?.Until)) return false;
        if (before.Tree.IsSameAs(view.Tree)) return true;
        foreach (var item in TreeDifference.Of(before.Tree, view.Tree))
        {
            await slicer.Visit(4 * Slicer.LookupBytes);
            if (!ItemPath.IsOfValue(item.Path) && (item.Path[1] != ItemPath.Life || item.Lifespan.From != life?.From)) return false;
            if (KeyView.MemberOf(_type, item) is not { } name) continue;
            if (before.Find(_type, name) is { } old) _members = _members.Remove(old);

            // A copy, because the name would keep this version of its leaf in memory.
            if (view.Find(_type, name.ToArray()) is { } member) _members = _members.Add(member);
            if (view.Counts(item)) NoteTimes(item, view.Notes!, life);
        }

        return true;
    }

    private async Sliced Build(DataType type, KeyView view, Slicer slicer)
    {
        (_type, _lastWrittenAt, _validUntil) = (type, 0, Lifespan.Never);
        var (path, life, scores, names) = (KeyView.PathOf(type), view.Notes?.Life, new SortedSetBuilder(), new List<ScoredMember>());
        foreach (var slice in view.Tree.Slices(slicer.SliceBytes, path))
        {
            foreach (ref readonly var item in slice.Below(path))
            {
                if (!view.Counts(item) || KeyView.MemberOf(type, item) is not { } name) continue;
                NoteTimes(item, view.Notes!, life);
                if (type == DataType.SortedSet) scores.Take(item.Path[path.Length..], item, view.Table);
                else names.Add(new ScoredMember(name, 0));
            }

            await slicer.Visit(slice.ByteCount);
        }

        var members = ImmutableSortedSet.CreateBuilder(ScoredMember.Order);
        foreach (var member in type == DataType.SortedSet ? ((DataValue.Scores)await scores.ToValue(slicer)).Members : names)
        {
            members.Add(member);

            // ToImmutable visits each node that is new since its last call.
            if (members.Count % 1024 == 0) _members = members.ToImmutable();
            await slicer.Visit(Slicer.LookupBytes);
        }

        _members = members.ToImmutable();
    }

    private void NoteTimes(in ItemView item, KeyNotes notes, Lifespan? life)
    {
        var (from, end) = (item.Lifespan.From, notes.EndOf(item));
        _lastWrittenAt = Math.Max(_lastWrittenAt, from);
        if (end != life?.Until || from < life?.From) _validUntil = Math.Min(_validUntil, end);
    }
}

/// <summary>The indexes that a replica keeps for its larger collections.</summary>
internal sealed class MemberIndexes
{
    // About 50 members. A smaller index is built in microseconds.
    private const int KeyBytesMin = 2048;
    private const int CountMax = 256;
    private const long IdleMillisecondsMax = 600_000;

    private readonly Dictionary<Key, MemberIndex> _kept = new(Key.Comparer.Instance);

    public MemberIndex Of(Key key, ItemTree tree)
    {
        if (_kept.TryGetValue(key, out var index)) return index;
        if (tree.ByteCount < KeyBytesMin) return new MemberIndex();
        if (_kept.Count >= CountMax) Drop(_kept.MinBy(entry => entry.Value.UsedAt).Key);
        return _kept[key] = new MemberIndex();
    }

    public void Drop(Key key) => _kept.Remove(key);

    public void DropIdle(long now)
    {
        foreach (var (key, index) in _kept)
        {
            if (now - index.UsedAt > IdleMillisecondsMax) Drop(key);
        }
    }
}
