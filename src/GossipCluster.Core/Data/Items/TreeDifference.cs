namespace GossipCluster.Core.Data.Items;

/// <summary>Compares two versions of a tree. Nodes that both share are skipped, so the time depends on the size of the change.</summary>
public static class TreeDifference
{
    /// <summary>The items whose path and payload are in only one of the trees. Other items at the same paths may be included. Dots are not compared.</summary>
    public static IEnumerable<ItemView> Of(ItemTree one, ItemTree other)
    {
        List<object> left = one.Root is { } a ? [a] : [], right = other.Root is { } b ? [b] : [];
        while ((HeightOf(left), HeightOf(right)) is var (leftHeight, rightHeight) && leftHeight + rightHeight > 0)
        {
            if (leftHeight >= rightHeight) left = ChildrenOf(left);
            if (rightHeight >= leftHeight) right = ChildrenOf(right);
            RemoveShared(left, right);
        }

        using IEnumerator<ItemView> before = ItemsOf(left), after = ItemsOf(right);
        for (var (hasBefore, hasAfter) = (before.MoveNext(), after.MoveNext()); hasBefore || hasAfter;)
        {
            var order = !hasBefore ? 1 : !hasAfter ? -1 : before.Current.Path.SequenceCompareTo(after.Current.Path);
            var isEqual = order == 0 && before.Current.StoredPayload.Span.SequenceEqual(after.Current.StoredPayload.Span);
            if (!isEqual) yield return order <= 0 ? before.Current : after.Current;
            if (order <= 0) hasBefore = before.MoveNext();
            if (order > 0 || isEqual) hasAfter = after.MoveNext();
        }
    }

    private static void RemoveShared(List<object> left, List<object> right)
    {
        // Most nodes keep their index. Hashing them would load each one from memory.
        var commonCount = Math.Min(left.Count, right.Count);
        var keptCount = 0;
        for (var i = 0; i < commonCount; i++)
        {
            if (ReferenceEquals(left[i], right[i])) continue;
            left[keptCount] = left[i];
            right[keptCount] = right[i];
            keptCount++;
        }

        left.RemoveRange(keptCount, commonCount - keptCount);
        right.RemoveRange(keptCount, commonCount - keptCount);
        if (left.Count <= 1 && right.Count <= 1) return;

        var onlyLeft = new HashSet<object>(left, ReferenceEqualityComparer.Instance);
        right.RemoveAll(onlyLeft.Remove);
        left.RemoveAll(node => !onlyLeft.Contains(node));
    }

    private static int HeightOf(List<object> nodes)
    {
        var height = 0;
        for (var node = nodes.FirstOrDefault(); node is ItemTree.Branch branch; node = branch.Children[0]) height++;
        return height;
    }

    private static List<object> ChildrenOf(List<object> branches)
    {
        List<object> children = [];
        foreach (var branch in branches) children.AddRange(((ItemTree.Branch)branch).Children);
        return children;
    }

    private static IEnumerator<ItemView> ItemsOf(List<object> leaves)
    {
        foreach (var leaf in leaves.Cast<byte[]>())
        {
            for (var offset = 0; offset < leaf.Length;)
            {
                ItemView.Read(leaf, ref offset, out var item);
                yield return item;
            }
        }
    }
}
