using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>Derives the tuples of a key from its items.</summary>
/// <remarks>The result does not depend on the time. So the entries that an index must remove follow from the old items.</remarks>
internal sealed class TupleFinder(IndexShape shape, ReplicaTable table, IndexRules rules)
{
    private ExcerptReader? _excerpts;
    private MemberItems? _versions;

    /// <summary>A damaged item has no entry until an audit repairs it. It must not stop the commit of its replica.</summary>
    public static bool IsDamage(Exception error) => error is JsonException or InvalidOperationException;

    /// <summary>True if a change certainly leaves the tuples as they are. Most edits do.</summary>
    public bool AreSame(ItemTree before, ItemTree after)
    {
        if (!MayExist(before) || !MayExist(after) || ItemLayout.Of(after.Type) is not IHasMembers type) return false;

        _excerpts ??= type.ReaderOf(shape.Members);
        return _excerpts.AreSame(before, after);
    }

    public KeyTexts TextsOf(ItemTree tree)
    {
        var texts = new KeyTexts { MayExist = MayExist(tree) };
        if (!texts.MayExist || ItemLayout.Of(tree.Type) is not IHasMembers type) return texts;

        try
        {
            AddShown(type, tree, texts);
            if (shape.OnlyMember is { } member) AddVersions(type, member, tree, texts);
            return texts;
        }
        catch (Exception error) when (IsDamage(error))
        {
            return new KeyTexts();
        }
    }

    public KeyTuples TuplesOf(Key key, KeyTexts texts)
    {
        if (!texts.MayExist) return new KeyTuples([], NeedsRead: false);

        var isCertain = texts.Shown is [] or [{ IsEmpty: false }];
        if (shape.Parts.Count == 0) return new KeyTuples([IndexShape.TupleOfKeys], NeedsRead: !isCertain);

        try
        {
            var hasSums = texts.HasIncrements || (shape.OnlyMember is { } member && texts.Shown.Exists(member.IsInArray));
            return OfMembers(key, texts, isCertain) with { HasSums = hasSums };
        }
        catch (Exception error) when (IsDamage(error))
        {
            return new KeyTuples([], NeedsRead: false);
        }
    }

    /// <summary>False for a key that has only notes. The value of a key with an alias is in another key.</summary>
    private static bool MayExist(ItemTree tree)
    {
        var items = tree.GetEnumerator();
        return items.MoveNext() && (ItemPath.IsOfValue(items.Current.Path) || tree.AnyAt([tree.RootByte, ItemPath.Alias]));
    }

    private static void SortDistinct(List<byte[]> tuples)
    {
        tuples.Sort(static (one, other) => one.AsSpan().SequenceCompareTo(other));
        var count = 0;
        for (var i = 0; i < tuples.Count; i++)
        {
            if (count == 0 || !tuples[i].AsSpan().SequenceEqual(tuples[count - 1])) tuples[count++] = tuples[i];
        }

        tuples.RemoveRange(count, tuples.Count - count);
    }

    private KeyTuples OfMembers(Key key, KeyTexts texts, bool isCertain)
    {
        var tooMany = new KeyTuples([IndexShape.TupleOfLongArrays], NeedsRead: true);
        if (texts.Versions.Count > MemberItems.ValuesMax) return tooMany;

        List<byte[]> all = new(2);
        foreach (var json in texts.Shown.Where(json => !json.IsEmpty))
        {
            if (shape.TuplesIn(key.NameBytes, json, out var isCut) is not { } tuples) return tooMany;

            isCertain &= !isCut;
            all.AddRange(tuples);
            SortDistinct(all);
        }

        var versions = MemberItems.StoredValuesIn(texts.Versions);
        if (versions.Count > MemberItems.ValuesMax) return tooMany;

        foreach (var value in versions)
        {
            if (value[0] >= IndexValue.Null) all.Add(shape.Parts[0].FieldOf(value));
        }

        SortDistinct(all);
        return all.Count > MemberItems.ValuesMax ? tooMany : new KeyTuples(all, NeedsRead: all.Count > (isCertain ? 1 : 0));
    }

    private void AddShown(IHasMembers type, ItemTree tree, KeyTexts texts)
    {
        _excerpts ??= type.ReaderOf(shape.Members);
        for (var now = 0L; now < Lifespan.Never;)
        {
            var excerpt = _excerpts.Read(tree, table, now, Slicer.Unlimited).GetResult();
            texts.Shown.Add(excerpt.Json);
            texts.HasIncrements |= excerpt.HasIncrements;
            now = Math.Max(now + 1, excerpt.ValidUntil);
        }
    }

    private void AddVersions(IHasMembers type, IndexedMember member, ItemTree tree, KeyTexts texts)
    {
        _versions ??= type.ItemsOf(member, rules);
        texts.Versions = _versions.TextsOf(tree, out var hasIncrements);

        // The excerpt can have the sums of other members.
        texts.HasIncrements = hasIncrements;
    }
}
