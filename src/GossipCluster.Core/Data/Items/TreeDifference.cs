namespace GossipCluster.Core.Data.Items;

/// <summary>Compares two versions of a tree. Nodes that both share are skipped, so the time depends on the size of the change.</summary>
internal static class TreeDifference
{
    /// <summary>The items whose path and payload are in only one of the trees. Other items at the same paths may be included. Dots are not compared.</summary>
    public static IEnumerable<ItemView> Of(ItemTree one, ItemTree other)
    {
        List<object> left = one.Root is { } a ? [a] : [], right = other.Root is { } b ? [b] : [];
        while ((HeightOf(left), HeightOf(right)) is var (leftHeight, rightHeight) && leftHeight + rightHeight > 0)
        {
            if (leftHeight >= rightHeight) left = ChildrenOf(left);
            if (rightHeight >= leftHeight) right = ChildrenOf(right);
            var onlyLeft = new HashSet<object>(left, ReferenceEqualityComparer.Instance);
            right.RemoveAll(onlyLeft.Remove);
            left.RemoveAll(node => !onlyLeft.Contains(node));
        }

        var (before, after) = (ItemsOf(left), ItemsOf(right));
        for (int i = 0, j = 0; i < before.Count || j < after.Count;)
        {
            var order = i == before.Count ? 1 : j == after.Count ? -1 : before[i].Path.SequenceCompareTo(after[j].Path);
            if (order == 0 && before[i].StoredPayload.Span.SequenceEqual(after[j].StoredPayload.Span)) (i, j) = (i + 1, j + 1);
            else yield return order <= 0 ? before[i++] : after[j++];
        }
    }

    private static int HeightOf(List<object> nodes)
    {
        var height = 0;
        for (var node = nodes.FirstOrDefault(); node is ItemTree.Branch branch; node = branch.Children[0]) height++;
        return height;
    }

    private static List<object> ChildrenOf(List<object> branches) => [.. branches.SelectMany(branch => ((ItemTree.Branch)branch).Children)];

    private static List<ItemView> ItemsOf(List<object> leaves)
    {
        var items = new List<ItemView>(16 * leaves.Count);
        foreach (var leaf in leaves)
        {
            foreach (ref readonly var item in new ItemTree(leaf)) items.Add(item);
        }

        return items;
    }
}
